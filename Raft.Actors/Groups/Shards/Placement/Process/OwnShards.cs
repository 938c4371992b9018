using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Memory;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Placement;

/// <summary>Collects the <see cref="HostFacts"/> from what the nodes show. It sends them no message.</summary>
internal sealed class OwnShards(ActorSystem system, PlacedSet set)
{
    private readonly Dictionary<int, TimeSpan> _declareAt = [];
    private readonly RaftGroupsExtension _groups = RaftGroups.Get(system);
    private readonly string[] _names =
        [.. ShardPlace.All(set.Settings.Set, set.Settings.Shards).Select(one => one.Group)];
    private readonly DiskSpace _disk = new(StoredNodes.Of(system.Settings.Config, set.Node)!.Files.First());
    private readonly MemoryPlan _memory = MemoryPlans.Of(system).For(set.Node.Memory);
    private KnownRelease? _release;

    /// <summary>The latest node of a shard, or null if the application has not started it.</summary>
    public RaftGroup? this[int shard] => _groups.Latest(_names[shard]);

    /// <summary>The facts; null until a state machine shows which release this is.</summary>
    public HostFacts? Collect(IReadOnlyList<string> cluster)
    {
        var groups = Enumerable.Range(0, _names.Length).Select(shard => this[shard]).ToList();
        if ((_release ??= groups.Find(one => one?.Link.Levels is not null)?.Link.Levels) is not var (levels, classes))
            return null;
        // One full member stops the growth of all its shards, so a fifth stays free for that growth.
        var reserve = _memory.LimitOf(MemoryShare.State) / 5;
        var memory = (4 * reserve) - _memory.Used(MemoryShare.State);
        return new(
            [.. groups.Select(Describe)], cluster, levels, classes, memory, (_disk.Bytes() ?? long.MaxValue) / 5 * 4,
            reserve);
    }

    private OwnReplica Describe(RaftGroup? group, int shard)
    {
        if (group is not { Link: var link })
            return new(
                set.Latest?.Report.IsSteady == true ? NodeStage.Stopped : NodeStage.Reading,
                ClusterConfiguration.Empty);
        var facts = link.Health.Facts;
        var stage = link.IsDeleted && group.Stopped.IsCompleted ? NodeStage.Deleted
            : group.Stopped.Exception?.InnerException is { InnerException: ReplayRefusedException } ? NodeStage.Refused
            : link.IsReleased ? NodeStage.Reading       // an empty node is about to take its place
            : group.Stopped.IsCompleted ? NodeStage.Stopped
            : set.IsWaiting(shard) ? NodeStage.Waiting  // also after the restart of its actor, as for a repair
            : link.IsSuspended ? NodeStage.Stopped
            : facts is not null ? NodeStage.Running
            : NodeStage.Reading;
        var known = facts is not null ? OwnReplica.Of(facts)
            : link.Recovered is { } log ? new(stage, log.Members, log.LastIndex, log.History)
            : new(stage, ClusterConfiguration.Empty);
        // A replica that arrives later must not make its host unready while it catches up.
        if (known.IsBlank)
            link.Health.HasCaughtUp = true;
        // The catalog of an abandoned copy no longer changes, so the leader's acceptance overrules it.
        var mismatch = RefusalOf(group, shard);
        if (link.Serving.Has(Blockers.Incompatible) && link.Tables is { IsDeclared: false } tables)
            mismatch = tables.Mismatch ?? mismatch;
        return stage == NodeStage.Running
            ? known with
            {
                IsHanging = link.Health.IsHanging(group.Settings),
                IsIncompatible = mismatch is not null,
                Failure = mismatch ?? "",
            }
            : new(stage, known.Members, known.LastIndex, known.History)
            {
                Stop = group.Own.StopCause,
                WasStarting = !link.Health.HasCaughtUp,
                Failure = group.Stopped.Exception?.InnerException?.Message ?? "",
            };
    }

    /// <summary>A host without a replica of tables learns from their leader whether its release fits.</summary>
    private string? RefusalOf(RaftGroup group, int shard)
    {
        if (group.Link.Tables is not { IsDeclared: false } tables
            || group.Own.Location is not { IsElsewhere: true, IsServed: var isServed })
            return null;
        // An activation can end a refusal, so the host keeps asking.
        var (now, pause) = (group.System.Scheduler.MonotonicClock, TimeSpan.FromSeconds(10));
        if (isServed && now >= _declareAt.GetValueOrDefault(shard))
        {
            _declareAt[shard] = now + pause;
            _ = TableDeclaration.Send(group.Client, pause, default);
        }

        return tables.Refusal;
    }
}
