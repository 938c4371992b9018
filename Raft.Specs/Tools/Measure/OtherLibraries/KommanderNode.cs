using System.Collections.Concurrent;
using System.Net;
using System.Threading.Channels;
using Kommander;
using Kommander.Communication.Grpc;
using Kommander.Discovery;
using Kommander.Time;
using Kommander.WAL;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;

namespace Raft.Specs.Tools.Measure.OtherLibraries;

/// <summary>
/// A node of Kommander over gRPC, with synced writes to RocksDB. The writes that wait for a partition become one
/// batch, which the library leaves to its users. It takes no snapshots.
/// </summary>
internal sealed class KommanderNode : ICalledNode
{
    private static readonly Task<bool> Applied = Task.FromResult(true);

    private readonly RaftManager _raft;
    private readonly Channel<Waiting>[] _waiting;

    private KommanderNode(RaftManager raft, int partitions)
    {
        _raft = raft;
        _waiting = [.. Enumerable.Range(0, partitions).Select(_ => Channel.CreateUnbounded<Waiting>())];
        var maps = Array.ConvertAll(_waiting, _ => new ConcurrentDictionary<string, string>());
        raft.OnReplicationReceived += (partition, entry) =>
        {
            if (partition > 0)
                Put.Apply(entry.LogData, maps[partition - 1]);
            return Applied;
        };
        for (var group = 0; group < partitions; group++)
            _ = Replicate(group);
    }

    public int Groups => _waiting.Length;

    public static async Task Run(string folder, int port, int[] ports, int partitions)
    {
        var log = NullLogger<IRaft>.Instance;
        var settings = new RaftConfiguration
        {
            NodeName = $"node-{port}",
            NodeId = Array.IndexOf(ports, port) + 1,
            Host = "127.0.0.1",
            Port = port,
            InitialPartitions = partitions,
            GrpcScheme = "http://",
            HttpScheme = "http://",
            TransportSecurity = new RaftTransportSecurityOptions { RequireTls = false },
        };
        var others = new StaticDiscovery([.. ports.Except([port]).Select(other => new RaftNode($"127.0.0.1:{other}"))]);
        using var files = new RocksDbWAL(folder, "1", log);
        using var raft = new RaftManager(
            settings, others, files, new GrpcCommunication(), new HybridLogicalClock(), log);
        var node = new KommanderNode(raft, partitions);
        await using var server = await Listen(raft, port);
        await raft.JoinCluster();
        Callers.ReadCommands(node);
    }

    // Partition 0 is the library's own.
    public int[] Led() =>
        [.. Enumerable.Range(0, Groups).Where(group => _raft.AmILeaderQuick(group + 1).AsTask().Result)];

    public Task<bool> Write(int group, string key, byte[] value)
    {
        var answer = new TaskCompletionSource<bool>();
        _waiting[group].Writer.TryWrite(new(value, answer));
        return answer.Task;
    }

    public Task<bool> Send(int group, string key, string value) => Write(group, key, new Put(key, value).ToJson());

    private static async Task<WebApplication> Listen(IRaft raft, int port)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(raft).AddGrpc();
        builder.WebHost.ConfigureKestrel(
            kestrel => kestrel.Listen(IPAddress.Loopback, port, listen => listen.Protocols = HttpProtocols.Http2));
        var server = builder.Build();
        server.MapGrpcRaftRoutes();
        await server.StartAsync();
        return server;
    }

    private async Task Replicate(int group)
    {
        var waiting = _waiting[group].Reader;
        while (await waiting.WaitToReadAsync())
        {
            var batch = new List<Waiting>();
            while (waiting.TryRead(out var write))
                batch.Add(write);
            var result = await _raft.ReplicateLogs(group + 1, "put", batch.ConvertAll(write => write.Value));
            foreach (var write in batch)
                write.Answer.SetResult(result.Success);
        }
    }

    private readonly record struct Waiting(byte[] Value, TaskCompletionSource<bool> Answer);
}
