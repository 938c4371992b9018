using Akka.Cluster;
using Raft.Actors.Autopilot;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors;

/// <summary>What a process knows about the founding of its groups, without asking another one.</summary>
internal static class LocalGroups
{
    /// <summary>Describes a group for a <see cref="BootstrapRequest"/>.</summary>
    public static KnownGroup Describe(RaftGroup group)
    {
        var known = new KnownGroup(group.Name, group.Link.Shard?.Name, group.Settings.ClusterId, []);
        if (group.Own.EndedBecause is { } ended && !group.Link.IsReleased)
            return known with
            {
                Obstacle = $"The group {group.Name} does not run here, because {ended.TrimEnd('.')}.",
                IsObstacleLasting = true,
            };
        if (group.Placed is { } placed)
            return WithPlacedHosts(known, group, placed);
        if (HasHistory(group) && group.Link.Members is { } members && members.IsMember(group.Settings.Node))
            return known with { Nodes = KnownNode.AllOf(group.Name, members) };
        if (group.AutopilotSettings is { } autopilot)
            return WithClusterMembers(known, group, autopilot);
        var listed = group.Settings.InitialConfiguration;
        return known with
        {
            Nodes = KnownNode.AllOf(group.Name, listed),
            Listed = listed,
            IsObstacleLasting = listed.Members.IsEmpty,
            Obstacle = listed.Members.IsEmpty
                ? $"This node only joins {group.Name}. Give the order to one with raft.members and without raft.join."
                : null,
        };
    }

    /// <summary>Lists the data in the folders of all groups. It blocks.</summary>
    public static HostData ListData(ICollection<RaftGroup> groups)
    {
        var stores = groups.DistinctBy(group => (group.Settings.JournalPluginId, group.Settings.SnapshotPluginId))
            .Select(group => (
                Plugin: group.Settings.JournalPluginId,
                Files: StoredNodes.Of(group.System.Settings.Config, group.Settings))).ToList();
        var folders = stores.Select(store => store.Files?.Folder ?? $"the plug-in {store.Plugin}").Distinct();
        // Other plug-ins cannot be listed, so only their running nodes tell what they have.
        var names = stores.SelectMany(store => store.Files?.List() ?? []).Select(stored => stored.Group ?? stored.Id)
            .Union(groups.Where(group => HasHistory(group) || group.Link.IsDeleted).Select(group => group.Name));
        return new HostData([.. folders.Take(HostData.MaxFolders)], [.. names.Take(HostData.MaxGroups)]);
    }

    /// <summary>
    /// Whether a group, or its whole set, waits to be founded beside a group with a history. That is how a release adds
    /// one. The order needs that release on all members, so their readiness must not stop its rollout.
    /// </summary>
    public static bool IsNewBesideHistory(this RaftGroup group)
    {
        if (!IsUnfounded(group))
            return false;
        var all = RaftGroups.Get(group.System).All;
        // The shards of an order are founded one after the other, and the process stays ready meanwhile.
        var isWhole = group.Link.Serving.Has(Blockers.BeingFounded) || all.Where(IsOfSameSet).All(IsUnfounded);
        return isWhole && all.Any(other => !IsOfSameSet(other) && HasHistory(other));

        bool IsOfSameSet(RaftGroup other) => group.Link.Shard is { } own && other.Link.Shard?.Name == own.Name;
    }

    private static bool HasHistory(RaftGroup group) => group.Link.History is { Epoch: not null };

    private static bool IsUnfounded(RaftGroup group) => group.Link is { IsSuspended: false, Serving.IsUnfounded: true };

    private static KnownGroup WithClusterMembers(KnownGroup known, RaftGroup group, AutopilotSettings autopilot)
    {
        var cluster = Cluster.Get(group.System);
        var members = cluster.State.Members;
        var nodes = members.Where(member => member.HasRole(autopilot.Role)).Select(member => new KnownNode(
            group.Name, member.Address == cluster.SelfAddress ? group.Settings.Node : null,
            AutopilotActor.PlaceOf(member.Address))).Distinct().ToList();
        var joined = members.Select(member => AutopilotActor.PlaceOf(member.Address)).ToHashSet();
        return known with { Nodes = nodes, Obstacle = WhoIsMissing(autopilot, joined, nodes) };
    }

    private static KnownGroup WithPlacedHosts(KnownGroup known, RaftGroup group, Placement.PlacedSet placed)
    {
        if (placed.Latest?.View is not { } set)
            return known with { Obstacle = $"This host is still starting {group.Name}. Try again." };
        var shard = KnownGroup.Of(set, set.Shards[group.Link.Shard!.Index]);
        return shard with { Obstacle = shard.Obstacle ?? WithClusterMembers(known, group, placed.Autopilot).Obstacle };
    }

    private static string? WhoIsMissing(AutopilotSettings autopilot, HashSet<string> joined, List<KnownNode> nodes)
    {
        if (autopilot.Seeds.FirstOrDefault(seed => !joined.Contains(seed)) is { } absent)
            return $"The seed node {absent} has not joined the Akka.Cluster of this node, and may have data. Start it.";
        if (joined.Count < autopilot.Contacts)
            return $"Only {joined.Count} of the {autopilot.Contacts} members that discovery requires have joined the "
                + "Akka.Cluster. Start the others, which may have data.";
        if (!nodes.Exists(node => node.Place == autopilot.Founder))
            return $"The founder {autopilot.Founder} is no member with the role {autopilot.Role}. Start it, or correct "
                + "raft.autopilot.founder.";
        return nodes.Count < autopilot.BootstrapExpect
            ? $"Only {nodes.Count} of {autopilot.BootstrapExpect} nodes have joined the Akka.Cluster "
                + "(raft.autopilot.bootstrap-expect). Start the others."
            : null;
    }
}
