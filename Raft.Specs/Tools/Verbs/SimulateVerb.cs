using System.Globalization;
using Raft.Host.Output;
using Raft.Specs.Pure.Groups.Shards.Placement;
using Raft.Specs.Pure.Groups.Shards.Restore;
using Raft.Specs.Pure.Operations;
using Raft.Specs.Pure.Operations.Slips;
using Raft.Specs.Pure.Tables.Fixtures.Programs;
using Raft.Specs.Pure.Tables.Jobs;
using Raft.Testing.Simulation;
using Spectre.Console;

namespace Raft.Specs.Tools.Verbs;

/// <summary><c>./raft simulate</c>: runs many seeds, or prints the trace of one.</summary>
internal static class SimulateVerb
{
    private const int LinesOfTrace = 60;

    private static string Command => Environment.GetEnvironmentVariable("RAFT_COMMAND") ?? "./raft";

    public static ToolVerb Create()
    {
        var verb = ToolVerb.Listed(
            "simulate", "raft simulate", "raft simulate --seeds 100000", "raft simulate --seed 4711 --trace",
            "raft simulate --seed 4711 --record film.jsonl");
        var options = SimulateOptions.Declare(verb);
        return verb.Runs(line => Run(options(line)));
    }

    private static int Run(SimulateOptions options)
    {
        if (options.Mutants)
            return MutantsTable.Run(options);
        if (options.Record is { } file)
            return RecordOne(options, file);
        return options.Trace ? TraceOne(options) : RunMany(options);
    }

    private static int TraceOne(SimulateOptions options)
    {
        using var output = new StreamWriter(Console.OpenStandardOutput(), bufferSize: 1 << 16) { NewLine = "\n" };
        if (options.Slips)
        {
            var run = SlipRun.Of(options.Seed ?? 1, output.WriteLine, options.ByOrder);
            return run.Outcome == SlipOutcome.Failed ? 1 : 0;
        }

        if (options.ShardRestore)
            return ShardRestoreRun.Of(options.Seed ?? 1, output.WriteLine).Failure is null ? 0 : 1;
        if (options.Placement)
            return PlacementRun.Of(options.Seed ?? 1, output.WriteLine).Failure is null ? 0 : 1;
        if (options.Programs)
            return ProgramRun.Of(options.Seed ?? 1, output.WriteLine).Failure is null ? 0 : 1;
        if (options.Jobs)
            return JobRun.Of(options.Seed ?? 1, output.WriteLine).Failure is null ? 0 : 1;
        if (options.Operator)
            return OperatorRun.Of(options.Seed ?? 1, output.WriteLine, options.Journal).Failure is null ? 0 : 1;
        var result = SimulationRun.Run(options.Narrow(SimulationPlan.Draw(options.Seed ?? 1)), output.WriteLine);
        return result.Failure is null ? 0 : 1;
    }

    private static int RecordOne(SimulateOptions options, string file)
    {
        Recording? recording = null;
        var result = SimulationRun.Run(
            options.Narrow(SimulationPlan.Draw(options.Seed ?? 1)), watch: cluster => recording = new(cluster));
        using (var output = new StreamWriter(file))
            recording!.Write(output);
        Console.WriteLine(result.Failure is { } failure
            ? $"seed {result.Plan.Seed} failed: {failure}"
            : $"seed {result.Plan.Seed} violated no invariant");
        Console.WriteLine($"{file} is written. To play it: {Command} demo, then \"Open recording\" on its page");
        return result.Failure is null ? 0 : 1;
    }

    private static int RunMany(SimulateOptions options)
    {
        var batch = new SimulationBatch(options.Seed ?? 1, options.Narrow);
        var seeds = options.Seeds
            ?? (options.Seed is not null ? 1 : options.Minutes is null ? SimulateOptions.DefaultSeeds : int.MaxValue);
        var limit = options.Minutes is { } minutes ? TimeSpan.FromMinutes(minutes) : (TimeSpan?)null;
        if (options.Slips)
            return SlipsTable.Run(options.Seed ?? 1, seeds, limit, Command, options.ByOrder);
        if (options.ShardRestore)
            return ShardRestoreTable.Run(options.Seed ?? 1, seeds, limit, Command);
        if (options.Placement)
            return EventsTable.Run(options.Seed ?? 1, seeds, limit, $"{Command} simulate --placement", seed =>
                PlacementRun.Of(seed) is var run ? (seed, run.Events, run.Failure) : default);
        if (options.Programs)
            return EventsTable.Run(options.Seed ?? 1, seeds, limit, $"{Command} simulate --programs", seed =>
                ProgramRun.Of(seed) is var run ? (seed, run.Events, run.Failure) : default);
        if (options.Jobs)
            return EventsTable.Run(options.Seed ?? 1, seeds, limit, $"{Command} simulate --jobs", seed =>
                JobRun.Of(seed) is var run ? (seed, run.Events, run.Failure) : default);
        if (options.Operator)
            return OperatorTable.Run(options.Seed ?? 1, seeds, limit, Command, options.Journal);
        var live = !Console.IsOutputRedirected;
        batch.Run(seeds, limit, () => Progress(batch, live));
        if (live)
            Console.Write("\r\e[K");
        Report(batch);
        if (batch.Failed is not { } failed)
            return 0;
        Explain(failed, options.Store ? "simulate --store" : options.Journal ? "simulate --journal"
            : options.History ? "simulate --tables --history"
            : options.Migrations ? "simulate --tables --migrations"
            : options.Rollouts ? "simulate --tables --rollouts" : options.Tables ? "simulate --tables" : "simulate");
        return 1;
    }

    private static void Progress(SimulationBatch batch, bool live)
    {
        if (live)
            Console.Write($"\r\e[K{Summary(batch)}");
    }

    private static string Summary(SimulationBatch batch)
    {
        var seconds = Math.Max(batch.Elapsed.TotalSeconds, 0.001);
        return string.Create(CultureInfo.InvariantCulture,
            $"{batch.Seeds:N0} seeds · {batch.Steps:N0} steps, {batch.Steps / seconds:N0}/s · "
            + $"{batch.Virtual.TotalHours:N1} h of virtual time, "
            + $"{batch.Virtual.TotalSeconds / seconds:N0} s per second · {batch.Answered:N0} answers · {seconds:N0} s");
    }

    private static void Report(SimulationBatch batch)
    {
        Console.WriteLine(Summary(batch));
        var table = new Table().Border(TableBorder.None).HideHeaders().AddColumn("")
            .AddColumn(new TableColumn("").RightAligned())
            .AddColumn("").AddColumn(new TableColumn("").RightAligned());
        var kinds = Enum.GetValues<FaultKinds>().Where(
            k => int.PopCount((int)k) == 1 && k != FaultKinds.Delay).ToList();
        for (var i = 0; i < kinds.Count; i += 2)
            table.AddRow([.. kinds.Skip(i).Take(2).SelectMany(k => new[] { "  " + k, Times(batch, k) })]);
        Terminal.Out.Write(table);
        if (batch.Failed is null)
            Terminal.Out.MarkupLine("[green]no invariant was violated[/]");
    }

    private static string Times(SimulationBatch batch, FaultKinds kind) =>
        batch.Injected[int.TrailingZeroCount((int)kind)].ToString("N0", CultureInfo.InvariantCulture);

    private static void Explain(SimulationResult failed, string verb)
    {
        Terminal.Out.MarkupLineInterpolated($"[red]seed {failed.Plan.Seed} failed:[/] {failed.Failure}");
        Console.WriteLine($"  again:   {Command} {verb} {PlanText.Options(failed.Plan)}");
        Console.WriteLine("shrinking…");
        var small = Shrinker.Shrink(failed);
        Terminal.Out.MarkupLineInterpolated($"[red]still fails:[/] {small.Failure}");
        Console.WriteLine(
            $"  with {small.Plan.Nodes} nodes, {small.Plan.Clients} clients, and {PlanText.Names(small.Plan.Kinds)}");
        Console.WriteLine($"  again:   {Command} {verb} {PlanText.Options(small.Plan)}");
        Console.WriteLine($"  in full: {Command} {verb} {PlanText.Options(small.Plan)} --trace");
        var lines = new Queue<string>();
        SimulationRun.Run(small.Plan, line =>
        {
            lines.Enqueue(line);
            if (lines.Count > LinesOfTrace)
                lines.Dequeue();
        });
        Console.WriteLine($"the last {lines.Count} events:");
        foreach (var line in lines)
            Console.WriteLine(line);
    }
}
