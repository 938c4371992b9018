using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;
using Raft.Specs.Pure.Tables.History;
using Raft.Specs.Pure.Tables.Node;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>
/// Migrations amid faults. An operator rolls the <see cref="ShopReleases"/> out and back in any order, and clients
/// activate their versions at any moment. Whatever a handler reads must agree with a model that knows no migration.
/// Afterwards a sound release must complete both migrations, and leave nothing of the old tables or of any copy.
/// Then a backup from any stage is restored, the model goes back to it, and all this must hold again. With a log
/// backup, that backup is rolled forward to any position.
/// </summary>
internal sealed class SimulatedMigrations(
    int seed, SimulatedRestores restores, SimulatedLogBackup? log, ISet<string>? seen) : IMachineOnFiles, IDisposable
{
    private static readonly TypedBytes Bytes = TypedBytes.ForStorable(null);

    private readonly int _newest = 2 + (seed % 2);
    private readonly Random _random = new(seed);
    private readonly ShopReleases _releases = new(seed, 2 + (seed % 2));
    private readonly ModelHistory<State> _states = new(new(new([], []), 0, IsCopying: false));
    private readonly List<(byte[] File, long Position)> _backups = [];
    private readonly Dictionary<long, ShopRelease> _leaders = [];
    private readonly Dictionary<NodeId, NodeFiles> _files = [];
    private readonly Dictionary<NodeId, Replica> _running = [];
    private readonly List<Replica> _replicas = [];
    private SimulatedCluster _cluster = null!;
    private ShopRelease _deployed;
    private long _frames = 900_000_000;
    private string? _wrongRead;

    private SimulatedLogBackup? Log => log;

    /// <summary>Changes the plan of a seed, so that it runs this state machine.</summary>
    public static SimulationPlan In(SimulationPlan plan, ISet<string>? seen = null, bool hasLogBackup = false) =>
        SimulatedTables.In(plan) with
        {
            User = () => new SimulatedMigrations(
                plan.Seed, new(SimulatedTables.In(plan)), hasLogBackup ? new(plan.Seed, seen) : null, seen),
            FaultTime = 2 * plan.FaultTime,
        };

    public IStateMachine Create() => throw new NotSupportedException("the state machine needs the files of its node");

    public IStateMachine Start(SimulatedNode node, RegisterMachine registers)
    {
        if (!_files.TryGetValue(node.Id, out var files))
            files = _files[node.Id] = new NodeFiles();
        node.Disk.LosesState = files.Clear;
        var machine = _releases.Create(_deployed, _replicas.Count);
        _replicas.Add(_running[node.Id] = new Replica(node, registers, machine, files, _deployed, this));
        return _replicas[^1];
    }

    public bool FlipBit(SimulatedNode node, Random random) => _files[node.Id].FlipBit(random);

    public NodeSettings Adjust(SimulatedNode node, NodeSettings settings) =>
        (log?.Adjust(settings) ?? settings) with { SnapshotEveryEntries = 30 + (seed % 100) };

    public ReadOnlyMemory<byte> Command(Random random) => random.Next(seed % 3 == 0 ? 20 : 150) == 0
        ? new ActivationRequest(random.Next(2, _newest + 1), IsRehearsal: random.Next(4) == 0).Write()
        : Write(new ShopReleases.Work(Repairs: false));

    public ReadOnlyMemory<byte> Query(Random random) => new byte[1];

    public void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer)
    {
    }

    public void Begin(SimulatedCluster cluster, TimeSpan faultTime)
    {
        _cluster = cluster;
        log?.Begin(cluster);
        for (var at = faultTime / 4; at < faultTime; at += TimeSpan.FromMilliseconds(_random.Next(500, 5000)))
        {
            var (release, next) = ((ShopRelease)(_random.Next(9) / 2), at);
            cluster.After(at, () => _deployed = release);
            foreach (var node in cluster.All.Where(_ => _random.Next(12) > 0))
            {
                next += TimeSpan.FromMilliseconds(_random.Next(150));
                if (next < faultTime)
                    cluster.After(next, () => Restart(cluster, node));
            }
        }

        // The clients of the simulation send too little to meet each stage.
        for (var at = TimeSpan.Zero; at < faultTime; at += TimeSpan.FromMilliseconds(_random.Next(60)))
        {
            cluster.After(at, () =>
            {
                if (cluster.Leader is { } leader)
                    cluster.Ask(leader, Frame(Write(new ShopReleases.Work(Repairs: false))));
            });
        }

        // A group whose leader would misread the tables cannot recover.
        cluster.After(faultTime, () => RollOut(cluster, ShopRelease.Migrating));
    }

    public void AfterRecovery(SimulatedCluster cluster)
    {
        // Heavy faults let few commands through, so some more rollouts follow with only crashes.
        RollOutAtRandom(cluster, rounds: 6);
        Complete(cluster);
        for (var left = seed % 4 == 0 ? 2 : 1; left > 0; left--)
        {
            // Each stage has its backups only by chance, and a leader may step down before it answers.
            var before = _backups.Count;
            for (var tries = 10; tries > 0 && _backups.Count == before; tries--)
            {
                TakeBackup(_cluster.Elect());
                _cluster.RunUntil(() => _backups.Count > before, TimeSpan.FromSeconds(2));
            }

            RestoreAnyStage();
            RollOutAtRandom(_cluster, rounds: 2);
            restores.EndFaults();
            Complete(_cluster);
        }

        log?.Finish();
    }

    public string? Review(Exception? failure)
    {
        using (this)
        {
            foreach (var replica in _replicas.Where(replica => failure is null && replica.IsOpen))
                replica.Check("the last state");
        }

        return _wrongRead;
    }

    public void Dispose() => _replicas.ForEach(replica => replica.Dispose());

    private static ReadOnlyMemory<byte> Write(object message) =>
        Bytes.WriteJson(message, message.GetType(), Purpose.Command);

    private static void Restart(SimulatedCluster cluster, SimulatedNode node)
    {
        if (!node.IsUp || node.IsPaused)
            return;
        node.Crash();
        cluster.Restart(node);
    }

    private void RollOut(SimulatedCluster cluster, ShopRelease release)
    {
        _deployed = release;
        foreach (var node in cluster.All.Where(one => _running[one.Id].Release != _deployed))
        {
            node.Resume();
            Restart(cluster, node);
        }
    }

    private void RollOutAtRandom(SimulatedCluster cluster, int rounds)
    {
        for (var round = 0; round < rounds; round++)
        {
            RollOut(cluster, (ShopRelease)_random.Next(4));
            cluster.Run(2 * cluster.Settings.ElectionTimeoutMax);
            for (var left = 60; left > 0 && cluster.Leader is { } leader; left--)
            {
                cluster.Ask(leader, Frame(Command(_random)));
                if (left % 10 == 0)
                    cluster.Ask(AnyNode(), cluster.Query(_random, ReadConsistency.Stale));
                cluster.Run(TimeSpan.FromMilliseconds(_random.Next(20)));
            }
        }
    }

    private void Complete(SimulatedCluster cluster)
    {
        RollOut(cluster, ShopRelease.Migrating);
        for (var left = 200; cluster.Leader is not { } leader || !IsClean(_running[leader.Id]); left--)
        {
            if (left == 0)
                throw new CheckFailed(
                    $"the migrations do not end: {_running[(cluster.Leader ?? cluster.All[0]).Id].Engine.Versions}");
            foreach (var command in (ReadOnlyMemory<byte>[])
            [
                Write(new ShopReleases.Work(Repairs: true)), new ActivationRequest(_newest, false).Write(),
                new ActivationRequest(_newest, true).Write(),
            ])
            {
                if (cluster.Leader is { } node && _running[node.Id].Engine.Versions.Oldest < _newest)
                    cluster.Ask(node, Frame(command));

                // One at a time, because a leader with a short queue would refuse the last one in every round.
                cluster.Run(TimeSpan.FromSeconds(1) / 3);
            }
        }
    }

    private SimulatedNode AnyNode() => _cluster.All[_random.Next(_cluster.All.Count)];

    private void TakeBackup(SimulatedNode node) =>
        SimulatedRestores.TakeBackup(node, (file, position) => _backups.Add((file, _states.LastUpTo(position))));

    /// <summary>Restores a backup under any release, also one that is too old or too new for it.</summary>
    private void RestoreAnyStage()
    {
        (var file, _states.Last) = log?.Finish() ?? BackupOfAnyStage();
        log?.Restoring(_states.Last);
        _deployed = (ShopRelease)_random.Next(5);
        _cluster = restores.Restore(_cluster, file);
        log?.Begin(_cluster);
        _cluster.Run(4 * _cluster.Settings.ElectionTimeoutMax);
    }

    private (byte[] File, long Position) BackupOfAnyStage()
    {
        var stages = _backups.GroupBy(backup => StageOf(_states[backup.Position])).ToList();
        if (stages.Count == 0)
            throw new CheckFailed("no node has given a backup");
        var stage = stages[_random.Next(stages.Count)];
        seen?.Add($"a backup from {stage.Key}");
        return stage.ElementAt(_random.Next(stage.Count()));
    }

    private string StageOf(State state) => state.IsCopying ? "during a copy"
        : state.Complete == _newest ? "after the last switch"
        : state.Complete < 2 ? "before a copy" : "between two migrations";

    /// <summary>Whether all work has ended. Then the node must have no other rows than those of the model.</summary>
    private bool IsClean(Replica replica)
    {
        if (replica.Engine.Versions.Oldest < _newest || replica.Engine.HasChore(0) || replica.Engine.Symptoms.Any())
            return false;
        var (model, rows) = (replica.Model, replica.Engine.Disk.Rows.Read(view => view.All().ToList()));
        return (Count(TableHead.Data), Count(TableHead.Entries))
            == (model.Orders.Count + model.Sizes.Count, 2 * model.Orders.Count)
            ? true
            : throw new CheckFailed("rows of an old table or of a copy are left");

        int Count(RowTable table) => rows.Count(row => row.Table == table);
    }

    private ClientCommand Frame(ReadOnlyMemory<byte> command) =>
        new(new RegisterCommand(++_frames, _frames, 0, _frames).ToBytes(command.Span));

    private State After(State state, CommandContext context, TableResult result)
    {
        var (model, complete, isCopying) = state;
        string[] reasons =
            ["cannot hold", "cannot be read", "cannot be searched", "refuses requests", "the same values"];
        foreach (var reason in reasons.Where((result.Failure?.Message ?? "").Contains))
            seen?.Add(reason);
        foreach (var row in result.Rows.Where(row => MetaRows.KindOf(row) == MetaKind.Jobs))
        {
            var jobs = TableJob.ReadAll(row.Value);
            seen?.UnionWith(jobs.Select(job => job.Phase is { } phase ? $"{phase}" : job.Subject));
            if (jobs.Any(job => job is { Phase: MigrationPhase.Ready, Place.Kept.IsEmpty: false }))
                seen?.Add("a kept index");
            isCopying = jobs.Any(job => job.Phase is MigrationPhase.Copying or MigrationPhase.Ready);
        }

        if (result.Erased is not null)
            seen?.Add("an erased range");

        // A copy and an erasure are short, so backups at random times would seldom meet one.
        if (_random.Next(isCopying || result.Erased is not null ? 12 : 150) == 0)
        {
            var node = _random.Next(3) > 0 && _cluster.Leader is { } leader ? leader : AnyNode();
            _cluster.After(TimeSpan.Zero, () => TakeBackup(node));
        }

        if (_releases.Commands.TryGetValue((context.Index, context.Term), out var done))
        {
            var next = done.Aggregate(model, (before, step) => step(before));
            model = result.Outcome == ResultOutcome.Committed ? next : model;
        }

        var now = result.Rows.FirstOrDefault(row => MetaRows.KindOf(row) == MetaKind.Catalog) is { } catalog
            ? TableCatalog.Read(catalog.Value).CompleteVersion
            : complete;
        if (now >= 2 && model.Orders.Values.DistinctBy(one => one.Amount).Count() < model.Orders.Count)
            throw new CheckFailed($"at {context.Index}, a unique index has duplicates");
        if (now < _newest || complete == _newest || complete == 0)      // the last release founds at the newest
            return new(model, now, isCopying);

        // All parts must have the size that the leader of the switch gives them.
        var factor = ShopReleases.FactorOf(_leaders[context.Term]);
        var sizes = model.Sizes.Seek().Aggregate(model.Sizes, (all, one) => all.SetItem(one.Key, one.Value * factor));
        return new(model with { Sizes = sizes }, now, isCopying);
    }

    /// <param name="Model">The rows.</param>
    /// <param name="Complete">The last version whose migrations have switched.</param>
    /// <param name="IsCopying">Whether a copy has begun, and waits for its switch.</param>
    private sealed record State(ShopModel Model, int Complete, bool IsCopying);

    private sealed class Replica(
        SimulatedNode node, RegisterMachine registers, RaftTableMachine machine, NodeFiles files, ShopRelease release,
        SimulatedMigrations run) : WatchedTables(node, registers, machine, files, run.Frame)
    {
        public ShopRelease Release => release;

        public ShopModel Model => run._states[Position].Model;

        protected override void Leads(long term) => run._leaders[term] = release;

        protected override void Applied(CommandContext context, TableResult result)
        {
            run._states.Applied(Position, context.Index, before => run.After(before, context, result));
            run.Log?.Applied(context.Index, result, Engine.StateHash);
        }

        protected override void CheckQueries() => Answer(default);

        protected override ReadOnlyMemory<byte> Answer(ReadOnlyMemory<byte> query)
        {
            foreach (var atParts in (bool[])[false, true])
            {
                try
                {
                    if (!TypedBytes.IsRefusal(Machine.Query(Write(new ShopReleases.Look(atParts)))))
                        run._releases.LastQuery.ForEach(step => step(Model));
                }
                catch (CommandFailedException later) when (later.IsTemporary)
                {
                    // The release does not fit, or the table waits for its switch.
                }
                catch (Exception wrong) when (DamagedFileException.In(wrong) is null && wrong is not IOException)
                {
                    run._wrongRead ??= wrong.Message;   // the node would take an exception for a refused query
                }
            }

            return default;
        }
    }
}
