using System.Diagnostics;
using Raft.Host.Api;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos;

/// <summary>The state of the nodes after the end of the faults.</summary>
/// <param name="Index">The index that all nodes have applied.</param>
/// <param name="Hash">The hash of their state at that index.</param>
/// <param name="Problem">Why they do not agree, or null.</param>
/// <param name="Elapsed">The time until they agreed.</param>
/// <param name="Snapshots">The last snapshot of each node.</param>
internal sealed record ConvergenceResult(
    long Index, string Hash, string? Problem, TimeSpan Elapsed, IReadOnlyList<long> Snapshots)
{
    // The start of a process, its recovery, an election and a snapshot take seconds, or more on a busy machine.
    private static readonly TimeSpan MaxWait = ProcessCluster.MaxWait;

    private static readonly TimeSpan SayAfter = TimeSpan.FromSeconds(5);

    public static async Task<ConvergenceResult> Of(ChaosCluster cluster, Action<string> say, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        var reportedAt = TimeSpan.Zero;
        var last = "no node answers";
        for (; clock.Elapsed < MaxWait; await Task.Delay(100, stop))
        {
            if (clock.Elapsed - reportedAt > SayAfter)
            {
                reportedAt = clock.Elapsed;
                say($"not yet: {last}");
            }

            cluster.RestartEnded();
            var views = await Task.WhenAll(cluster.Nodes.Select(cluster.Status));
            if (views.Any(v => v is null))
            {
                last = $"{ChaosCluster.NameOf(Array.FindIndex(views, v => v is null) + 1)} does not answer";
                continue;
            }

            last = string.Join(
                ", ", views.Select(v => $"{v!.Node} {v.Role} at {v.AppliedIndex} of {v.CommitIndex}, term {v.Term}"));
            var index = views[0]!.CommitIndex;
            if (!Array.TrueForAll(views, v => (v!.CommitIndex, v.AppliedIndex, v.LastIndex) == (index, index, index)))
                continue;
            var hashes = await Hashes(cluster, index);
            if (hashes.Contains(null))
                continue;
            var problem = hashes.Distinct().Count() == 1
                ? cluster.Alarm
                : $"at {index} their states differ: {string.Join(", ", hashes)}";
            var snapshots = views.Select(v => v!.SnapshotIndex).ToList();
            return new ConvergenceResult(index, hashes[0]!, problem, clock.Elapsed, snapshots);
        }

        last = $"the nodes do not agree {MaxWait.TotalSeconds} s after the end of the faults: {last}";
        return new ConvergenceResult(0, "", last, clock.Elapsed, []);
    }

    private static async Task<string?[]> Hashes(ChaosCluster cluster, long index)
    {
        var path = $"/v1/hash?index={index}";
        var bodies = await Task.WhenAll(cluster.Nodes.Select(n => cluster.Get(n, path, ApiJson.Bodies.HashBody)));
        return [.. bodies.Select(body => body is null ? null : $"{body.Hash}/{body.State}")];
    }
}
