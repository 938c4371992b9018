using System.Net;
using System.Threading.Channels;
using Kommander;
using Kommander.Communication.Grpc;
using Kommander.Discovery;
using Kommander.Time;
using Kommander.WAL;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;

namespace Raft.Specs.Measure.OtherLibraries;

/// <summary>
/// A node of Kommander over gRPC, with synced writes to RocksDB. It applies nothing. The writes that wait become one
/// batch, which the library leaves to its users.
/// </summary>
internal static class KommanderNode
{
    private const int Partition = 1;

    public static async Task Run(string folder, int port, int[] ports)
    {
        var log = NullLogger<IRaft>.Instance;
        var settings = new RaftConfiguration
        {
            NodeName = $"node-{port}",
            NodeId = Array.IndexOf(ports, port) + 1,
            Host = "127.0.0.1",
            Port = port,
            InitialPartitions = 1,
            GrpcScheme = "http://",
            HttpScheme = "http://",
            TransportSecurity = new RaftTransportSecurityOptions { RequireTls = false },
        };
        var others = new StaticDiscovery([.. ports.Except([port]).Select(other => new RaftNode($"127.0.0.1:{other}"))]);
        using var files = new RocksDbWAL(folder, "1", log);
        using var raft = new RaftManager(
            settings, others, files, new GrpcCommunication(), new HybridLogicalClock(), log);
        await using var server = await Listen(raft, port);
        await raft.JoinCluster();

        var waiting = Channel.CreateUnbounded<(byte[] Value, TaskCompletionSource<bool> Answer)>();
        _ = Replicate(raft, waiting.Reader);
        Callers.ReadCommands(PrintLeads, (_, value) =>
        {
            var answer = new TaskCompletionSource<bool>();
            waiting.Writer.TryWrite((value, answer));
            return answer.Task;
        });

        void PrintLeads() => Console.WriteLine(raft.AmILeaderQuick(Partition).AsTask().Result ? 1 : 0);
    }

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

    private static async Task Replicate(
        RaftManager raft, ChannelReader<(byte[] Value, TaskCompletionSource<bool> Answer)> waiting)
    {
        while (await waiting.WaitToReadAsync())
        {
            var batch = new List<(byte[] Value, TaskCompletionSource<bool> Answer)>();
            while (waiting.TryRead(out var write))
                batch.Add(write);
            var result = await raft.ReplicateLogs(Partition, "put", batch.ConvertAll(write => write.Value));
            foreach (var write in batch)
                write.Answer.SetResult(result.Success);
        }
    }
}
