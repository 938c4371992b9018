using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>
/// Holds back the entries, snapshots, requests and responses of all groups while the <see cref="LinkBudget"/> of their
/// host is used up. Once Akka.Remote has a message, nothing can overtake it. Here the heartbeats can, and the routes
/// get equal shares.
/// </summary>
/// <typeparam name="TRoute">A leader and its follower, or else a client and a node.</typeparam>
/// <param name="send">Passes a message on.</param>
/// <param name="probe">Sends a probe behind all messages so far, and returns its number.</param>
internal sealed class HostWindow<TRoute>(Action<TRoute, object> send, Func<long> probe)
    where TRoute : notnull
{
    // A leader's own window keeps a lane shorter. A message above the limit is lost, and Raft sends it again.
    private const int MostInLane = 16_384;

    /// <summary>A shorter wait needs no heartbeat.</summary>
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(20);

    private readonly LinkBudget _budget = new();
    private readonly Dictionary<TRoute, Lane> _lanes = [];

    // Fair queueing: each lane's place is the number of bytes that it will have had with its next message.
    private readonly PriorityQueue<TRoute, long> _turns = new();
    private long _place;

    /// <summary>Sends or holds a message. A route has either envelopes, or the messages of a client.</summary>
    public void Send(TRoute route, object message, TimeSpan now)
    {
        if (_lanes.TryGetValue(route, out var lane))
            Hold(route, lane, message, now);
        else if ((_budget.HasRoom || BytesOf(message) == 0 ? Pass(route, message, now) : message) is { } rest)
        {
            _lanes[route] = new Lane { Held = { rest }, SentAt = now };
            AwaitTurn(route, rest);
        }

        ProbeIfDue(now);                        // heartbeats and retries follow, so a lost probe needs no timer
    }

    /// <summary>Takes the response to a probe, and sends what now has room.</summary>
    public void Confirmed(long number, TimeSpan now)
    {
        _budget.Confirmed(number, now);
        while (_budget.HasRoom && _turns.TryDequeue(out var route, out var place))
        {
            var lane = _lanes[route];
            (_place, lane.SentAt) = (place, now);
            do
            {
                if (Pass(route, lane.Held[0], now) is { } rest)
                    lane.Held[0] = rest;
                else
                    lane.Held.RemoveAt(0);
            }
            while (lane.Held.Count > 0 && BytesOf(lane.Held[0]) == 0);

            if (lane.Held.Count > 0)
                AwaitTurn(route, lane.Held[0]);
            else
                _lanes.Remove(route);
            ProbeIfDue(now);
        }
    }

    private static long BytesOf(object message) => message switch
    {
        PeerEnvelope { Message: AppendEntries append } => Sum(append.Entries, entry => entry.SizeBytes),
        PeerEnvelope { Message: InstallSnapshot chunk } => chunk.Data.Length,
        ClientCall call => call.PayloadBytes(),
        ClientReturn answer => answer.PayloadBytes() ?? 0,
        CallBatch batch => Sum(batch.Calls, BytesOf),
        ReturnBatch batch => Sum(batch.Returns, BytesOf),
        AnswerPart part => part.Data.Length,
        _ => 0,
    };

    private static long Sum<T>(IReadOnlyList<T> items, Func<T, long> bytesOf)
    {
        var bytes = 0L;
        for (var i = 0; i < items.Count; i++)
            bytes += bytesOf(items[i]);
        return bytes;
    }

    /// <summary>
    /// A follower would refuse a heartbeat that has overtaken entries, and its leader would send those again. So this
    /// one has the position and the number of the first request that waits, as if the leader had not got further.
    /// </summary>
    private static AppendEntries HeartbeatBefore(Lane lane, AppendEntries latest)
    {
        var first = lane.Held.Select(one => ((PeerEnvelope)one).Message).OfType<AppendEntries>().FirstOrDefault(latest);
        return latest with
        {
            Entries = [],
            PrevLogIndex = first.PrevLogIndex,
            PrevLogTerm = first.PrevLogTerm,
            Request = first.Request,
        };
    }

    private void Hold(TRoute route, Lane lane, object message, TimeSpan now)
    {
        var held = lane.Held;
        if ((held[0] as PeerEnvelope)?.Message.Term != (message as PeerEnvelope)?.Message.Term)
            held.Clear();
        if (message is PeerEnvelope { Message: AppendEntries append } envelope)
        {
            // A leader that goes back in its log sends all later entries again.
            var again = append.Entries.Count > 0 ? append.PrevLogIndex : long.MaxValue;
            held.RemoveAll(one => one is PeerEnvelope { Message: AppendEntries earlier }
                && (earlier.Entries.Count == 0 || earlier.PrevLogIndex >= again));
            if (now - lane.SentAt >= ShortWait)
            {
                lane.SentAt = now;
                send(route, envelope with { Message = HeartbeatBefore(lane, append) });
            }
        }

        if (held.Count < MostInLane)
            held.Add(message);
    }

    private void AwaitTurn(TRoute route, object next) =>
        _turns.Enqueue(route, _place + BytesOf(Split(next).First));

    /// <summary>Sends a message or its first part. Returns the rest, or null.</summary>
    private PeerEnvelope? Pass(TRoute route, object message, TimeSpan now)
    {
        var bytes = BytesOf(message);
        if (_budget.BeginsAnew(bytes, now))
            _budget.Probed(probe(), now);
        var (first, rest) = bytes > _budget.Bytes ? Split(message) : (message, null);
        _budget.Sent(rest is null ? bytes : BytesOf(first));
        send(route, first);
        return rest;
    }

    /// <summary>
    /// A whole batch can block a slow link for seconds. So it ends with the entry that fills the budget, and the other
    /// entries follow as if the leader had made two batches.
    /// </summary>
    private (object First, PeerEnvelope? Later) Split(object message)
    {
        if (message is not PeerEnvelope { Message: AppendEntries { Entries: var entries } append } envelope)
            return (message, null);
        var count = 0;
        for (var bytes = 0L; count < entries.Count && bytes < _budget.Bytes; count++)
            bytes += entries[count].SizeBytes;
        if (count == entries.Count)
            return (message, null);
        var (first, last) = (append with { Entries = [.. entries.Take(count)] }, entries[count - 1]);
        var later = append with
        {
            Entries = [.. entries.Skip(count)],
            PrevLogIndex = last.Index,
            PrevLogTerm = last.Term,
        };
        return (envelope with { Message = first }, envelope with { Message = later });
    }

    private void ProbeIfDue(TimeSpan now)
    {
        if (_budget.NeedsProbe(now))
            _budget.Probed(probe(), now);
    }

    /// <summary>The messages that wait on one route, in order. There is at least one.</summary>
    private sealed class Lane
    {
        public List<object> Held { get; } = [];

        public TimeSpan SentAt { get; set; }
    }
}
