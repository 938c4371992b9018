using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// What each host will hold when the moves in progress and the planned ones have ended, and so where the next replica
/// fits best.
/// </summary>
internal sealed class HostLoads
{
    /// <summary>A host copies so many shards at once. More would only share its disk and its link.</summary>
    public const int MostArrivals = 2;

    private readonly SetView _set;
    private readonly Dictionary<NodeId, Load> _loads;

    public HostLoads(SetView set)
    {
        _set = set;
        _loads = set.Hosts.ToDictionary(host => host.Node, host => new Load
        {
            MemoryRoom = host.Report?.MemoryRoom ?? 0,
            DiskRoom = host.Report?.DiskRoom ?? 0,
            ChangesPast = host.ChangesPast,
        });
        foreach (var shard in set.Shards)
        {
            foreach (var host in shard.Replicas.Keys.Where(host => shard.HasFailedOn(host) && shard.IsServed))
                _loads[host].IsSuspect = true;
            foreach (var voter in shard.NextVoters)
            {
                _loads[voter].Replicas++;
                if (!shard.Members.IsVoter(voter))
                    Arrives(shard, voter);
            }
        }
    }

    public int CountOf(NodeId host) => _loads[host].Replicas;

    /// <summary>
    /// Whether a shard that works elsewhere has failed on a host. The next command could stop any other shard there, so
    /// the host gets only replicas that are needed, and that no other host can take.
    /// </summary>
    public bool IsSuspect(NodeId host) => _loads[host].IsSuspect;

    /// <summary>The hosts that can take a replica of a shard with a leader, the best first.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="leaving">The voter whose place it takes, or null.</param>
    public IEnumerable<NodeId> BestFor(ShardView shard, NodeId? leaving) =>
        from host in _set.Hosts
        where !shard.Members.IsVoter(host.Node) && CanTake(shard, host.Node, leaving)
        orderby IsSuspect(host.Node), ZoneMates(shard.Members.Voters, host.Node, leaving), !HasCopy(shard, host.Node),
            CountOf(host.Node)
        select host.Node;

    /// <summary>Whether a host may get a replica of a shard with a leader.</summary>
    public bool CanTake(ShardView shard, NodeId node, NodeId? leaving = null) =>
        _set[node] is { IsRemoved: false, Report.IsSteady: true } host && IsFit(shard, host) && HasRoom(shard, node)
        && !WouldDiverge(shard, node) && shard.Members.Members.Values.All(
            member => member.Node == node || member.Node == leaving || member.Place != host.Entry.Address);

    /// <summary>Whether a host's release changes the past, while that of the shard's leader does not.</summary>
    public bool WouldDiverge(ShardView shard, NodeId host) =>
        _loads[host].ChangesPast && shard.Leader is { } leader && !_loads[leader].ChangesPast;

    public bool HasRoom(ShardView shard, NodeId host) => HasCopy(shard, host) || shard.Lead is not { } lead
        || (lead.MemoryBytes - ReserveFor(shard, host) <= _loads[host].MemoryRoom
            && lead.DiskBytes <= _loads[host].DiskRoom);

    /// <summary>How many of some voters share the zone of a host. A host without a zone shares none.</summary>
    public int ZoneMates(IEnumerable<NodeId> voters, NodeId host, NodeId? leaving = null) =>
        _set[host].Entry.Zone is { Length: > 0 } zone
            ? voters.Count(voter => voter != host && voter != leaving && _set[voter].Entry.Zone == zone)
            : 0;

    /// <summary>Counts a planned change. Returns whether it can begin now, or must wait for other arrivals.</summary>
    public bool Book(ShardView shard, NodeId? from, NodeId? to)
    {
        if (from is { } source)
            _loads[source].Replicas--;
        if (to is not { } target)
            return true;
        _loads[target].Replicas++;
        return Arrives(shard, target) <= MostArrivals;
    }

    /// <summary>Whether a host has data of the shard already: as a learner, or from before a move.</summary>
    public static bool HasCopy(ShardView shard, NodeId host) =>
        shard.RunsOn(host) && shard.Replicas[host].Has(ReplicaTraits.HasData);

    /// <summary>
    /// Whether a copy cannot end, because something else has filled the disk. The snapshot that is arriving takes less
    /// than half of the room that was required.
    /// </summary>
    public static bool HasFilledUp(ShardView shard, HostView host) =>
        !HasCopy(shard, host.Node) && host.Report?.DiskRoom < shard.Lead!.DiskBytes / 4;

    /// <summary>Whether a host's release can apply the shard's log.</summary>
    public bool CanApply(ShardView shard, HostView host) =>
        host.Entry.Levels.Covers(shard.Members.Levels) && !_set.LacksClass(host, shard);

    /// <summary>Whether it can, and nothing is in the way on its disk.</summary>
    public bool IsFit(ShardView shard, HostView host) =>
        !host.Entry.IsRefused && CanApply(shard, host)
        && (!shard.Replicas.TryGetValue(host.Node, out var replica)
            || (shard.RunsOn(host.Node) && !replica.Has(ReplicaTraits.Differs | ReplicaTraits.Failed)));

    /// <summary>The same, or its node is only starting, as after each move.</summary>
    public bool MayBeFit(ShardView shard, HostView host) =>
        shard.Replicas.GetValueOrDefault(host.Node)?.Has(ReplicaTraits.Starting) == true || IsFit(shard, host);

    /// <summary>Shards grow into the reserve, so their backups need it again until they have their voters.</summary>
    private long ReserveFor(ShardView shard, NodeId host) =>
        shard.Replicas[shard.Leader!.Value].Start > 0 && shard.Members.Voters.Count < _set.Settings.Replicas
            ? _set[host].Report?.MemoryReserve ?? 0
            : 0;

    private int Arrives(ShardView shard, NodeId host)
    {
        var load = _loads[host];
        // A report counts a copy as soon as it has begun, though with only a part of its size.
        if (shard.Lead is { } lead)
            (load.MemoryRoom, load.DiskRoom) = (load.MemoryRoom - lead.MemoryBytes, load.DiskRoom - lead.DiskBytes);
        return ++load.Arrivals;
    }

    private sealed class Load
    {
        public int Replicas { get; set; }

        public int Arrivals { get; set; }

        public long MemoryRoom { get; set; }

        public long DiskRoom { get; set; }

        public bool ChangesPast { get; init; }

        public bool IsSuspect { get; set; }
    }
}
