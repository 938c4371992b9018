using Raft.Specs.Pure.Tables.Fixtures.Programs;

namespace Raft.Specs.Pure.Tables;

/// <summary>A sample of <c>./raft simulate --programs</c>.</summary>
[LargeData]
public sealed class ProgramSimulationSpecs
{
    [Fact]
    public void Generated_programs_agree_with_the_model_through_all_their_releases()
    {
        var seen = new HashSet<string>();
        var programs = SpecRun.HasMutant ? 60 : SpecRun.Size(3, 40);
        foreach (var seed in Enumerable.Range(0, programs).Select(program => program * ProgramRun.SeedsOfAProgram))
        {
            var run = ProgramRun.Of(seed);
            Assert.True(run.Failure is null, $"./raft simulate --programs --seed {seed}: {run.Failure}");
            seen.UnionWith(run.Events);
        }

        string[] expected =
        [
            .. Enum.GetNames<Edit>().Select(edit => $"edit {edit}"), "phase Copying", "phase Ready", "phase Failed",
            "phase Switched", "a restore", "a repeated request", "save NeedsUpgrade", "find answered",
            "a full rollback after a restore",
        ];
        Assert.Empty(SpecRun.Size([], expected).Except(seen));
    }
}
