using System.Diagnostics;
using Raft.Host.Client;

namespace Raft.Host.Bench;

/// <summary>
/// Where the time of writes went, and what the nodes did for them: the metrics of each node before and after a load,
/// and the time of an fsync on this machine during it.
/// </summary>
/// <param name="Commit">On the leader, from taking a command to its answer, on average. It includes
/// <see cref="Journal"/> and <see cref="Acknowledgement"/>, which happen at the same time.</param>
/// <param name="Journal">On the leader, how long its journal took for a batch, on average.</param>
/// <param name="Acknowledgement">From sending a batch to a follower to its acknowledgement, on average.</param>
/// <param name="BatchEntries">How many entries a batch had, on average.</param>
/// <param name="Fsync">How long writing 4 KiB and an fsync took in the current folder.</param>
/// <param name="Nodes">What each node did.</param>
internal sealed record Breakdown(
    TimeSpan Commit, TimeSpan Journal, TimeSpan Acknowledgement, double BatchEntries, LatencyHistogram Fsync,
    IReadOnlyList<NodeWork> Nodes);

/// <summary>What one node did during a load.</summary>
/// <param name="Node">Its address.</param>
/// <param name="IsLeader">Whether it answered writes as the leader.</param>
/// <param name="Cpu">The CPU time of its process.</param>
/// <param name="AllocatedBytes">The bytes of memory that it allocated.</param>
/// <param name="Collections">The number of garbage collections of each generation, the youngest first.</param>
/// <param name="Pauses">How long garbage collections stopped it in total.</param>
internal sealed record NodeWork(
    string Node, bool IsLeader, TimeSpan Cpu, double AllocatedBytes, IReadOnlyList<double> Collections,
    TimeSpan Pauses);

/// <summary>Reads the nodes' <c>/metrics</c> around a load.</summary>
internal sealed class BreakdownWatch(HttpClient http, IReadOnlyList<Uri> nodes)
{
    private const int SampleBytes = 4096;

    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(100);

    /// <summary>Runs a load and reports where its time went.</summary>
    public async Task<(BenchReport Report, Breakdown Breakdown)> Around(Func<Task<BenchReport>> load)
    {
        var before = await Task.WhenAll(nodes.Select(Read));
        using var over = new CancellationTokenSource();
        var fsync = Task.Run(() => SampleDisk(over.Token), CancellationToken.None);
        var report = await load();
        var after = await Task.WhenAll(nodes.Select(Read));
        await over.CancelAsync();
        return (report, Compare([.. nodes.Select(node => node.Authority)], before, after, await fsync));
    }

    /// <summary>Compares two pages of metrics of each node.</summary>
    internal static Breakdown Compare(
        IReadOnlyList<string> names, IReadOnlyList<MetricsSample> before, IReadOnlyList<MetricsSample> after,
        LatencyHistogram fsync)
    {
        double Of(int node, string metric, string label = "") =>
            after[node].Sum(metric, label) - before[node].Sum(metric, label);
        var leader = Enumerable.Range(0, names.Count).MaxBy(node => Of(node, "raft_commit_duration_seconds_count"));
        double Mean(string metric) => Of(leader, metric + "_sum") / Math.Max(1, Of(leader, metric + "_count"));
        var work = names.Select((name, node) => new NodeWork(
            name, node == leader,
            TimeSpan.FromSeconds(Of(node, "dotnet_process_cpu_time_seconds_total")),
            Of(node, "dotnet_gc_heap_total_allocated_bytes_total"),
            [.. Enumerable.Range(0, 3).Select(generation =>
                Of(node, "dotnet_gc_collections_total", $"\"gen{generation}\""))],
            TimeSpan.FromSeconds(Of(node, "dotnet_gc_pause_time_seconds_total"))));
        return new Breakdown(
            TimeSpan.FromSeconds(Mean("raft_commit_duration_seconds")),
            TimeSpan.FromSeconds(Mean("raft_journal_write_duration_seconds")),
            TimeSpan.FromSeconds(Mean("raft_replication_duration_seconds")),
            Mean("raft_batch_entries"), fsync, [.. work]);
    }

    private async Task<MetricsSample> Read(Uri node) =>
        MetricsSample.Read(await http.GetStringAsync(new Uri(NodeRoutes.RootOfStore(node) + "/metrics")));

    private static LatencyHistogram SampleDisk(CancellationToken over)
    {
        var times = new LatencyHistogram();
        var path = Path.Combine(Environment.CurrentDirectory, $".raft-bench-{Environment.ProcessId}");
        using var file = new FileStream(
            path, FileMode.CreateNew, FileAccess.Write, FileShare.None, 0, FileOptions.DeleteOnClose);
        var bytes = new byte[SampleBytes];
        while (!over.WaitHandle.WaitOne(Rest))
        {
            var began = Stopwatch.GetTimestamp();
            file.Position = 0;
            file.Write(bytes);
            file.Flush(flushToDisk: true);
            times.Add(Stopwatch.GetElapsedTime(began));
        }

        return times;
    }
}
