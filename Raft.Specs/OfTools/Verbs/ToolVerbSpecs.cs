using System.CommandLine;
using Raft.Host.Cli;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Verbs;
using Raft.Testing.Simulation;

namespace Raft.Specs.OfTools.Verbs;

/// <summary>The command lines of the tools.</summary>
public sealed class ToolVerbSpecs
{
    [Theory]
    [InlineData("test --all Voting Leading --blame --filter Run=all")]
    [InlineData("trace faults 7 lines fifo")]
    [InlineData("simulate --seeds 2 --minutes 0.5 --without crash,Transfer --store --record f --mutants --mutant a,b")]
    [InlineData("chaos --minutes 0.1 --nodes 5 --seed 0 --history f --splits 1 --restarts 2 --operations 3")]
    [InlineData("chaos --power-failures 10 --scenarios init,backup --without-fsync")]
    [InlineData("check-history --html page.html chaos.jsonl")]
    [InlineData("measure store --entries 1 --value-bytes 2 --memory 0 --program f")]
    [InlineData("measure groups --groups 5")]
    [InlineData("measure etcd zones regions --program f")]
    [InlineData("measure released")]
    [InlineData("measure embedded")]
    [InlineData("measure steps Encode Decode")]
    public void The_command_lines_of_released_versions_are_valid(string typed) => Assert.Empty(Parse(typed).Errors);

    [Fact]
    public void Every_example_is_valid() => Assert.All(
        Program.Verbs().SelectMany(verb => verb.Examples),
        typed => Assert.Empty(Parse(typed["raft ".Length..]).Errors));

    [Theory]
    [InlineData("fuzz --requests 0", "--requests 0: must be a number from 1 to")]
    [InlineData("fuzz --requests many", "--requests many: must be a number")]
    [InlineData("fuzz --requests", "'--requests'")]
    [InlineData("fuzz --seeds 1", "did you mean --seed?")]
    [InlineData("chaos --slips 0", "--slips 0: must be a number from 1 to")]
    [InlineData("chaos --minutes NaN", "--minutes NaN: must be a number")]
    [InlineData("simulate --only Flood", "--only Flood: must be some of ")]
    [InlineData("simulate --operator --nodes 3", "--operator takes only")]
    [InlineData("measure", "name one of start-up, ")]
    [InlineData("measure etcd speed", "'speed'")]
    [InlineData("measure growth --program nowhere", "there is no such file")]
    public async Task A_wrong_command_line_is_explained_and_runs_nothing(string typed, string message)
    {
        using var error = new StringWriter();

        Assert.Equal(2, await ToolVerb.Run(Program.Verbs(), typed.Split(' '), new() { Error = error }));
        Assert.Contains(message, error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_options_that_a_failed_seed_prints_select_its_plan()
    {
        var verb = ToolVerb.Listed("simulate");
        var options = SimulateOptions.Declare(verb);
        var drawn = SimulationPlan.Draw(7);
        var small = drawn with { Nodes = 2, Clients = 0, Kinds = FaultKinds.Crash, FaultTime = new TimeSpan(31234567) };

        Assert.Equal(small, options(verb.Parse(PlanText.Options(small))).Narrow(drawn));
    }

    [Fact]
    public async Task The_installed_program_says_that_a_tool_needs_a_clone() => Assert.Equal(
        new CliRun(2, "", "raft: simulate: needs a clone of the source; run ./raft simulate there\n"),
        await CliRun.Run("simulate", "--seeds", "3"));

    private static ParseResult Parse(string typed) => CommandLine.Root([("", Program.Verbs())]).Parse(typed);
}
