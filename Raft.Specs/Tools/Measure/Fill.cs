using System.Diagnostics;
using Raft.Actors.Memory;
using Raft.Host.Client;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Tools.Measure.MeasureVerb;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// Fills three nodes with each kind of thing that a client can create, and then with all kinds at once. No node may
/// stop. The full cluster must then survive a restart, repair a node and take a new member.
/// </summary>
/// <param name="HeapBytes">The heap limit of each node.</param>
/// <param name="Kinds">Names of <see cref="FillLoads.Kinds"/> and <see cref="Together"/>; none for all.</param>
internal sealed record Fill(long HeapBytes, IReadOnlyList<string> Kinds)
{
    private const string Together = "together";

    public static string[] Names => [.. FillLoads.Kinds.Keys, Together];

    /// <summary>Returns true, or throws with the output of a node that has stopped.</summary>
    public async Task<bool> Run(Action<string> say)
    {
        foreach (var kind in Kinds.Count > 0 ? Kinds : Names)
        {
            await using var cluster = await Start();
            using (var loads = new FillLoads(cluster))
            {
                // Four kinds are never refused, so together they write twice the heap too.
                var (names, bytes) = kind == Together ? (FillLoads.Kinds.Keys, HeapBytes / 2) : ([kind], 2 * HeapBytes);
                await Step(cluster, kind, say, () => Task.WhenAll(
                    names.Select(async name => say($"  {name}: {await loads.Run(name, bytes)}"))));
            }

            if (kind == Together)
                await Operate(cluster, say);
        }

        return true;
    }

    private async Task<ProcessCluster> Start()
    {
        var cluster = ProcessCluster.Prepare(3, spare: 1);
        cluster.Variables["DOTNET_GCHeapHardLimit"] = $"{HeapBytes:X}";
        cluster.Patience = TimeSpan.FromMinutes(15);
        for (var node = 1; node <= 3; node++)
            cluster.Start(node);
        var leader = await cluster.Leader();
        Assert.Equal(MemoryShare.Log.Of(HeapBytes), (await Shares(cluster, leader, "limit"))["log"]);
        return cluster;
    }

    private static async Task Operate(ProcessCluster cluster, Action<string> say)
    {
        await Step(cluster, "a restart of all nodes after kill -9", say, async () =>
        {
            await Task.WhenAll(cluster.Running.ToList().Select(node => cluster[node].Kill()));
            for (var node = 1; node <= 3; node++)
                cluster.Start(node);
        });
        await Step(cluster, "a repair", say, async () =>
        {
            var follower = (await cluster.Leader() % 3) + 1;
            Assert.Equal(
                200, (await cluster.Send(follower, HttpMethod.Post, $"/v1/reset?node=node-{follower}")).Status);
        });
        await Step(cluster, "a new member", say, async () =>
        {
            cluster.Start(4);
            await cluster.Until("the new node runs", async () => await cluster.Status(4) is not null);
            var added =
                await CliRun.Run("add", "node-4", cluster.PeerAddressOf(4), "--learner", "--nodes", cluster.Nodes);
            Assert.True(added.Code == 0, added.Error);
        });
        Assert.Equal(4, cluster.Running.Count());
    }

    /// <summary>Does some work. Afterwards a delete must succeed, and all nodes must reach the same state.</summary>
    private static async Task Step(ProcessCluster cluster, string what, Action<string> say, Func<Task> work)
    {
        var clock = Stopwatch.StartNew();
        await work();
        var deleted = await cluster.Until("a delete succeeds", async () =>
            await cluster.Send(await cluster.Leader(), HttpMethod.Delete, "/v1/kv/none") is (200, var body)
                ? body.GetProperty("index").GetInt64()
                : (long?)null);
        await cluster.Until("all nodes have the same state", async () =>
        {
            FillLoads.CheckAllRun(cluster);
            var all = await Task.WhenAll(cluster.Running.Select(node => StateOf(cluster, node, deleted)));
            return all.Distinct().ToList() is [not null];
        });
        var used = await Shares(cluster, await cluster.Leader(), "used");
        say($"{what}: {clock.Elapsed.TotalSeconds:F0} s; most resident memory "
            + $"{MiB(cluster.Running.Max(node => cluster[node].Memory.Peak))}; the leader holds "
            + string.Join(", ", used.Select(share => $"{share.Key} {share.Value >> 20}")) + " MiB");
    }

    private static async Task<string?> StateOf(ProcessCluster cluster, int node, long least) =>
        (await cluster.Status(node))?.AppliedIndex >= least
        && await cluster.Send(node, HttpMethod.Get, "/v1/hash") is (200, var body)
            ? body.GetProperty("state").ToString()
            : null;

    private static async Task<Dictionary<string, long>> Shares(ProcessCluster cluster, int node, string what)
    {
        var metrics = MetricsSample.Read(await cluster.Metrics(node));
        return MemoryShares.All.Select(share => $"{share}".ToLowerInvariant()).ToDictionary(
            name => name, name => (long)metrics.Sum($"raft_memory_{what}_bytes", $"share=\"{name}\""));
    }
}
