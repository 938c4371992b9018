namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>Three nodes with the releases of a generated program.</summary>
internal sealed class EngineCluster : SimulatedEngines<GeneratedMachine, PlainModel>
{
    public EngineCluster(GeneratedRelease first, Random random)
        : base(PlainModel.Empty, random) => Array.ForEach(Nodes, node => Start(node, first, Flaw.None));

    /// <summary>The node restarts with a build.</summary>
    public void Start(Node node, GeneratedRelease release, Flaw flaw, bool lacksNotes = false) => Start(node, () =>
    {
        var machine = new GeneratedMachine(release, flaw, lacksNotes);
        machine.Engine.Migrations.Build = (10 * release.Number) + (int)flaw;
        return machine;
    });
}
