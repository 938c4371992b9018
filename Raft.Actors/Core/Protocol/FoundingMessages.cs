namespace Raft.Actors.Protocol;

/// <summary>Whether a node could take part in founding its group.</summary>
internal enum FoundingStage
{
    /// <summary>It belongs to a history, or has restored data.</summary>
    HasHistory,

    /// <summary>It has nothing, or only a first entry that it does not know to be committed.</summary>
    Empty,

    /// <summary>It is empty, but has found other data in its folder.</summary>
    Doubts,

    /// <summary>It is empty, but its disk keeps the members of its first start, and its settings list others.</summary>
    MembersEdited,
}

/// <summary>
/// What a node's status says about founding. A node that reports this also understands <see cref="ListData"/> and
/// <see cref="AllowFounding"/>.
/// </summary>
/// <param name="Stage">Whether it could take part in a founding.</param>
/// <param name="Disk">The incarnation of its disk.</param>
/// <param name="ClusterId">The id of its cluster.</param>
/// <param name="CouldFoundAgain">Whether its group of several servers would found itself again from empty disks.</param>
internal sealed record FoundingFacts(FoundingStage Stage, long Disk, string ClusterId, bool CouldFoundAgain)
{
    /// <summary>The advice for a node with <see cref="CouldFoundAgain"/>; otherwise null.</summary>
    public string? Hint() => CouldFoundAgain
        ? "If the nodes start without their data, for example because the volumes are not mounted, they found a new, "
            + "empty cluster. Now that the cluster exists, delete raft.founders = all on each node."
        : null;
}

/// <summary>
/// Lets an empty node take part in a founding for a short time. The answer is its status. The permission is kept only
/// in memory, so a restart ends it.
/// </summary>
/// <param name="Disk">The incarnation that the node has reported. A node with another disk ignores the request.</param>
internal sealed record AllowFounding(long Disk) : IClientRequest;

/// <summary>Asks a node for the <see cref="HostData"/> of its process.</summary>
internal sealed record ListData : IClientRequest
{
    /// <summary>The single instance.</summary>
    public static readonly ListData Instance = new();
}

/// <summary>What a process has on its disks.</summary>
/// <param name="Folders">The data folders of its groups.</param>
/// <param name="Groups">The groups that have data there, including those that it does not run.</param>
internal sealed record HostData(IReadOnlyList<string> Folders, IReadOnlyList<string> Groups) : ClientAnswer
{
    /// <summary>The lists end after so many items, so that the answer fits into a message.</summary>
    public const int MaxFolders = 8, MaxGroups = 1200;
}
