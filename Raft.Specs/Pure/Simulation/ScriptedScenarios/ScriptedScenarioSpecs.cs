using System.Runtime.CompilerServices;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Simulation.ScriptedScenarios;

/// <summary>
/// Each scenario file has the trace of its scenario. After an intended change, <c>RAFT_SCENARIOS=write ./raft test
/// ScriptedScenarioSpecs</c> writes the traces again.
/// </summary>
public class ScriptedScenarioSpecs
{
    public static TheoryData<string> Names => [.. ScenarioFiles.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_scenario_runs_as_written(string name)
    {
        var played = ScenarioPlayer.Play(ScenarioFiles.All[name]);
        if (Environment.GetEnvironmentVariable("RAFT_SCENARIOS") == "write")
            File.WriteAllText(Path.Combine(Folder(), name), played);
        else
            Assert.Equal(ScenarioFiles.All[name], played);
    }

    [Fact]
    public void An_unknown_line_is_an_error() =>
        Assert.Throws<FormatException>(() => ScenarioPlayer.Play("a cluster of 3\nn1 dances"));

    [Fact]
    public void A_false_expectation_is_an_error() =>
        Assert.Throws<CheckFailed>(() => ScenarioPlayer.Play("a cluster of 3\nthen n1 leads term 1"));

    private static string Folder([CallerFilePath] string here = "") => Path.GetDirectoryName(here)!;
}
