using Raft.Actors.Driver;
using Raft.Specs.Pure.Operations;

namespace Raft.Specs.Pure.Groups.Shards.Restore;

/// <summary>The hosts of one simulated shard, and the network for their orders and reports.</summary>
internal sealed class ShardWorld
{
    public static readonly ShardPlace Shard = new("bank", 1, 3);

    public ShardWorld(Site site, int hosts, int seed)
    {
        Site = site;
        Hosts = [.. site.Servers.Take(hosts).Select(server => new ShardHost(this, server))];
        Faults = new ShardFaults(this, site, seed);
        Writes = new ShardWrites(site);
    }

    public Site Site { get; }

    public IReadOnlyList<ShardHost> Hosts { get; }

    public ShardFaults Faults { get; }

    public ShardWrites Writes { get; }

    /// <summary>The number of messages on their way.</summary>
    public int InFlight { get; private set; }

    public void Say(string what) => Site.Cluster.Say(what);

    public void After(TimeSpan time, Action action) => Site.Cluster.After(time, action);

    /// <summary>Delivers a message, or loses it. Messages can overtake each other.</summary>
    public void Carry(string what, Action arrive)
    {
        if (Faults.TimeOfMessage() is not { } time)
        {
            Say($"lost: {what}");
            return;
        }

        InFlight++;
        After(time, () =>
        {
            InFlight--;
            Say($"arrives: {what}");
            arrive();
        });
    }
}
