using Raft.Host.Etcd.Protocol;
using Raft.Specs.Processes.Shipped;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>Three nodes and the etcd in PATH get the same requests.</summary>
public sealed class EtcdComparisonSpecs
{
    private const int Steps = 400;

    [ProgramFact("etcd")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Random_requests_have_the_responses_errors_and_events_of_etcd()
    {
        await using var cluster = ProcessCluster.Prepare(3);
        var (clients, peers) = ($"http://127.0.0.1:{FreePort.Next()}", $"http://127.0.0.1:{FreePort.Next()}");
        await using var process = HostProcess.StartFile(
            "etcd", "--data-dir", Path.Combine(cluster.Folder, "etcd"), "--listen-client-urls", clients,
            "--advertise-client-urls", clients, "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
            "--initial-cluster", $"default={peers}", "--unsafe-no-fsync", "--bcrypt-cost=4");
        await SeededRun.StartNodes(cluster);
        using var etcd = new Endpoint(new Uri(clients));
        var (nodes, seen) = (Endpoint.Of(cluster), new HashSet<string>());
        foreach (var server in nodes.Append(etcd))
            await Endpoint.Surely(() => server.Leases.LeaseLeasesAsync(new LeaseLeasesRequest(), Endpoint.Patient));

        foreach (var seed in SeededRun.Seeds(usually: 1))
        {
            var comparison = new EtcdComparison(etcd, nodes, seed);
            await comparison.Run(Steps);
            seen.UnionWith(comparison.Seen);
        }

        foreach (var seed in SeededRun.Seeds(usually: 1).Take(20))
            seen.UnionWith(await new UserComparison(etcd, nodes, seed).Run(Steps));

        Array.ForEach(nodes, node => node.Dispose());
        string[] expected =
        [
            nameof(TxnRequest), nameof(RangeRequest), nameof(LeaseRevokeRequest), "events", "an impossible transaction",
            "OutOfRange: etcdserver: mvcc: required revision has been compacted",
            "PermissionDenied: etcdserver: permission denied", "PutRequest of a user", "RangeRequest of a user",
            "InvalidArgument: etcdserver: duplicate key given in txn request",
        ];
        Assert.Empty(expected.Except(seen));
    }
}
