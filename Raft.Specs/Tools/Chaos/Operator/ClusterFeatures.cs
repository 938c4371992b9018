namespace Raft.Specs.Chaos.Operator;

/// <summary>What a cluster of an <see cref="OperatorRun"/> has. Its seed draws any subset.</summary>
[Flags]
internal enum ClusterFeatures
{
    /// <summary>The store is on disk.</summary>
    Disk = 1,

    /// <summary>The nodes keep an archive of the log.</summary>
    Archive = 2,

    /// <summary>Autopilot manages the members.</summary>
    Autopilot = 4,

    /// <summary>The nodes compare their states.</summary>
    Comparison = 8,

    /// <summary>It begins with a fourth member, and such a member does not vote.</summary>
    Learner = 16,

    /// <summary>One node runs the last release.</summary>
    LastRelease = 32,
}
