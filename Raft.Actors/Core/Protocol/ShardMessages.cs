namespace Raft.Actors.Protocol;

/// <summary>The steps of the restore of one shard. All members finish a step before any begins the next.</summary>
internal enum ShardStep
{
    /// <summary>Only report. Nothing changes.</summary>
    Check,

    /// <summary>Stop the node. From now on, take the steps of this restore and of no earlier one.</summary>
    Stop,

    /// <summary>Copy the replica's data to another folder, and leave an empty disk that founds no group.</summary>
    SetAside,

    /// <summary>Start a node again.</summary>
    Start,

    /// <summary>The new history has this member, so the restore is not unfinished any more.</summary>
    Finish,
}

/// <summary>An order to a host about its replica of a shard. The host gets it also if that node has failed.</summary>
/// <param name="ClusterId">The id of the cluster.</param>
/// <param name="Group">The shard.</param>
/// <param name="To">The member.</param>
/// <param name="Step">What to do.</param>
/// <param name="Restore">A random number that tells two restores of the shard apart.</param>
internal sealed record ReplicaRequest(string ClusterId, string Group, NodeId To, ShardStep Step, long Restore)
{
    /// <summary>
    /// The members of the new history, or none. An emptied node starts with their addresses, because it votes only at
    /// an address that it knows, and those in its settings may be outdated.
    /// </summary>
    public ClusterConfiguration Members { get; init; } = ClusterConfiguration.Empty;

    /// <summary>The feature level of the backup, which the host's state machine must be able to open.</summary>
    public int BackupLevel { get; init; }

    /// <summary>The <see cref="BackupLevel"/> of orders that only set a replica aside.</summary>
    public const int NoBackup = int.MaxValue;
}

/// <summary>The failures of a step that the restoring host tells apart.</summary>
internal enum ShardRefusal
{
    /// <summary>None, or any other.</summary>
    Other,

    /// <summary>The process does not run the shard under the name in the order.</summary>
    NoNode,

    /// <summary>The host has not finished the last order.</summary>
    Busy,

    /// <summary>No valid answer has come, so the host may be gone.</summary>
    Unreached,
}

/// <summary>The answer to a <see cref="ReplicaRequest"/>.</summary>
/// <param name="Problem">Why the step has failed, or an empty text.</param>
/// <param name="Members">The members that the replica has known last, or else those that it would expect.</param>
/// <param name="LastIndex">The end of its log at that time.</param>
/// <param name="Folder">The folder in which it has set data aside in this step, or an empty text.</param>
internal sealed record ShardReport(string Problem, ClusterConfiguration Members, long LastIndex = 0, string Folder = "")
{
    /// <summary>The report of a process that does not run the shard under the name in the order.</summary>
    public static ShardReport NoNode =>
        Failed("the process at its address has no such node of the shard") with { Refusal = ShardRefusal.NoNode };

    /// <summary>The report of a host that has not finished the last order.</summary>
    public static ShardReport Busy =>
        Failed("it still carries out an earlier step of a restore") with { Refusal = ShardRefusal.Busy };

    /// <summary>The kind of the problem.</summary>
    public ShardRefusal Refusal { get; init; }

    /// <summary>Whether its node has stopped, or has not replayed its log.</summary>
    internal ReplicaTraits Traits { get; init; }

    /// <summary>The term of the last entry in its log.</summary>
    public long LastTerm { get; init; }

    /// <summary>The identity of its history, or 0 if that is not known.</summary>
    public long History { get; init; }

    /// <summary>All hosts of the set that this one knows, from its settings and from its other shards.</summary>
    public ClusterConfiguration Hosts { get; init; } = ClusterConfiguration.Empty;

    /// <summary>The members of the shards that serve on this host. Their addresses are up to date.</summary>
    public ClusterConfiguration Current { get; init; } = ClusterConfiguration.Empty;

    /// <summary>What stands for the report of a host that has sent none.</summary>
    public static ShardReport Unreached(string problem) => Failed(problem) with { Refusal = ShardRefusal.Unreached };

    /// <summary>The report of a step that has failed.</summary>
    public static ShardReport Failed(string problem) => new(problem, ClusterConfiguration.Empty);
}
