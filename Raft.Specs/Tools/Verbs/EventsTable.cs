using System.Diagnostics;

namespace Raft.Specs.Tools.Verbs;

/// <summary>
/// Runs the seeds of <c>./raft simulate --placement</c> or <c>--programs</c>, and prints what they cover.
/// </summary>
internal static class EventsTable
{
    private const int MostShown = 10;

    public static int Run(
        int first, int seeds, TimeSpan? limit, string command,
        Func<int, (int Seed, IEnumerable<string> Events, string? Failure)> runOf)
    {
        var clock = Stopwatch.StartNew();
        var runs = Enumerable.Range(first, Math.Min(seeds, int.MaxValue - first)).Chunk(100)
            .SelectMany(some => some.AsParallel().AsOrdered().Select(runOf))
            .TakeWhile(_ => !(clock.Elapsed >= limit)).ToList();
        var events = runs.SelectMany(run => run.Events).Order(StringComparer.Ordinal).CountBy(one => one);
        Console.WriteLine(string.Join(", ", events.Select(one => $"{one.Key} {one.Value}")));
        var failed = runs.FindAll(run => run.Failure is not null);
        foreach (var run in failed.Take(MostShown))
        {
            Console.WriteLine($"seed {run.Seed} failed: {run.Failure}");
            Console.WriteLine($"  in full: {command} --seed {run.Seed} --trace");
        }

        Console.WriteLine($"{runs.Count} seeds in {clock.Elapsed.TotalSeconds:0} s: "
            + (failed.Count == 0 ? "no invariant was violated" : $"{failed.Count} failed"));
        return failed.Count == 0 ? 0 : 1;
    }
}
