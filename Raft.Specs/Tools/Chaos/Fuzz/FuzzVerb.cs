using Raft.Host.Output;
using Raft.Specs.Verbs;
using Spectre.Console;

namespace Raft.Specs.Chaos.Fuzz;

/// <summary>
/// <c>./raft fuzz</c>: sends malformed, large, slow and unauthorised input to three real nodes, and checks them.
/// </summary>
internal static class FuzzVerb
{
    /// <summary>Exit code 0: no error. 1: an error. 2: invalid arguments. 3: unknown. 130: interrupted.</summary>
    public static int Run(string[] arguments)
    {
        if (FuzzPlan.Parse(arguments, out var problem) is not { } plan)
        {
            Console.Error.WriteLine($"raft: fuzz: {problem}");
            return 2;
        }

        return LongRun.Run("fuzz", stop => Show(plan, stop));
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
