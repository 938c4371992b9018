using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.AspNetCore;

namespace Raft.Specs.InProcess.Groups.Shards;

/// <summary>A host of a set without placement reports the shards that run on other hosts.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class GuestWatchSpecs
{
    [Fact]
    public async Task A_shard_whose_hosts_are_all_down_is_missing_until_one_returns()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0, 1);
        await bank.Deposit(5);
        await bank.Online(0, "add", "n1", bank.AddressOf(1), "--group", "bank-1");

        await bank.Shop.Stop(0);
        await Wait.Until("the other shards are missing", () => Missing(bank) == BankHosts.Shards - 1);

        await bank.Start(0);
        await Wait.Until("none is missing", () => Missing(bank) == 0);
    }

    [Fact]
    public async Task A_host_without_any_replica_still_knows_after_a_restart_that_the_set_has_existed()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0, 1);
        var stored = new StoredShardCount(bank.Groups(1)[0].System, bank.Groups(1)[0].Settings, "bank");
        await Wait.Until("the host has stored it", () => stored.MergeExistence(isKnown: false));

        await bank.Shop.Stop();
        await bank.Start(1);

        await Wait.Until("all shards are missing", () => Missing(bank) == BankHosts.Shards);
    }

    private static int Missing(BankHosts bank) =>
        bank.Groups(1).Count(shard => shard.Problems().Any(one => one.Code == ProblemCode.ShardMissing));
}
