using Akka.Dispatch;

namespace Raft.Testing.VirtualTime;

/// <summary>
/// Runs all actors of a world on one thread, one item at a time. All dispatchers of its ActorSystems add their work
/// here. With a shuffle seed the order is random, as it could be with real threads. The order within a mailbox does not
/// change, because a mailbox is in the queue at most once.
/// </summary>
internal sealed class RunQueue
{
    private readonly Lock _gate = new();
    private readonly List<IRunnable?> _ready = [];
    private readonly Random? _shuffle;
    private readonly int _ownThread = Environment.CurrentManagedThreadId;
    private int _head;
    private int _inline;
    private string? _foreignWork;

    /// <summary>Creates the queue. Only the thread that creates it can run it.</summary>
    public RunQueue(int? shuffleSeed = null) => _shuffle = shuffleSeed is { } seed ? new Random(seed) : null;

    /// <summary>
    /// The maximum number of items and timers at one virtual time. More than this is an endless loop.
    /// </summary>
    public long LivelockBound { get; set; } = 5_000_000;

    /// <summary>The work of the thread pool for this queue. If it is null, other threads must not add items.</summary>
    public PoolWork? Pool { get; init; }

    /// <summary>The number of items so far.</summary>
    public long Runs { get; private set; }

    /// <summary>Adds an item. An item from another thread makes the run fail.</summary>
    public void Post(IRunnable item)
    {
        CheckThread();
        if (_inline > 0)
        {
            item.Run();
            return;
        }

        lock (_gate)
            _ready.Add(item);
    }

    /// <summary>Notices calls from another thread, because they would make the order random.</summary>
    public void CheckThread()
    {
        if (Pool is null && Environment.CurrentManagedThreadId != _ownThread)
            Interlocked.CompareExchange(ref _foreignWork, Environment.StackTrace, null);
    }

    /// <summary>Runs items until the queue is empty.</summary>
    /// <exception cref="VirtualTimeException">
    /// Another thread added work, or the queue does not become empty.
    /// </exception>
    public void Drain()
    {
        for (var left = LivelockBound; RunOne() || RunOneFromPool(); left--)
        {
            if (left == 0)
                throw new VirtualTimeException($"Livelock: {LivelockBound} runs at one virtual instant, and no end.");
        }

        if (_foreignWork is { } where)
            throw new VirtualTimeException("Not deterministic: work came from another thread, at\n" + where);
    }

    /// <summary>Runs the remaining items at the end of a world, and ignores failures.</summary>
    internal void RunOut()
    {
        for (var left = LivelockBound; left > 0 && RunOne(); left--)
        {
        }
    }

    /// <summary>
    /// Runs new work at once during <paramref name="create"/>. The constructors of TestKit and TestProbe need this,
    /// because they wait for the start of an actor.
    /// </summary>
    public T Inline<T>(Func<T> create)
    {
        BeginInline();
        try
        {
            return create();
        }
        finally
        {
            EndInline();
        }
    }

    /// <summary>The same as <see cref="Inline"/>, for the constructor of a base class.</summary>
    public void BeginInline()
    {
        Drain();
        _inline++;
    }

    /// <summary>Ends <see cref="BeginInline"/>.</summary>
    public void EndInline() => _inline--;

    private bool RunOneFromPool()
    {
        Pool?.Wait();
        return Pool is not null && RunOne();
    }

    private bool RunOne()
    {
        if (Take() is not { } item)
            return false;
        Runs++;
        item.Run();
        return true;
    }

    private IRunnable? Take()
    {
        lock (_gate)
        {
            var count = _ready.Count - _head;
            if (count == 0)
            {
                _ready.Clear();
                _head = 0;
                return null;
            }

            if (_shuffle is { } random && count > 1)
            {
                var drawn = _head + random.Next(count);
                (_ready[_head], _ready[drawn]) = (_ready[drawn], _ready[_head]);
            }

            var item = _ready[_head];
            _ready[_head++] = null;
            if (_head > 1024 && _head * 2 > _ready.Count)
            {
                _ready.RemoveRange(0, _head);
                _head = 0;
            }

            return item;
        }
    }
}
