using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

// The code in shards.md and manual-shards.md.
namespace Shop;

public static class Sharded
{
    public static void Start(AkkaConfigurationBuilder akka, IConfiguration configuration)
    {
        akka.WithRaftShards<Bank>("bank", 8, configuration.GetSection("raft"), request => request switch
        {
            Deposit deposit => deposit.Account,
            BalanceOf query => query.Account,
            _ => throw new ArgumentException("it has no account"),
        });
    }

    public static async Task Move(RaftGroup group, TimeSpan timeout)
    {
        // On a host that stays. Repeat each call until it is committed.
        await group.Client.Members.AddVoter(new Member(new NodeId("node-4"), "10.0.0.4:9101"), timeout);
        await group.Client.Members.Remove(new NodeId("node-1"), timeout);

        // On the old host.
        await group.Stop();
        await RaftGroups.Get(group.System).Delete(group.Name, timeout);
    }
}
