using System.Diagnostics;
using System.Text.Unicode;
using Raft.Actors.Machines;
using Raft.Actors.Store;

namespace Raft.Host.Live;

/// <summary>How many changes a node keeps for watchers of its store.</summary>
/// <param name="History">The most changes that it keeps.</param>
/// <param name="HistoryBytes">The most bytes of keys and values among them.</param>
/// <param name="MaxWatchers">The most watchers at a time.</param>
public sealed record WatchSettings(int History, long HistoryBytes, int MaxWatchers)
{
    /// <summary>The defaults of reference.conf.</summary>
    public static WatchSettings Default { get; } = new(10_000, 16 << 20, 4096);
}

/// <summary>
/// The latest changes of this node's store, for all watchers. The store has them once for any number of watchers. A
/// watcher is a position in them. If the history no longer has the changes after that position, the watcher gets all
/// current items instead.
/// </summary>
internal sealed class ChangeHistory : IKeyValueObserver, IDisposable
{
    // Enough to fill a few packets, and few enough to hold the lock only for a short time.
    private const int MaxChangesPerRead = 256;

    private readonly WatchSettings _settings;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closed = new();
    private volatile KeyValueMachine _machine;
    private TaskCompletionSource? _news;
    private long _index;
    private int _watchers;

    public ChangeHistory(WatchSettings settings)
    {
        _settings = settings;
        _machine = NewMachine();
    }

    /// <summary>Is cancelled when the node stops: then every watch ends.</summary>
    public CancellationToken Closed => _closed.Token;

    /// <summary>The position of the last change.</summary>
    public long Index => Volatile.Read(ref _index);

    /// <summary>The highest revision up to which a client has ordered a compaction.</summary>
    public long OrderedCompaction => _machine.OrderedCompaction;

    /// <summary>Creates the store of the node, which starts or starts again.</summary>
    public KeyValueMachine NewMachine() =>
        _machine = new KeyValueMachine(this, new HistoryLimits(_settings.History, _settings.HistoryBytes));

    /// <summary>Adds a watcher. Returns false if there are too many.</summary>
    public bool Enter()
    {
        if (Interlocked.Increment(ref _watchers) <= _settings.MaxWatchers)
            return true;
        Leave();
        return false;
    }

    /// <summary>Removes a watcher.</summary>
    public void Leave() => Interlocked.Decrement(ref _watchers);

    /// <inheritdoc/>
    public void Changed(KeyValueChange change, KeyValueMachine machine) => Wake(change.Index);

    /// <inheritdoc/>
    public void Restored(long index, KeyValueMachine machine) => Wake(index);

    /// <summary>The changes after a position.</summary>
    /// <param name="after">The last position that the watcher has received.</param>
    public ChangePage Read(long after) => _machine.ReadChanges(after, MaxChangesPerRead);

    /// <summary>The changes after a position, for a watcher of texts.</summary>
    /// <param name="after">The last position that the watcher has received.</param>
    /// <param name="isWanted">Which keys it watches.</param>
    public HistoryPage Read(long after, Func<string, bool> isWanted)
    {
        var page = Read(after);
        if (page.Compacted == 0)
            return new HistoryPage(
                page.UpTo,
                [.. page.Changes.Where(change => Utf8.IsValid(change.Either.Key))
                    .Select(change => new KeyValueChange(change)).Where(change => isWanted(change.Key))],
                null);
        return ReadAll(isWanted);
    }

    /// <summary>All items as they are now, for a watcher whose position is not one of this log.</summary>
    public HistoryPage ReadAll(Func<string, bool> isWanted)
    {
        var items = _machine.Capture();
        return new HistoryPage(items.Index, [], Wanted(items, isWanted));
    }

    /// <summary>Waits for a change after a position, with a time limit.</summary>
    public async Task Wait(long after, TimeSpan timeout, CancellationToken cancel)
    {
        Task news;
        lock (_gate)
        {
            if (_index > after)
                return;
            _news ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            news = _news.Task;
        }
        try
        {
            await news.WaitAsync(timeout, cancel);
        }
        catch (TimeoutException)
        {
            // There is no change yet.
        }
    }

    /// <summary>Waits until the store of this node has the change at a position, with a time limit.</summary>
    public async Task Reach(long position, TimeSpan timeout, CancellationToken cancel)
    {
        for (var clock = Stopwatch.StartNew(); Index < position && clock.Elapsed < timeout;)
            await Wait(Index, timeout, cancel);
    }

    /// <summary>Ends all watches.</summary>
    public void Close() => _closed.Cancel();

    public void Dispose() => _closed.Dispose();

    /// <summary>The image of a large store must be disposed: see <see cref="KeyValueImage"/>.</summary>
    private static IEnumerable<KeyValueItem> Wanted(KeyValueImage items, Func<string, bool> isWanted)
    {
        using (items)
        {
            foreach (var item in items)
            {
                if (isWanted(item.Key))
                    yield return item;
            }
        }
    }

    private void Wake(long index)
    {
        lock (_gate)
        {
            _index = index;
            _news?.SetResult();
            _news = null;
        }
    }
}

/// <summary>The changes of one read.</summary>
/// <param name="UpTo">The last position that this page includes.</param>
/// <param name="Changes">The changes, in order.</param>
/// <param name="Items">Not null if the history no longer has the changes before <paramref name="UpTo"/>: all watched
/// items at that position.</param>
internal sealed record HistoryPage(
    long UpTo, IReadOnlyList<KeyValueChange> Changes, IEnumerable<KeyValueItem>? Items);
