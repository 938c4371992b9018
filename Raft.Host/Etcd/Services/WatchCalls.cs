using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store;
using Raft.Host.Store.Watches;
using Filter = Raft.Host.Etcd.Protocol.WatchCreateRequest.Types.FilterType;
using Request = Raft.Host.Etcd.Protocol.WatchRequest.RequestUnionOneofCase;

namespace Raft.Host.Etcd;

/// <summary>etcd's Watch service: a stream has any number of watches.</summary>
internal sealed class WatchCalls(EtcdCalls calls) : Watch.WatchBase
{
    public override async Task Watch(
        IAsyncStreamReader<WatchRequest> requestStream, IServerStreamWriter<WatchResponse> responseStream,
        ServerCallContext context)
    {
        using var session = calls.Service.OpenWatches(EtcdCalls.CallerOf(context));
        await using var requests = new RequestPump<WatchRequest>(requestStream, session.Caller.Cancel);
        await new WatchStream(calls, session, responseStream, context).Run(requests);
    }
}

/// <summary>
/// A stream of watches. One loop writes all its responses: in turn it answers a request, and sends a page of one watch.
/// </summary>
internal sealed class WatchStream(
    EtcdCalls calls, WatchSession session, IServerStreamWriter<WatchResponse> responses, ServerCallContext context)
{
    // In answers that are about no watch, or about one that was refused.
    private const long NoWatch = -1;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private static readonly ByteString FirstKey = ByteString.CopyFrom(0);

    private readonly Dictionary<long, (Watcher Watch, bool WantsProgress, bool MayFragment)> _watches = [];
    private readonly Stopwatch _sinceProgress = Stopwatch.StartNew();
    private int _wantProgress;
    private long _progressRequests, _nextId;

    // A stream whose keys do not change has nothing to do.
    private TimeSpan MaxWait => _progressRequests > 0 || _wantProgress > 0 ? CheckInterval : Timeout.InfiniteTimeSpan;

    /// <summary>Serves the stream until its client disconnects, also after its last request.</summary>
    public async Task Run(RequestPump<WatchRequest> requests)
    {
        while (true)
        {
            if (requests.Next is { IsCompleted: true } && await requests.Take() is { } request)
                await Answer(request);
            var hasSent = await SendNext();
            await SendProgress();
            if (!hasSent && requests.Next is not { IsCompleted: true })
                await session.Wait(MaxWait, requests.Next);
        }
    }

    private Task Answer(WatchRequest request)
    {
        switch (request.RequestUnionCase)
        {
            case Request.CreateRequest:
                return Create(request.CreateRequest);
            case Request.CancelRequest:
                return End(request.CancelRequest.WatchId, compacted: 0);
            case Request.ProgressRequest:
                _progressRequests++;
                return Task.CompletedTask;
            default:
                return Task.CompletedTask;
        }
    }

    private async Task Create(WatchCreateRequest request)
    {
        var id = request.WatchId != 0 ? request.WatchId : FreeId();
        // An empty key is the smallest one.
        var filter = new WatchFilter(StoreMapping.Keys(request.Key.IsEmpty ? FirstKey : request.Key, request.RangeEnd))
        {
            Puts = !request.Filters.Contains(Filter.Noput),
            Deletes = !request.Filters.Contains(Filter.Nodelete),
            WithPrevious = request.PrevKv,
        };
        if (filter.Keys.End is { IsEmpty: false } end && end.Span.SequenceCompareTo(filter.Keys.Start.Span) <= 0)
            await Refuse("mvcc: watcher range is empty");
        else if (_watches.ContainsKey(id))
            await Refuse("mvcc: duplicate watch ID provided on the WatchStream");
        else
            await Create(request, id, filter);
    }

    private async Task Create(WatchCreateRequest request, long id, WatchFilter filter)
    {
        Watcher watch;
        try
        {
            var after = request.StartRevision > 0 ? request.StartRevision - 1 : (long?)null;
            watch = await calls.Service.Watch(session, id, filter, after, calls.Timeout(context));
        }
        catch (RefusalException refused) when (!refused.IsOfThisNode)
        {
            calls.Service.Limits.Refused(refused.Limit);
            await Refuse(EtcdError.TextOf(EtcdError.Of(refused)));
            return;
        }

        _watches.Add(id, (watch, request.ProgressNotify, request.Fragment));
        _wantProgress += request.ProgressNotify ? 1 : 0;
        await responses.WriteAsync(
            new WatchResponse { Header = calls.Header(watch.Begun), WatchId = id, Created = true });
    }

    private Task Refuse(string reason) => responses.WriteAsync(new WatchResponse
    {
        Header = calls.Header(),
        WatchId = NoWatch,
        Created = true,
        Canceled = true,
        CancelReason = reason,
    });

    private long FreeId()
    {
        while (_watches.ContainsKey(_nextId))
            _nextId++;
        return _nextId++;
    }

    /// <summary>Ends a watch. After a compaction its client reads all keys again.</summary>
    private Task End(long id, long compacted)
    {
        if (!_watches.Remove(id, out var ended))
            return Task.CompletedTask;
        session.Remove(ended.Watch);
        _wantProgress -= ended.WantsProgress ? 1 : 0;
        return responses.WriteAsync(
            new WatchResponse { Header = calls.Header(), WatchId = id, Canceled = true, CompactRevision = compacted });
    }

    /// <summary>All changes of a revision are in one response, or in fragments if the client can join them.</summary>
    private async Task<bool> SendNext()
    {
        if (session.TryNext() is not { Watch: var watch } news)
            return false;
        if (news.Compacted > 0 && (news = await calls.Service.PassGap(session, news)).Changes is [])
        {
            if (news.Compacted > 0)
                await End(watch.Id, news.Compacted);
            return true;
        }

        var (mayFragment, first, bytes) = (_watches[watch.Id].MayFragment, 0, 0L);
        for (var at = 0; mayFragment && at < news.Changes.Count; at++)
        {
            var size = watch.Filter.SizeOf(news.Changes[at]);
            if (bytes > 0 && bytes + size > WatchEngine.PageBytes)
            {
                await Send(news, first..at, isFragment: true);
                (first, bytes) = (at, 0);
            }

            bytes += size;
        }

        await Send(news, first.., isFragment: false);
        return true;
    }

    private Task Send(WatchUpdate news, Range part, bool isFragment)
    {
        var (watch, withPrevious) = (news.Watch.Id, news.Watch.Filter.WithPrevious);
        var response = new WatchResponse { Header = calls.Header(news.UpTo), WatchId = watch, Fragment = isFragment };
        if (context is GatewayCall)
            response.Events.Add(news.Changes[part].Select(change => StoreMapping.Event(change, withPrevious)));
        else
            response.SetChanges(news.Changes, part, withPrevious);
        // Fragments are short, and the gateway has its events already.
        response.IsLong = news.Bytes > 2 * WatchEngine.PageBytes && response.Changes.Length == news.Changes.Count;
        return responses.WriteAsync(response);
    }

    private async Task SendProgress()
    {
        for (; _progressRequests > 0 && session.Progress() is { } revision; _progressRequests--)
            await responses.WriteAsync(new WatchResponse { Header = calls.Header(revision), WatchId = NoWatch });
        if (_sinceProgress.Elapsed < ProgressInterval)
            return;
        _sinceProgress.Restart();
        foreach (var (watch, _, _) in _watches.Values.Where(one => one.WantsProgress))
        {
            if (session.Progress(watch) is { } upTo)
                await responses.WriteAsync(new WatchResponse { Header = calls.Header(upTo), WatchId = watch.Id });
        }
    }
}
