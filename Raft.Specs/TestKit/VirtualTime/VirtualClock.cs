using Akka.Actor;

namespace Raft.Testing.VirtualTime;

/// <summary>
/// The clock of a world: a priority queue by time and then by order. It fires one item at a time and skips none, unlike
/// TestScheduler's Advance.
/// </summary>
internal sealed class VirtualClock
{
    private readonly PriorityQueue<Item, (long Due, long Order)> _items = new();
    private readonly RunQueue _queue;
    private long _now;
    private long _order;
    private long _firedAtThisInstant;

    public VirtualClock(RunQueue queue) => _queue = queue;

    /// <summary>The virtual time since the start.</summary>
    public TimeSpan Now => TimeSpan.FromTicks(_now);

    /// <summary>The time of day at virtual time zero.</summary>
    public DateTimeOffset Epoch { get; set; } = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The number of items that have fired.</summary>
    public long Fired { get; private set; }

    /// <summary>Schedules an action once, or repeatedly if <paramref name="interval"/> is not zero.</summary>
    public void Schedule(TimeSpan delay, Action fire, TimeSpan interval = default, ICancelable? cancelable = null)
    {
        _queue.CheckThread();
        Enqueue(new Item(_now + delay.Ticks, interval.Ticks, fire, cancelable));
    }

    /// <summary>
    /// Fires the next item that is due until <paramref name="limit"/>. Without one it advances to the limit and returns
    /// false.
    /// </summary>
    public bool FireNext(TimeSpan limit)
    {
        while (TakeDue(limit) is { } item)
        {
            if (item.IsCancelled)
                continue;
            MoveTo(item.Due);
            CountThisInstant();
            item.Fire();
            if (item.Interval > 0 && !item.IsCancelled)
                Enqueue(item with { Due = item.Due + item.Interval });
            return true;
        }

        MoveTo(limit.Ticks);
        return false;
    }

    private Item? TakeDue(TimeSpan limit)
    {
        lock (_items)
            return _items.TryPeek(out var item, out _) && item.Due <= limit.Ticks ? _items.Dequeue() : null;
    }

    private void Enqueue(Item item)
    {
        lock (_items)
            _items.Enqueue(item, (item.Due, _order++));
    }

    private void MoveTo(long instant)
    {
        if (instant <= _now)
            return;
        _now = instant;
        _firedAtThisInstant = 0;
    }

    private void CountThisInstant()
    {
        Fired++;
        if (++_firedAtThisInstant > _queue.LivelockBound)
            throw new VirtualTimeException($"Livelock: more than {_queue.LivelockBound} timers fired at {Now}.");
    }

    private sealed record Item(long Due, long Interval, Action Fire, ICancelable? Cancelable)
    {
        public bool IsCancelled => Cancelable?.IsCancellationRequested == true;
    }
}
