using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;
using Raft.Specs.Pure.Tables.Node;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>
/// Migrations amid faults. An operator rolls the <see cref="ShopReleases"/> out and back in any order, and clients
/// activate their versions at any moment. Whatever a handler reads must agree with a model that knows no migration.
/// Afterwards a sound release must complete both migrations, and leave nothing of the old tables or of any copy.
/// </summary>
internal sealed class SimulatedMigrations(int seed, ISet<string>? seen = null) : IMachineOnFiles, IDisposable
{
    private static readonly TypedBytes Bytes = TypedBytes.ForStorable(null);

    private readonly int _newest = 2 + (seed % 2);
    private readonly Random _random = new(seed);
    private readonly ShopReleases _releases = new(seed, 2 + (seed % 2));
    private readonly Dictionary<long, (ShopModel Model, int Complete)> _states = new() { [0] = (new([], []), 0) };
    private readonly Dictionary<long, ShopRelease> _leaders = [];
    private readonly Dictionary<NodeId, NodeFiles> _files = [];
    private readonly Dictionary<NodeId, Replica> _running = [];
    private readonly List<Replica> _replicas = [];
    private ShopRelease _deployed;
    private long _frames = 900_000_000;
    private string? _wrongRead;

    /// <summary>Changes the plan of a seed, so that it runs this state machine.</summary>
    public static SimulationPlan In(SimulationPlan plan, ISet<string>? seen = null) => SimulatedTables.In(plan) with
    {
        User = () => new SimulatedMigrations(plan.Seed, seen),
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
        settings with { SnapshotEveryEntries = 30 + (seed % 100) };

    public ReadOnlyMemory<byte> Command(Random random) => random.Next(seed % 3 == 0 ? 20 : 150) == 0
        ? new ActivationRequest(random.Next(2, _newest + 1), IsRehearsal: false).Write()
        : Write(new ShopReleases.Work(Repairs: false));

    public ReadOnlyMemory<byte> Query(Random random) => new byte[1];

    public void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer)
    {
    }

    public void Begin(SimulatedCluster cluster, TimeSpan faultTime)
    {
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
        for (var round = 0; round < 6; round++)
        {
            RollOut(cluster, (ShopRelease)_random.Next(4));
            cluster.Run(2 * cluster.Settings.ElectionTimeoutMax);
            for (var left = 60; left > 0 && cluster.Leader is { } leader; left--)
            {
                cluster.Ask(leader, Frame(Command(_random)));
                cluster.Run(TimeSpan.FromMilliseconds(_random.Next(20)));
            }
        }

        RollOut(cluster, ShopRelease.Migrating);
        for (var left = 200; cluster.Leader is not { } leader || !IsClean(_running[leader.Id]); left--)
        {
            if (left == 0)
                throw new CheckFailed($"the migrations do not end: {_running[cluster.Leader!.Id].Engine.Versions}");
            foreach (var command in (ReadOnlyMemory<byte>[])
                [Write(new ShopReleases.Work(Repairs: true)), new ActivationRequest(_newest, false).Write()])
            {
                if (cluster.Leader is { } node && _running[node.Id].Engine.Versions.Oldest < _newest)
                    cluster.Ask(node, Frame(command));
            }

            cluster.Run(TimeSpan.FromSeconds(1));
        }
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

    private (ShopModel, int) After(ShopModel model, int complete, CommandContext context, TableResult result)
    {
        string[] reasons = ["cannot hold", "cannot be read", "exists only when", "waits for the", "the same values"];
        foreach (var reason in reasons.Where((result.Failure?.Message ?? "").Contains))
            seen?.Add(reason);
        foreach (var row in result.Rows.Where(row => MetaRows.KindOf(row) == MetaKind.Jobs))
            seen?.UnionWith(TableJob.ReadAll(row.Value).Select(job => job.IsStuck ? "a stuck copy" : job.Subject));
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
            return (model, now);

        // All parts must have the size that the leader of the switch gives them.
        var factor = ShopReleases.FactorOf(_leaders[context.Term]);
        var sizes = model.Sizes.Seek().Aggregate(model.Sizes, (all, one) => all.SetItem(one.Key, one.Value * factor));
        return (model with { Sizes = sizes }, now);
    }

    private sealed class Replica(
        SimulatedNode node, RegisterMachine registers, RaftTableMachine machine, NodeFiles files, ShopRelease release,
        SimulatedMigrations run) : WatchedTables(node, registers, machine, files, run.Frame)
    {
        public ShopRelease Release => release;

        public ShopModel Model => run._states[Position].Model;

        protected override void Leads(long term) => run._leaders[term] = release;

        protected override void Applied(CommandContext context, TableResult result)
        {
            if (!run._states.ContainsKey(context.Index))
                run._states[context.Index] = run.After(Model, run._states[Position].Complete, context, result);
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
