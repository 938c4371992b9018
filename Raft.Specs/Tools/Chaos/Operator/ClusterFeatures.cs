namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>What a cluster of an <see cref="OperatorRun"/> has. Its seed draws a subset.</summary>
[Flags]
internal enum ClusterFeatures
{
    /// <summary>The store is on disk.</summary>
    Disk = 1,

    /// <summary>The nodes keep an archive of the log.</summary>
    Archive = 2,

    /// <summary>Autopilot manages the members. Only for the store.</summary>
    Autopilot = 4,

    /// <summary>The nodes compare their states.</summary>
    Comparison = 8,

    /// <summary>It begins with a fourth member, and such a member does not vote.</summary>
    Learner = 16,

    /// <summary>One node runs the last release. Only for the store.</summary>
    LastRelease = 32,

    /// <summary>The files have <c>founders = all</c>, as the manual advises, in place of <c>join = on</c>.</summary>
    AllFounders = 64,
}
