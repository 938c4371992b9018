namespace Raft.Actors.Machines;

/// <summary>All that a <see cref="RaftMachine{TState}"/> is after an entry, and what the entry has done.</summary>
internal sealed record MachineStep(object State, PendingWork PendingWork) : EntryStep(PendingWork), IFeedStep
{
    /// <summary>The command that has succeeded, or null.</summary>
    public IAnyRaftCommand? Command { get; init; }

    public object? Reply { get; init; }

    public long AllocatedBytes { get; init; }

    /// <summary>Whether the command's handler has emitted an effect on this node.</summary>
    public bool HasEmitted { get; init; }

    /// <summary>How these effects differ from those that the entry has recorded, or null.</summary>
    public string? Disagreement { get; init; }

    bool IFeedStep.HasChange => Command is not null;

    bool IFeedStep.KeepsState => true;

    long IFeedStep.Bytes => CommandBytes.Length + ReplyBytes.Length;

    RaftChange<object> IFeedStep.ItemAt(long index, bool follows) =>
        follows ? new(index, State, Command, Reply) : new(index, State, null, null);
}

/// <summary>A running handler of a <see cref="RaftMachine{TState}"/>, with the state that it sees.</summary>
internal sealed class StateScope(Handlers handlers, object state, PendingWork work, CommandContext? context)
    : HandlerScope(handlers, work, context)
{
    public object State { get; set; } = state;
}
