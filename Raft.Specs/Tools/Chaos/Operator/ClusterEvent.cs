namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>The parts of the operator of one cluster.</summary>
internal sealed record OperatorParts(
    OperatorSteps Steps, OperatorFaults Faults, OperatorMistakes Mistakes, SlipTrial Slips);

/// <summary>Something that happens to a cluster. Afterwards the cluster must serve, with all its members.</summary>
/// <param name="Name">Its name in a plan.</param>
/// <param name="Run">Carries it out.</param>
internal sealed record ClusterEvent(string Name, Func<OperatorParts, Task> Run)
{
    /// <summary>All but the slips.</summary>
    public static readonly IReadOnlyList<ClusterEvent> All =
    [
        new("add", all => all.Steps.Add()),
        new("remove", all => all.Steps.Remove()),
        new("backup", all => all.Steps.Backup()),
        new("restore one", all => all.Steps.RestoreOne()),
        new("restore each", all => all.Steps.RestoreEach()),
        new("recover", all => all.Steps.Recover()),
        new("reset", all => all.Steps.Reset()),
        new("move one", all => all.Steps.MoveOne()),
        new("move all", all => all.Steps.MoveAll()),
        new("lose a disk", all => all.Faults.LoseADisk()) { Fits = HasAllFounders },
        new("replace a machine", all => all.Faults.ReplaceAMachine()) { Fits = LacksAutopilot },
        new("remove while another is down", all => all.Faults.RemoveWhileAnotherIsDown()) { Fits = LacksAutopilot },
        new("lose a majority", all => all.Faults.LoseAMajority()) { Fits = HasAllFounders },
        new("damage", all => all.Faults.Damage()),
        new("diverge", all => all.Faults.Diverge()) { Fits = (use, _) => use == ClusterUse.Store },
        new("wipe a minority", all => all.Mistakes.WipeMinority()),
        new("wipe a majority", all => all.Mistakes.WipeMajority()),
        new("edit the members", all => all.Mistakes.EditMembers()),
        new("start an old file", all => all.Mistakes.StartOldFile()),
    ];

    /// <summary>Whether a cluster can have it.</summary>
    public Func<ClusterUse, ClusterFeatures, bool> Fits { get; private init; } = (_, _) => true;

    /// <summary>The operation or the slip with a name.</summary>
    public static ClusterEvent Named(string name) => All
        .Concat(Slip.All.Select(slip => new ClusterEvent(slip.Name, all => all.Slips.Run(slip))))
        .Single(one => one.Name == name);

    private static bool HasAllFounders(ClusterUse use, ClusterFeatures features) =>
        features.HasFlag(ClusterFeatures.AllFounders);

    private static bool LacksAutopilot(ClusterUse use, ClusterFeatures features) =>
        !features.HasFlag(ClusterFeatures.Autopilot);
}
