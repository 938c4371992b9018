using System.Diagnostics;
using Raft.Specs.Pure.Operations.Mounts;

namespace Raft.Specs.Tools.Verbs;

/// <summary><c>./raft simulate --mounts</c>: runs seeds, and prints the verdicts on the journals.</summary>
internal static class MountsTable
{
    private const int MostShown = 10;

    public static int Run(int first, int seeds, TimeSpan? limit, string command)
    {
        var clock = Stopwatch.StartNew();
        var runs = Enumerable.Range(first, Math.Min(seeds, int.MaxValue - first)).Chunk(100)
            .SelectMany(some => some.AsParallel().AsOrdered().Select(seed => MountRun.Of(seed)))
            .TakeWhile(_ => !(clock.Elapsed >= limit)).ToList();
        var verdicts = runs.SelectMany(run => run.Verdicts).Order().CountBy(one => one);
        Console.WriteLine($"verdicts: {string.Join(", ", verdicts.Select(one => $"{one.Key} {one.Value}"))}");
        var failed = runs.FindAll(run => run.Failure is not null);
        foreach (var run in failed.Take(MostShown))
        {
            Console.WriteLine($"seed {run.Seed} failed: {run.Failure}");
            Console.WriteLine($"  in full: {command} simulate --mounts --seed {run.Seed} --trace");
        }

        Console.WriteLine($"{runs.Count} seeds in {clock.Elapsed.TotalSeconds:0} s: "
            + (failed.Count == 0 ? "no invariant was violated" : $"{failed.Count} failed"));
        return failed.Count == 0 ? 0 : 1;
    }
}
