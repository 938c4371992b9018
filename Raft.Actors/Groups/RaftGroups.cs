using System.Collections.Concurrent;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors;

/// <summary>
/// The Raft groups of an actor system: <c>RaftGroups.Get(system).Start("orders", () =&gt; new OrderBook())</c>.
/// </summary>
public sealed class RaftGroups : ExtensionIdProvider<RaftGroupsExtension>
{
    private static readonly RaftGroups Id = new();

    /// <summary>Returns the Raft groups of an actor system, to start or find one.</summary>
    public static new RaftGroupsExtension Get(ActorSystem system) => Id.Apply(system);

    /// <inheritdoc/>
    public override RaftGroupsExtension CreateExtension(ExtendedActorSystem system) => new(system);
}

/// <summary>The Raft groups of an actor system. A system can run one node of each of several groups.</summary>
public sealed class RaftGroupsExtension : IExtension
{
    /// <summary>The phase of CoordinatedShutdown in which the nodes of a hosted actor system stop.</summary>
    internal const string StopPhase = "raft-stop-nodes";

    internal static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(3);

    private readonly ExtendedActorSystem _system;
    private readonly NodeLauncher _launcher;
    private readonly Lazy<ShardKeeper> _keeper;
    private readonly DestroyedGroups _destroyed = new();
    private readonly ConcurrentDictionary<string, bool> _deleting = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, RaftGroup> _groups = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, ShardSet> _sets = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TaskCompletionSource<RaftGroup>> _starts = new(StringComparer.Ordinal);

    internal RaftGroupsExtension(ExtendedActorSystem system)
    {
        (_system, _launcher) = (system, new(system));
        _keeper = new(() => new(system, Latest));
        SystemDefaults.AddTo(system);
        Remoting.ConnectionCheck.Start(system);
        LostMessages.Watch(system);
        GroupHealth.Export(this, system);

        // For all groups together, because a task cannot be removed when its group stops.
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask(
            CoordinatedShutdown.PhaseBeforeClusterShutdown, "transfer-raft-leaderships",
            () => ForEachRunning(group => group.AnnounceStop()));
        // Before the actor system stops, so that no write is interrupted.
        var hasPhase = system.Settings.Config.GetConfig("akka.coordinated-shutdown.phases")
            .GetStringList("actor-system-terminate.depends-on", []).Contains(StopPhase);
        shutdown.AddTask(
            hasPhase ? StopPhase : CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "stop-raft-nodes",
            () => ForEachRunning(group => group.StopWithSystem()));
    }

    /// <summary>The options of the host's first group with members, or null.</summary>
    internal Config? HostedDefaults { get; set; }

    /// <summary>The checks <c>serving</c> of groups of which this process is only a client.</summary>
    internal ConcurrentDictionary<string, Func<Task<HealthCheckResult>>> ClientChecks { get; } = [];

    /// <summary>The configuration of a group that has no members of its own.</summary>
    internal Config Config => HostedDefaults?.WithFallback(_system.Settings.Config) ?? _system.Settings.Config;

    /// <summary>
    /// Returns this process's node of a group, or null if the group does not run in this actor system.
    /// </summary>
    /// <param name="group">The group's name.</param>
    public RaftGroup? Find(string group) =>
        _groups.TryGetValue(group, out var known) && !known.Stopped.IsCompleted ? known : null;

    /// <summary>The last node of a group in this actor system, also if it has stopped; or null.</summary>
    internal RaftGroup? Latest(string group) => _groups.GetValueOrDefault(group);

    /// <summary>The last node of each group in this actor system.</summary>
    internal ICollection<RaftGroup> All => _groups.Values;

    /// <summary>Carries out this process's part when one shard is restored.</summary>
    internal ShardKeeper Keeper => _keeper.Value;

    /// <summary>The set with a name; null if none of its shards has started.</summary>
    internal ShardSet? SetOf(string? name) => name is null ? null : _sets.GetValueOrDefault(name);

    /// <summary>The way of a typed client to a group that has been started.</summary>
    internal ClientRoute RouteTo(string group)
    {
        var first = _groups[group];
        return ClientRoute.To(() => (Latest(group) ?? first).Client);
    }

    /// <summary>Waits until this process's node of a group runs, and returns it.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<RaftGroup> WhenStarted(string group, CancellationToken cancel = default)
    {
        lock (_starts)
        {
            if (Find(group) is { } running)
                return Task.FromResult(running);
            if (!_starts.TryGetValue(group, out var awaited))
                _starts[group] = awaited = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return awaited.Task.WaitAsync(cancel);
        }
    }

    /// <summary>
    /// Starts this process's node of a group with the settings below <c>raft</c> in the configuration of the actor
    /// system.
    /// </summary>
    /// <param name="group">The group's name, the same on all its nodes. It is part of the actor's path.</param>
    /// <param name="machine">Creates the state machine.</param>
    /// <exception cref="ArgumentException">The group's name is not valid.</exception>
    /// <exception cref="InvalidOperationException">The group runs already.</exception>
    /// <exception cref="RaftConfigException">A setting is not valid.</exception>
    public RaftGroup Start(string group, Func<IStateMachine> machine) =>
        Start(group, Settings(), machine);

    /// <summary>Starts this process's node of a group.</summary>
    /// <param name="group">The group's name, the same on all its nodes. It is part of the actor's path.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="machine">Creates the state machine.</param>
    /// <exception cref="ArgumentException">The group's name is not valid.</exception>
    /// <exception cref="InvalidOperationException">The group runs already.</exception>
    /// <exception cref="RaftConfigException">
    /// The actor system has no Akka.Remote and there are other members, or a message of the node can be too large for
    /// the transport.
    /// </exception>
    public RaftGroup Start(string group, RaftSettings settings, Func<IStateMachine> machine) =>
        Start(new NodeRecipe(group, settings, machine));

    /// <summary>
    /// Starts this process's nodes of several groups with the settings below <c>raft</c> in the configuration of the
    /// actor system. See <see cref="StartShards(string, int, RaftSettings, Func{IStateMachine})"/>.
    /// </summary>
    /// <param name="name">The common name of the shards, such as <c>bank</c> for <c>bank-1</c>.</param>
    /// <param name="count">The number of groups, at least 1. It cannot change later.</param>
    /// <param name="machine">Creates the state machine of a group.</param>
    public IReadOnlyList<RaftGroup> StartShards(string name, int count, Func<IStateMachine> machine) =>
        StartShards(name, count, Settings(), machine);

    /// <summary>
    /// Starts this process's nodes of several groups, which share the keys: <c>orders-1</c>, <c>orders-2</c> … Use them
    /// with a <see cref="ShardedClient"/>. If all members have the same priority, each group prefers another one as its
    /// leader, so that the leaders are spread over the nodes.
    /// </summary>
    /// <param name="name">The common name of the shards, such as <c>bank</c> for <c>bank-1</c>.</param>
    /// <param name="count">
    /// The number of groups, at least 1. It is stored, and cannot change later.
    /// </param>
    /// <param name="settings">The settings of each node.</param>
    /// <param name="machine">Creates the state machine of a group.</param>
    /// <exception cref="ArgumentException">A group's name is not valid.</exception>
    /// <exception cref="InvalidOperationException">One of the groups runs already.</exception>
    /// <exception cref="RaftConfigException">
    /// The data on disk was written with another number of shards. The call waits for that check up to
    /// <c>raft.journal-deadline</c>, in real time. If the disk takes longer, the call returns, and a mismatch fails
    /// each group's <see cref="RaftGroup.Stopped"/> instead. A placed set also throws this if its journal is missing.
    /// </exception>
    public IReadOnlyList<RaftGroup> StartShards(
        string name, int count, RaftSettings settings, Func<IStateMachine> machine)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        var shards = ShardPlace.All(name, count).ToList();
        shards.ForEach(shard => CheckIsFree(shard.Group));
        return shards.ConvertAll(shard => Start(new(shard.Group, settings, machine, Shard: shard), startsAll: true));
    }

    /// <summary>
    /// Starts one of the groups of <see cref="StartShards(string, int, RaftSettings, Func{IStateMachine})"/>, in a
    /// process that has only some of them. It throws the same exceptions.
    /// </summary>
    /// <param name="name">The common name of the shards, such as <c>bank</c> for <c>bank-1</c>.</param>
    /// <param name="number">The group's number, from 1.</param>
    /// <param name="count">The number of all groups.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="machine">Creates the state machine.</param>
    public RaftGroup StartShard(string name, int number, int count, RaftSettings settings, Func<IStateMachine> machine)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(number, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(number, count);
        var shard = new ShardPlace(name, number - 1, count);
        return Start(new NodeRecipe(shard.Group, settings, machine, Shard: shard));
    }

    /// <summary>
    /// Deletes all data of this process's stopped replica, after a majority of its group has confirmed that the replica
    /// is no longer a member. A tombstone stays, so a node with this name never starts in this group from these files
    /// again. After a crash or a failure, call it again.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <param name="timeout">The time limit for each of the two requests to the group.</param>
    /// <param name="through">A client of the group, or null to ask the members that the replica knows.</param>
    /// <param name="settings">
    /// The replica's settings. Null for those of its last start in this actor system, or else those below <c>raft</c>.
    /// </param>
    /// <param name="cancel">Cancels the deletion unless it has begun.</param>
    /// <returns>True if the replica is deleted, now or earlier; false if there has never been one.</returns>
    /// <exception cref="InvalidOperationException">
    /// The node runs, or its removal is not confirmed. Nothing has changed.
    /// </exception>
    /// <exception cref="TimeoutException">The group has stopped responding. Nothing has changed.</exception>
    /// <exception cref="IOException">The disk has failed.</exception>
    public Task<bool> Delete(
        string group, TimeSpan timeout, RaftClient? through = null, RaftSettings? settings = null,
        CancellationToken cancel = default) => DeleteReplica(group, settings, (through, timeout), cancel);

    /// <summary>
    /// As <see cref="Delete"/>, but it does not ask the group. Use it on each host to end a whole group. For a group
    /// that still counts on the replica, this is the loss of a disk.
    /// </summary>
    /// <inheritdoc cref="Delete"/>
    public Task<bool> Destroy(string group, RaftSettings? settings = null, CancellationToken cancel = default) =>
        DeleteReplica(group, settings, null, cancel);

    /// <summary>Starts a node, as <see cref="Start(string, RaftSettings, Func{IStateMachine})"/> does.</summary>
    /// <param name="recipe">The node's recipe.</param>
    /// <param name="startsAll">Whether all shards of its set start now, in their order.</param>
    internal RaftGroup Start(NodeRecipe recipe, bool startsAll = false)
    {
        var (name, settings) = (recipe.Group, recipe.Settings);
        CheckIsFree(name);
        Remoting.PeerSecurity.Of(_system).Check(recipe.Config ?? Config, settings.Secret is not null);
        settings.Backups.CheckDestination(settings.BackupTarget);
        var autopilot = AutopilotSettings.Create(recipe.Config ?? Config, _system.Settings.HasCluster);
        recipe = recipe with
        {
            Shard = recipe.Shard ?? Latest(name)?.Link.Shard,
            TransferLimit = recipe.TransferLimit ?? (autopilot is null ? TimeSpan.Zero : StopLimit),
        };
        var consensus = settings.Consensus with { NewTokenKey = TokenKey.Of(RandomNumberGenerator.GetBytes(16)) };
        var setup = _launcher.SetupOf(recipe with { Settings = settings with { Consensus = consensus } }, autopilot);
        var set = recipe.Shard is { } shard ? _sets.GetOrAdd(shard.Name, named => new(_system, named)) : null;
        setup = set?.AddTo(setup, settings, autopilot, startsAll) ?? SetFolder.AddToGroup(setup, _system);
        lock (_starts)
        {
            CheckIsFree(name);
            var group = _groups[name] = _launcher.Start(recipe, setup, Latest(name), set);
            if (startsAll)
                _ = set?.Barrier!.Watch(group);
            if (set is not null)
                _ = Keeper;                     // from now on it takes the orders of other hosts
            if (set?.Placed is { } placed)
                group.AutopilotSettings = placed.Autopilot;
            else if (autopilot is not null)
                _launcher.StartAutopilot(group, autopilot);
            Backups.BackupActor.StartFor(group);
            if (_starts.Remove(name, out var awaited))
                awaited.SetResult(group);
            return group;
        }
    }

    private RaftSettings Settings() => RaftSettings.Create(Config.GetConfig("raft"));

    private void CheckIsFree(string group)
    {
        if (!NodeId.IsValid(group))
            throw new ArgumentException(
                $"'{group}' is not a valid name of a group: use {MemberRules.NameRule}", nameof(group));
        if (Find(group) is not null)
            throw new InvalidOperationException($"the group {group} already runs in this system");
        if (_deleting.ContainsKey(group))
            throw new InvalidOperationException($"the replica of the group {group} is being deleted");
    }

    private async Task<bool> DeleteReplica(
        string group, RaftSettings? settings, (RaftClient?, TimeSpan)? ask, CancellationToken cancel)
    {
        lock (_starts)
        {
            if (Find(group) is not null)
                throw new InvalidOperationException($"the group {group} runs in this system: stop it first");
            CheckIsFree(group);
            _deleting[group] = true;
        }

        try
        {
            var last = Latest(group);
            settings ??= last?.Settings ?? _destroyed.SettingsOf(group) ?? Settings();
            var tombstone = await new ReplicaDeletion(_system, group, settings).Run(last?.Link.Work, ask, cancel)
                .ConfigureAwait(false);
            if (tombstone is not null && last?.Settings.Node == settings.Node)
                last.Link.WasDeleted(tombstone);
            // A host goes on serving the keys of a shard that it does not have.
            if (ask is null && last is { Link.Shard: null })
            {
                _launcher.EndClient(group);
                // A group that a host has added stays, because its clients and health checks look it up.
                if (last.Link is { IsDeleted: true, Release: null } && _groups.TryRemove(group, out _))
                    _destroyed.Add(group, last.Settings);
            }

            return tombstone is not null;
        }
        finally
        {
            _deleting.TryRemove(group, out _);
        }
    }

    private async Task<Akka.Done> ForEachRunning(Func<RaftGroup, Task> action)
    {
        await Task.WhenAll(_groups.Values.Where(group => !group.Stopped.IsCompleted).Select(action))
            .ConfigureAwait(false);
        return Akka.Done.Instance;
    }
}
