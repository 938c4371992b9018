using System.Collections.Concurrent;
using System.Globalization;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors;

/// <summary>
/// Carries out a host's part when one shard is restored: see <c>ShardRestore</c>. It has an actor of its own,
/// because the node of a spoiled shard has often stopped.
/// </summary>
internal sealed class ShardKeeper
{
    /// <summary>The actor's name below <c>/user</c>. No group's guardian can have it.</summary>
    public const string ActorName = "raft_shards";

    /// <summary>A node that blocks in a command for longer needs a restart of its process.</summary>
    public static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(30);

    private readonly ExtendedActorSystem _system;
    private readonly Func<string, RaftGroup?> _latest;
    private readonly ConcurrentDictionary<string, bool> _busy = new(StringComparer.Ordinal);

    // For each shard, the restore that has stopped it last. Two at once would each begin a history.
    private readonly ConcurrentDictionary<string, long> _restores = new(StringComparer.Ordinal);

    /// <param name="system">The actor system.</param>
    /// <param name="latest">Returns the last node of a group in that system, or null.</param>
    public ShardKeeper(ExtendedActorSystem system, Func<string, RaftGroup?> latest)
    {
        (_system, _latest) = (system, latest);
        var keeper = this;
        system.ActorOf(Props.Create(() => new Receiver(keeper)), ActorName);
    }

    /// <summary>The members for a shard that no host has: the voters of another shard on this host.</summary>
    /// <param name="neighbours">The members in the host's settings, and then those of its shards.</param>
    /// <param name="self">The host.</param>
    /// <param name="index">The shard's index, which decides the preferred leader.</param>
    public static ClusterConfiguration MembersLike(IEnumerable<ClusterConfiguration> neighbours, NodeId self, int index)
    {
        var other = neighbours.LastOrDefault(one => one.IsVoter(self)) ?? ClusterConfiguration.Empty;
        return ClusterConfiguration.Of(other.Voters.Select(node => other.Members[node]).Select(one => new Member(
            one.Node, one.Address, one.Priority == Member.DefaultPriority + 1 ? Member.DefaultPriority : one.Priority)))
            .PreferLeader(index);
    }

    /// <summary>Carries out an order. A failure is in the report.</summary>
    /// <param name="order">The order.</param>
    /// <param name="first">What to do before the step, if this restore may still change the replica; or null.</param>
    public async Task<ShardReport> Serve(ShardOrder order, Func<Task>? first = null)
    {
        if (_latest(order.Group) is not { Recipe: not null } shard || shard.Settings.Node != order.To
            || shard.Settings.ClusterId != order.ClusterId)
            return ShardReport.NoNode;
        if (StoredNodes.Of(_system.Settings.Config, shard.Settings) is not { IsComplete: true } folder)
            return ShardReport.Failed("only the library's own plug-ins can set the data of one shard aside");
        if (order.Step == ShardStep.Check && shard.Link.Members is null && !shard.Stopped.IsCompleted)
            return ShardReport.Failed("it is still reading its disk, so try again when it has started");
        if (order.Step == ShardStep.Check && WhyCannotOpen(MachineOf(shard), order.BackupLevel) is { } misfit)
            return ShardReport.Failed(misfit);
        // A check must not make a step of a running restore fail.
        if (order.Step == ShardStep.Check ? _busy.ContainsKey(order.Group) : !_busy.TryAdd(order.Group, true))
            return ShardReport.Busy;
        try
        {
            if (order.Step == ShardStep.Stop)
                _restores[order.Group] = order.Restore;
            if (order.Step != ShardStep.Check && _restores.GetValueOrDefault(order.Group) != order.Restore)
                return ShardReport.Failed("another restore has taken the shard over, or the process has restarted");
            await (first?.Invoke() ?? Task.CompletedTask).ConfigureAwait(false);
            var aside = await Do(order, shard, folder).ConfigureAwait(false);
            var (stored, last) = shard.Link.Members is { } present
                ? (present, shard.Link.LastIndex)
                : (shard.Link.Recovered?.Members, shard.Link.Recovered?.LastIndex ?? 0);
            var members = stored is { Members.IsEmpty: false } known
                ? known
                : MembersLike(shard.Own.Neighbours, order.To, shard.Link.Shard!.Index);
            var serving = RaftGroups.Get(_system).ShardsOf(shard.Link.Shard!.Name)
                .Where(one => one.Link.Serving.IsReady && !one.Stopped.IsCompleted);
            return new ShardReport("", members, last, aside)
            {
                LastTerm = shard.Link.LastTerm,
                History = shard.Link.History?.Id ?? shard.Link.Recovered?.History ?? 0,
                // An address from the log of a shard is more recent than one from the settings.
                Hosts = Union(shard.Own.Known.Reverse()),
                Current = Union(serving.Select(one => one.Link.Members ?? ClusterConfiguration.Empty)),
            };
        }
        catch (Exception failure)
        {
            _system.Log.Error(failure, "The step {0} of the restore of shard {1} has failed", order.Step, order.Group);
            return ShardReport.Failed(failure.Message);
        }
        finally
        {
            if (order.Step != ShardStep.Check)
                _busy.TryRemove(order.Group, out _);
        }
    }

    /// <summary>A state machine of a shard's set, or null. That of the shard itself may have failed.</summary>
    public IStateMachine? MachineOf(RaftGroup shard) => RaftGroups.Get(_system).ShardsOf(shard.Link.Shard!.Name)
        .Select(one => one.Link.Machine).Where(created => created.IsCompletedSuccessfully)
        .Select(created => created.Result).FirstOrDefault(machine => machine is not null);

    private static string? WhyCannotOpen(IStateMachine? machine, int level) =>
        level > machine?.Level ? "the backup is from a later release of the application, so deploy that first"
        : machine is RaftMachine { Versions: var versions } && level < versions.LevelOf(versions.Known[0])
            ? FormattableString.Invariant($"the backup is from before version {versions.Known[0]} of the state machine")
                + ", and its release has no earlier class. Take a later backup, or deploy a release that can convert it"
        : null;

    private static string IdOf(RaftGroup shard) => StoredNode.IdOf(shard.Name, shard.Settings.Node);

    private static ClusterConfiguration Union(IEnumerable<ClusterConfiguration> all) =>
        ClusterConfiguration.Of(all.SelectMany(one => one.Members.Values).DistinctBy(one => one.Node));

    private async Task<string> Do(ShardOrder order, RaftGroup shard, StoredNodes folder)
    {
        switch (order.Step)
        {
            case ShardStep.Check: ReplicaCopy.CheckSpace(folder, IdOf(shard)); break;
            case ShardStep.Stop: await Stop(shard).ConfigureAwait(false); break;
            case ShardStep.SetAside: return await SetAside(shard, folder).ConfigureAwait(false);
            case ShardStep.Start: Start(shard.Recipe!, order.Members); break;
            case ShardStep.Finish: folder.EndRestore(IdOf(shard)); break;
            default: break;
        }

        return "";
    }

    private void Start(NodeRecipe recipe, ClusterConfiguration addresses)
    {
        var listed = recipe.Settings.InitialConfiguration;
        var moved = listed.Members.IsEmpty ? listed : Consensus.Reconfiguration.Move(listed, addresses);
        RaftGroups.Get(_system).Start(recipe with { Settings = recipe.Settings with { InitialConfiguration = moved } });
    }

    private async Task Stop(RaftGroup shard)
    {
        _system.Log.Warning("Shard {0} stops on {1}, because an operator restores it", shard.Name, shard.Settings.Node);
        using var late = new CancellationTokenSource(StopLimit, shard.Time);
        try
        {
            await shard.Stop(TimeSpan.Zero, late.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException("its node does not stop. If a command blocks it, restart the process");
        }
    }

    /// <summary>
    /// A crash leaves the old replica whole, or deleted, or an empty disk with the marker of an unfinished restore.
    /// None of these can vote twice or found an empty shard, and a repeated restore continues from each.
    /// </summary>
    /// <returns>The folder of the copy, or an empty text if the replica has no data.</returns>
    private async Task<string> SetAside(RaftGroup shard, StoredNodes folder)
    {
        if (!shard.Stopped.IsCompleted)
            throw new InvalidOperationException("the application has started the node again");
        var (id, settings, copy) = (IdOf(shard), shard.Settings, "");
        var deletion = new ReplicaDeletion(_system, shard.Name, settings);
        await deletion.AwaitEnd(shard.Link.Work, default).ConfigureAwait(false);
        await Task.Factory.StartNew(Copy, default, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .ConfigureAwait(false);
        await deletion.Run(work: null, ask: null, default).ConfigureAwait(false);
        await new PluginRecords(_system, settings, id).Forget().ConfigureAwait(false);
        return copy;

        void Copy()
        {
            if (folder.List(shard.Name).Exists(one => one.Kind == StoredKind.Unreadable
                || (one.Id == id && one.Kind == StoredKind.Data)))
            {
                var time = shard.Time.GetUtcNow().ToString("yyyyMMdd'T'HHmmssfff'Z'", CultureInfo.InvariantCulture);
                copy = ReplicaCopy.Make(
                    folder, id, _system.Settings.Config.GetConfig(settings.JournalPluginId), $"{shard.Name}-{time}");
                _system.Log.Warning(
                    "The former data of shard {0} is in {1}. Delete it when you no longer need it", shard.Name, copy);
            }

            folder.BeginRestore(id, settings.Node);
        }
    }

    private sealed class Receiver(ShardKeeper keeper) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var sender = Sender;
            if (message is ShardOrder order)
                Task.Run(() => keeper.Serve(order)).PipeTo(sender, Self);
            else
                Unhandled(message);
        }
    }
}
