using System.Diagnostics;
using Raft.Specs.OfTools.Verbs;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.OfTools.Simulation.VirtualTime;

/// <summary>The same seed gives the same trace in another process. Its string hashes are different.</summary>
public class DeterminismSpecs
{
    /// <summary>The limit for the other process. It usually needs a second or two.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    /// <remarks>
    /// The scenario with faults runs without the shuffle. It terminates systems, and Akka.NET orders siblings by the
    /// hashes of their names, which differ between processes. So the shuffle could select another actor.
    /// </remarks>
    [Theory]
    [InlineData("messaging", 1, true)]
    [InlineData("messaging", 2, true)]
    [InlineData("persistence", 1, true)]
    [InlineData("persistence", 2, true)]
    [InlineData("faults", 1, false)]
    [InlineData("faults", 2, false)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Two_processes_make_the_same_trace_of_a_seed(string scenario, int seed, bool shuffle)
    {
        var elsewhere = await TraceElsewhere(scenario, seed, shuffle);

        Assert.Equal(elsewhere, TraceHere(scenario, seed, shuffle));
    }

    [Theory]
    [InlineData("messaging")]
    [InlineData("persistence")]
    [InlineData("faults")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Other_seeds_make_other_traces(string scenario)
    {
        var hashes = Enumerable.Range(1, 5).Select(seed => TraceHere(scenario, seed));

        Assert.Equal(5, hashes.Distinct().Count());
    }

    [Theory]
    [InlineData("messaging")]
    [InlineData("persistence")]
    public void A_seed_makes_the_same_trace_again(string scenario) =>
        Assert.Equal(TraceHere(scenario, 1), TraceHere(scenario, 1));

    private static string TraceHere(string scenario, int seed, bool shuffle = true)
    {
        using var world = new VirtualWorld(seed, shuffle);
        TraceVerb.Scenarios[scenario](world);
        Assert.True(world.Trace.Lines.Count > 100);
        return world.Trace.Hash();
    }

    private static async Task<string> TraceElsewhere(string scenario, int seed, bool shuffle)
    {
        var start = new ProcessStartInfo("dotnet") { RedirectStandardOutput = true };
        foreach (var argument in new[] { typeof(TraceVerb).Assembly.Location, "trace", scenario, $"{seed}" })
            start.ArgumentList.Add(argument);
        if (!shuffle)
            start.ArgumentList.Add("fifo");
        using var process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(MaxWait);
        try
        {
            var output = await process.StandardOutput.ReadToEndAsync(limit.Token);
            await process.WaitForExitAsync(limit.Token);
            Assert.Equal(0, process.ExitCode);
            return output.Trim();
        }
        finally
        {
            if (!process.HasExited)
                process.Kill();
        }
    }
}
