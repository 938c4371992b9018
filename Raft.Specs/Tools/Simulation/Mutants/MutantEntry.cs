using Raft.Specs.Pure.Operations;
using Raft.Specs.Pure.Simulation.ScriptedScenarios;
using Raft.Testing.Simulation;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Runs a core that was compiled separately. The parameters have types that all assemblies share.</summary>
public static class MutantEntry
{
    /// <summary>Runs a seed. Returns the failure, or null.</summary>
    public static string? Run(int seed) => SimulationRun.Run(SimulationPlan.Draw(seed)).Failure;

    /// <summary>Runs a seed and writes its trace. Returns the failure, or null.</summary>
    public static string? Trace(int seed, Action<string> line) =>
        SimulationRun.Run(SimulationPlan.Draw(seed), line).Failure;

    /// <summary>Runs a seed with an operator, and perhaps writes its trace. Returns the failure, or null.</summary>
    public static string? Operate(int seed, Action<string>? line) => OperatorRun.Of(seed, line).Failure;

    /// <summary>Runs the specs, those of a class or a folder first. Returns the failure, or null.</summary>
    public static string? Check(string first) => PureSpecs.FirstFailure(first);

    /// <summary>Runs a scenario. Returns the first difference from its file, or null.</summary>
    public static string? Play(string scenario)
    {
        try
        {
            return Difference(scenario, ScenarioPlayer.Play(scenario));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return e.Message.Split('\n')[0];
        }
    }

    private static string? Difference(string expected, string played)
    {
        if (expected == played)
            return null;
        var (old, now) = (expected.Split('\n'), played.Split('\n'));
        var at = old.Zip(now).TakeWhile(lines => lines.Item1 == lines.Item2).Count();
        return $"another trace: {(at < now.Length ? now[at].Trim() : "it ends early")}";
    }
}
