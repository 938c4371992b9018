using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>Decides whether <c>raft remove</c> may begin to drain a running host.</summary>
internal static class DrainCheck
{
    /// <summary>Why the other hosts cannot take its replicas and what to do, as sentences; or null.</summary>
    public static string? Refusal(SetView set, NodeId host)
    {
        var (name, replicas) = (set.Settings.Set, set.Settings.Replicas);
        var others = set.Hosts.Where(one => one.Node != host && one is { IsLive: true, IsRemoved: false }).ToList();
        var held = set.Shards.Where(shard => shard.NextVoters.Contains(host)).ToList();
        if (held.Count > 0 && others.Count < replicas)
            return $"Each shard of {name} needs {replicas} hosts, and only {others.Count} others run. Start another "
                + "host first.";
        var loads = new HostLoads(set);
        foreach (var shard in held.Where(shard => shard.NextVoters.Count <= replicas))
        {
            var target = others.Where(one => !shard.NextVoters.Contains(one.Node) && HostLoads.MayBeFit(shard, one)
                    && loads.HasRoom(shard, one.Node))
                .MinBy(one => (loads.ZoneMates(shard.NextVoters, one.Node, host), loads.CountOf(one.Node)));
            if (target is null)
                return $"No other host can take {set.NameOf(shard)} together with the other shards of {host}. A host "
                    + "needs room in its memory and on its disk, and a release that can apply the shard's log. Start "
                    + "another host first.";
            loads.Book(shard, host, target.Node);
        }

        return null;
    }
}
