using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Specs.Tools.Measure;

/// <summary>Runs <see cref="Measurements"/>, and prints the figures of Raft.Host/Bench/README.md.</summary>
internal static class MeasureVerb
{
    private const int FullLoad = 64;
    private const double MostTimesAsLong = 2;

    private static readonly TimeSpan MostTimeUntilLevel = TimeSpan.FromSeconds(30);

    public static int Show(StoreRates plan)
    {
        Terminal.Out.WriteLine($"{plan.Keys:N0} keys with {plan.ValueBytes} bytes, {MiB(plan.MemoryBytes)} of memory");
        foreach (var line in plan.Run())
            Terminal.Out.WriteLine(line);
        return 0;
    }

    public static async Task<int> Show(StartUp plan)
    {
        var seen = await WithProgress(plan.Run);
        Terminal.Out.WriteLine($"{plan.Entries:N0} entries of {plan.ValueBytes} bytes, no snapshot; "
            + $"a journal of {MiB(seen.JournalBytes)}");
        Terminal.Out.WriteLine(
            $"started and applied in {seen.Took.TotalSeconds:F1} s, the start of the process included");
        Terminal.Out.WriteLine($"memory: {MiB(seen.WorkingSet)} then, {MiB(seen.PeakWorkingSet)} at most");
        Terminal.Out.WriteLine($"a snapshot of {MiB(seen.SnapshotBytes)} stored in {seen.Snapshot.TotalSeconds:F1} s; "
            + $"started from it in {seen.FromSnapshot.TotalSeconds:F1} s, memory {MiB(seen.PeakFromSnapshot)} at most");
        return 0;
    }

    /// <summary>Measures without load, and then while clients write without pauses.</summary>
    public static async Task<int> Show(CatchUp plan)
    {
        Terminal.Out.WriteLine($"{plan.Entries:N0} entries, {MiB((long)plan.Entries * plan.ValueBytes)} of values, "
            + "written while a node was down");
        var atRest = await Show("at rest", plan with { Writers = 0 });
        var underLoad = await Show($"while {FullLoad} clients write", plan with { Writers = FullLoad });
        var ratio = underLoad.Took / atRest.Took;
        Terminal.Out.WriteLine($"under load it took {ratio:F1} times as long; at most {MostTimesAsLong} is well");
        return IsWell(atRest) && IsWell(underLoad) && ratio <= MostTimesAsLong ? 0 : 1;
    }

    /// <summary>
    /// Measures until the node is level with a leader that takes snapshots often and sends them in small chunks.
    /// </summary>
    public static async Task<int> ShowFarBehind(CatchUp plan)
    {
        var seen = await Show($"while {FullLoad} clients write", plan with
        {
            Writers = FullLoad,
            IsLevel = true,
            Settings = "snapshot { every-entries = 10000, chunk-size = 16KiB }",
        });
        return IsWell(seen) && seen.Took <= MostTimeUntilLevel ? 0 : 1;
    }

    private static async Task<CatchUpReport> Show(string when, CatchUp plan)
    {
        var seen = await WithProgress(plan.Run);
        Terminal.Out.WriteLine($"{when}: back with all of it in {seen.Took.TotalSeconds:F1} s, "
            + $"by a snapshot up to {seen.SnapshotIndex:N0} of {seen.LastIndex:N0}; "
            + $"{seen.Served:N0} writes served meanwhile, the longest in {seen.Longest.TotalMilliseconds:F0} ms; "
            + $"{seen.Elections} elections, term {seen.TermBefore} before and {seen.TermAfter} after");
        return seen;
    }

    private static bool IsWell(CatchUpReport seen) =>
        seen is { Elections: 0, Alike: true } && seen.TermBefore == seen.TermAfter;

    /// <summary>Runs a measurement that prints a line for each of its steps, and returns whether all is well.</summary>
    public static async Task<int> Judge(Func<Action<string>, Task<bool>> run) =>
        await run(Console.WriteLine) ? 0 : 1;

    public static async Task<int> Show(ManyGroups plan)
    {
        var seen = await WithProgress(plan.Run);
        Terminal.Out.WriteLine($"{plan.Groups:N0} groups, a node of each in three processes; every group had a leader "
            + $"{seen.Started.TotalSeconds:F1} s after the start; they lead {string.Join(", ", seen.Leads)}");
        Terminal.Out.WriteLine($"each process at rest: {string.Join("; ", seen.AtRest.Select(Text))}");
        Terminal.Out.WriteLine($"one process was killed: its {seen.LedByDead} groups had a leader again after "
            + $"{seen.Replaced.TotalSeconds:F1} s");
        Terminal.Out.WriteLine($"the others at rest then: {string.Join("; ", seen.WithoutOne.Select(Text))}");
        return 0;
    }

    public static async Task<int> ShowGrowth()
    {
        foreach (var plan in Growth.All)
        {
            var seen = await WithProgress(plan.Run);
            Terminal.Out.WriteLine($"{plan.Nodes} nodes, values of {plan.ValueBytes:N0} bytes: {seen.PerSecond:N0} "
                + $"writes/s, {seen.Processors.TotalMicroseconds:F0} µs of CPU for each on all nodes, "
                + $"{MiB(seen.WorkingSet)} a node");
        }

        return 0;
    }

    private static string Text(ProcessNeeds needs) => $"{needs.Cores:P1} of a core, {MiB(needs.WorkingSet)}";

    private static Task<T> WithProgress<T>(Func<Action<string, double>, Task<T>> run) => Console.IsOutputRedirected
        ? run((_, _) => { })
        : Terminal.Out.Progress().StartAsync(async context =>
        {
            ProgressTask? bar = null;
            return await run((what, share) =>
            {
                lock (context)
                {
                    if (bar?.Description != what)
                        bar = context.AddTask(what, maxValue: 1);
                    bar.Value = share;
                }
            });
        });

    public static string MiB(long bytes) => $"{bytes / 1048576.0:F0} MiB";
}
