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
internal sealed record ShardOrder(string ClusterId, string Group, NodeId To, ShardStep Step, long Restore);

/// <summary>The answer to a <see cref="ShardOrder"/>.</summary>
/// <param name="Problem">Why the step has failed, or an empty text.</param>
/// <param name="Members">The members that the replica has known last, or else those that it would expect.</param>
/// <param name="LastIndex">The end of its log at that time.</param>
/// <param name="Folder">The folder in which it has set data aside in this step, or an empty text.</param>
internal sealed record ShardReport(string Problem, ClusterConfiguration Members, long LastIndex = 0, string Folder = "")
{
    /// <summary>The problem of a process that does not run the shard under the name in the order.</summary>
    public const string NoNode = "the process at its address has no such node of the shard";

    /// <summary>The problem of a host that has not finished the last order.</summary>
    public const string Busy = "it still carries out an earlier step of a restore";

    /// <summary>The term of the last entry in its log.</summary>
    public long LastTerm { get; init; }

    /// <summary>All hosts of the set that this one knows, from its settings and from its other shards.</summary>
    public ClusterConfiguration Hosts { get; init; } = ClusterConfiguration.Empty;

    /// <summary>The report of a step that has failed.</summary>
    public static ShardReport Failed(string problem) => new(problem, ClusterConfiguration.Empty);
}
