using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// The unanswered requests of a node's clients: those that a role handles, by ticket, and the parked ones, which wait
/// until a leader is known. Each request gets exactly one answer.
/// </summary>
internal sealed class Requests(INodeState node, TurnObserver observer)
{
    private readonly Dictionary<long, Waiter> _waiting = [];
    private readonly LinkedList<Parked> _parked = new();
    private long _lastTicket;
    private long _parkedBytes;

    /// <summary>The number of requests that a role handles.</summary>
    public int WaitingCount => _waiting.Count;

    /// <summary>The memory that these requests may need.</summary>
    public CommandCost Cost { get; private set; }

    /// <summary>The memory of all requests, in bytes.</summary>
    public long Bytes => Cost.Items + _parkedBytes;

    /// <inheritdoc cref="INodeState.Commands"/>
    public (long Count, TimeSpan Time) Commands { get; private set; }

    public LimitWarnings Limits { get; } = new(node, observer);

    /// <summary>The number of parked requests.</summary>
    public int ParkedCount => _parked.Count;

    /// <summary>
    /// The first time limit of a parked request, or <see cref="TimeSpan.MaxValue"/> if there is none.
    /// </summary>
    public TimeSpan DueAt { get; private set; } = TimeSpan.MaxValue;

    /// <summary>Gives a request a ticket. The role answers with this ticket.</summary>
    public long Admit(ClientCall call, ICaller caller, TimeSpan now, CommandCost cost = default)
    {
        _waiting[++_lastTicket] = new Waiter(
            caller, call.Request is ClientRead ? call : null, now, cost, call.Request is ClientCommand);
        Cost += cost;
        observer.Admitted(_lastTicket, call);
        return _lastTicket;
    }

    /// <summary>A waiting read, or null if the ticket is unknown.</summary>
    public AdmittedRead? ReadOf(long ticket) => _waiting.TryGetValue(ticket, out var waiter) && waiter.Read is { } call
        ? new(ticket, call, waiter.Caller, waiter.At)
        : null;

    /// <summary>Ends a read that is only a copy of another one: see <see cref="ICaller.Dismiss"/>.</summary>
    public void Dismiss(long ticket, TimeSpan now)
    {
        if (!_waiting.Remove(ticket, out var copy))
            return;
        observer.Answered(ticket, new ReadAnswer.Unavailable("an earlier try gets the answer"), now - copy.At);
        copy.Caller.Dismiss();
    }

    /// <summary>Answers a request that has no ticket.</summary>
    public void Answer(ICaller caller, ClientAnswer answer)
    {
        observer.Answered(0, answer, TimeSpan.Zero);
        Limits.Answered(answer);
        caller.Answer(answer);
    }

    /// <summary>Answers a request.</summary>
    public void Answer(long ticket, ClientAnswer answer, TimeSpan now)
    {
        if (!_waiting.Remove(ticket, out var waiter))
            return;
        Cost -= waiter.Cost;
        if (waiter.IsCommand && answer is CommandAnswer.Committed or CommandAnswer.Failed)
            Commands = (Commands.Count + 1, Commands.Time + (now - waiter.At));
        Limits.Answered(answer);
        observer.Answered(ticket, answer, now - waiter.At);
        waiter.Caller.Answer(answer);
    }

    /// <summary>
    /// Keeps a request until a leader is known or its time limit has passed. It is not in a log, so it is safe to
    /// refuse it.
    /// </summary>
    public void Park(ClientCall call, ICaller caller, TimeSpan now)
    {
        if (_parked.Count >= node.Settings.Consensus.MaxPendingProposals
            || _parkedBytes >= node.Memory.PendingBytes || (call.IsForwarded && node.Role.Kind != NodeRole.Leader))
        {
            Answer(caller, Refusal(call, "no leader is known"));
            return;
        }

        var wait = call.TimeoutMs > 0
            ? TimeSpan.FromMilliseconds(call.TimeoutMs)
            : node.Settings.Consensus.ElectionTimeoutMax;
        _parked.AddLast(new Parked(call, caller, now + wait));
        _parkedBytes += call.PayloadBytes();
        if (now + wait < DueAt)
            DueAt = now + wait;
    }

    /// <summary>Removes and returns all parked requests, in order.</summary>
    public List<(ClientCall Call, ICaller Caller)> TakeParked()
    {
        var all = _parked.Select(p => (p.Call, p.Caller)).ToList();
        _parked.Clear();
        (_parkedBytes, DueAt) = (0, TimeSpan.MaxValue);
        return all;
    }

    /// <summary>Refuses the parked requests whose time limit has passed.</summary>
    public void RefuseOverdue(TimeSpan now)
    {
        if (now < DueAt)
            return;
        DueAt = TimeSpan.MaxValue;
        for (var node = _parked.First; node is not null;)
        {
            var (next, parked) = (node.Next, node.Value);
            if (parked.Until <= now)
            {
                _parked.Remove(node);
                _parkedBytes -= parked.Call.PayloadBytes();
                Answer(parked.Caller, Refusal(parked.Call, "no leader is known"));
            }
            else if (parked.Until < DueAt)
                DueAt = parked.Until;
            node = next;
        }
    }

    /// <summary>Refuses all parked requests.</summary>
    public void RefuseParked(string reason)
    {
        foreach (var (call, caller) in TakeParked())
            Answer(caller, Refusal(call, reason));
    }

    /// <summary>Answers all requests that have a ticket. A command may still be applied on the other nodes.</summary>
    public void Abandon(string reason, TimeSpan now)
    {
        foreach (var (ticket, waiter) in _waiting.OrderBy(waiting => waiting.Key).ToList())
            Answer(ticket, waiter.IsRead ? new ReadAnswer.Unavailable(reason) : new CommandAnswer.Unknown(reason), now);
    }

    /// <summary>The answer to a request that was not appended to a log.</summary>
    public static ClientAnswer Refusal(ClientCall call, string reason) => call.Request switch
    {
        ClientRead => new ReadAnswer.Unavailable(reason),
        IClientRequest<CommandAnswer> => new CommandAnswer.NotCommitted(reason),
        _ => new NoAnswer(reason),
    };

    private readonly record struct Waiter(
        ICaller Caller, ClientCall? Read, TimeSpan At, CommandCost Cost, bool IsCommand)
    {
        public bool IsRead => Read is not null;
    }

    private sealed record Parked(ClientCall Call, ICaller Caller, TimeSpan Until);
}
