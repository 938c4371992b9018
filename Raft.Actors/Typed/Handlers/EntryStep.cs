namespace Raft.Actors.Machines;

/// <summary>What an entry has done, apart from its changes to the state.</summary>
/// <param name="PendingWork">The timers and effects after it.</param>
internal record EntryStep(PendingWork PendingWork)
{
    /// <summary>The command that has succeeded, or no bytes.</summary>
    public ReadOnlyMemory<byte> CommandBytes { get; init; }

    public ReadOnlyMemory<byte> ReplyBytes { get; init; }

    /// <summary>The reason if the command has failed, or null.</summary>
    public string? Failure { get; init; }

    public Protocol.FailureDetails? FailureDetails { get; init; }

    /// <summary>The time of day and the seed that the command has used, or null.</summary>
    public Stamp? Stamp { get; init; }

    /// <summary>The effect that an operator has retried or given up, or null.</summary>
    public EffectId? Ordered { get; init; }

    /// <summary>Whether the failure is no outcome of the command, which its client can send again.</summary>
    public bool IsDeferred { get; init; }
}

/// <summary>An applied entry on its way to the readers of a feed.</summary>
internal interface IFeedStep
{
    /// <summary>Whether readers get an item for it.</summary>
    bool HasChange { get; }

    /// <summary>Whether it keeps a whole state, whose size nobody knows, beside its <see cref="Bytes"/>.</summary>
    bool KeepsState { get; }

    long Bytes { get; }

    /// <summary>What its command has allocated on this node: see <see cref="StepBudget"/>.</summary>
    long AllocatedBytes { get; }

    /// <summary>The item for a reader.</summary>
    /// <param name="index">The entry's position.</param>
    /// <param name="follows">Whether the reader has got the item before it.</param>
    RaftChange<object> ItemAt(long index, bool follows);
}
