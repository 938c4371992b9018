using System.Diagnostics;
using Raft.Host.Client;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>Measures how a stopped node catches up by snapshot while the other nodes continue.</summary>
/// <param name="Entries">The number of keys that are written while the node is down.</param>
/// <param name="ValueBytes">The size of each value.</param>
internal sealed record CatchUp(int Entries, int ValueBytes)
{
    /// <summary>
    /// The number of clients that write while the node catches up, each without pauses; 0 for a cluster without load.
    /// </summary>
    public int Writers { get; init; } = 1;

    /// <summary>
    /// Whether it lasts until the node lacks only the last entries of the running cluster, and not only until it has
    /// the entries from before its start.
    /// </summary>
    public bool IsLevel { get; init; }

    // It measures the transfer of a snapshot, which the archive of the log could replace.
    private const string WithoutArchive = "raft.snapshot.archive-share = 0";

    /// <summary>Settings of the section <c>raft</c> for each node, in HOCON. They replace the defaults.</summary>
    public string Settings { get; init; } = "";

    private const int RecentEntries = 2_000;

    /// <summary>Runs it on three real processes.</summary>
    public async Task<CatchUpReport> Run(Action<string, double> progress)
    {
        await using var cluster = ProcessCluster.Prepare(3);
        for (var node = 1; node <= 3; node++)
        {
            await File.AppendAllTextAsync(cluster.ConfigOf(node), $"\n{WithoutArchive}\nraft {{ {Settings} }}\n");
            cluster.Start(node);
        }

        var leader = await cluster.Leader();
        var away = leader == 3 ? 2 : 3;
        await cluster[away].Kill();
        var written = 0;
        await Load.Write([cluster.AddressOf(leader)], 0, Entries, ValueBytes, () =>
        {
            if (Interlocked.Increment(ref written) % 1000 == 0)
                progress("writing", (double)written / Entries);
        });
        var before = (await cluster.Status(leader))!;
        var elections = await Elections(cluster, [1, 2, 3]);

        using var stop = new CancellationTokenSource();
        var load = Load.Go(cluster.AddressOf(leader), Writers, ValueBytes, stop.Token);
        var clock = Stopwatch.StartNew();
        cluster.Start(away);
        await cluster.Until("the restarted node has all writes", async () =>
        {
            var applied = (await cluster.Status(away))?.AppliedIndex ?? 0;
            progress("catching up", (double)applied / before.LastIndex);
            var last = IsLevel ? (await cluster.Status(leader))!.LastIndex - RecentEntries : before.LastIndex;
            return applied >= Math.Max(last, before.LastIndex);
        });
        var took = clock.Elapsed;
        await stop.CancelAsync();
        var (served, longest) = await load;

        var after = (await cluster.Status(away))!;
        return new CatchUpReport
        {
            Took = took,
            SnapshotIndex = after.SnapshotIndex,
            LastIndex = before.LastIndex,
            TermBefore = before.Term,
            TermAfter = after.Term,
            Elections = await Elections(cluster, [1, 2, 3]) - elections,
            Served = served,
            Longest = longest,
            Alike = await cluster.Get(away, $"key-{Entries - 1}", "?consistency=stale") is not null,
        };
    }

    /// <summary>
    /// The number of elections that the nodes started since their start. A node that is down counts as 0.
    /// </summary>
    private static async Task<long> Elections(ProcessCluster cluster, int[] nodes)
    {
        var sum = 0L;
        foreach (var node in nodes.Where(n => cluster.Running.Contains(n)))
            sum += (long)MetricsSample.Read(await cluster.Metrics(node)).Sum("raft_elections_total");
        return sum;
    }
}

/// <summary>The result of a catch-up.</summary>
internal sealed record CatchUpReport
{
    /// <summary>The time from the start of the process until the node has applied all entries that it lacked.</summary>
    public required TimeSpan Took { get; init; }

    /// <summary>The last index of the snapshot that the node got.</summary>
    public required long SnapshotIndex { get; init; }

    /// <summary>The last index of the log when the node started again.</summary>
    public required long LastIndex { get; init; }

    /// <summary>The term when the node started again.</summary>
    public required long TermBefore { get; init; }

    /// <summary>The term when it had caught up.</summary>
    public required long TermAfter { get; init; }

    /// <summary>The number of elections during the catch-up.</summary>
    public required long Elections { get; init; }

    /// <summary>The number of writes that were answered during the catch-up.</summary>
    public required long Served { get; init; }

    /// <summary>The longest time until the answer to one of them.</summary>
    public required TimeSpan Longest { get; init; }

    /// <summary>Whether the node has the last key that was written while it was down.</summary>
    public required bool Alike { get; init; }
}
