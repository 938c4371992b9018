using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Raft.Specs.Tools.Measure.OtherLibraries;

/// <summary>A node of dotNext over TCP. Its log flushes each entry.</summary>
internal sealed class DotNextNode(RaftCluster cluster) : ICalledNode
{
    public int Groups => 1;

    public static async Task Run(string folder, int port, int[] ports)
    {
        var settings = new RaftCluster.TcpConfiguration(new IPEndPoint(IPAddress.Loopback, port))
        {
            ConfigurationStorage = null,
            LowerElectionTimeout = 1000,
            UpperElectionTimeout = 2000,
            TransmissionBlockSize = 64 * 1024,
            ColdStart = false,
        };
        var members = ((InMemoryClusterConfigurationStorage<EndPoint>)settings.ConfigurationStorage!)
            .CreateInitialConfigurationBuilder();
        foreach (var member in ports)
            members.Add(new IPEndPoint(IPAddress.Loopback, member));
        members.Build();
        await using var texts = new Texts(Directory.CreateDirectory(Path.Combine(folder, "snapshots")));
        await using var log = new WriteAheadLog(new WriteAheadLog.Options { Location = folder }, texts);
        await using var cluster = new RaftCluster(settings) { AuditTrail = log };
        await cluster.StartAsync();
        Callers.ReadCommands(new DotNextNode(cluster));
    }

    public int[] Led() => cluster.Leader is { IsRemote: false } ? [0] : [];

    public async Task<bool> Write(int group, string key, byte[] value)
    {
        await cluster.ReplicateAsync(new ReadOnlyMemory<byte>(value));
        return true;
    }

    public Task<bool> Send(int group, string key, string value) => Write(group, key, new Put(key, value).ToJson());

    /// <summary>The map. It gets a snapshot as often as a node of this library takes one.</summary>
    private sealed class Texts(DirectoryInfo folder) : SimpleStateMachine(folder)
    {
        private const int SnapshotInterval = 50_000;

        private ConcurrentDictionary<string, string> _map = [];
        private long _commands;

        protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token) => new(
            entry.TryGetPayload(out var bytes)
            && Put.Apply(bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray(), _map)
            && ++_commands % SnapshotInterval == 0);

        protected override ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token) =>
            writer.Invoke(
                JsonSerializer.SerializeToUtf8Bytes(_map, Formats.Default.ConcurrentDictionaryStringString), token);

        protected override async ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token) =>
            _map = JsonSerializer.Deserialize(
                await File.ReadAllBytesAsync(snapshotFile.FullName, token),
                Formats.Default.ConcurrentDictionaryStringString)!;
    }
}
