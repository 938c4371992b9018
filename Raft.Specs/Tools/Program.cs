using Raft.Specs.Chaos;
using Raft.Specs.Chaos.Fuzz;
using Raft.Specs.Measure;
using Raft.Specs.Released;
using Raft.Specs.Simulation.Linearizability;
using Raft.Specs.Verbs;

namespace Raft.Specs.Tools;

/// <summary>The program behind <c>./raft simulate</c>, <c>./raft chaos</c> and the other tools.</summary>
internal static class Program
{
    /// <summary>The verbs with their arguments. Each returns the exit code.</summary>
    private static readonly Dictionary<string, (string Usage, Func<string[], int> Run)> Verbs = new()
    {
        ["chaos"] = (ChaosPlan.Usage + ": run real processes with faults and check their answers", ChaosVerb.Run),
        ["check-history"] = (CheckHistory.Usage, args => CheckHistory.Run(args, Console.Out, Console.Error)),
        [ContainerNode.Verb] = ("FILE: a node of a group with containers", args => ContainerNode.Run(args[0]).Result),
        ["fuzz"] = (FuzzPlan.Usage + ": throw nonsense at real processes, and see whether they bear it", FuzzVerb.Run),
        [GroupsMember.Verb] = ("FILE: one of the processes of measure groups", GroupsMember.Run),
        ["measure"] = (MeasureVerb.Usage, MeasureVerb.Run),
        [SplitMember.Verb] = ("FILE: one of the processes of chaos --splits", SplitMember.Run),
        ["simulate"] = (SimulateOptions.Usage + ": simulate clusters, each from its seed", SimulateVerb.Run),
        [UserProgram.Verb] = ("PROGRAM FILE: run the samples of a release", UserProgram.Run),
    };

    private static int Main(string[] args)
    {
        if (args.Length > 0 && Verbs.TryGetValue(args[0], out var verb))
            return verb.Run(args[1..]);

        Console.Error.WriteLine($"raft: no such command in Raft.Specs: {(args.Length > 0 ? args[0] : "(none)")}");
        foreach (var (name, (usage, _)) in Verbs)
            Console.Error.WriteLine($"  {name} {usage}");
        return 2;
    }
}
