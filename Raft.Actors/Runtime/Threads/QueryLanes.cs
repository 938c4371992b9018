namespace Raft.Actors.Threads;

/// <summary>
/// Limits the background queries of all shards of a set in one process. Each shard's own limit would allow a hundred
/// reports at once, which leave too little processor time for heartbeats. Every kind of query has its own lane, so
/// reports hold up no other kind. The shards' limits bound the queues. It is thread-safe.
/// </summary>
/// <param name="width">The most queries of one kind that run at once.</param>
internal sealed class QueryLanes(int width)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Lane> _lanes = [];

    /// <summary>Starts a query now, or when another of its kind has ended.</summary>
    /// <param name="kind">Its kind.</param>
    /// <param name="start">Must not block. The query calls its argument when it has ended.</param>
    public void Start(string kind, Action<Action> start)
    {
        lock (_gate)
        {
            if (!_lanes.TryGetValue(kind, out var lane))
                _lanes[kind] = lane = new();
            if (lane.Running == width)
            {
                lane.Waiting.Enqueue(start);
                return;
            }

            lane.Running++;
        }

        start(() => Ended(kind));
    }

    private void Ended(string kind)
    {
        Action<Action>? next;
        lock (_gate)
        {
            if (!_lanes[kind].Waiting.TryDequeue(out next) && --_lanes[kind].Running == 0)
                _lanes.Remove(kind);
        }

        next?.Invoke(() => Ended(kind));
    }

    private sealed class Lane
    {
        public Queue<Action<Action>> Waiting { get; } = new();

        public int Running { get; set; }
    }
}
