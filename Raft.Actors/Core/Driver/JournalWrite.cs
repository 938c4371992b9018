using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The write that the journal has not answered yet. A node has at most one.</summary>
internal sealed class JournalWrite(INodeState node, INodeEffects effects)
{
    private IReadOnlyList<RaftEvent> _events = [];
    private StorageDeadline _deadline;

    /// <summary>When the write began, or null if the journal has answered every write.</summary>
    public TimeSpan? Since { get; private set; }

    /// <summary>When to call <see cref="WhyOverdue"/>, or null if no write is in progress.</summary>
    public TimeSpan? DueAt => Since is null ? null : _deadline.DueAt;

    public void Begin(IReadOnlyList<RaftEvent> events)
    {
        var now = node.Now;
        (_events, Since, _deadline) = (events, now, new(node.Settings.JournalDeadline, now));
        effects.Write(events);
    }

    /// <summary>The journal has answered. Returns the events that are durable now, and how long that took.</summary>
    public (IReadOnlyList<RaftEvent> Events, TimeSpan Took) End()
    {
        var ended = (_events, node.Now - Since!.Value);
        (_events, Since) = ([], null);
        return ended;
    }

    /// <summary>The reason to stop the node if the write has missed its deadline, or null.</summary>
    public string? WhyOverdue(TimeSpan now) => Since is not null && _deadline.HasPassed(now)
        ? $"the journal has not responded to a write for {node.Settings.JournalDeadline.TotalSeconds:0.#} s"
        : null;
}
