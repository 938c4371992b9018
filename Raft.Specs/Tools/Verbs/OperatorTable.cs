using System.Diagnostics;
using Raft.Specs.Pure.Operations;

namespace Raft.Specs.Tools.Verbs;

/// <summary><c>./raft simulate --operator</c>: runs seeds with an operator, and prints which pairs met.</summary>
internal static class OperatorTable
{
    public static int Run(int first, int seeds, TimeSpan? limit, string command, bool hasJournal)
    {
        var (pairs, clock, done) = (new PairCoverage(), Stopwatch.StartNew(), 0);
        var verb = hasJournal ? "simulate --journal" : "simulate";
        foreach (var run in OperatorRun.Of(Enumerable.Range(first, Math.Min(seeds, int.MaxValue - first)), hasJournal))
        {
            if (run.Failure is not null)
            {
                Console.WriteLine($"seed {run.Seed} failed: {run.Failure}");
                Console.WriteLine($"  in full: {command} {verb} --operator --seed {run.Seed} --trace");
                return 1;
            }

            pairs.Add(run.Met);
            done++;
            if (clock.Elapsed >= limit)
                break;
        }

        Console.WriteLine("the number of seeds in which each pair met (-: impossible)");
        foreach (var line in pairs.Table())
            Console.WriteLine(line);
        Console.WriteLine($"{done} seeds in {clock.Elapsed.TotalSeconds:0} s: no invariant was violated");
        if (hasJournal || done < PairCoverage.Seeds || !pairs.Missing.Any())
            return 0;
        Console.WriteLine($"these pairs never met: {string.Join(", ", pairs.Missing)}");
        return 1;
    }
}
