namespace Raft.Specs.Pure.Operations.Slips;

[LargeData]
public sealed class SlipSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void No_slip_in_a_runbook_looks_like_success()
    {
        var runs = Run(SpecRun.NightlySize(1, 30));

        Assert.Contains(runs, run => run.Outcome == SlipOutcome.Noticed);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void With_founders_none_no_slip_founds_a_cluster_even_if_all_folders_are_empty()
    {
        var runs = Run(SpecRun.NightlySize(1, 30), byOrder: true);

        Assert.All(Runbooks.AllEmpty, slip => Assert.Equal(
            [SlipOutcome.Noticed], runs.Where(run => run.Case == slip).Select(run => run.Outcome).Distinct()));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_restore_survives_its_slips_after_any_past()
    {
        // What these slips do depends on earlier restores and on timing, so they get more seeds.
        SlipCase[] delicate =
        [
            new("restore", "start the first node", Slip.Interrupt),
            new("restore on each member", "restore and start node 1", Slip.Repeat),
        ];

        Assert.Equal(48, Run(24, delicate.Contains).Count);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public void Each_slip_that_is_listed_as_unnoticeable_does_pass_unnoticed()
    {
        var runs = Run(40, Runbooks.Unnoticeable.Contains);

        Assert.Empty(Runbooks.Unnoticeable.Except(
            runs.Where(run => run.Outcome == SlipOutcome.Unnoticeable).Select(run => run.Case)));
    }

    private static List<SlipRun> Run(int rounds, Func<SlipCase, bool>? isWanted = null, bool byOrder = false)
    {
        var cases = byOrder ? Runbooks.CasesByOrder : Runbooks.Cases;
        var options = byOrder ? "--slips --by-order" : "--slips";
        List<SlipRun> runs = [];
        foreach (var seed in Enumerable.Range(0, rounds * cases.Count))
        {
            if (isWanted?.Invoke(cases[seed % cases.Count]) == false)
                continue;
            var run = SlipRun.Of(seed, byOrder: byOrder);
            Assert.True(
                run.Outcome != SlipOutcome.Failed,
                $"{run.Case}: {run.Message} (./raft simulate {options} --seed {seed} --trace)");
            runs.Add(run);
        }

        return runs;
    }
}
