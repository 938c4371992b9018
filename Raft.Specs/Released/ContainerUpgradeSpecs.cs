using Raft.Specs.Tools.Released;
using Xunit.Abstractions;

namespace Raft.Specs.Released;

/// <summary>The upgrade of <see cref="RollingUpgradeSpecs"/> for programs with containers.</summary>
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class ContainerUpgradeSpecs(ITestOutputHelper output)
{
    [Fact]
    public async Task No_acknowledged_write_is_lost_and_no_lock_has_two_owners_forward_and_back()
    {
        await using var cluster = await ContainerUpgrade.Start(Release.Last, UpgradePace.Shared);

        var seen = await RollingUpgrade.Run(cluster, isLeaderLast: false, output.WriteLine);

        Assert.True(seen.Failures.Count == 0, $"{seen}");
    }
}
