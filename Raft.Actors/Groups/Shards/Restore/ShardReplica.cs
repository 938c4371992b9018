using Akka.Actor;
using Akka.Event;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Offline;

/// <summary>The real node and files on which <see cref="ReplicaSteps"/> carries out one order.</summary>
/// <param name="shard">This process's latest node of the shard. It may have stopped.</param>
/// <param name="folder">Its data folder.</param>
/// <param name="hasMoved">Whether placement releases it. Otherwise an operator restores it.</param>
internal sealed class ShardReplica(RaftGroup shard, StoredNodes folder, bool hasMoved = false) : IShardReplica
{
    private static readonly TimeSpan ProofLimit = TimeSpan.FromSeconds(10);

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)shard.System;
    private readonly string _id = StoredNode.IdOf(shard.Name, shard.Settings.Node);

    public bool IsStopped => shard.Stopped.IsCompleted;

    private ReplicaDeletion Deletion => new(_system, shard.Name, shard.Settings);

    private PluginRecords Records => new(_system, shard.Settings, _id);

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

    /// <summary>A state machine of a shard's set, or null. That of the shard itself may have failed.</summary>
    public static IStateMachine? MachineOf(RaftGroup shard) => shard.Set!.Shards.Select(one => one.Link.Machine)
        .Where(created => created.IsCompletedSuccessfully)
        .Select(created => created.Result).FirstOrDefault(machine => machine is not null);

    public ShardReport Report()
    {
        var (stored, last) = shard.Link.Members is { } present
            ? (present, shard.Link.LastIndex)
            : (shard.Link.Recovered?.Members, shard.Link.Recovered?.LastIndex ?? 0);
        var members = stored is { Members.IsEmpty: false } known
            ? known
            : MembersLike(shard.Own.Neighbours, shard.Settings.Node, shard.Link.Shard!.Index);
        var serving = shard.Set!.Shards.Where(one => one.Link.Serving.IsReady && !one.Stopped.IsCompleted);
        return new ShardReport("", members, last)
        {
            Traits = shard.Own.StopCause.BlamesRelease() ? ReplicaTraits.Stopped | ReplicaTraits.Failed
                : IsStopped ? ReplicaTraits.Stopped
                : shard.Link.Serving.Has(Blockers.NotReplayed) ? ReplicaTraits.NotReplayed
                : ReplicaTraits.None,
            LastTerm = shard.Link.LastTerm,
            History = shard.Link.History?.Id ?? shard.Link.Recovered?.History ?? 0,
            // An address from the log of a shard is more recent than one from the settings.
            Hosts = Union(shard.Own.Known.Reverse()),
            Current = Union(serving.Select(one => one.Link.Members ?? ClusterConfiguration.Empty)),
        };
    }

    public string? WhyUnfit(int backupLevel)
    {
        if (shard.Link.Members is null && !IsStopped && !shard.IsHeldByPlacement)
            return "it is still reading its disk, so try again when it has started";
        if (IsStopped && backupLevel != ReplicaRequest.NoBackup)
            folder.Guard?.RequireOwn(_id);      // its real journal would not fit the restored snapshot
        ReplicaCopy.CheckSpace(folder, _id);
        return backupLevel == ReplicaRequest.NoBackup ? null : WhyCannotOpen(MachineOf(shard), backupLevel);
    }

    public async Task Stop(TimeSpan limit)
    {
        if (hasMoved)
            shard.Link.IsReleased = true;
        else
            _system.Log.Warning(
                "Shard {0} stops on {1}, because an operator restores it or sets it aside", shard.Name,
                shard.Settings.Node);
        using var late = new CancellationTokenSource(limit, shard.Time);
        try
        {
            await shard.Stop(TimeSpan.Zero, late.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException("its node does not stop. If a command blocks it, restart the process");
        }
    }

    public Task Start(ClusterConfiguration addresses)
    {
        var recipe = shard.Recipe!;
        var listed = recipe.Settings.InitialConfiguration;
        var moved = listed.Members.IsEmpty ? listed : Consensus.Reconfiguration.Move(listed, addresses);
        RaftGroups.Get(_system).Start(recipe with { Settings = recipe.Settings with { InitialConfiguration = moved } });
        return Task.CompletedTask;
    }

    /// <summary>Asks a majority whether the shard still counts on this replica. Returns why it may, or null.</summary>
    public async Task<string?> Objection()
    {
        var known = shard.Link.History;
        var history = known?.Epoch is { } epoch ? Consensus.HistoryIdentity.TextOf(known.Id, epoch) : null;
        var proof = new RemovalProof(shard.Settings.Node, history, known?.Epoch);
        return (await ReplicaDeletion.Ask(shard.Client.AnyMember, proof, ProofLimit, default).ConfigureAwait(false))
            .Objection;
    }

    public Task AwaitEnd() => Deletion.AwaitEnd(shard.Link.Work, default);

    public async Task<bool> HasTombstone() => await Records.Last().ConfigureAwait(false) is (_, ReplicaDeleted);

    public Task<string> Copy() =>
        Task.Factory.StartNew(CopyFiles, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public Task Mark() => Task.Run(() => folder.BeginRestore(_id, shard.Settings.Node));

    public Task Unmark() => Task.Run(() => folder.EndRestore(_id));

    public Task Delete() => Deletion.Run(work: null, ask: null, default);

    public Task Forget() => Records.Forget();

    public void LogFailure(ShardStep step, Exception failure) =>
        new PlainLog(_system.Log)
            .Error(failure, "The step {0} of the restore of shard {1} has failed", step, shard.Name);

    private static string? WhyCannotOpen(IStateMachine? machine, int level) =>
        level > machine?.Level ? "the backup is from a later release of the application, so deploy that first"
        : machine is IImmutableMachine { Versions: var versions } && level < versions.LevelOf(versions.Known[0])
            ? FormattableString.Invariant($"the backup is from before version {versions.Known[0]} of the state machine")
                + ", and its release has no earlier class. Take a later backup, or deploy a release that can convert it"
        : null;

    private static ClusterConfiguration Union(IEnumerable<ClusterConfiguration> all) =>
        ClusterConfiguration.Of(all.SelectMany(one => one.Members.Values).DistinctBy(one => one.Node));

    private string CopyFiles()
    {
        if (!folder.List(shard.Name).Exists(
            one => one.Kind == StoredKind.Unreadable || (one.Id == _id && one.Kind == StoredKind.Data)))
            return "";
        var copy = ReplicaCopy.Make(
            folder, _id, _system.Settings.Config.GetConfig(shard.Settings.JournalPluginId),
            ReplicaCopy.NameOf(shard.Name, shard.Time.GetUtcNow()));
        _system.Log.Warning(
            "The former data of shard {0} is in {1}. Delete it when you no longer need it", shard.Name, copy);
        return copy;
    }
}
