using System.CommandLine;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary>
/// <c>raft recover --without</c>. Each host of a placed set has other shards, and most of them survive the loss of a
/// few hosts. So the operator names the lost hosts, and each survivor recovers only what these have taken a majority
/// from.
/// </summary>
internal sealed class LostHosts(OfflineSystem offline, PlacementStored record, HashSet<NodeId> lost)
{
    /// <summary>Reads the option. Returns null if it is not given, and not needed.</summary>
    /// <param name="offline">The survivor's folder. Its group is the name of the set.</param>
    /// <param name="without">The option's value, or null.</param>
    /// <param name="hasChosen">Whether other options say what to recover.</param>
    /// <exception cref="UsageException">The option is wrong, or is missing.</exception>
    public static async Task<LostHosts?> Of(OfflineSystem offline, string? without, bool hasChosen)
    {
        var (set, self) = (offline.Plan.Group, offline.Plan.Raft.Node);
        if (await offline.Node.PlacementOf(set).Read() is not { } record)
            return without is null
                ? null
                : throw new UsageException($"--without is for a placed set, and {set} is none");
        if (offline.Plan.Raft.Replicas == 0)
            throw new UsageException(
                $"{set} is placed, but these settings lack autopilot:replicas. If the set has a section of its own, "
                + "name that with --section");
        var others = record.Hosts.Select(host => host.Node).Where(host => host != self).ToList();
        if (without is null)
            return hasChosen ? null : throw new UsageException(
                $"{set} is placed, so name the hosts that are gone with --without. Its other hosts are "
                + string.Join(", ", others));
        var lost = without.Split(',', StringSplitOptions.TrimEntries).Select(name => new NodeId(name)).ToHashSet();
        return lost.IsSubsetOf(others)
            ? new(offline, record, lost)
            : throw new UsageException(
                $"--without {without}: the other hosts of {set} are {string.Join(", ", others)}");
    }

    public bool Has(string node) => lost.Contains(new NodeId(node));

    /// <summary>Whether these members can elect a leader without the lost hosts.</summary>
    public bool LeaveMajority(ClusterConfiguration members) => new[] { members.Voters, members.Outgoing }
        .All(voters => voters.IsEmpty || 2 * voters.Except(lost).Count > voters.Count);

    /// <summary>Stores that the hosts are gone, so that the recovered shards do not wait for them.</summary>
    public Task GiveUp() => offline.Node.PlacementOf(offline.Plan.Group).GiveUp(lost);

    /// <summary>Names the shards that no survivor has, because no <c>raft recover</c> will.</summary>
    public void ReportOrphans(ParseResult line)
    {
        var orphans = record.Entries.Where(shard => shard.Members.Voters.IsSubsetOf(lost))
            .Select(shard => new ShardPlace(offline.Plan.Group, shard.Shard, 0)).ToList();
        if (orphans.Count > 0)
            Verb.WriteError(line, $"no host is left of {ShardPlace.Names(orphans)}. Restore that on one host: raft "
                + $"restore FILE --group {offline.Plan.Group} --shards "
                + string.Join(',', orphans.Select(one => one.Index + 1)));
    }
}
