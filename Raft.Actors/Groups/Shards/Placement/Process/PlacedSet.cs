using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Raft.Actors.Autopilot;
using Raft.Actors.Configuration;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Timing;

namespace Raft.Actors.Placement;

/// <summary>A placed set in this process, for its nodes, its clients and its operators. It is thread-safe.</summary>
internal sealed class PlacedSet
{
    public const string ReplicasKey = "raft.autopilot.replicas";

    // An upper estimate of a shard's part of a report.
    private const int ReportBytesPerShard = 900;

    private static readonly TimeSpan FarewellLimit = TimeSpan.FromSeconds(5), Pause = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<int, TaskCompletionSource<bool>> _waiting = [];
    private readonly TimeProvider _time;
    private readonly IActorRef _actor;
    private readonly TaskCompletionSource<bool> _holds;
    private volatile PlacementRound? _latest;

    /// <exception cref="RaftConfigException">The other settings do not allow placement.</exception>
    public PlacedSet(ExtendedActorSystem system, ShardPlace any, RaftSettings node, AutopilotSettings? autopilot)
    {
        if (WhyImpossible(system, any, node, autopilot) is { } why)
            throw new RaftConfigException(ReplicasKey, $"{node.Replicas}", why);
        var cluster = Cluster.Get(system);
        var self = new HostEntry(node.Node, AutopilotActor.PlaceOf(cluster.SelfAddress))
        {
            Zone = autopilot!.ZoneAmong(cluster.SelfRoles),
            Replicas = node.Replicas,
        };
        var (answersWithin, rounds) = (MemberHealth.LimitOf(node.Consensus), 4 * autopilot.Interval);
        Settings = new(any.Name, any.Count, node.ClusterId, self)
        {
            IsFounder = self.Address == autopilot.Founder,
            Interval = autopilot.Interval,
            ReportLife = answersWithin > rounds ? answersWithin : rounds,
            Stabilisation = autopilot.Stabilisation,
            DeadServer = autopilot.DeadServer,
        };
        (Node, Autopilot, _time) = (node, autopilot with { BootstrapExpect = node.Replicas }, SystemTime.Of(system));
        _holds = _time.NewSource<bool>();
        _actor = system.ActorOf(PlacementActor.Props(this, system), PlacementActor.NameOf(any.Name));
        var set = this;
        system.ActorOf(Props.Create(() => new BackupSource(set)), BackupSource.NameOf(any.Name));
    }

    public PlacementSettings Settings { get; }

    /// <summary>The settings of its nodes.</summary>
    public RaftSettings Node { get; }

    public AutopilotSettings Autopilot { get; }

    public RecentMoves RecentMoves { get; } = new();

    /// <summary>What this host has concluded last, or null before its first round.</summary>
    public PlacementRound? Latest => _latest;

    /// <summary>See <see cref="PlacementRound.IsHolding"/>. The application must start meanwhile, to say why.</summary>
    public Task WhenHolding => _holds.Task;

    /// <summary>Gives a node what its host knows, and makes it wait for the host's permission to take a role.</summary>
    public NodeSetup AddTo(NodeSetup setup)
    {
        var (shard, replayed) = (setup.Settings.Shard!.Index, setup.WhenAllReplayed);
        _waiting.TryRemove(shard, out _);
        return setup with
        {
            Settings = setup.Settings with { Location = () => _latest?.Locations[shard] ?? ShardLocation.Unknown },
            WhenAllReplayed = async () =>
            {
                await replayed().ConfigureAwait(false);
                var permission = _waiting[shard] = _time.NewSource<bool>();
                _actor.Tell(PlacementActor.News.Instance, ActorRefs.NoSender);
                await permission.Task.ConfigureAwait(false);
            },
        };
    }

    public bool IsWaiting(int shard) => _waiting.GetValueOrDefault(shard)?.Task.IsCompleted == false;

    /// <summary>Publishes a round, and lets the nodes start that it has admitted.</summary>
    public void Show(PlacementRound round)
    {
        _latest = round;
        RecentMoves.Update(round.View, _time.GetUtcNow());
        if (round.IsHolding)
            _holds.TrySetResult(true);
        foreach (var shard in round.Admitted)
            _waiting.GetValueOrDefault(shard)?.TrySetResult(true);
    }

    /// <summary>
    /// Begins or ends the removal of a host: a running one is drained, and a silent one is given up. It completes when
    /// this host has stored that and told the others. <see cref="SetView.IsEmpty"/> shows when a drain has ended.
    /// </summary>
    /// <returns>Why it is refused and what to do, as sentences; or null.</returns>
    /// <exception cref="TimeoutException">It is not stored yet, and may still take effect.</exception>
    public Task<string?> SetRemoved(
        NodeId host, bool isRemoved, bool mayReturn, TimeSpan timeout, CancellationToken cancel = default)
    {
        var request = new PlacementActor.Removal(host, isRemoved, mayReturn, _time.NewSource<string?>());
        _actor.Tell(request, ActorRefs.NoSender);
        return request.Done.Task.WaitAsync(timeout, _time, cancel);
    }

    /// <summary>
    /// Waits for a short time until another host has stored that this release is refused. The process is about to end,
    /// and the others must not take its silence for its death.
    /// </summary>
    public async Task TellRefusal()
    {
        for (var begun = _time.GetTimestamp(); _time.GetElapsedTime(begun) < FarewellLimit && !IsKnown();)
            await Task.Delay(Pause, _time).ConfigureAwait(false);

        bool IsKnown() => _latest?.View is { Self.Entry.IsRefused: true, Hosts: var hosts } && (hosts.Count == 1
            || hosts.Any(host => host.Node != Settings.Node
                && host.Report?.Hosts.Any(one => one.Node == Settings.Node && one.IsRefused) == true));
    }

    private static string? WhyImpossible(
        ExtendedActorSystem system, ShardPlace any, RaftSettings node, AutopilotSettings? autopilot)
    {
        var reportBytes = (any.Count * ReportBytesPerShard) + (64 << 10);
        return autopilot is null ? "it needs raft.autopilot.enabled = on"
            : node.Consensus.Founders != Founders.None
                ? "delete raft.founders, because an empty node usually stands for a shard on other hosts"
            : any.Count > PlacementSettings.MostShards
                ? $"it places at most {PlacementSettings.MostShards} shards, and {any.Name} has {any.Count}"
            : StoredNodes.Of(system.Settings.Config, node) is not { IsComplete: true }
                ? "only the library's own journal and snapshot plug-ins can erase a replica that has moved"
            : Transport.Of(system).FrameBytes < reportBytes
                ? $"for {any.Count} shards, akka.remote.dot-netty.tcp.maximum-frame-size must be at least {reportBytes}"
            : null;
    }
}
