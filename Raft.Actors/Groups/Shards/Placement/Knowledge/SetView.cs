using Raft.Actors.Autopilot;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>A host, as another one sees it at one moment.</summary>
/// <param name="Entry">What is stored about it.</param>
/// <param name="Report">Its latest report, or null if it is silent.</param>
internal sealed record HostView(HostEntry Entry, HostReport? Report)
{
    public NodeId Node => Entry.Node;

    public bool IsLive => Report is not null;

    /// <summary>Whether no host has heard it for <c>raft.autopilot.dead-server</c>.</summary>
    public bool IsDead { get; init; }

    /// <summary>Whether no host of its zone is heard.</summary>
    public bool IsZoneSilent { get; init; }

    public bool IsRemoved => Entry.IsRemoved();

    /// <summary>Whether an operator has removed it while it is silent.</summary>
    public bool IsGivenUp => IsRemoved && !IsLive;

    /// <summary>Whether its release has changed the past of any shard.</summary>
    public bool ChangesPast => Report?.Replicas.Any(one => one.Has(ReplicaTraits.ChangedPast)) == true;

    /// <summary>The feature level of the earliest class that its release has.</summary>
    public int OldestClass => Entry.Classes is [var first, ..] ? first : 0;

    /// <summary>Whether nothing waits for it any more.</summary>
    public bool IsGone => IsDead || IsGivenUp;
}

/// <summary>A shard, as a host sees it at one moment.</summary>
/// <param name="Index">Its position, from 0.</param>
/// <param name="Entry">Its history and its members, or null if no leader has reported them.</param>
/// <param name="Replicas">The replicas that live hosts report, of any history.</param>
internal sealed record ShardView(int Index, ShardEntry? Entry, IReadOnlyDictionary<NodeId, ReplicaReport> Replicas)
{
    public ClusterConfiguration Members => Entry?.Members ?? ClusterConfiguration.Empty;

    /// <summary>The voters after the change that is in progress.</summary>
    public IReadOnlyCollection<NodeId> NextVoters => Members.Target ?? Members.Voters;

    public bool IsMoving => Members.Target is not null || Members.IsJoint;

    /// <summary>The leader that has reported these members, or null.</summary>
    public NodeId? Leader { get; } = Replicas
        .Where(one => Entry is not null && one.Value.History == Entry.History && one.Value.IsOf(Entry)
            && one.Value.Lead?.Term == Entry.Term)
        .Select(one => (NodeId?)one.Key).FirstOrDefault();

    public NodeId? Preferred => Consensus.PreferredLeader.Of(Members);

    public LeaderReport? Lead => Leader is { } leader ? Replicas[leader].Lead : null;

    /// <summary>Whether a replica knows a leader that accepts commands. That leader's host may not report.</summary>
    public bool IsServed => Replicas.Values.Any(
        one => IsCurrent(one) && one.Has(ReplicaTraits.HasLeader) && !one.Has(ReplicaTraits.AwaitsVoters));

    /// <summary>Whether it has, or has had, any data.</summary>
    public bool HasExisted => Entry is not null || Replicas.Values.Any(one => one.Has(ReplicaTraits.HasData));

    /// <summary>Whether a replica may be of the history in the record.</summary>
    public bool IsCurrent(ReplicaReport replica) => Entry is not { History: not 0 } || replica.IsOf(Entry);

    /// <summary>Whether a later history has replaced that of a replica.</summary>
    public bool IsOutdated(ReplicaReport replica) => !IsCurrent(replica) && replica.Start < Entry!.Rank;

    public List<NodeId> FailedVoters => [.. Members.Voters.Where(HasFailedOn)];

    public bool HasFailedOn(NodeId host) => Replicas.GetValueOrDefault(host)?.Has(ReplicaTraits.Failed) == true;

    /// <summary>Whether a host reports a node of the present history that has a role.</summary>
    public bool RunsOn(NodeId host) => Replicas.GetValueOrDefault(host) is { } replica && IsCurrent(replica)
        && !replica.Has(ReplicaTraits.Starting | ReplicaTraits.Stopped);
}

/// <summary>Everything that a host knows of its set at one moment. All decisions of placement follow from it.</summary>
internal sealed class SetView
{
    private readonly Dictionary<NodeId, HostView> _hosts;

    /// <param name="settings">The host.</param>
    /// <param name="hosts">All hosts in the order of their names, including all members of the shards.</param>
    /// <param name="entryOf">Returns the entry of a shard, or null.</param>
    /// <param name="cluster">The addresses of the members of Akka.Cluster with the set's role.</param>
    public SetView(
        PlacementSettings settings, IReadOnlyList<HostView> hosts, Func<int, ShardEntry?> entryOf,
        IReadOnlyList<string> cluster)
    {
        (Settings, Hosts, _hosts) = (settings, hosts, hosts.ToDictionary(host => host.Node));
        var replicas = hosts.SelectMany(host => (host.Report?.Replicas ?? []).Select(one => (host.Node, one)))
            .ToLookup(held => held.one.Shard);
        Shards =
        [
            .. Enumerable.Range(0, settings.Shards).Select(shard => new ShardView(
                shard, entryOf(shard), replicas[shard].DistinctBy(held => held.Node).ToDictionary())),
        ];
        Cluster = cluster;
        Unnamed = [.. cluster.Except(hosts.Select(host => host.Entry.Address)).Order(StringComparer.Ordinal)];
    }

    public PlacementSettings Settings { get; }

    public IReadOnlyList<HostView> Hosts { get; }

    public IReadOnlyList<ShardView> Shards { get; }

    /// <inheritdoc cref="HostFacts.Cluster"/>
    public IReadOnlyList<string> Cluster { get; }

    /// <summary>The addresses of the members of Akka.Cluster that have never reported.</summary>
    public IReadOnlyList<string> Unnamed { get; }

    /// <summary>
    /// Whether this host practises a restore: it was told to run alone, is on hold, and is all of its Akka.Cluster.
    /// </summary>
    public bool IsDrill { get; init; }

    public HostView Self => this[Settings.Node];

    /// <summary>Whether any shard has ever had data. Then an empty one is missing, and not new.</summary>
    public bool IsFounded => Shards.Any(shard => shard.HasExisted);

    public HostView this[NodeId host] => _hosts[host];

    public HostView? Find(NodeId host) => _hosts.GetValueOrDefault(host);

    /// <summary>What the <see cref="DowningRule"/> needs to know of an address.</summary>
    public Liveness LivenessOf(string address) => Hosts.Where(one => one.Entry.Address == address).ToList() switch
    {
        [] => Liveness.Unknown,
        var known when known.Exists(one => one.IsLive) => Liveness.Responds,
        var known => known.TrueForAll(one => one.IsDead) ? Liveness.Dead : Liveness.Silent,
    };

    public string NameOf(ShardView shard) => Settings.PlaceOf(shard.Index).Group;

    public string NamesOf(IEnumerable<ShardView> shards) =>
        Driver.ShardPlace.Names(shards.Select(shard => Settings.PlaceOf(shard.Index)));

    /// <summary>Names the shards that depend on one of several zones, in sentences without the last stop.</summary>
    public string? ZoneWarning()
    {
        var hasZones = Hosts.Select(host => host.Entry.Zone).Where(zone => zone.Length > 0).Distinct().Skip(1).Any();
        return hasZones && Settings.Replicas > 1 && Shards.Where(DependsOnOneZone).ToList() is [_, ..] exposed
            ? $"One zone has a majority of {NamesOf(exposed)}, which would stop with it. Add a host in another zone"
            : null;

        bool DependsOnOneZone(ShardView shard) => shard.NextVoters.CountBy(voter => this[voter].Entry.Zone)
            .Any(zone => zone.Key.Length > 0 && 2 * zone.Value > shard.NextVoters.Count);
    }

    /// <summary>What each voter of a shard reports. One whose host is gone counts as stopped.</summary>
    public List<ReplicaTraits> TraitsOfVoters(ShardView shard) =>
    [
        .. shard.Members.Voters.Select(voter =>
            this[voter].IsGone ? ReplicaTraits.Stopped : shard.Replicas.GetValueOrDefault(voter)?.Traits ?? default),
    ];

    /// <summary>The shards of which a host is a member.</summary>
    public IEnumerable<ShardView> HeldBy(NodeId host) => Shards.Where(shard => shard.Members.IsMember(host));

    /// <summary>Whether a host is no member of any shard, and has erased the replicas that it will erase.</summary>
    public bool IsEmpty(NodeId host) => !Shards.Any(shard => shard.Members.IsMember(host) || IsLeftOver(shard, host));

    /// <summary>
    /// Whether a host's release has deleted the class that a shard runs, or whose data its leader would still send. A
    /// shard that has just been founded has not recorded its class, but needs none that all its voters lack.
    /// </summary>
    public bool LacksClass(HostView host, ShardView shard) =>
        (host.OldestClass > shard.Members.Level
            || (shard.Leader is { } leader && shard.Replicas[leader].Has(ReplicaTraits.EarlierClass)))
        && shard.Members.Voters.Any(voter => host.OldestClass > this[voter].OldestClass);

    /// <summary>Why the replicas of a shard must stay as they are, because they may be evidence; or null.</summary>
    public string? WhyFrozen(ShardView shard)
    {
        foreach (var member in shard.Members.Members.Keys)
        {
            if (this[member] is { Entry.IsRefused: true, IsGivenUp: false })
                return $"{member} has stopped, because its release would change the past";
            if (shard.Replicas.GetValueOrDefault(member) is not { } replica || !shard.IsCurrent(replica))
                continue;
            if (replica.Has(ReplicaTraits.Differs))
                return $"{member} reports that a replay, a release or a state differs";
            // A replica on another disk gets no commit index, so its check can end only during its rebuild.
            if (replica.Has(ReplicaTraits.Unverified) && !replica.Has(ReplicaTraits.OtherDisk))
                return $"{member} is still checking its replay";
        }

        return null;
    }

    /// <summary>The voters of a shard with a leader that do not work as they should.</summary>
    public static IEnumerable<NodeId> Unwell(ShardView shard) =>
        shard.Members.Voters.Where(voter => !shard.RunsOn(voter) || shard.Lead!.Unwell.Contains(voter));

    /// <summary>Whether a host still runs a replica that has moved away, and has no reason to keep it.</summary>
    public static bool IsLeftOver(ShardView shard, NodeId host) => shard.Entry is { History: not 0 }
        && !shard.Members.IsMember(host) && shard.RunsOn(host)
        && !shard.Replicas[host].Has(ReplicaTraits.Differs | ReplicaTraits.Failed);
}
