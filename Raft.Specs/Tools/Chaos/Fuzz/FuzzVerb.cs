using Raft.Host.Output;
using Raft.Specs.Tools.Verbs;
using Spectre.Console;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>
/// <c>./raft fuzz</c>: sends malformed, large, slow and unauthorised input to three real nodes, and checks them.
/// </summary>
internal static class FuzzVerb
{
    /// <summary>Exit code 0: no error. 1: an error. 2: invalid arguments. 3: unknown. 130: interrupted.</summary>
    public static ToolVerb Create()
    {
        var verb = ToolVerb.Listed("fuzz", "raft fuzz --requests 10000 --seed 2026");
        var requests = verb.Number("--requests", "N", "How many", 1, 100_000_000, usual: 100_000);
        var seed = verb.RandomSeed("Selects the requests");
        return verb.Runs(line => LongRun.Run("fuzz", stop => Show(new FuzzPlan(requests(line), seed(line)), stop)));
    }

    private static async Task<int> Show(FuzzPlan plan, CancellationToken stop)
    {
        using var run = new FuzzRun(plan);
        var report = await LongRun.Watch(run.Run(stop), () => $"{run.Done:N0} of {plan.Requests:N0} requests");
        var well = !report.Errors().Any();
        foreach (var line in report.Text())
            Terminal.Out.WriteLine(line, well ? Style.Plain : new Style(Color.Red));
        Terminal.Out.WriteLine($"the same requests again: ./raft fuzz --requests {plan.Requests} --seed {plan.Seed}");
        return well ? 0 : 1;
    }
}
