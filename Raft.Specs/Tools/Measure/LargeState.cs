using System.Diagnostics;
using Raft.Host.Bench;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Tools.Measure.MeasureVerb;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// Measures a state that is larger than the memory of its nodes. A client of etcd writes it, so it has a history too.
/// The node then serves reads and a list of everything, is killed, starts again, and sends the state to an empty node.
/// </summary>
/// <param name="Entries">The number of keys.</param>
/// <param name="ValueBytes">The size of each value.</param>
/// <param name="MemoryBytes">The most resident memory of a node.</param>
internal sealed record LargeState(int Entries, int ValueBytes, long MemoryBytes)
{
    private static readonly TimeSpan MostRestart = TimeSpan.FromSeconds(10);

    private long _peak;

    /// <summary>Runs it on two real processes. Returns whether all of it stays within the limits.</summary>
    public async Task<bool> Run(Action<string> say)
    {
        await using var cluster = await Start();
        say($"{Entries:N0} keys, {MiB((long)Entries * ValueBytes)} of values, nodes with {MiB(MemoryBytes)}");
        async Task<TimeSpan> Step(string what, Func<Task> work)
        {
            var clock = Stopwatch.StartNew();
            await work();
            var peaks = cluster.Running.Select(node => cluster[node].Memory.Peak).ToList();
            _peak = Math.Max(_peak, peaks.Max());
            say($"{what}: {clock.Elapsed.TotalSeconds:F1} s; most memory {string.Join(" and ", peaks.Select(MiB))}");
            return clock.Elapsed;
        }

        await Step("write all keys", () => Write(cluster));
        await Step("read 10,000 keys at random", () => Read(cluster, 1, 10_000));
        await Step("list everything", () => List(cluster));
        await cluster[1].Kill();
        var restart = await Step("start after kill -9, until the first read", async () =>
        {
            cluster.Start(1);
            await cluster.Leader();
            await Read(cluster, 1, 1);
        });
        await Step("send a snapshot to an empty node", () => AddSecond(cluster));
        await Step("read 10,000 keys there", () => Read(cluster, 2, 10_000));
        return _peak <= MemoryBytes && restart <= MostRestart;
    }

    private async Task<ProcessCluster> Start()
    {
        var cluster = ProcessCluster.Prepare(1, spare: 1);
        // What .NET does in a container with this limit.
        cluster.LimitHeap(MemoryBytes * 3 / 4);
        cluster.Patience = TimeSpan.FromHours(1);
        cluster.Start(1);
        await cluster.Leader();
        return cluster;
    }

    private async Task Write(ProcessCluster cluster)
    {
        await using var target = new EtcdTarget(cluster.AddressOf(1), Load.Writers, ProcessCluster.MaxWait);
        await Load.Write(target, 0, Entries, ValueBytes, () => { });
    }

    private Task Read(ProcessCluster cluster, int node, int count) =>
        Parallel.ForAsync(0, count, async (_, _) => Assert.Equal(
            ValueBytes, (await cluster.Get(node, $"key-{Random.Shared.Next(Entries)}"))?.Length));

    private async Task List(ProcessCluster cluster)
    {
        using var pages = new Pages(cluster.AddressOf(1));
        Assert.Equal(Entries, await pages.Count("key-", limit: 100));
    }

    private static async Task AddSecond(ProcessCluster cluster)
    {
        var last = (await cluster.Status(1))!.LastIndex;
        cluster.Start(2);
        await cluster.Until("the second node runs", async () => await cluster.Status(2) is not null);
        var added = await CliRun.Run("add", "node-2", cluster.PeerAddressOf(2), "--learner", "--nodes", cluster.Nodes);
        Assert.True(added.Code == 0, added.Error);
        await cluster.Until("the second node has the whole state", async () =>
            (await cluster.Status(2))?.AppliedIndex >= last);
    }
}
