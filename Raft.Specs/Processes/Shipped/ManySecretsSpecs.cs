using System.Net;
using System.Text.Json;
using Google.Protobuf;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.Processes.LikeEtcd;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Shipped;

/// <summary>
/// Real clients choose their page size in keys. The nodes have the memory of <c>hocon/kubernetes/raft.yaml</c>, and
/// 200 MB of Secrets.
/// </summary>
public sealed class ManySecretsSpecs
{
    private const string Secrets = "api/v1/namespaces/default/secrets", Prefix = "/registry/secrets/";

    private const int Count = 2000;

    [NightlyFact("kube-apiserver", "etcd", "etcdctl")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Kubernetes_lists_and_watches_them_through_a_follower_and_make_mirror_copies_them()
    {
        var manifest = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "hocon", "kubernetes", "raft.yaml"));
        Assert.Contains("limits: { memory: 1Gi }", manifest, StringComparison.Ordinal);
        await using var cluster = ProcessCluster.Prepare(3);
        cluster.LimitHeap(768 << 20);       // what .NET takes of that
        for (var node = 1; node <= 3; node++)
            cluster.Start(node);
        var follower = (await cluster.Leader() % 3) + 1;
        await using var server = await KubernetesServer.Start(
            Directory.CreateTempSubdirectory("raft-secrets-").FullName, cluster.Nodes);
        await Parallel.ForAsync(
            0, Count, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (n, _) => await Create(server, n));

        // A new server fills its cache with one range.
        await server.StopServer();
        await server.StartServer(cluster.AddressOf(follower).ToString());

        var watched = new HashSet<int>();
        await foreach (var change in server.Follow(Secrets).Take(Count + 1))
        {
            if (watched.Add(NumberOf(change.GetProperty("object"))) && watched.Count == Count)
                await Create(server, Count);
        }

        var listed = (await server.Send(HttpMethod.Get, Secrets)).Body.GetProperty("items").EnumerateArray();
        Assert.Equal(Enumerable.Range(0, Count + 1), watched.Order());
        Assert.Equal(Enumerable.Range(0, Count + 1), listed.Select(NumberOf));
        await Mirror(cluster, cluster.AddressOf(follower));
        Assert.Equal([1, 2, 3], cluster.Running);
        Assert.All(cluster.Running, node => Assert.InRange(cluster[node].Memory.Peak, 0, 1L << 30));
    }

    private static byte[] DataOf(int number)
    {
        var data = new byte[100_000];
        data.AsSpan().Fill((byte)number);
        BitConverter.TryWriteBytes(data, number);
        return data;
    }

    private static int NumberOf(JsonElement secret)
    {
        var number = int.Parse(secret.GetProperty("metadata").GetProperty("name").GetString()!, null);
        Assert.True(secret.GetProperty("data").GetProperty("a").GetBytesFromBase64().SequenceEqual(DataOf(number)));
        return number;
    }

    private static async Task Create(KubernetesServer server, int number)
    {
        var data = Convert.ToBase64String(DataOf(number));
        var (status, body) = await server.Send(
            HttpMethod.Post, Secrets, $$$"""{"metadata":{"name":"{{{number:0000}}}"},"data":{"a":"{{{data}}}"}}""");
        if (status != HttpStatusCode.Created)
            Assert.Fail(body.GetRawText());
    }

    private static async Task Mirror(ProcessCluster cluster, Uri node)
    {
        var (clients, peers) = ($"http://127.0.0.1:{FreePort.Next()}", $"http://127.0.0.1:{FreePort.Next()}");
        await using var etcd = HostProcess.StartFile(
            "etcd", "--data-dir", Path.Combine(cluster.Folder, "etcd"), "--listen-client-urls", clients,
            "--advertise-client-urls", clients, "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
            "--initial-cluster", $"default={peers}", "--unsafe-no-fsync");
        using Endpoint source = new(node), copy = new(new Uri(clients));
        await Read(copy, countOnly: true);

        await using var mirror = HostProcess.StartFile(
            "etcdctl", $"--endpoints={node.Authority}", "make-mirror", $"--prefix={Prefix}", $"--dest-prefix={Prefix}",
            clients);
        await cluster.Until(
            "etcd has all Secrets", async () => mirror.HasExited || (await Read(copy, countOnly: true)).Count > Count);

        Assert.False(mirror.HasExited, mirror.Error);
        Assert.True((await Read(source)).Kvs.Select(item => (item.Key, item.Value))
            .SequenceEqual((await Read(copy)).Kvs.Select(item => (item.Key, item.Value))));
    }

    private static Task<RangeResponse> Read(Endpoint from, bool countOnly = false)
    {
        var (first, end) = (ByteString.CopyFromUtf8(Prefix), ByteString.CopyFromUtf8(Prefix[..^1] + "0"));
        var all = new RangeRequest { Key = first, RangeEnd = end, CountOnly = countOnly };
        return Endpoint.Surely(() => from.Keys.RangeAsync(all, Endpoint.Patient));
    }
}
