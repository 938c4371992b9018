namespace Raft.Specs.Pure.Operations;

[LargeData]
public sealed class OperatorSimulationSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void No_sequence_of_operations_and_mistakes_loses_a_write_and_all_pairs_meet()
    {
        var pairs = new PairCoverage();

        var seeds = SpecRun.NightlySize(80, 1000);
        foreach (var run in Enumerable.Range(1, seeds).Select(n => OperatorRun.Of(n)))
        {
            Assert.True(run.Failure is null, $"./raft simulate --operator --seed {run.Seed} --trace: {run.Failure}");
            pairs.Add(run.Met);
        }

        if (seeds >= PairCoverage.Seeds)
            Assert.Empty(pairs.Missing);
    }

    [Fact]
    public void A_seed_gives_the_same_trace_again()
    {
        List<string> first = [], second = [];

        OperatorRun.Of(7, first.Add);
        OperatorRun.Of(7, second.Add);

        Assert.Equal(first, second);
    }
}
