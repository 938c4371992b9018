using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>Three nodes with the releases of a generated program.</summary>
internal sealed class EngineCluster : SimulatedEngines<GeneratedMachine, PlainModel>
{
    private readonly Action<string> _note;

    public EngineCluster(GeneratedRelease first, Random random, Action<string> note)
        : base(PlainModel.Empty, random)
    {
        _note = note;
        Array.ForEach(Nodes, node => Start(node, first, Flaw.None));
    }

    /// <summary>Appends the result of a proposal, and checks it with the <see cref="RelationModel"/> too.</summary>
    public void Submit(ReadOnlyMemory<byte> proposal, Func<Rehearsed, TableResult, PlainModel> after) => Propose(
        proposal,
        (done, result) => new RelationModel(Leader.Machine, result, _note).After(Latest, after(done, result)));

    /// <summary>The node restarts with a build.</summary>
    public void Start(
        Node node, GeneratedRelease release, Flaw flaw, bool lacksNotes = false,
        ILookup<string, string>? lines = null) => Start(node, () =>
    {
        var machine = new GeneratedMachine(release, flaw, lacksNotes, lines);
        machine.Engine.Migrations.Build = (10 * release.Number) + (int)flaw;
        return machine;
    });
}
