using Raft.Specs.InProcess.Runtime.Node;
using Raft.Specs.OfTools.Simulation.VirtualTime;
using Raft.Specs.Tools.Verbs;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.OfTools.Verbs;

/// <summary>
/// <c>trace &lt;scenario&gt; &lt;seed&gt;</c>: prints the hash of a seed's trace. Specs compare it with that of their
/// own process. <c>lines</c> writes the trace to standard error. <c>fifo</c> runs work in its order, without the
/// shuffle.
/// </summary>
internal static class TraceVerb
{
    /// <summary>The scenarios by name. Each runs in a world and writes the trace of the world.</summary>
    public static readonly Dictionary<string, Action<VirtualWorld>> Scenarios = new()
    {
        ["messaging"] = MessagingScenario.Play,
        ["persistence"] = PersistenceScenario.Play,
        ["faults"] = RandomFaults.Play,
    };

    public static ToolVerb Create()
    {
        var verb = ToolVerb.Listed("trace", "raft trace faults 7");
        var scenario = verb.Word<string>("SCENARIO", "What to run", [.. Scenarios.Keys]);
        var seed = verb.Word<int>("SEED", "Selects the order of the work, and the faults");
        var modes = verb.Words("MODE", "Also print the trace, or do not shuffle the work", "lines", "fifo");
        return verb.Runs(line => Run(Scenarios[scenario(line)], seed(line), modes(line)));
    }

    private static int Run(Action<VirtualWorld> play, int seed, string[] modes)
    {
        using var world = new VirtualWorld(seed, shuffle: !modes.Contains("fifo"));
        play(world);
        if (modes.Contains("lines"))
            foreach (var line in world.Trace.Lines)
                Console.Error.WriteLine(line);
        Console.WriteLine(world.Trace.Hash());
        return 0;
    }
}
