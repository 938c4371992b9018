using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;
using Filter = Raft.Host.Etcd.Protocol.WatchCreateRequest.Types.FilterType;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>Sends the same random calls to etcd and a cluster. All responses, errors and events must agree.</summary>
internal sealed class EtcdComparison
{
    private const int MostWatches = 6;

    // If a transaction has two of these, versions of etcd name different ones.
    private static readonly string[] Impossible = ["not found", "required revision"];

    private readonly int _seed;
    private readonly Random _random;
    private readonly RandomCalls _calls;
    private readonly ComparedServer[] _sides;
    private readonly Queue<OpenWatch> _watches = [];
    private int _step;

    public EtcdComparison(Endpoint etcd, Endpoint[] nodes, int seed)
    {
        (_seed, _random, _sides) = (seed, new Random(seed), [new([etcd]), new(nodes)]);
        _calls = new RandomCalls(_random, () => _sides[0].Now);
    }

    /// <summary>The kinds of requests that were served, and the errors.</summary>
    public HashSet<string> Seen { get; } = [];

    /// <summary>Both stores must be empty. They are empty again afterwards.</summary>
    public async Task Run(int steps)
    {
        var first = new PutRequest { Key = RandomCalls.Zero };
        await Put(first);
        await Put(first);
        await Compact(2);
        for (_step = 1; _step <= steps; _step++)
            await Step();
        await EndWatches(keep: 0);
        foreach (var id in RandomCalls.LeaseIds)
            await Revoke(id);
        await Delete(new DeleteRangeRequest { Key = RandomCalls.Zero, RangeEnd = RandomCalls.Zero, PrevKv = true });
    }

    private Task Step() => _random.Next(100) switch
    {
        < 24 => Put(_calls.Put()),
        < 50 => Read(_calls.Range()),
        < 55 => Delete(_calls.Delete()),
        < 80 => Execute(_calls.Transaction()),
        < 85 => Both(
            new LeaseGrantRequest { ID = _calls.LeaseId(), TTL = 100_000 },
            (node, request) => node.Leases.LeaseGrantAsync(request, Endpoint.Patient).ResponseAsync),
        < 87 => Revoke(_calls.LeaseId()),
        < 89 => Both(new LeaseTimeToLiveRequest { ID = _calls.LeaseId(), Keys = true }, TimeToLive),
        < 91 => Both(new LeaseKeepAliveRequest { ID = _calls.LeaseId() }, Renew),
        < 92 => Both(new LeaseLeasesRequest(), Leases),
        < 94 => Compact(_calls.Revision()),
        _ => BeginWatch(_calls.Watch()),
    };

    private Task<bool> Put(PutRequest put) => Both(
        put, (node, request) => node.Keys.PutAsync(request, Endpoint.Patient).ResponseAsync,
        (side, response) => side.Record(response.Header));

    private Task<bool> Delete(DeleteRangeRequest delete) => Both(
        delete, (node, request) => node.Keys.DeleteRangeAsync(request, Endpoint.Patient).ResponseAsync,
        (side, response) => side.Record(response.Header));

    private Task<bool> Revoke(long id) => Both(
        new LeaseRevokeRequest { ID = id },
        (node, request) => node.Leases.LeaseRevokeAsync(request, Endpoint.Patient).ResponseAsync,
        (side, response) => side.Record(response.Header));

    private Task<bool> Read(RangeRequest range)
    {
        (range.Serializable, range.Revision) = (_random.Next(5) == 0, _random.Next(30) == 0 ? -1 : range.Revision);
        return Both(
            range, (node, request) => node.Keys.RangeAsync(request, Endpoint.Patient).ResponseAsync,
            (_, response) => ComparedServer.Tidy(range, response));
    }

    private Task<bool> Execute(TxnRequest transaction) => Both(
        transaction, (node, request) => node.Keys.TxnAsync(request, Endpoint.Patient).ResponseAsync,
        (side, response) =>
        {
            side.Record(response.Header);
            side.Tidy(transaction, response);
        });

    private async Task Compact(long revision)
    {
        // Whether a compaction ends a watch that is behind depends on the timing.
        await EndWatches(keep: 0);
        if (await Both(
            new CompactionRequest { Revision = revision, Physical = true },
            (node, request) => node.Keys.CompactAsync(request, Endpoint.Patient).ResponseAsync))
            _calls.Compacted = revision;
    }

    private static async Task<LeaseTimeToLiveResponse> TimeToLive(Endpoint node, LeaseTimeToLiveRequest request)
    {
        var found = await node.Leases.LeaseTimeToLiveAsync(request, Endpoint.Patient);
        return new LeaseTimeToLiveResponse
        {
            ID = found.ID,
            TTL = Math.Sign(found.TTL),
            GrantedTTL = found.GrantedTTL,
            Keys = { found.Keys.OrderBy(key => key.ToBase64(), StringComparer.Ordinal) },
        };
    }

    private static async Task<LeaseLeasesResponse> Leases(Endpoint node, LeaseLeasesRequest request) => new()
    {
        Leases = { (await node.Leases.LeaseLeasesAsync(request, Endpoint.Patient)).Leases.OrderBy(one => one.ID) },
    };

    private static async Task<LeaseKeepAliveResponse> Renew(Endpoint node, LeaseKeepAliveRequest request)
    {
        using var stream = node.Leases.LeaseKeepAlive(Endpoint.Patient);
        await stream.RequestStream.WriteAsync(request);
        return await Next(stream.ResponseStream);
    }

    private async Task BeginWatch(WatchCreateRequest create)
    {
        var streams = new AsyncDuplexStreamingCall<WatchRequest, WatchResponse>[_sides.Length];
        var any = _random.Next();
        await Compare(create, async side =>
        {
            await CatchUp(side.Node(any));
            var stream = streams[Array.IndexOf(_sides, side)] = side.Node(any).Watches.Watch(Endpoint.Patient);
            await stream.RequestStream.WriteAsync(new WatchRequest { CreateRequest = side.Own(create) });
            return side.Text(await Next(stream.ResponseStream));
        });
        _watches.Enqueue(new OpenWatch(create, streams));
        await EndWatches(keep: MostWatches);
    }

    /// <summary>Writes a last change for each watch, and compares all its events up to that one.</summary>
    private async Task EndWatches(int keep)
    {
        while (_watches.Count > keep && _watches.Dequeue() is var (create, streams))
        {
            await Put(new PutRequest { Key = create.Key });
            if (create.Filters.Contains(Filter.Noput))
                await Delete(new DeleteRangeRequest { Key = create.Key });
            await Compare(create, async side =>
            {
                using var stream = streams[Array.IndexOf(_sides, side)];
                var (all, last) = (new WatchResponse(), side.Own(new CompactionRequest { Revision = side.Now }));
                while (!all.Canceled && !(all.Events.LastOrDefault()?.Kv.ModRevision >= last.Revision))
                    all.MergeFrom(await Next(stream.ResponseStream));
                all.Header = null;
                lock (Seen)
                    Seen.Add(all.Canceled ? "a compacted watch" : "events");
                return side.Text(all);
            });
        }
    }

    /// <summary>Makes a call on any node of each side. Returns whether it was served.</summary>
    private async Task<bool> Both<TRequest, TResponse>(
        TRequest request, Func<Endpoint, TRequest, Task<TResponse>> call,
        Action<ComparedServer, TResponse>? received = null)
        where TRequest : IMessage<TRequest>
        where TResponse : IMessage
    {
        var (any, spelling) = (_random.Next(), (Spelling)_random.Next(3));
        var text = await Compare(request, async side =>
        {
            side.Node(any).Spelling = spelling;
            if (request is RangeRequest { Serializable: true } or LeaseGrantRequest or LeaseKeepAliveRequest)
                await CatchUp(side.Node(any));
            try
            {
                var response = await call(side.Node(any), side.Own(request));
                received?.Invoke(side, response);
                return side.Text(response);
            }
            catch (RpcException refused)
            {
                return request is TxnRequest && Array.Exists(Impossible, refused.Status.Detail.Contains)
                    ? "an impossible transaction"
                    : $"{refused.StatusCode}: {refused.Status.Detail}";
            }
        });
        Seen.Add(text.StartsWith('{') ? typeof(TRequest).Name : text);
        return text.StartsWith('{');
    }

    private async Task<string> Compare(IMessage request, Func<ComparedServer, Task<string>> send)
    {
        var texts = await Task.WhenAll(_sides.Select(send));
        if (texts[0] != texts[1])
        {
            var from = Math.Max(0, texts[0].AsSpan().CommonPrefixLength(texts[1]) - 500);
            Assert.Fail(
                $"RAFT_ETCD_SEED={_seed}, step {_step}: {request.Descriptor.Name} {Cut($"{request}", 0)}\n"
                + $"etcd:  {Cut(texts[0], from)}\nnodes: {Cut(texts[1], from)}");
        }

        return texts[0];

        static string Cut(string text, int from) => text[from..Math.Min(text.Length, from + 2000)];
    }

    /// <summary>After a linearizable read a node has all earlier writes.</summary>
    private static Task<RangeResponse> CatchUp(Endpoint node) =>
        node.Keys.RangeAsync(new RangeRequest { Key = RandomCalls.Zero }, Endpoint.Patient).ResponseAsync;

    private sealed record OpenWatch(
        WatchCreateRequest Create, AsyncDuplexStreamingCall<WatchRequest, WatchResponse>[] Streams);
}
