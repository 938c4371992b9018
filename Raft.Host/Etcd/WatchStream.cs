using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Live;
using Raft.Host.Security;
using Request = Raft.Host.Etcd.Protocol.WatchRequest.RequestUnionOneofCase;

namespace Raft.Host.Etcd;

/// <summary>
/// A stream of watches. One loop writes all its responses: it answers the requests in their order, and then sends each
/// watch the changes that it lacks. All changes of a revision are in one response.
/// </summary>
internal sealed class WatchStream(
    EtcdCalls calls, ChangeHistory history, IAsyncStreamReader<WatchRequest> requests,
    IServerStreamWriter<WatchResponse> responses, ServerCallContext context)
{
    // In answers that are about no watch, or about one that was refused.
    private const long NoWatch = -1;

    private const int MaxWaitingRequests = 1000;
    private const int MaxFragmentBytes = 2 << 20;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private static readonly ByteString FirstKey = ByteString.CopyFrom(0);

    private readonly Channel<WatchRequest> _requests = Channel.CreateBounded<WatchRequest>(MaxWaitingRequests);
    private readonly SortedDictionary<long, OneWatch> _watches = [];
    private long _lastProgressMs = Environment.TickCount64;
    private long _nextId;

    /// <summary>Serves the stream until its client disconnects.</summary>
    public async Task Run(CancellationToken cancel)
    {
        var never = new TaskCompletionSource<bool>().Task;
        _ = Receive(cancel);
        var asked = _requests.Reader.WaitToReadAsync(cancel).AsTask();
        while (true)
        {
            if (asked.IsCompleted)
            {
                var isMore = await asked;
                while (_requests.Reader.TryRead(out var request))
                    await Answer(request);
                // A client that sends no more requests still gets its changes.
                asked = isMore ? _requests.Reader.WaitToReadAsync(cancel).AsTask() : never;
            }
            var upTo = await SendChanges(cancel);
            await SendProgress();
            await Task.WhenAny(history.Wait(upTo, CheckInterval, cancel), asked);
            cancel.ThrowIfCancellationRequested();
        }
    }

    private async Task Receive(CancellationToken cancel)
    {
        try
        {
            while (await requests.MoveNext(cancel))
                await _requests.Writer.WriteAsync(requests.Current, cancel);
            _requests.Writer.Complete();
        }
        catch (Exception broken) when (broken is IOException or OperationCanceledException or RpcException)
        {
            _requests.Writer.Complete();
        }
    }

    private Task Answer(WatchRequest request) => request.RequestUnionCase switch
    {
        Request.CreateRequest => Create(request.CreateRequest),
        Request.CancelRequest => Cancel(request.CancelRequest.WatchId),
        Request.ProgressRequest => AnswerProgress(),
        _ => Task.CompletedTask,
    };

    private async Task Create(WatchCreateRequest request)
    {
        var id = request.WatchId != 0 ? request.WatchId : FreeId();
        // An empty key is the smallest one.
        var keys = StoreMapping.Keys(request.Key.IsEmpty ? FirstKey : request.Key, request.RangeEnd);
        if (Refusal(keys, id) is { } reason)
        {
            await responses.WriteAsync(new WatchResponse
            {
                Header = calls.Header(history.Index),
                WatchId = NoWatch,
                Created = true,
                Canceled = true,
                CancelReason = reason,
            });
            return;
        }
        await calls.SeeAnswered(context.CancellationToken);
        var now = history.Index;
        var after = request.StartRevision > 0 ? request.StartRevision - 1 : now;
        _watches.Add(id, new OneWatch(request, id, keys, after));
        await responses.WriteAsync(new WatchResponse { Header = calls.Header(now), WatchId = id, Created = true });
    }

    private string? Refusal(KeyRange keys, long id)
    {
        if (keys.End is { IsEmpty: false } end && end.Span.SequenceCompareTo(keys.Start.Span) <= 0)
            return "mvcc: watcher range is empty";
        if (_watches.ContainsKey(id))
            return "mvcc: duplicate watch ID provided on the WatchStream";
        try
        {
            calls.Check(context, Right.Read, keys);
            return null;
        }
        catch (RpcException refused)
        {
            return EtcdError.TextOf(refused);
        }
    }

    private long FreeId()
    {
        while (_watches.ContainsKey(_nextId))
            _nextId++;
        return _nextId++;
    }

    private Task Cancel(long id) => _watches.Remove(id)
        ? responses.WriteAsync(
            new WatchResponse { Header = calls.Header(history.Index), WatchId = id, Canceled = true })
        : Task.CompletedTask;

    /// <summary>Sends what is new. Returns the revision up to which every watch has all changes.</summary>
    private async Task<long> SendChanges(CancellationToken cancel)
    {
        while (true)
        {
            var now = history.Index;
            var after = _watches.Count == 0 ? now : _watches.Values.Min(watch => watch.After);
            // A watch may begin in the future.
            if (after >= now)
                return now;
            // Rights may change during a watch, and a token may expire.
            var access = calls.Access(context);
            var page = history.Read(after);
            if (page.Compacted > 0)
            {
                await EndCompacted(page.Compacted);
                continue;
            }
            var events = new PageEvents(page);
            foreach (var watch in _watches.Values.Where(watch => watch.After < page.UpTo))
            {
                if (!access.May(Right.Read, watch.Keys))
                    throw EtcdError.Forbidden;
                await Send(watch, events);
            }
            cancel.ThrowIfCancellationRequested();
        }
    }

    private async Task Send(OneWatch watch, PageEvents events)
    {
        var response = new WatchResponse { Header = calls.Header(events.Page.UpTo), WatchId = watch.Id };
        watch.AddEvents(events, response.Events);
        watch.After = events.Page.UpTo;
        if (response.Events.Count == 0)
            return;
        if (watch.MayFragment && response.CalculateSize() > MaxFragmentBytes)
            await SendFragments(response);
        else
            await responses.WriteAsync(response);
    }

    private async Task SendFragments(WatchResponse whole)
    {
        var part = new WatchResponse { Header = whole.Header, WatchId = whole.WatchId, Fragment = true };
        var bytes = 0;
        foreach (var change in whole.Events)
        {
            var size = change.CalculateSize();
            if (bytes > 0 && bytes + size > MaxFragmentBytes)
            {
                await responses.WriteAsync(part);
                part = new WatchResponse { Header = whole.Header, WatchId = whole.WatchId, Fragment = true };
                bytes = 0;
            }
            part.Events.Add(change);
            bytes += size;
        }
        part.Fragment = false;
        await responses.WriteAsync(part);
    }

    /// <summary>Ends the watches whose next changes are gone. Their clients read all keys again.</summary>
    private async Task EndCompacted(long compacted)
    {
        foreach (var watch in _watches.Values.Where(watch => watch.After < compacted - 1).ToList())
        {
            _watches.Remove(watch.Id);
            await responses.WriteAsync(new WatchResponse
            {
                Header = calls.Header(history.Index),
                WatchId = watch.Id,
                Canceled = true,
                CompactRevision = compacted,
            });
        }
    }

    private async Task AnswerProgress()
    {
        var upTo = await SendChanges(context.CancellationToken);
        await responses.WriteAsync(new WatchResponse { Header = calls.Header(upTo), WatchId = NoWatch });
    }

    private async Task SendProgress()
    {
        if (Environment.TickCount64 - _lastProgressMs < ProgressInterval.TotalMilliseconds)
            return;
        _lastProgressMs = Environment.TickCount64;
        await calls.CheckLeader(context);
        // A watch may begin in the future.
        foreach (var watch in _watches.Values.Where(watch => watch.WantsProgress && watch.After <= history.Index))
            await responses.WriteAsync(new WatchResponse { Header = calls.Header(watch.After), WatchId = watch.Id });
    }
}
