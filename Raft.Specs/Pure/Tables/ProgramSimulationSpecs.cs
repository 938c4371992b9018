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

        // The rare cases of copies and migrations come sooner in programs without relations, so a mutant gets those.
        var programs = SpecRun.HasMutant ? Seeds(3, true).Concat(Seeds(60, false)) : Seeds(SpecRun.Size(1, 40), true);
        foreach (var (seed, hasRelations) in programs)
        {
            var run = ProgramRun.Of(seed, hasRelations: hasRelations);
            Assert.True(run.Failure is null, $"./raft simulate --programs --seed {seed}: {run.Failure}");
            seen.UnionWith(run.Events);
        }

        string[] expected =
        [
            .. Enum.GetNames<Edit>().Select(edit => $"edit {edit}"), "phase Copying", "phase Ready", "phase Failed",
            "phase Switched", "a restore", "a repeated request", "save NeedsUpgrade", "find answered",
            "a full rollback after a restore",
            .. Enum.GetNames<SearchKind>().Select(kind => $"search {kind} finds rows"),
            "a dropped index", "a cascade", "a parent that stays", "a refused orphan", "a job across releases",
            "a job across a change of its range", "a job across the switch of its table",
            "a timer that waits", "an edit by a timer", "an edit by a job",
        ];
        Assert.Empty(SpecRun.Size([], expected).Except(seen));
    }

    private static IEnumerable<(int Seed, bool HasRelations)> Seeds(int programs, bool hasRelations) =>
        Enumerable.Range(0, programs).Select(program => (program * ProgramRun.SeedsOfAProgram, hasRelations));
}
