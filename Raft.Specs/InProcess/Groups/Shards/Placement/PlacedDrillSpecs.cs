using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Groups.Shards.Placement;

/// <summary>What <c>--alone</c> stores in the folder of a placed host, and what the next start makes of it.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class PlacedDrillSpecs
{
    [Fact]
    public async Task A_set_that_is_restored_alone_serves_only_while_it_is_on_hold()
    {
        await using var bank = await new PlacedHosts(size: 3, shards: 2).Found(0, 1, 2);
        await bank.Deposit(5);
        await bank.Online(0, "backup", bank.Backup);
        await bank.Lose(0, 1, 2);
        await bank.Offline(0, 0, "restore", bank.Backup, "--alone");

        foreach (var expected in (long[])[6, 7])
        {
            await bank.Start(0);
            Assert.True(await IsDrill(bank));
            await bank.Deposit(1);
            Assert.All(await bank.Balances(), balance => Assert.Equal(expected, balance));
            await bank.Stop(0);
        }

        await bank.Start(0);
        await bank.Reports("raft hold --release --group bank");
        Assert.Equal("bank-1 is released\nbank-2 is released\n", (await bank.Online(0, "hold", "--release")).Output);
        await bank.Stop(0);
        await bank.Start(0);
        await bank.Reports("it needs 2 hosts");
        Assert.False(await IsDrill(bank));
    }

    [Fact]
    public async Task Only_a_recovery_with_alone_forgets_the_other_hosts_also_with_one_replica()
    {
        await using var bank = new PlacedHosts(size: 2, shards: 2);
        bank.Settings["autopilot:replicas"] = "1";
        await bank.Found(0, 1);
        await bank.Deposit(5);
        await bank.Online(0, "backup", bank.Backup);
        var (own, other) = bank.HostsOf(0) is [0] ? ("1", "2") : ("2", "1");
        await bank.Stop(0, 1);

        var unplaced = await bank.Offline(0, 2, "recover", "--yes", "--set", "raft:autopilot:replicas=0");
        Assert.Contains("--section", unplaced.Error);
        var first = await bank.Offline(0, 0, "recover", "--shards", own, "--yes");
        await bank.Offline(0, 0, "restore", bank.Backup, "--shards", other, "--alone");
        await bank.Start(0);
        Assert.False(await IsDrill(bank));
        await bank.Reports("n1 does not respond, and may have its data");

        await bank.Stop(0);
        var second = await bank.Offline(0, 0, "recover", "--shards", own, "--yes", "--alone");
        // Survivors are compared by these numbers, so a recovery must not raise them.
        var listed = first.Error.Split('\n').Single(line => line.StartsWith($"bank-{own}\t", StringComparison.Ordinal));
        Assert.Contains(listed[..listed.LastIndexOf('\t')], second.Error);
        Assert.Contains($"bank-{own} is on hold", (await bank.Offline(0, 0, "hold")).Output);
        await bank.Start(0);
        Assert.True(await IsDrill(bank));
        Assert.Empty(bank.SetOf(0).Latest!.Receivers);
        Assert.All(await bank.Balances(), balance => Assert.Equal(5, balance));
    }

    private static async Task<bool> IsDrill(PlacedHosts bank)
    {
        await Wait.Until(
            "placement has seen the cluster and the replicas",
            () => bank.SetOf(0).Latest?.View is { Cluster.Count: > 0 } view
                && view.Shards.All(shard => shard.Replicas.Values.Any(one => one.Has(ReplicaTraits.HasData))));
        return bank.SetOf(0).Latest!.View.IsDrill;
    }
}
