namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>A sample of <c>./raft simulate --jobs</c>.</summary>
[LargeData]
public sealed class JobSimulationSpecs
{
    [Fact]
    public void A_job_visits_each_row_once_and_no_orphan_is_visible_amid_faults_and_other_writers()
    {
        var seen = new HashSet<string>();
        foreach (var seed in Enumerable.Range(1, SpecRun.Seeds(2, 100)))
        {
            var run = JobRun.Of(seed);
            Assert.True(run.Failure is null, $"./raft simulate --jobs --seed {seed}: {run.Failure}");
            seen.UnionWith(run.Events);
        }

        string[] expected =
        [
            "a job is done", "a removal is done", "a switch during a job", "a restore", "Visit, halt Failed",
            "Visit, halt NeedsRelease", "Remove, halt Waits", "a refusal: is being removed",
            "a refusal: lacks that reference",
        ];
        if (SpecRun.HasAllSeeds)
            Assert.Empty(expected.Except(seen));
    }
}
