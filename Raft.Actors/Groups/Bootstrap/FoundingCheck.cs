using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>
/// Decides whether an order may found its groups. The plain order is for a new cluster, so data of any group refuses
/// it. Otherwise an operator who obeys a waiting node would replace a lost group or shard with an empty one.
/// </summary>
/// <param name="groups">All groups of the process that takes the order.</param>
/// <param name="only">The groups, sets and shards to found beside existing data; empty for the plain order.</param>
/// <param name="statuses">The status of each node that has answered.</param>
/// <param name="data">What each process has on its disks, by the node that has listed it.</param>
internal sealed class FoundingCheck(
    IReadOnlyList<KnownGroup> groups, IReadOnlyCollection<string> only,
    Dictionary<KnownNode, NodeStatus> statuses, Dictionary<KnownNode, HostData> data)
{
    /// <summary>The beginning of the command with which a refusal can end.</summary>
    public const string OrderForSome = "raft bootstrap --only ";

    private const int MostNamed = 5, MostInCommand = 50;

    /// <summary>The command with which the <see cref="Refusal"/> has ended, or null.</summary>
    public string? Command { get; private set; }

    /// <summary>The groups to found.</summary>
    public List<KnownGroup> Chosen() => only.Count == 0 ? [.. groups] : [.. only.SelectMany(Named).Distinct()];

    /// <summary>Why nothing may be founded and what to do, as sentences; or null.</summary>
    public string? Refusal()
    {
        if (only.FirstOrDefault(name => Named(name).Count == 0) is { } unknown)
            return $"This process has no group, set or shard '{unknown}'. It has {Some(NamesOf(groups))}.";
        return EarlierData()
            ?? Chosen().Select(WhyNotNew).OfType<string>().FirstOrDefault()
            ?? UnlistedHost();
    }

    /// <summary>The kind of the <see cref="Refusal"/>, if there is one.</summary>
    public BootstrapRefusal Reason()
    {
        var chosen = Chosen();
        if (only.Any(name => Named(name).Count == 0))
            return BootstrapRefusal.NeedsOperator;
        if (chosen.TrueForAll(HasHistory))
            return BootstrapRefusal.AlreadyBootstrapped;
        var isLasting = EarlierData() is not null
            || chosen.Exists(group => HasHistory(group) || group.IsObstacleLasting || NeedsNaming(group));
        var waits = UnlistedHost() is not null
            || chosen.Exists(group => group.Obstacle is not null || !group.Nodes.All(statuses.ContainsKey));
        return waits && !isLasting ? BootstrapRefusal.TooEarly : BootstrapRefusal.NeedsOperator;
    }

    /// <summary>What the order founds, and where.</summary>
    public BootstrapResult Result() => new(
        NamesOf(Chosen()),
        [
            .. from host in data.OrderBy(one => one.Key.Place, StringComparer.Ordinal)
               let name = statuses[host.Key].Node.Value
               select new BootstrapHost(name, host.Key.Address, host.Value.Folders, host.Value.Groups),
        ]);

    /// <summary>Names the first few of many groups.</summary>
    public static string Some(IReadOnlyList<string> names) => string.Join(", ", names.Take(MostNamed))
        + (names.Count > MostNamed ? FormattableString.Invariant($" and {names.Count - MostNamed} more") : "");

    /// <summary>A program may have a group and a set of one name. The name then means whichever is new.</summary>
    private List<KnownGroup> Named(string name)
    {
        List<KnownGroup> named = [.. groups.Where(group => group.Name == name || group.Set == name)];
        List<KnownGroup> fresh =
            [.. named.GroupBy(group => group.Set).Where(kind => !kind.Any(HasHistory)).SelectMany(kind => kind)];
        return fresh.Count > 0 ? fresh : named;
    }

    /// <summary>The names of some groups, with that of a set in place of all its shards.</summary>
    private List<string> NamesOf(IReadOnlyList<KnownGroup> some)
    {
        var partial = groups.Except(some).Select(group => group.Set).ToHashSet();
        return
        [
            .. some.GroupBy(group => group.Set).SelectMany(kind =>
                kind.Key is { } set && !partial.Contains(set) && HolderOfShard(set) is null
                    ? [set]
                    : kind.Select(group => group.Name)),
        ];
    }

    private bool HasHistory(KnownGroup group) => HolderOf(group) is not null;

    // A member speaks for itself, because its folder may hold data that raft.ignore-other-data has dismissed.
    private KnownNode? HolderOf(KnownGroup group) =>
        group.Nodes.FirstOrDefault(one => statuses.GetValueOrDefault(one)?.Founding?.Stage == FoundingStage.HasHistory)
        ?? data.Keys.FirstOrDefault(
            host => group.Nodes.All(node => node.Place != host.Place) && data[host].Groups.Contains(group.Name));

    // This process may run only some shards of the set.
    private KnownNode? HolderOfShard(string set) =>
        data.Keys.FirstOrDefault(host => data[host].Groups.Any(name => ShardPlace.Of(name)?.Name == set));

    private string Advise(IEnumerable<string> names) => Command = OrderForSome + string.Join(',', names);

    private string? EarlierData() =>
        only.Count == 0 ? AnyData() : only.Select(DataOfSet).OfType<string>().FirstOrDefault();

    private string? AnyData()
    {
        if (data.Keys.FirstOrDefault(host => data[host].Groups.Count > 0) is not { } holder)
            return null;
        var finding = $"This cluster is not new: {holder} has data of {Some(data[holder].Groups)}.";
        var unfounded = NamesOf([.. groups.Where(group => !HasHistory(group))]);
        return unfounded.Count == 0
            ? $"{finding} There is nothing to found. If a node does not serve, raft status says why."
            : $"{finding} No data of {Some(unfounded)} was found. If there ever was any, check the data folders, or "
                + "restore a backup. Only for what a release has added, or an interrupted order has left: "
                + Advise(unfounded.Take(MostInCommand));
    }

    private string? DataOfSet(string name) =>
        Named(name).Exists(group => group.Set == name) && HolderOfShard(name) is { } holder
            ? $"The set {name} is not new: {holder} has data of it. Restore a shard that is lost. To found one that "
                + "has never had data, name that shard."
            : null;

    private string? WhyNotNew(KnownGroup group) => HolderOf(group) is { } holder
        ? $"The group {group.Name} is not new: {holder} has data of it. If it does not serve, raft status says why."
        : group.Obstacle ?? WhyNamed(group)
            ?? group.Nodes.Select(node => WhyNotEmpty(group, node)).OfType<string>().FirstOrDefault();

    private bool NeedsNaming(KnownGroup group) => group.HasExisted && !only.Contains(group.Name);

    private string? WhyNamed(KnownGroup group) => NeedsNaming(group)
        ? $"The shard {group.Name} has had data, which no host has now. Restore it. Only to give that data up, and "
            + $"begin empty: {Advise([group.Name])}"
        : null;

    private string? WhyNotEmpty(KnownGroup group, KnownNode node) => statuses.GetValueOrDefault(node) switch
    {
        null => $"{node} does not respond for the group {group.Name}, and may have its data. Check that it runs a "
            + "release with that group, that it can be reached, and that it has the same raft.secret.",
        { Founding: null } => $"{node} runs a version of RaftAkka before 0.8.0. Upgrade it first.",
        { Node: var name } when name != (node.Name ?? name) =>
            $"The node at {node.Address} is {name}, and not {node.Name}. Correct raft.node or raft.members.",
        { Founding.ClusterId: var id } when id != group.ClusterId =>
            $"{node} has the cluster id {id}, and this node has {group.ClusterId}. Correct raft.cluster-id.",
        { Founding.Stage: FoundingStage.Doubts, Veto: var veto } => $"{node} objects to a new {group.Name}: {veto}.",
        // Such a node votes and follows, and learns the members from the leader.
        _ when OnlyJoins(node) && !group.Listed.Members.IsEmpty && !group.Nodes.All(OnlyJoins) => null,
        { Founding.Stage: var stage, Configuration: var stored }
            when stage != FoundingStage.Empty || !FoundingReport.HaveSameMembers(stored, group.Listed) =>
            $"The member lists of {group.Name} differ: {node} has stored "
            + $"[{string.Join(", ", KnownNode.AllOf(group.Name, stored))}]. Give all nodes the same raft.members, "
            + $"without raft.join. A folder keeps the list of a group's first start. {HowToChangeList()}",
        _ => null,
    };

    private bool OnlyJoins(KnownNode node) =>
        statuses.GetValueOrDefault(node) is { Configuration.Members.IsEmpty: true } status
        && status.Serving.Has(Blockers.AwaitsAdding);

    private string HowToChangeList() => data.Values.Any(host => host.Groups.Count > 0)
        ? "If that list is wrong, give the new group another name. Keep the folders: they have other groups' data."
        : "If that list is wrong, use a new folder.";

    private string? UnlistedHost()
    {
        var listed = data.Keys.Select(host => host.Place).ToHashSet();
        return groups.SelectMany(group => group.Nodes).FirstOrDefault(one => !listed.Contains(one.Place)) is { } silent
            ? $"{silent}, a member of {silent.Group}, has not said what data it has. Start or upgrade it, or remove it "
                + "if it is gone for good."
            : null;
    }
}
