namespace Raft.Specs.Processes.Scenarios;

/// <summary>The scenarios on real processes, except for those that need virtual time.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OnProcessesSpecs : ScenarioSpecs
{
    /// <summary>The reason why a scenario is skipped. The runner prints it.</summary>
    public const string HangingDisk =
        "the disk of a single process cannot hang; SIGSTOP would also stop its clock and network";

    /// <inheritdoc/>
    protected override IScenarioCluster Cluster(int nodes) => new ProcessesRaft(nodes);

    /// <inheritdoc/>
    [Fact(Skip = SpecRun.ByDesign + HangingDisk)]
    public override void A_leader_whose_disk_hangs_gives_way() => base.A_leader_whose_disk_hangs_gives_way();
}
