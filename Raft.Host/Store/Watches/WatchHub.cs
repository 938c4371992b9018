using System.Diagnostics;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Host.Configuration;

namespace Raft.Host.Store.Watches;

/// <summary>
/// Connects the <see cref="WatchEngine"/> to this node's store and to the threads of its clients. The revision of the
/// engine is that of headers, of progress and of waits.
/// </summary>
internal sealed class WatchHub : IDisposable
{
    // A client that does not read must not keep a very large revision in memory for longer than two of these.
    private static readonly TimeSpan LargeInterval = TimeSpan.FromSeconds(30);

    private readonly HistoryLimits _history;
    private readonly long _pinnedBytes;
    private readonly CancellationTokenSource _closed = new();
    private readonly Timer _timer;
    private volatile KeyValueMachine _machine;
    private TaskCompletionSource? _advanced;
    private long _revision, _revisionAtTimer;

    /// <param name="history">The history that this node keeps for itself.</param>
    /// <param name="maxWatchers">The most watches, and the most streams.</param>
    /// <param name="memory">The memory for clients.</param>
    public WatchHub(HistoryLimits history, int maxWatchers, ClientMemory memory)
    {
        (_history, _pinnedBytes) = (history, memory.Pins);
        _machine = NewMachine();
        Engine = new WatchEngine(
            (after, most) => _machine.ReadChanges(after, most), maxWatchers, history.Bytes)
        {
            MaxRevisionBytes = Math.Max(2 * StoreLimits.MaxResultBytes, memory.Bytes / 2),
        };
        _timer = new Timer(_ => DropLarge(), null, LargeInterval, LargeInterval);
    }

    /// <summary>The engine. Use it only with its lock.</summary>
    public WatchEngine Engine { get; }

    /// <summary>Is cancelled when the node stops: then every open call ends.</summary>
    public CancellationToken Closed => _closed.Token;

    /// <summary>The revision of this node's store.</summary>
    public long Revision => Volatile.Read(ref _revision);

    /// <summary>How many keys, leases and watches this node has.</summary>
    public (long Keys, int Leases, int Watchers) Counts => (_machine.Count, _machine.LeaseCount, Engine.Count);

    /// <summary>The highest revision up to which a client has ordered a compaction.</summary>
    public long OrderedCompaction => _machine.OrderedCompaction;

    /// <summary>Whether the store may have keys that are not UTF-8. Only transactions write them.</summary>
    public bool MayHaveBinaryKeys => _machine.HasHistory;

    /// <summary>Creates the store of the node, which starts or starts again.</summary>
    public KeyValueMachine NewMachine() =>
        _machine = new KeyValueMachine(null, _history) { Advanced = Advance, MaxPinnedBytes = _pinnedBytes };

    /// <summary>The memory of the changes that wait to be sent.</summary>
    public long HeldBytes => Engine.HeldBytes;

    /// <summary>The hash of all keys at a revision, or null if the store does not have that revision.</summary>
    public (ulong Hash, long Revision)? HashAt(long revision) => _machine.HashAt(revision);

    /// <summary>See <see cref="VersionedStore.GapAfter"/>.</summary>
    public HistoryGap? GapAfter(long revision) => _machine.GapAfter(revision);

    /// <summary>Waits until the store of this node has a revision, with a time limit.</summary>
    public async Task Reach(long revision, TimeSpan timeout, CancellationToken cancel)
    {
        // An empty store reports revision 1, which needs no change.
        for (var begun = Stopwatch.GetTimestamp(); revision > Math.Max(1, Revision);)
        {
            Task advanced;
            lock (Engine)
            {
                if (Revision >= revision)
                    return;
                advanced = (_advanced ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }

            var left = timeout - Stopwatch.GetElapsedTime(begun);
            if (left <= TimeSpan.Zero)
                return;
            await advanced.WaitAsync(left, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancel.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Ends all open calls.</summary>
    public void Close() => _closed.Cancel();

    public void Dispose()
    {
        _timer.Dispose();
        _closed.Dispose();
    }

    private void Advance(long revision, bool isRestored)
    {
        lock (Engine)
        {
            Engine.Follow(revision, isRestored);
            Volatile.Write(ref _revision, Engine.Revision);
            _advanced?.SetResult();
            _advanced = null;
        }
    }

    private void DropLarge()
    {
        lock (Engine)
        {
            Engine.DropLarge(_revisionAtTimer);
            _revisionAtTimer = Engine.Revision;
        }
    }
}
