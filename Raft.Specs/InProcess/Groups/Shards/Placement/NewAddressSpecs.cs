using System.Text.RegularExpressions;

namespace Raft.Specs.InProcess.Groups.Shards.Placement;

/// <summary>All hosts of a placed set get new addresses.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class NewAddressSpecs
{
    [Fact]
    public async Task The_list_that_the_status_prints_works_on_every_host_even_without_a_replica()
    {
        int[] all = [0, 1, 2, 3];
        await using var bank = await new PlacedHosts(size: 4, shards: 1).Found(all);
        await bank.Deposit(5);
        var empty = Assert.Single(all.Except(bank.HostsOf(0)));
        await bank.Stop(all);
        Array.ForEach(all, bank.Readdress);

        await bank.Start(all);
        var status = (await bank.Reports("Stop all hosts")).Output;
        var list = Regex.Match(status, "raft move --config FILE --group bank --members ([^\"]+)").Groups[1].Value;
        Assert.DoesNotContain("raft recover", status);

        await bank.Stop(all);
        foreach (var host in all)
        {
            var mistyped = await bank.Offline(host, code: 2, "move", "--members", $"{list},n9=127.0.0.1:9");
            Assert.Contains("n9 is not a member. The members are n0, n1, n2, n3", mistyped.Error);
            var moved = await bank.Offline(host, code: 0, "move", "--members", list);
            Assert.Contains(host == empty ? "has no replica" : "finds the members", moved.Output);
        }

        await bank.Start(all);
        await bank.Settled();
        await bank.Deposit(1, empty);
        Assert.Equal(6, Assert.Single(await bank.Balances(empty)));
    }
}
