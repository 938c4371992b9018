using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// Decides which history of a shard goes into the record. In a plain group, only one history can collect a majority of
/// the members. A placed set has spare hosts for several, so an empty node joins only the history in the record, and a
/// replica stops when that one outranks its own.
/// </summary>
internal static class HistoryRules
{
    /// <summary>The entry that a host's own leader puts into the record, or null if it must not.</summary>
    /// <param name="set">The set.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="own">The host's node, which leads.</param>
    /// <param name="hasJoined">Whether the host has joined Akka.Cluster, or remembers the other hosts.</param>
    public static ShardEntry? EntryOf(SetView set, ShardView shard, OwnReplica own, bool hasJoined)
    {
        var (self, known) = (set.Settings.Node, shard.Entry);
        var entry = new ShardEntry(shard.Index, RankOf(own.Start), own.History, own.Members)
        {
            Term = own.Facts!.Status.Term,
            Index = own.Facts.MembersIndex,
        };
        if (known is { History: not 0 } && shard.Replicas[self].IsOf(known))
            return entry with { Rank = Math.Max(known.Rank, RankOverRivals(set, shard)) };
        if (own.IsUnjoined && (!hasJoined || WhyNotYet(set, shard, self) is not null))
            return null;
        return known is { History: 0 } ? entry with { Rank = Math.Max(entry.Rank, known.Rank) }
            : shard.IsOutdated(shard.Replicas[self]) ? null
            : entry;
    }

    /// <summary>
    /// Whether a restored or recovered node must not take a role yet. It would lead at once, run the effects and the
    /// leader's services of its old state, and acknowledge writes if it was told to serve alone. Only a drill may.
    /// </summary>
    public static bool MustWait(SetView set, ShardView shard, OwnReplica own, bool hasJoined)
    {
        var self = set.Settings.Node;
        if (!own.IsUnjoined || !own.Members.IsVoter(self)
            || (shard.Entry is { History: not 0 } && shard.IsCurrent(shard.Replicas[self])))
            return false;
        return !(set.IsDrill && own.Members.IsOnHold) && (!hasJoined || WhyNotYet(set, shard, self) is not null);
    }

    /// <summary>The entry with which an operator's order gives up the data of a shard.</summary>
    public static ShardEntry GivenUp(ShardEntry entry) =>
        new(entry.Shard, entry.Rank + 1, 0, ClusterConfiguration.Empty);

    /// <summary>The hosts with a restored or recovered replica that is not in the record, and has not lost.</summary>
    public static IEnumerable<NodeId> Candidates(ShardView shard) =>
        from held in shard.Replicas
        where held.Value.Has(ReplicaTraits.Unjoined) && !shard.IsOutdated(held.Value)
            && !(shard.Entry is { } entry && held.Value.History == entry.History && held.Value.IsOf(entry))
        orderby held.Key
        select held.Key;

    /// <summary>Why a restored or recovered replica gets no other member yet and what to do; or null.</summary>
    public static string? WhyNotYet(SetView set, ShardView shard, NodeId restored)
    {
        if (WhoMayHaveIt(set, shard) is { } unknown)
            return unknown;
        if (Candidates(shard).Where(host => host != restored).ToList() is [var rival, ..])
            return $"{rival} has restored or recovered it too, and the two may have different writes. Compare the "
                + "rows that raft recover has printed before it asked, and keep the copy with the higher term, or else "
                + "the higher index. Of two from one backup, keep either. Set the other aside: raft remove HOST "
                + $"--group {set.NameOf(shard)}";
        if (OtherMajority(set, shard, restored) is [_, ..] majority)
            return $"{string.Join(", ", majority)} are a majority of its earlier history, which goes on";
        var needed = Quorum.Majority(set.Settings.Replicas);
        return set.Hosts.Count(host => host.IsLive) < needed ? $"it needs {needed} hosts. Start more"
            : !set[restored].Report!.IsSteady ? $"{restored} has just started"
            : null;
    }

    /// <summary>Why a shard must not be founded, even on an operator's order, and what to do; or null.</summary>
    public static string? WhyNotNew(SetView set, ShardView shard) => WhoMayHaveIt(set, shard)
        ?? shard.Replicas.Where(held => held.Value.History != 0 || held.Value.Has(ReplicaTraits.HasData))
            .Select(held => $"{held.Key} has data of it").FirstOrDefault();

    /// <summary>Why an operator must not set a host's replica aside and what to do instead; or null.</summary>
    public static string? WhyNotSetAside(SetView set, ShardView shard, NodeId host)
    {
        var remove = $"raft remove {host} --group {set.Settings.Set}";
        if (set.Find(host) is not { } found)
            return $"{set.Settings.Set} has no host {host}";
        if (!shard.Replicas.TryGetValue(host, out var replica))
            return found.IsLive ? $"{host} has no replica of it" : $"{host} does not respond. To give it up: {remove}";
        if (!shard.IsCurrent(replica) || Candidates(shard).Contains(host))
            return null;
        if (!shard.IsServed)
            return $"the shard has no leader, so it may need the replica on {host}";
        return !shard.Members.IsMember(host) || replica.Has(ReplicaTraits.Stopped)
            ? null
            : replica.Has(ReplicaTraits.Differs)
                ? $"{host} knows of a difference, and may have the right state. Follow the advice of raft status"
            : $"the replica on {host} works, and placement decides where it runs. To drain that host: {remove}";
    }

    /// <summary>
    /// A history that is accepted has a higher rank than <see cref="RankOverRivals"/> could give its predecessor, which
    /// may act on a report from just before that.
    /// </summary>
    private static long RankOf(long start) => start == 0 ? 0 : start + 2;

    /// <summary>
    /// A replica that was restored while its shard serves has lost for good. Otherwise it would wait, perhaps for
    /// months, and take over with its old data as soon as the shard loses its majority.
    /// </summary>
    private static long RankOverRivals(SetView set, ShardView shard) =>
        shard.IsServed && set.Hosts.All(host => host.IsLive || host.IsRemoved)
            ? Candidates(shard).Select(host => shard.Replicas[host].Start + 1).DefaultIfEmpty().Max()
            : 0;

    private static string? WhoMayHaveIt(SetView set, ShardView shard)
    {
        if (set.Hosts.Where(host => !host.IsLive && !host.IsRemoved).Select(host => host.Node).ToList()
            is [var first, ..] silent)
            return $"{string.Join(", ", silent)} {(silent.Count == 1 ? "does" : "do")} not respond, and may have its "
                + "data. Start each such host. Only if one is gone for good, give it up: "
                + $"raft remove {first} --group {set.Settings.Set}";
        if (set.Unnamed is [var address, ..])
            return $"the member of Akka.Cluster at {address} has not said yet what it has. Check that it runs the set "
                + "with raft.autopilot.replicas and the same raft.secret";
        return shard.Replicas
            .Where(held => held.Value.Has(ReplicaTraits.Starting) && !held.Value.Has(ReplicaTraits.Unjoined))
            .Select(held => $"{held.Key} is still reading its disk").FirstOrDefault();
    }

    private static List<NodeId> OtherMajority(SetView set, ShardView shard, NodeId restored)
    {
        var own = shard.Replicas[restored];
        var others = shard.Replicas.Where(held => held.Key != restored && held.Value.Has(ReplicaTraits.HasData)
            && (held.Value.History, held.Value.Epoch) != (own.History, own.Epoch)
            && !held.Value.Has(ReplicaTraits.Stopped) && !shard.IsOutdated(held.Value)).ToList();
        var isKnown = shard.Entry is { History: not 0 };
        // One that lacks entries waits for all voters of its history, and the recovered one never answers again.
        var voters = others.Where(held => !held.Value.Has(ReplicaTraits.LacksEntries)).Select(held => held.Key)
            .Where(host => !isKnown || shard.Members.IsVoter(host)).ToList();
        var needed = Quorum.Majority(isKnown ? shard.Members.Voters.Count : set.Settings.Replicas);
        return voters.Count >= needed || others.Exists(held => held.Value.Has(ReplicaTraits.HasLeader))
            ? [.. others.Select(held => held.Key).Order()]
            : [];
    }
}
