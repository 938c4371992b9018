using Raft.Specs.Tools.Chaos;
using Xunit.Abstractions;

namespace Raft.Specs.OfTools.Chaos;

/// <summary>An Akka.Cluster of real processes that is split into two sides.</summary>
public sealed class SplitSpecs(ITestOutputHelper output)
{
    private const int Seed = 20_26;

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public Task One_side_continues_and_the_other_ends_when_a_Raft_group_has_the_lease_of_the_cluster() =>
        new SplitRun(rounds: 4, Seed, output.WriteLine).Run(CancellationToken.None);
}
