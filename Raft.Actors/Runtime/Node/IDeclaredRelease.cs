namespace Raft.Actors.Node;

/// <summary>A release that the group must have accepted before the clients of its process send a request.</summary>
internal interface IDeclaredRelease
{
    /// <summary>The command that asks the leader for that.</summary>
    ReadOnlyMemory<byte> Declaration { get; }

    /// <summary>Whether the group is known to have accepted it. A process without a replica has to ask.</summary>
    bool IsDeclared { get; set; }

    /// <summary>Why the leader has refused the last declaration of this process's client, or null.</summary>
    string? Refusal { get; set; }
}
