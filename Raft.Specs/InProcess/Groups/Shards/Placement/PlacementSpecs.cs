using Raft.Specs.Host;

namespace Raft.Specs.Embedding.Admin;

/// <summary>A placed set on real hosts, with Akka.Cluster and files. The simulation covers the decisions.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class PlacementSpecs
{
    [Fact]
    public async Task New_hosts_take_their_share_and_every_host_serves_every_key()
    {
        await using var bank = await new PlacedHosts(size: 6).Found(0, 1, 2);
        await bank.Deposit(5);

        await bank.Start(3, 4, 5);
        await bank.Settled();

        Assert.All(bank.Running, host => Assert.Equal(2, bank.ReplicasOn(host)));
        foreach (var host in bank.Running)
            await bank.Deposit(1, host);
        foreach (var host in bank.Running)
            Assert.All(await bank.Balances(host), balance => Assert.Equal(11, balance));
    }
}
