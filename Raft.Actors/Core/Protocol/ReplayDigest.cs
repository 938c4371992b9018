namespace Raft.Actors.Protocol;

/// <summary>
/// What a node has computed from its log. It is stored in the <see cref="HighWaterMark"/>, and the replay after a
/// restart must reproduce it.
/// </summary>
/// <param name="Generation">The value of <c>raft.replay.generation</c>. No other one is compared with it.</param>
/// <param name="RestoredAt">The index of the snapshot with which the node began, or 0.</param>
/// <param name="Index">The last applied entry.</param>
/// <param name="Term">Its term.</param>
/// <param name="Chain">The running hash of all entries and replies up to it.</param>
internal sealed record ReplayDigest(int Generation, long RestoredAt, long Index, long Term, ulong Chain)
{
    /// <summary>The latest hash of the state, at <see cref="Index"/> or before; or null.</summary>
    public StateSample? Sample { get; init; }

    /// <summary>What an earlier replay has not reproduced, or null.</summary>
    public ReplayDifference? Difference { get; init; }

    /// <summary>
    /// Whether the node differed from other members. A replay that differs from this digest may then be the cure.
    /// </summary>
    public bool IsDisputed { get; init; }

    /// <summary>
    /// The shapes and defaults of the machine's types, or null. Version 0.6.0 drops them when it saves a mark, so they
    /// are never older than the release that has last used the data.
    /// </summary>
    public byte[]? Shapes { get; init; }
}

/// <summary>The hash of a state after an entry.</summary>
/// <param name="Index">The entry.</param>
/// <param name="Kind">The function that has computed it. Only hashes of the same kind are comparable.</param>
/// <param name="Hash">The hash.</param>
internal sealed record StateSample(long Index, int Kind, ulong Hash);

/// <summary>At least one entry of a range has had another result in a replay than before.</summary>
/// <param name="First">The first entry of the range.</param>
/// <param name="Last">The last one. It is before the first if only the snapshot reads differently.</param>
/// <param name="IsInState">Whether only the state differs, and no reply.</param>
internal sealed record ReplayDifference(long First, long Last, bool IsInState)
{
    /// <summary>What the replay gave, in words; null from version 0.6.0.</summary>
    public string? Finding { get; init; }

    /// <summary>The difference, as a clause.</summary>
    public override string ToString() => (Last < First
            ? "reading the snapshot"
            : FormattableString.Invariant($"replaying the entries {First} to {Last}"))
        + $" gave {Finding ?? $"{(IsInState ? "another state" : "other replies")} than the node had before"}";
}
