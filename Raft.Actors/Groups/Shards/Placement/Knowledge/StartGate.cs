using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// Keeps a starting host unready until the replicas that were lost with a disk are rebuilt. It can serve every key
/// without them, but a rollout takes <c>ready</c> as the permission to replace the next host. A host that brings no
/// replica that counts is as good as empty, and waits for all shards, because it may replace one of another name. Any
/// other waits only for those that it should have, or whose replica another has taken over. Its folder may be an
/// earlier one, so only a shard's leader can tell.
/// </summary>
/// <param name="shards">The number of shards.</param>
/// <param name="awaitsRebuild">The stored <see cref="AwaitsRebuild"/>.</param>
internal sealed class StartGate(int shards, bool awaitsRebuild = false)
{
    private readonly HashSet<int> _awaited = [], _passed = [], _received = [], _failed = [], _unproven = [];
    private bool? _wasEmpty = awaitsRebuild ? true : null;

    /// <inheritdoc cref="PlacementStored.AwaitsRebuild"/>
    public bool AwaitsRebuild => _wasEmpty == true && _passed.Count < shards;

    /// <summary>The shards that the host still waits for. After all have passed, it waits no more.</summary>
    /// <param name="set">The set, once it is founded.</param>
    /// <param name="own">The host's nodes.</param>
    public List<int> Awaited(SetView set, HostFacts own)
    {
        if (_passed.Count == shards)
            return [];
        if (_wasEmpty != true && set.Shards.All(one => BringsNothing(set.Settings.Node, one, own.Replicas[one.Index])))
        {
            _wasEmpty = true;
            _passed.Clear();
        }

        _wasEmpty ??= own.Replicas.Any(one => one.LastIndex > 0) ? false : null;
        if (_wasEmpty is not { } wasEmpty)
            return [.. Enumerable.Range(0, shards)];
        foreach (var shard in set.Shards.Where(one => wasEmpty || own.Replicas[one.Index].Stage != NodeStage.Reading))
        {
            if (wasEmpty || Lacks(set.Settings.Node, shard, own.Replicas[shard.Index]))
                _awaited.Add(shard.Index);
            if (own.Replicas[shard.Index].IsBlank)
                _received.Add(shard.Index);
            // The shard becomes whole on other hosts, and the next empty one would lose another copy.
            if (_received.Contains(shard.Index) && shard.HasFailedOn(set.Settings.Node) && !NeedsCure(set, shard))
                continue;
            if (_awaited.Contains(shard.Index) ? IsWhole(set, shard) || NeedsCure(set, shard)
                : OwesNothing(set.Settings.Node, shard))
                _passed.Add(shard.Index);
        }

        return [.. _awaited.Except(_passed).Order()];
    }

    /// <summary>
    /// The shards that have failed as a whole. They stay in the list while the other hosts get the cure.
    /// </summary>
    public IEnumerable<int> FailedEverywhere(SetView set, HostFacts own)
    {
        _failed.UnionWith(
            from shard in set.Shards
            let cause = own.Replicas[shard.Index].Stop
            where (cause is not null || (shard.Leader is null && shard.Members.IsVoter(set.Settings.Node)))
                && cause.HasFailedEverywhere(set.TraitsOfVoters(shard))
            select shard.Index);
        return _failed;
    }

    /// <summary>
    /// The shards whose voters have failed here at the start, while other hosts serve them. Taking such a replica away
    /// proves nothing about the release, so its shard stays in the list until the failed copy is gone, and the shard is
    /// whole again.
    /// </summary>
    public IReadOnlySet<int> FailedOnlyHere(SetView set, HostFacts own)
    {
        var self = set.Settings.Node;
        foreach (var shard in set.Shards)
        {
            var replica = own.Replicas[shard.Index];
            if (_failed.Contains(shard.Index)
                || (_unproven.Contains(shard.Index) && !replica.Stop.BlamesRelease() && IsWhole(set, shard)))
                _unproven.Remove(shard.Index);
            else if (replica.WasStarting && replica.Stop.BlamesRelease() && shard.Leader is not null
                && shard.Members.IsVoter(self))
                _unproven.Add(shard.Index);
        }

        return _unproven;
    }

    /// <summary>Whether a shard has lost no copy, but most have stopped. Only another release can help it.</summary>
    private static bool NeedsCure(SetView set, ShardView shard) => set.TraitsOfVoters(shard) is var voters
        && StopCauses.HaveMostStopped(voters) && voters.TrueForAll(one => one.HasFlag(ReplicaTraits.HasData));

    private static bool Lacks(NodeId self, ShardView shard, OwnReplica own) => IsReplaced(self, shard, own)
        || (shard.NextVoters.Contains(self) && (own.LastIndex == 0 || !shard.Members.IsVoter(self)));

    private static bool BringsNothing(NodeId self, ShardView shard, OwnReplica own) =>
        own is { LastIndex: 0, Stage: not NodeStage.Reading } || IsReplaced(self, shard, own);

    /// <summary>A restored or recovered replica counts, although the record still has the earlier members.</summary>
    private static bool IsReplaced(NodeId self, ShardView shard, OwnReplica own) => own.LastIndex > 0
        && (IsOnOtherDisk(self, shard) || (shard.Entry?.Members.IsMember(self) == false && !own.IsUnjoined));

    private static bool IsOnOtherDisk(NodeId host, ShardView shard) =>
        shard.Replicas.GetValueOrDefault(host)?.Has(ReplicaTraits.OtherDisk) == true;

    private static bool OwesNothing(NodeId self, ShardView shard) =>
        shard.Lead is not null && (!shard.NextVoters.Contains(self) || Counts(self, shard));

    /// <summary>Having data is not enough: only a leader can tell a replica that it is on the right disk.</summary>
    private static bool Counts(NodeId host, ShardView shard) => shard.Replicas.GetValueOrDefault(host) is { } replica
        && replica.Has(ReplicaTraits.HasData) && replica.Has(ReplicaTraits.HasLeader)
        && !replica.Has(ReplicaTraits.OtherDisk);

    private static bool IsWhole(SetView set, ShardView shard) =>
        shard is { Lead.IsCommitted: true, Members: { IsJoint: false, Voters: var voters } }
        && voters.Count >= set.Settings.Replicas && !SetView.Unwell(shard).Any()
        && voters.All(voter => Counts(voter, shard));
}
