using Raft.Host.Configuration;
using Raft.Host.Output;
using Raft.Specs.Tools.Chaos.Operator;
using Raft.Specs.Tools.Chaos.Power;
using Raft.Specs.Tools.Verbs;
using Spectre.Console;

namespace Raft.Specs.Tools.Chaos;

/// <summary><c>./raft chaos</c>: runs real processes with faults, and checks the history of the clients.</summary>
internal static class ChaosVerb
{
    /// <summary>Exit code 0: no error. 1: an error. 2: invalid arguments. 3: unknown. 130: interrupted.</summary>
    public static ToolVerb Create()
    {
        var verb = ToolVerb.Listed(
            "chaos", "raft chaos", "raft chaos --minutes 10 --nodes 5 --seed 4711 --history chaos.jsonl");
        var minutes = verb.Number("--minutes", "M", "How long", 0.001, 24 * 60, usual: 1);
        var nodes = verb.Number("--nodes", "N", "How many nodes, 1 to 7", 1, 7, usual: 3);
        var seed = verb.RandomSeed("Selects the faults and the requests");
        var history = verb.Text("--history", "FILE", "Write all operations to this file, for check-history");
        var splits = verb.Number("--splits", "K", "Instead, split an Akka.Cluster with a Raft lease K times", 1, 1000);
        var restarts = verb.Number("--restarts", "R", "Instead, restart each node R times, under load", 1, 1000);
        var steps = verb.Number("--operations", "P", "Instead, run P operations and mistakes of an operator", 1, 1000);
        var slips = verb.Number("--slips", "S", "Instead, follow S runbooks with one slip in each", 1, 1000);
        var named = verb.Text("--only", "TEXT|TEXT…", "With --operations or --slips: those with this in their name");
        var states = verb.Number("--power-failures", "N", "Instead, check N states after power failures", 1, 1 << 20);
        var only = verb.Text("--scenarios", "NAME,NAME…", "With --power-failures: only these");
        var control = verb.Flag("--without-fsync", "With --power-failures: ignore each fsync, which must fail");
        return verb.Runs(line => states(line) is { } count
            ? FailPower(new PowerRun(count, seed(line), only(line) ?? "", control(line)))
            : Run(PlanOf(line)));

        ChaosPlan PlanOf(System.CommandLine.ParseResult line) => new(
            TimeSpan.FromMinutes(minutes(line)), nodes(line), seed(line),
            history(line) is { Length: > 0 } file ? Path.GetFullPath(file) : null)
        {
            Splits = splits(line) ?? 0,
            Restarts = restarts(line) ?? 0,
            Operations = steps(line) ?? 0,
            Slips = slips(line) ?? 0,
            Only = named(line),
        };
    }

    private static int FailPower(PowerRun run)
    {
        var names = PowerRun.Scenarios.Select(one => one.Name).ToList();
        return run.Only.Split(',', StringSplitOptions.RemoveEmptyEntries).Except(names).FirstOrDefault() is { } unknown
            ? throw new UsageException($"--scenarios {unknown}: must be one of {string.Join(", ", names)}")
            : LongRun.Run("chaos", stop => run.Run(Console.WriteLine, stop));
    }

    private static int Run(ChaosPlan plan) => LongRun.Run("chaos", stop => plan switch
    {
        { Splits: > 0 } => Split(plan, stop),
        { Restarts: > 0 } => Restart(plan, stop),
        { Operations: > 0 } or { Slips: > 0 } => Operate(plan, stop),
        _ => Show(plan, stop),
    });

    private static async Task<int> Show(ChaosPlan plan, CancellationToken stop)
    {
        using var run = new ChaosRun(plan, Terminal.Out.WriteLine);
        var report = await LongRun.Watch(run.Run(stop), () => Describe(run.Progress));
        foreach (var line in report.Lines())
            Terminal.Out.WriteLine(line, report.ExitCode == 0 ? Style.Plain : new Style(Color.Red));
        Terminal.Out.WriteLine(Again(plan));
        return report.ExitCode;
    }

    private static async Task<int> Split(ChaosPlan plan, CancellationToken stop)
    {
        try
        {
            await new SplitRun(plan.Splits, plan.Seed, Terminal.Out.WriteLine).Run(stop);
            Terminal.Out.WriteLine($"{plan.Splits} splits, seed {plan.Seed}: exactly one side continued each time");
            return 0;
        }
        catch (SplitException wrong)
        {
            Terminal.Out.WriteLine(wrong.Message, new Style(Color.Red));
            return 1;
        }
    }

    private static async Task<int> Restart(ChaosPlan plan, CancellationToken stop)
    {
        var run = new RollingRestart(plan.Restarts, Terminal.Out.WriteLine);
        var result = await run.Run(stop);
        var isGood = result.Failures.Count == 0 && result.LongestPause <= RestartResult.MaxPause;
        Terminal.Out.WriteLine($"{result}", isGood ? Style.Plain : new Style(Color.Red));
        return isGood ? 0 : 1;
    }

    private static async Task<int> Operate(ChaosPlan plan, CancellationToken stop)
    {
        var (option, count) = plan.Slips > 0 ? ("--slips", plan.Slips) : ("--operations", plan.Operations);
        var names = plan.Slips > 0 ? Slip.All.Select(one => one.Name) : ClusterEvent.All.Select(one => one.Name);
        if (plan.Slips > 0 && !Runbooks.HasFakeTime)
        {
            Terminal.Out.WriteLine("left out: wrong clocks, which need faketime");
            names = Slip.All.Where(one => !one.NeedsFakeTime).Select(one => one.Name);
        }

        // A whole name selects only itself, although "remove" is a part of another one.
        var wanted = (plan.Only ?? "").Split('|').SelectMany(part => names.Contains(part)
            ? [part]
            : names.Where(name => name.Contains(part, StringComparison.OrdinalIgnoreCase))).ToList();
        if (wanted.Count == 0)
            throw new UsageException($"--only {plan.Only}: must be a part of one of {string.Join("; ", names)}");
        Func<int, OperatorPlan> planOf = plan.Slips > 0 ? OperatorPlan.OfSlips : OperatorPlan.OfOperations;
        var error = await new OperatorRun(Terminal.Out.WriteLine, stop).Run(
            count, plan.Seed, seed => planOf(seed).Keeping(wanted), option);
        Terminal.Out.WriteLine(
            error ?? $"{count} {option[2..]} from seed {plan.Seed}: no error",
            error is null ? Style.Plain : new Style(Color.Red));
        return error is null ? 0 : 1;
    }

    private static string Describe(ChaosProgress now) =>
        $"{now.Elapsed.TotalSeconds:F0} of {now.Length.TotalSeconds:F0} s · {now.Ok:N0} ok · {now.Failed:N0} failed · "
        + $"{now.Unknown:N0} unknown · {now.Faults} faults";

    private static string Again(ChaosPlan plan) =>
        $"the same faults again: ./raft chaos --minutes {plan.Length.TotalMinutes:0.##} "
        + $"--nodes {plan.Nodes} --seed {plan.Seed}";
}
