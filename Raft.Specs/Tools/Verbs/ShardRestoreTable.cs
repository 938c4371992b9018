using System.Diagnostics;
using Raft.Specs.Pure.Groups.Shards.Restore;

namespace Raft.Specs.Tools.Verbs;

/// <summary><c>./raft simulate --shard-restore</c>: runs seeds, and prints what they have covered.</summary>
internal static class ShardRestoreTable
{
    private const int MostShown = 10;

    public static int Run(int first, int seeds, TimeSpan? limit, string command)
    {
        var clock = Stopwatch.StartNew();
        var runs = Enumerable.Range(first, Math.Min(seeds, int.MaxValue - first)).Chunk(100)
            .SelectMany(some => some.AsParallel().AsOrdered().Select(seed => ShardRestoreRun.Of(seed)))
            .TakeWhile(_ => !(clock.Elapsed >= limit)).ToList();
        Console.WriteLine($"restores under faults: {Counts(runs.SelectMany(run => run.Outcomes))}");
        Console.WriteLine($"crashes after a step: {Counts(runs.SelectMany(run => run.Crashes))}");
        var failed = runs.FindAll(run => run.Failure is not null);
        foreach (var run in failed.Take(MostShown))
        {
            Console.WriteLine($"seed {run.Seed} failed: {run.Failure}");
            Console.WriteLine($"  in full: {command} simulate --shard-restore --seed {run.Seed} --trace");
        }

        Console.WriteLine($"{runs.Count} seeds in {clock.Elapsed.TotalSeconds:0} s: "
            + (failed.Count == 0 ? "no invariant was violated" : $"{failed.Count} failed"));
        return failed.Count == 0 ? 0 : 1;
    }

    private static string Counts<T>(IEnumerable<T> all)
        where T : Enum => string.Join(", ", all.Order().CountBy(one => one).Select(one => $"{one.Key} {one.Value}"));
}
