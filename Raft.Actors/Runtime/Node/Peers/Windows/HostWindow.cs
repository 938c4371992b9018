using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>
/// Holds back the entries and snapshots of all groups while the <see cref="LinkBudget"/> of their host is used up. Once
/// Akka.Remote has a message, nothing can overtake it. Here the heartbeats can, and the groups get equal shares.
/// </summary>
/// <typeparam name="TRoute">Identifies a leader and its follower.</typeparam>
/// <param name="send">Passes a message on.</param>
/// <param name="probe">Sends a probe behind all messages so far, and returns its number.</param>
internal sealed class HostWindow<TRoute>(Action<TRoute, PeerEnvelope> send, Func<long> probe)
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

    /// <summary>Sends or holds an <see cref="AppendEntries"/> or an <see cref="InstallSnapshot"/>.</summary>
    public void Send(TRoute route, PeerEnvelope envelope, TimeSpan now)
    {
        var bytes = BytesOf(envelope);
        if (_lanes.TryGetValue(route, out var lane))
            Hold(route, lane, envelope, now);
        else if (bytes == 0 || _budget.HasRoom)
            Pass(route, envelope, bytes, now);
        else
        {
            _lanes[route] = new Lane { Held = { envelope }, SentAt = now };
            _turns.Enqueue(route, _place + bytes);
        }

        ProbeIfDue(now);                        // leaders keep sending heartbeats, so a lost probe needs no timer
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
                Pass(route, lane.Held[0], BytesOf(lane.Held[0]), now);
                lane.Held.RemoveAt(0);
            }
            while (lane.Held.Count > 0 && BytesOf(lane.Held[0]) == 0);

            if (lane.Held.Count > 0)
                _turns.Enqueue(route, _place + BytesOf(lane.Held[0]));
            else
                _lanes.Remove(route);
            ProbeIfDue(now);
        }
    }

    private static long BytesOf(PeerEnvelope envelope)
    {
        if (envelope.Message is not AppendEntries { Entries: var entries })
            return ((InstallSnapshot)envelope.Message).Data.Length;
        var bytes = 0L;
        for (var i = 0; i < entries.Count; i++)
            bytes += entries[i].SizeBytes;
        return bytes;
    }

    /// <summary>
    /// A follower would refuse a heartbeat that has overtaken entries, and its leader would send those again. So this
    /// one has the position and the number of the first request that waits, as if the leader had not got further.
    /// </summary>
    private static AppendEntries HeartbeatBefore(Lane lane, AppendEntries latest)
    {
        var first = lane.Held.Select(one => one.Message).OfType<AppendEntries>().FirstOrDefault(latest);
        return latest with
        {
            Entries = [],
            PrevLogIndex = first.PrevLogIndex,
            PrevLogTerm = first.PrevLogTerm,
            Request = first.Request,
        };
    }

    private void Hold(TRoute route, Lane lane, PeerEnvelope envelope, TimeSpan now)
    {
        var held = lane.Held;
        if (held[0].Message.Term != envelope.Message.Term)
            held.Clear();
        if (envelope.Message is AppendEntries append)
        {
            held.RemoveAll(one => one.Message is AppendEntries { Entries.Count: 0 });
            if (now - lane.SentAt >= ShortWait)
            {
                lane.SentAt = now;
                send(route, envelope with { Message = HeartbeatBefore(lane, append) });
            }
        }

        if (held.Count < MostInLane)
            held.Add(envelope);
    }

    private void Pass(TRoute route, PeerEnvelope envelope, long bytes, TimeSpan now)
    {
        if (_budget.BeginsAnew(bytes, now))
            _budget.Probed(probe(), now);
        _budget.Sent(bytes);
        send(route, envelope);
    }

    private void ProbeIfDue(TimeSpan now)
    {
        if (_budget.NeedsProbe(now))
            _budget.Probed(probe(), now);
    }

    /// <summary>The messages that wait for one follower, in order. There is at least one.</summary>
    private sealed class Lane
    {
        public List<PeerEnvelope> Held { get; } = [];

        public TimeSpan SentAt { get; set; }
    }
}
