using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>Decides whether <c>raft remove</c> may drain a running host, and says what it has achieved.</summary>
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
            var target = others.Where(one => !shard.NextVoters.Contains(one.Node) && loads.MayBeFit(shard, one)
                    && loads.HasRoom(shard, one.Node) && !loads.WouldDiverge(shard, one.Node))
                .MinBy(one => (loads.ZoneMates(shard.NextVoters, one.Node, host), loads.CountOf(one.Node)));
            if (target is null)
                return $"No other host can take {set.NameOf(shard)} together with the other shards of {host}. A host "
                    + "needs room in its memory and on its disk, and a release that can apply the shard's log and "
                    + "has not changed the past. Start another host first.";
            loads.Book(shard, host, target.Node);
        }

        return null;
    }

    /// <summary>The hosts whose replicas the others could not take, although there are enough of them.</summary>
    public static List<NodeId> Irreplaceable(SetView set)
    {
        var hosts = set.Hosts.Where(one => one is { IsLive: true, IsRemoved: false }).ToList();
        var leads = set.Shards.Select(shard => shard.Lead).OfType<LeaderReport>().ToList();
        var most = hosts.Select(host => host.Report!.Replicas.Count).DefaultIfEmpty().Max();
        var memory = leads.Select(one => one.MemoryBytes).OrderDescending().Take(most).Sum();
        var disk = leads.Select(one => one.DiskBytes).OrderDescending().Take(most).Sum();
        // Usually each host has room for all that any other holds, and then no drain needs to be planned.
        return hosts.Count <= set.Settings.Replicas
            || hosts.TrueForAll(host => host.Report!.MemoryRoom >= memory && host.Report.DiskRoom >= disk)
                ? []
                : [.. hosts.Select(host => host.Node).Where(host => Refusal(set, host) is not null)];
    }

    /// <summary>What has become of a removed host, as sentences without the last full stop.</summary>
    public static string Outcome(SetView set, NodeId host)
    {
        var name = set.Settings.Set;
        if (set[host].IsLive)
            return !set.IsEmpty(host) ? $"{host} is being drained"
                : $"{host} has no replica of {name}, and gets none. You can stop it, unless other groups need it"
                    + (set.ZoneWarning() is { } warning ? $". {warning}" : "");
        return set.HeldBy(host).Where(shard => !shard.IsServed).ToList() is [_, ..] down
            ? $"{host} is given up, but nothing can rebuild {set.NamesOf(down)} without a leader. Keep its disk, which "
                + "may have the latest writes, and see raft status"
            : PlacementPlan.Of(set).Waits.Where(one => set.Shards[one.Shard].Members.IsMember(host)).ToList()
                is [var first, ..] waits
                ? $"{host} is given up, but the rebuild of {set.NamesOf(waits.Select(one => set.Shards[one.Shard]))} "
                    + $"waits, because {first.Reason}"
            : $"{host} is given up, and its replicas of {name} are rebuilt on other hosts";
    }
}
