using System.Diagnostics;
using Raft.Specs.Pure.Operations.Slips;

namespace Raft.Specs.Tools.Verbs;

/// <summary>
/// <c>./raft simulate --slips</c>: runs seeds with one slip each, and prints how each slip has ended.
/// </summary>
internal static class SlipsTable
{
    public static int Run(int first, int seeds, TimeSpan? limit, string command, bool byOrder)
    {
        var clock = Stopwatch.StartNew();
        var runs = SlipRun.Of(Enumerable.Range(first, Math.Min(seeds, int.MaxValue - first)), byOrder)
            .TakeWhile(_ => !(clock.Elapsed >= limit)).ToLookup(run => run.Case);
        Console.WriteLine($"{"",-60} harmless  noticed  unnoticeable");
        foreach (var slip in (byOrder ? Runbooks.CasesByOrder : Runbooks.Cases).Where(runs.Contains))
        {
            var counts = runs[slip].ToLookup(run => run.Outcome);
            Console.WriteLine($"{slip,-60} {counts[SlipOutcome.Harmless].Count(),8} "
                + $"{counts[SlipOutcome.Noticed].Count(),8} {counts[SlipOutcome.Unnoticeable].Count(),13}");
        }

        var failed = runs.SelectMany(some => some.Where(run => run.Outcome == SlipOutcome.Failed).Take(1)).ToList();
        foreach (var run in failed)
        {
            Console.WriteLine($"seed {run.Seed} failed: {run.Case}: {run.Message}");
            Console.WriteLine(
                $"  in full: {command} simulate --slips{(byOrder ? " --by-order" : "")} --seed {run.Seed} --trace");
        }

        Console.WriteLine($"{runs.Sum(some => some.Count())} seeds in {clock.Elapsed.TotalSeconds:0} s: "
            + (failed.Count == 0 ? "only the listed slips passed unnoticed" : $"{failed.Count} slips failed"));
        return failed.Count == 0 ? 0 : 1;
    }
}
