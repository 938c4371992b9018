using System.Diagnostics;
using Raft.Host.Bench;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>Writes keys over the HTTP API of a cluster.</summary>
internal static class Load
{
    /// <summary>The number of clients that <c>Write</c> uses.</summary>
    public const int Writers = 256;

    /// <summary>
    /// Writes <c>key-from</c> to <c>key-(from + count - 1)</c>. It sends each write until it is acknowledged.
    /// </summary>
    /// <param name="nodes">The addresses of the nodes.</param>
    /// <param name="from">The number of the first key.</param>
    /// <param name="count">The number of keys.</param>
    /// <param name="valueBytes">The size of each value.</param>
    /// <param name="progress">Called after each write.</param>
    public static async Task Write(IReadOnlyList<Uri> nodes, int from, int count, int valueBytes, Action progress)
    {
        await using var target = new HttpTarget(nodes, ProcessCluster.MaxWait);
        await Write(target, from, count, valueBytes, progress);
    }

    /// <summary>The same with another client.</summary>
    public static async Task Write(IBenchTarget target, int from, int count, int valueBytes, Action progress)
    {
        var next = from - 1;
        var value = new byte[valueBytes];
        Random.Shared.GetItems("0123456789abcdefghijklmnopqrstuvwxyz"u8, value);
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async client =>
        {
            for (int key; (key = Interlocked.Increment(ref next)) < from + count;)
            {
                while (!(await target.Put(client, $"key-{key}", value, CancellationToken.None)).Ok)
                    await Task.Delay(20);
                progress();
            }
        }));
    }

    /// <summary>Puts a load of <c>raft bench</c> on a node. No request may fail.</summary>
    public static async Task<BenchReport> Run(Uri node, BenchPlan plan)
    {
        await using var target = new HttpTarget([node], ProcessCluster.MaxWait);
        var seen = await new BenchRun(target, plan).Run(CancellationToken.None);
        return seen.Errors.Count == 0
            ? seen
            : throw new InvalidOperationException($"some requests failed: {string.Join(", ", seen.Errors.Keys)}");
    }

    /// <summary>
    /// Clients write until the load stops, one write after the other. Returns the number of answered writes and the
    /// longest time until an answer.
    /// </summary>
    public static async Task<(long Served, TimeSpan Longest)> Go(
        Uri node, int clients, int valueBytes, CancellationToken stop)
    {
        await using var target = new HttpTarget([node], ProcessCluster.MaxWait);
        var value = new byte[valueBytes];
        var (served, longest) = (0L, TimeSpan.Zero);
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async client =>
        {
            for (var key = 0; !stop.IsCancellationRequested; key++)
            {
                var clock = Stopwatch.StartNew();
                var answer = await target.Put(client, $"load-{client}-{key % 100}", value, CancellationToken.None);
                if (!answer.Ok)
                    throw new InvalidOperationException(
                        $"a write was not served while the node caught up: {answer.Error}");
                lock (target)
                    (served, longest) = (served + 1, clock.Elapsed > longest ? clock.Elapsed : longest);
            }
        }));
        return (served, longest);
    }
}
