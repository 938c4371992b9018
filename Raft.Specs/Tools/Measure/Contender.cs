using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>Three processes of this store or of etcd, with the settings of a user.</summary>
/// <param name="Name">What runs.</param>
/// <param name="Processes">The processes.</param>
/// <param name="Nodes">Their addresses for clients.</param>
/// <param name="Leader">The address of the leader.</param>
/// <param name="End">Ends the processes and deletes their files.</param>
internal sealed record Contender(
    string Name, IReadOnlyList<HostProcess> Processes, IReadOnlyList<Uri> Nodes, Uri Leader, Func<ValueTask> End)
    : IAsyncDisposable
{
    private static readonly int[] Three = [1, 2, 3];

    /// <summary>The CPU time of all processes so far.</summary>
    public TimeSpan Cpu => HostProcess.CpuOf(Processes);

    public static async Task<Contender> StartRaft(Placement? place = null)
    {
        var cluster = ProcessCluster.Prepare(3);
        foreach (var node in Three)
        {
            await File.AppendAllTextAsync(cluster.ConfigOf(node), ProcessCluster.UsualElections);
            var port = place?.Relay(new Uri(cluster.RemoteAddressOf(node)).Port);
            if (place is null)
                cluster.Start(node);
            else
                cluster.StartAfter(place.Command, node, "--set", $"akka.remote.dot-netty.tcp.port={port}");
        }

        var leader = cluster.AddressOf(await cluster.Leader());
        return new Contender(
            "raft", [.. Three.Select(node => cluster[node])], [.. Three.Select(cluster.AddressOf)], leader,
            cluster.DisposeAsync);
    }

    public static async Task<Contender> StartEtcd(Placement? place = null)
    {
        var folder = TempFolder.Create("etcd");
        var (nodes, peers) = (Addresses(), Addresses());
        var all = string.Join(',', peers.Select((peer, i) => $"e{i}={peer}"));
        string[] etcd = [.. place?.Command ?? [], "etcd"];
        var processes = nodes.Select((node, i) => HostProcess.StartFile(etcd[0],
        [
            .. etcd[1..], "--name", $"e{i}", "--data-dir", Path.Combine(folder, $"e{i}"), "--listen-client-urls", node,
            "--advertise-client-urls", node, "--initial-advertise-peer-urls", peers[i], "--initial-cluster", all,
            "--listen-peer-urls", place is null ? peers[i] : $"http://127.0.0.1:{place.Relay(new Uri(peers[i]).Port)}",
        ])).ToList();
        Uri[] addresses = [.. nodes.Select(node => new Uri(node))];
        return new Contender("etcd", processes, addresses, await LeaderOf(addresses), async () =>
        {
            foreach (var process in processes)
                await process.DisposeAsync();
            folder.Dispose();
        });
    }

    public ValueTask DisposeAsync() => End();

    private static string[] Addresses() => [.. Three.Select(_ => $"http://127.0.0.1:{FreePort.Next()}")];

    private static async Task<Uri> LeaderOf(Uri[] members)
    {
        using var http = new HttpClient();
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < ProcessCluster.MaxWait; await Task.Delay(50))
        {
            foreach (var member in members)
            {
                try
                {
                    if ((await http.GetStringAsync(new Uri(member, "/metrics"))).Contains("\netcd_server_is_leader 1"))
                        return member;
                }
                catch (HttpRequestException)
                {
                    // It does not listen yet.
                }
            }
        }

        throw new TimeoutException("etcd has elected no leader");
    }
}
