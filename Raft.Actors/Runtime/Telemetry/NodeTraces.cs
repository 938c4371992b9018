using System.Diagnostics;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tracing;

/// <summary>
/// The activities of traced requests on one node. On the leader, the activity of a proposal ends with its answer. Its
/// children are the write to the journal, the replication to each follower, and the work of the state machine. On a
/// follower, the parent of an activity is the leader's message. Above a limit requests are not traced, so the memory
/// has a limit.
/// </summary>
internal sealed class NodeTraces(string group, NodeId node)
{
    private const int MaxActivities = 1024;

    private readonly Dictionary<long, Activity> _requests = [];                         // by ticket
    private readonly Dictionary<(NodeId To, long Request), Activity> _unanswered = [];
    private readonly Queue<(long Last, long Term, ActivityContext Parent)> _unapplied = new();
    private Activity? _append;
    private Activity? _write;
    private Activity? _apply;

    private bool IsIdle => _requests.Count == 0 && _append is null;

    /// <summary>Starts the activity of a client's request.</summary>
    public void Admitted(long ticket, ClientCall call)
    {
        if (call.TraceParent is not { } traceParent || !RaftTracing.HasListeners || _requests.Count >= MaxActivities)
            return;
        var name = call.Request is ClientRead ? "raft.read" : "raft.propose";
        if (Begin(name, ActivityKind.Server, Parse(traceParent)) is { } asked)
            _requests[ticket] = asked;
    }

    /// <summary>Ends the activity of a client's request.</summary>
    public void Answered(long ticket, object outcome)
    {
        if (_requests.Count == 0 || !_requests.Remove(ticket, out var asked))
            return;
        if (outcome is CommandAnswer.Committed committed)
            asked.SetTag("raft.index", committed.Index).SetTag("raft.term", committed.Term);
        asked.SetTag("raft.outcome", outcome.GetType().Name);
        RaftTracing.Stop(asked);
    }

    /// <summary>Starts the activity of a journal write.</summary>
    public void Writes(IReadOnlyList<RaftEvent> events, Leader? leader)
    {
        if (IsIdle)
            return;
        var entries = events.OfType<EntriesAppended>().SelectMany(e => e.Entries).ToList();
        if (entries.Count == 0 || (_append ?? TracedOf(entries, leader)) is not { } parent)
            return;
        _write = Begin("raft.journal.write", ActivityKind.Internal, parent.Context);
        _write?.SetTag("raft.entries", entries.Count);
    }

    /// <summary>Ends the activity of a journal write.</summary>
    public void Wrote() => End(ref _write);

    /// <summary>Starts the activity of a sent message. Returns its traceparent, or null.</summary>
    public string? Sends(NodeId to, PeerMessage message, Leader? leader)
    {
        if (_requests.Count == 0 || message is not AppendEntries { Entries.Count: > 0 } append
            || TracedOf(append.Entries, leader) is not { } parent
            || Begin("raft.replicate", ActivityKind.Client, parent.Context) is not { } sent)
            return null;
        if (_unanswered.Count >= MaxActivities)
            EndUnanswered();                    // most of these messages or their answers were lost
        sent.SetTag("raft.peer", to.Value).SetTag("raft.entries", append.Entries.Count)
            .SetTag("raft.last_index", append.Entries[^1].Index);
        if (_unanswered.Remove((to, append.Request), out var stale))
            RaftTracing.Stop(stale);            // from an earlier term
        _unanswered[(to, append.Request)] = sent;
        return RaftTracing.ParentOf(sent);
    }

    /// <summary>
    /// Ends the activity of the request that a message answers, or starts the activity of received entries.
    /// </summary>
    public void Received(Received received)
    {
        if (received.Message is AppendReply reply && _unanswered.Count > 0
            && _unanswered.Remove((received.From, reply.Request), out var sent))
        {
            sent.SetTag("raft.accepted", reply.Success);
            RaftTracing.Stop(sent);
        }
        else if (received is { TraceParent: { } parent, Message: AppendEntries { Entries: [.., var last] } }
            && RaftTracing.HasListeners)
        {
            _append = Begin("raft.append", ActivityKind.Server, Parse(parent));
            if (_append is not null && _unapplied.Count < MaxActivities)
                _unapplied.Enqueue((last.Index, last.Term, _append.Context));
        }
    }

    /// <summary>Ends the activity of received entries, after the turn's promises are sent.</summary>
    public void TurnEnded() => End(ref _append);

    /// <summary>Starts the activity of applying an entry.</summary>
    public void Applies(LogEntry entry, long ticket)
    {
        if (_requests.Count > 0 || _unapplied.Count > 0)
            _apply = Applying(entry, ticket);
    }

    /// <summary>Ends the activity of applying an entry.</summary>
    public void Applied() => End(ref _apply);

    private Activity? Applying(LogEntry entry, long ticket)
    {
        if (ticket != 0 && _requests.TryGetValue(ticket, out var asked))
            return Applying(entry, asked.Context);
        while (_unapplied.TryPeek(out var next) && next.Last <= entry.Index)
        {
            _unapplied.Dequeue();
            if (next.Last == entry.Index && next.Term == entry.Term)
                return Applying(entry, next.Parent);
        }

        return null;
    }

    /// <summary>Ends all open activities.</summary>
    public void End()
    {
        End(ref _write);
        End(ref _apply);
        End(ref _append);
        foreach (var asked in _requests.Values)
            RaftTracing.Stop(asked);
        _requests.Clear();
        EndUnanswered();
    }

    private void EndUnanswered()
    {
        foreach (var sent in _unanswered.Values)
            RaftTracing.Stop(sent);
        _unanswered.Clear();
    }

    private Activity? Applying(LogEntry entry, ActivityContext parent) =>
        Begin("raft.apply", ActivityKind.Internal, parent)?.SetTag("raft.index", entry.Index);

    private Activity? TracedOf(IEnumerable<LogEntry> entries, Leader? leader)
    {
        if (leader is null)
            return null;
        foreach (var entry in entries)
        {
            if (_requests.TryGetValue(leader.TicketOf(entry.Index), out var asked))
                return asked;
        }

        return null;
    }

    private Activity? Begin(string name, ActivityKind kind, ActivityContext parent) =>
        RaftTracing.Start(name, kind, parent)?.SetTag("raft.group", group).SetTag("raft.node", node.Value);

    private static ActivityContext Parse(string traceParent) =>
        ActivityContext.TryParse(traceParent, null, isRemote: true, out var parent) ? parent : default;

    private static void End(ref Activity? activity)
    {
        if (activity is null)
            return;
        RaftTracing.Stop(activity);
        activity = null;
    }
}
