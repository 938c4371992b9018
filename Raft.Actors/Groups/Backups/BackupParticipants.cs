using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Actors.Backups;

/// <summary>Who takes part in a schedule of backups, as one of them sees it now. It is thread-safe.</summary>
internal abstract class BackupParticipants
{
    /// <summary>The nodes that decide who writes; null if this one is not among them.</summary>
    public abstract ClusterConfiguration? Nodes { get; }

    /// <summary>Whether the group, or a set's first shard, serves this node.</summary>
    public abstract bool IsServed { get; }

    /// <summary>The leader of that group, or null.</summary>
    public abstract NodeId? Leader { get; }

    /// <summary>While that group does not serve: the first shard that does, with its leader; or null.</summary>
    public virtual (RaftGroup Shard, NodeId Node)? OtherLeader => null;

    /// <summary>What tells the backups of that group from those of an earlier history.</summary>
    public abstract (long? Id, long? Epoch) History { get; }

    /// <summary>The participants for the node of a group, or for that of a set's first shard.</summary>
    public static BackupParticipants Of(RaftGroup group) =>
        group.Placed is { } set ? new Hosts(group, set) : new Members(group);

    /// <summary>Whether the node that has sent a status writes backups of the same data.</summary>
    public abstract bool Include(NodeStatus status);

    /// <summary>The shards of which this node cannot get a backup.</summary>
    public abstract List<string> MissingShards();

    private static (long?, long?) OwnHistory(RaftGroup group) => (group.Link.History?.Id, group.Link.Members?.Epoch);

    /// <summary>The members of the group. Each can save only its own replicas.</summary>
    private sealed class Members(RaftGroup group) : BackupParticipants
    {
        public override ClusterConfiguration? Nodes =>
            group.Own.State is ReplicaState.NoMember or ReplicaState.Elsewhere ? null
            : group.Link.Members ?? ClusterConfiguration.Empty;

        public override bool IsServed => group.Link.Serving.IsReady && !group.Own.IsOut;

        public override NodeId? Leader => group.Link.Role.Now?.Leader;

        public override (long? Id, long? Epoch) History => OwnHistory(group);

        public override bool Include(NodeStatus status) => status.History == group.KnownStatus().History;

        public override List<string> MissingShards() => group.Link.Shard is not { } any ? [] :
        [
            .. ShardPlace.All(any.Name, any.Count).Select(shard => shard.Group)
                .Where(shard =>
                    RaftGroups.Get(group.System).Find(shard) is not { Own.State: not ReplicaState.Elsewhere }),
        ];
    }

    /// <summary>All live hosts of a placed set, because its first shard moves. Each fetches what it lacks.</summary>
    private sealed class Hosts(RaftGroup first, PlacedSet set) : BackupParticipants
    {
        public override ClusterConfiguration? Nodes => ClusterConfiguration.Of(
            from host in set.Latest?.View.Hosts ?? []
            where host.IsLive
            select new Member(host.Node, host.Entry.Address));

        public override bool IsServed => first.PlacedShard?.IsServed == true;

        public override NodeId? Leader => first.PlacedShard?.Leader ?? first.Link.Role.Now?.Leader;

        public override (RaftGroup Shard, NodeId Node)? OtherLeader => (
            from place in ShardPlace.All(first.Link.Shard!.Name, first.Link.Shard.Count).Skip(1)
            let shard = RaftGroups.Get(first.System).Latest(place.Group)
            let leader = shard?.PlacedShard is { IsServed: true } view ? view.Leader : null
            where leader is not null
            select ((RaftGroup, NodeId)?)(shard, leader.Value)).FirstOrDefault();

        public override (long? Id, long? Epoch) History =>
            first.PlacedShard?.Entry is { } entry ? (entry.History, entry.Members.Epoch) : OwnHistory(first);

        public override bool Include(NodeStatus status) => true;

        public override List<string> MissingShards() => [];
    }
}
