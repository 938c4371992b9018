using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;
using Filter = Raft.Host.Etcd.Protocol.WatchCreateRequest.Types.FilterType;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>
/// Writers and watchers of a cluster whose nodes are killed, stopped and paused. The seed chooses the calls and the
/// faults, but not their timing.
/// </summary>
internal sealed class WatchedCluster(ProcessCluster cluster, Endpoint[] nodes, int seed)
{
    private const int Keys = 10, Watchers = 8;

    // The others take a snapshot meanwhile.
    private const int WritesDuringAFault = 50;

    private static readonly TimeSpan CallTime = TimeSpan.FromSeconds(1);

    private readonly WatchHistory _history = new();
    private readonly ConcurrentDictionary<ByteString, long> _acknowledged = new();
    private readonly ConcurrentQueue<(WatchCreateRequest Watch, List<WatchResponse> Responses)> _sessions = new();
    private readonly Random _random = new(seed);
    private long _first, _recorded, _last = long.MaxValue;
    private volatile bool _isWriting = true;

    private ByteString Start => Bytes($"{seed}/");

    private ByteString End => Bytes($"{seed}0");

    /// <summary>Runs each kind of fault once, and checks all watches. Returns how many events they have got.</summary>
    public async Task<int> Run()
    {
        _first = _recorded = await Mark();
        var writers = Task.WhenAll(Enumerable.Range(0, 3).Select(n => Write(n, new Random(_random.Next()))));
        var watchers = Task.WhenAll(Enumerable.Range(0, Watchers).Select(n => Watch(n, new Random(_random.Next()))));
        try
        {
            await Disturb();
            _isWriting = false;
            await writers;
            Volatile.Write(ref _last, await Record());
            await watchers.WaitAsync(ProcessCluster.MaxWait);
        }
        finally
        {
            _isWriting = false;
            Volatile.Write(ref _last, 0);
        }

        foreach (var node in nodes)
        {
            var all = new RangeRequest { Key = Start, RangeEnd = End, Revision = _recorded };
            var last = await Endpoint.Surely(() => node.Keys.RangeAsync(all, Endpoint.Patient));
            Check("the history", _history.ProblemOf(_acknowledged, last.Kvs));
        }

        foreach (var (watch, responses) in _sessions)
            Check($"the watch {watch}", _history.ProblemOf(watch, responses));
        return _sessions.Sum(session => session.Responses.Sum(response => response.Events.Count));
    }

    private void Check(string what, string? problem) =>
        Assert.True(problem is null, $"RAFT_ETCD_SEED={seed}: {what}: {problem}");

    private async Task Disturb()
    {
        string[] signals = ["KILL", "TERM", "STOP"];
        _random.Shuffle(signals);
        foreach (var signal in signals)
        {
            var before = _recorded;
            await Record();
            var node = signal == "KILL" ? await cluster.Leader() : _random.Next(1, cluster.Size + 1);
            cluster[node].Signal(signal);
            var enough = _acknowledged.Count + WritesDuringAFault;
            await cluster.Until("the others accept writes", () => Task.FromResult(_acknowledged.Count >= enough));
            await Compact(nodes[node % nodes.Length], before);
            if (signal == "STOP")
            {
                cluster[node].Signal("CONT");
            }
            else
            {
                await cluster[node].Exit(ProcessCluster.MaxWait);
                await cluster[node].DisposeAsync();
                cluster.Start(node, SeededRun.OptionsOf(node));
            }

            await cluster.Leader();
        }
    }

    private async Task Compact(Endpoint node, long revision)
    {
        _history.Compacted = revision;
        await Try(node.Keys.CompactAsync(new CompactionRequest { Revision = revision }, Endpoint.Within(CallTime)));
    }

    /// <summary>Writes a key of the run that no writer has. Returns its revision.</summary>
    private async Task<long> Mark()
    {
        var node = nodes[await cluster.Leader() - 1];
        var put = await Endpoint.Surely(() => node.Keys.PutAsync(
            new PutRequest { Key = Bytes($"{seed}/mark"), Value = Bytes($"{Guid.NewGuid()}") }, Endpoint.Patient));
        return put.Header.Revision;
    }

    /// <summary>Adds the events up to now to the history, while all nodes run. Returns their last revision.</summary>
    private async Task<long> Record()
    {
        var (mark, from) = (await Mark(), _history.Events.Count == 0 ? _first : _recorded + 1);
        using var stream = nodes[await cluster.Leader() - 1].Watches.Watch(Endpoint.Patient);
        await stream.RequestStream.WriteAsync(new WatchRequest
        {
            CreateRequest = new WatchCreateRequest { Key = Start, RangeEnd = End, PrevKv = true, StartRevision = from },
        });
        while (_recorded < mark && await Next(stream.ResponseStream) is var response)
        {
            Check("the history", response.Canceled ? $"{response}" : null);
            _history.Events.AddRange(response.Events);
            _recorded = response.Events.LastOrDefault()?.Kv.ModRevision ?? _recorded;
        }

        return _recorded;
    }

    private ByteString Key(int number) => Bytes($"{seed}/{number % Keys}");

    private async Task Write(int writer, Random random)
    {
        for (var n = 0; _isWriting; n++, await Task.Delay(random.Next(20)))
        {
            var (node, key) = (nodes[random.Next(nodes.Length)], random.Next(Keys));
            var (value, limit) = (Bytes($"{writer}-{n}".PadRight(random.Next(500))), Endpoint.Within(CallTime));
            var puts = Enumerable.Range(key, random.Next(1, 4))
                .Select(one => new RequestOp { RequestPut = new PutRequest { Key = Key(one), Value = value } });
            var kind = random.Next(10);
            if (kind == 0)
                await Try(node.Keys.DeleteRangeAsync(new() { Key = Key(key), RangeEnd = Key(key + 3) }, limit));
            else if (kind == 1)
                await Try(node.Leases.LeaseGrantAsync(new() { TTL = 2 }, limit));        // an entry without a change
            else if (await Try(node.Keys.TxnAsync(new() { Success = { puts } }, limit)) is { } done)
                _acknowledged[value] = done.Header.Revision;
        }
    }

    /// <summary>Watches on one node after the other, until it has reached the last revision.</summary>
    private async Task Watch(int watcher, Random random)
    {
        var template = (watcher % 4) switch
        {
            0 => new WatchCreateRequest { Key = Key(random.Next(Keys)), PrevKv = true },
            1 => new WatchCreateRequest { Key = Key(2), RangeEnd = Key(6), Filters = { (Filter)random.Next(2) } },
            _ => new WatchCreateRequest { Key = Start, RangeEnd = End, PrevKv = watcher % 2 == 0 },
        };
        for (var reached = _first; reached < Volatile.Read(ref _last); await Task.Delay(random.Next(100)))
        {
            // Most watches continue. Some begin now, and some in the past.
            var watch = template.Clone();
            watch.StartRevision = random.Next(_isWriting ? 8 : 1) switch
            {
                1 => 0,
                2 => random.NextInt64(_first, reached + 1) + 1,
                _ => reached + 1,
            };
            var responses = await Listen(nodes[random.Next(nodes.Length)], watch, random.Next(200, 1500));
            _sessions.Enqueue((watch, responses));
            reached = responses.LastOrDefault(response => !response.Created) switch
            {
                null => reached,
                { Canceled: true } ended => Math.Max(reached, ended.CompactRevision - 1),
                { Events: [.., var last] } => last.Kv.ModRevision,
                var progress => progress.Header.Revision,
            };
        }
    }

    /// <summary>The responses of a watch for some time. After each one with events it asks for progress.</summary>
    private static async Task<List<WatchResponse>> Listen(Endpoint node, WatchCreateRequest watch, int timeMs)
    {
        var responses = new List<WatchResponse>();
        using var stream = node.Watches.Watch(Endpoint.Within(TimeSpan.FromMilliseconds(timeMs)));
        try
        {
            await stream.RequestStream.WriteAsync(new WatchRequest { CreateRequest = watch });
            while (responses is not [.., { Canceled: true }] && await stream.ResponseStream.MoveNext())
            {
                responses.Add(stream.ResponseStream.Current);
                if (responses[^1] is { Created: true } or { Events.Count: > 0 })
                    await stream.RequestStream.WriteAsync(new WatchRequest { ProgressRequest = new() });
            }
        }
        catch (Exception ended) when (ended is RpcException or IOException or InvalidOperationException
            or OperationCanceledException)
        {
            // Its time is over, or its node has failed.
        }

        return responses;
    }

    private static async Task<T?> Try<T>(AsyncUnaryCall<T> call)
        where T : class
    {
        try
        {
            return await call;
        }
        catch (RpcException)
        {
            return null;
        }
    }
}
