using Raft.Actors.Store;
using Raft.Host.Security;
using Raft.Host.Store.Watches;

namespace Raft.Host.Store;

/// <summary>
/// The watches of one call. It checks the client's rights before each response, and has the memory of one response at a
/// time: from <see cref="TryNext"/> until the next call. One task uses it.
/// </summary>
internal sealed class WatchSession : IDisposable
{
    // A watch with its places in the index, in its stream and among the checked rights, without its keys.
    private const int WatchBytes = 1280;

    private static readonly TimeSpan MemoryInterval = TimeSpan.FromMilliseconds(250);

    private readonly WatchEngine _engine;
    private readonly WatchGroup _group;
    private readonly Dictionary<Watcher, AccessRequest> _demands = [];
    private readonly Func<long, bool> _reserve;
    private readonly long _mostBytes;
    private TaskCompletionSource? _due;
    private long _lackingBytes;
    private bool _hasWaitedForMemory;

    /// <param name="hub">The changes of the store.</param>
    /// <param name="caller">The call.</param>
    /// <param name="mostBytes">The memory of one address. The largest revision leaves a quarter of it.</param>
    /// <exception cref="RefusalException">There are too many streams.</exception>
    public WatchSession(WatchHub hub, Caller caller, long mostBytes)
    {
        (_engine, Caller, _mostBytes, _reserve) = (hub.Engine, caller, mostBytes / 4 * 3, Reserve);
        caller.KeepOpen();
        caller.GrowStream(0);       // also an empty stream counts among the watches
        caller.YieldIfStalled();
        lock (_engine)
            _group = _engine.Open(() => _due?.TrySetResult(), caller.From) ?? throw TooMany;
    }

    public Caller Caller { get; }

    private static RefusalException TooMany => RefusalException.Of(Limit.Watchers);

    /// <summary>Adds a watch. Only the service calls this, after its check.</summary>
    /// <param name="id">Its number in the stream.</param>
    /// <param name="filter">What it wants.</param>
    /// <param name="after">The last revision that its client does not want; null to begin now.</param>
    /// <param name="demand">What the client must stay allowed to do; null if it never sees the changes.</param>
    public Watcher Add(long id, WatchFilter filter, long? after, AccessRequest? demand = null)
    {
        Caller.GrowStream(BytesOf(filter));
        Watcher? watch;
        lock (_engine)
            watch = _engine.Add(_group, id, filter, after);
        if (watch is null)
        {
            Caller.GrowStream(-BytesOf(filter));
            throw TooMany;
        }

        if (demand is not null)
            Caller.KeepOpen().Hold(_demands[watch] = demand);
        return watch;
    }

    /// <summary>Removes a watch, also one that has ended. Call it once.</summary>
    public void Remove(Watcher watch)
    {
        Caller.GrowStream(-BytesOf(watch.Filter));
        lock (_engine)
            _engine.Remove(watch);
        if (_demands.Remove(watch, out var demand))
            Caller.KeepOpen().Release(demand);
    }

    /// <summary>Begins a watch again, after another revision.</summary>
    public Watcher Restart(Watcher watch, long after)
    {
        var demand = _demands.GetValueOrDefault(watch);
        Remove(watch);
        return Add(watch.Id, watch.Filter, after, demand);
    }

    /// <summary>Continues a watch that has ended as compacted. Returns the news up to that revision.</summary>
    /// <param name="watch">The watch.</param>
    /// <param name="after">The revision after which it continues.</param>
    /// <param name="missed">Its only change before that, or null.</param>
    public WatchUpdate Continue(Watcher watch, long after, ItemChange? missed)
    {
        lock (_engine)
            _engine.Continue(watch, after);
        if (missed is not { } change || !watch.Filter.Wants(change))
            return new WatchUpdate(watch, [], after);
        var news = new WatchUpdate(watch, [change], after) { Bytes = watch.Filter.SizeOf(change) };
        Caller.Charge(news.Bytes);
        return Checked(news);
    }

    /// <summary>One step of the next watch; null if it found nothing. Call <see cref="Wait"/> then.</summary>
    /// <exception cref="RefusalException">The client has lost a right.</exception>
    public WatchUpdate? TryNext()
    {
        Caller.Cancel.ThrowIfCancellationRequested();
        _lackingBytes = 0;
        if (!_hasWaitedForMemory)
            Caller.Charge(0);
        WatchUpdate? news;
        lock (_engine)
            news = _engine.Next(_group, _reserve);
        if (news is null && _hasWaitedForMemory)
            Caller.Charge(0);
        _hasWaitedForMemory = false;
        Caller.Log(news?.EndedBy);
        return news is null ? null : Checked(news);
    }

    /// <summary>Waits for the next news.</summary>
    public async Task<WatchUpdate> Next()
    {
        while (true)
        {
            if (TryNext() is { } news)
                return news;
            await Wait(Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Waits until there may be news, until another task completes, or for a time.</summary>
    public async Task Wait(TimeSpan timeout, Task? other = null)
    {
        if (_lackingBytes > 0)
        {
            _hasWaitedForMemory = await Caller.WaitForMemory(_lackingBytes, MemoryInterval, MemoryUse.Events);
            return;
        }

        TaskCompletionSource due;
        lock (_engine)
        {
            if (_group.Due.Count > 0)
                return;
            due = _due = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        // Ending the task also takes its continuation from the other one, which may last for days.
        await (other is null ? due.Task : Task.WhenAny(due.Task, other)).WaitAsync(timeout, Caller.Cancel)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        due.TrySetResult();
    }

    /// <summary>The revision of the store, if a watch has all changes up to it and does not begin later.</summary>
    public long? Progress(Watcher watch)
    {
        lock (_engine)
            return _engine.HasProgress(watch) ? _engine.Revision : null;
    }

    /// <summary>The revision of the store, if that is true of all watches.</summary>
    public long? Progress()
    {
        lock (_engine)
            return _group.Due.Count == 0 && _group.Watchers.All(_engine.HasProgress) ? _engine.Revision : null;
    }

    public void Dispose()
    {
        lock (_engine)
            _engine.Close(_group);
    }

    private static long BytesOf(WatchFilter filter) =>
        WatchBytes + (2L * (filter.Keys.Start.Length + (filter.Keys.End?.Length ?? 0)));

    private static WatchUpdate Readable(WatchUpdate news, Access access) =>
        access.May(Right.Read, news.Watch.Filter.Keys)
        ? news
        : news with
        {
            Changes = [.. news.Changes.Where(
                change => access.May(Right.Read, KeyRange.Of(change.Either.ToVersion(withValue: false).Key)))],
        };

    private WatchUpdate Checked(WatchUpdate news) =>
        _demands.TryGetValue(news.Watch, out var demand) ? Readable(news, Caller.Check(demand)) : news;

    private bool Reserve(long bytes)
    {
        bytes = Math.Min(bytes, _mostBytes);
        _lackingBytes = Caller.TryReserve(bytes, MemoryUse.Events) ? 0 : bytes;
        return _lackingBytes == 0;
    }
}
