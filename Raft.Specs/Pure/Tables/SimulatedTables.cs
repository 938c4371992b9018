using System.Text;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Tables.Rows;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables;

/// <summary>
/// Tables in one run of a simulation, on real files. Each start of a node draws a release, so a run is full of rollouts
/// and rollbacks. Clients also send what nodes and operators do: declarations, chores, ticks and activations. Whatever
/// a committed handler has read, also one that has then failed, must agree with the <see cref="TableModel"/>. In
/// every other run, two nodes know only the format of 0.7.0 until they have restarted.
/// </summary>
internal sealed class SimulatedTables(int seed, ISet<string>? seen = null) : IMachineOnFiles, IDisposable
{
    private static readonly TypedBytes Bytes = TypedBytes.ForStorable(null);
    private static readonly string[] Indexes = ["items:Code:unique", "items:Group", "items:Group,Value"];

    private readonly RandomTables _releases = new(seed);
    private readonly Dictionary<long, TableModel> _states = new() { [0] = new([], [], []) };
    private readonly Dictionary<NodeId, NodeFiles> _files = [];
    private readonly List<Replica> _replicas = [];
    private readonly bool _hasOldFormat = seed % 2 == 0;

    // By chance alone, hardly any run would store duplicates first, and then build the unique index to its end.
    // The first 12 seeds are all that CI and the mutants get, so they keep the whole variety of releases.
    private readonly bool _awaitsDuplicates = seed > 12 && seed % 3 == 0;
    private bool _isActivated, _hasHadDuplicates;
    private string? _wrongRead;

    /// <summary>Changes the plan of a seed, so that it runs this state machine.</summary>
    public static SimulationPlan In(SimulationPlan plan, ISet<string>? seen = null) => plan with
    {
        User = () => new SimulatedTables(plan.Seed, seen),
        Kinds = (plan.Kinds & ~FaultKinds.OldFormat) | FaultKinds.Snapshots | FaultKinds.Crash,
        Settings = plan.Settings with { SnapshotChunkBytes = plan.Settings.SnapshotChunkBytes * 8 },
    };

    public IStateMachine Create() => throw new NotSupportedException("the state machine needs the files of its node");

    public IStateMachine Start(SimulatedNode node, RegisterMachine registers)
    {
        if (!_files.TryGetValue(node.Id, out var files))
            files = _files[node.Id] = new NodeFiles();
        node.Disk.LosesState = files.Clear;
        var machine = _releases.Create(DrawRelease(RandomOf(node)), _replicas.Count);
        machine.Engine.RowsOfAChore = 2;
        _replicas.Add(new Replica(node, registers, machine, files, this));
        return _replicas[^1];
    }

    public bool FlipBit(SimulatedNode node, Random random) => _files[node.Id].FlipBit(random);

    public NodeSettings Adjust(SimulatedNode node, NodeSettings settings) =>
        settings with { SnapshotEveryEntries = 15 + RandomOf(node).Next(100) };

    public ReadOnlyMemory<byte> Command(Random random) => random.Next(60) switch
    {
        < 10 => TableMessages.Request(TableRequestKind.Chore),
        < 16 => new MachineEntry(EntryCause.Tick).Write(),
        < 18 => _replicas[random.Next(_replicas.Count)].Engine.Declaration,
        18 => TableMessages.Request(TableRequestKind.DropIndex, Encoding.UTF8.GetBytes(Indexes[random.Next(3)])),
        19 => TableMessages.Request(TableRequestKind.RebuildIndex, Encoding.UTF8.GetBytes(Indexes[0])),
        20 => new ActivationRequest(2, IsRehearsal: false).Write(),
        _ => Write(new RandomTables.Work(random.Next(3) == 0 ? random.Next(10) : null)),
    };

    public ReadOnlyMemory<byte> Query(Random random) => new byte[1];

    // The replica has compared the read with its state, and the registers show that this state was recent enough.
    public void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer) => Saw("a read");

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

    private Random RandomOf(SimulatedNode node) =>
        new(unchecked((int)FieldHash.Empty.And(seed).And(node.Ordinal).And(node.Crashes).Value));

    private int DrawRelease(Random random)
    {
        if (_awaitsDuplicates)
            return _hasHadDuplicates ? RandomTables.Unique : RandomTables.WithDuplicates;
        return _states.Count < 10 ? Math.Max(0, random.Next(-2, 3))
            : _isActivated && random.Next(4) > 0 ? RandomTables.Dropping : random.Next(RandomTables.Releases);
    }

    private void Saw(string what) => seen?.Add(what);

    private TableModel After(TableModel model, CommandContext context, TableResult result)
    {
        Saw($"{result.Outcome}");
        Saw($"{result.Cause.Cause}");
        // A rebuild soon follows a failed build, so a look at the last state would miss it.
        if (result.Rows.Where(row => MetaRows.KindOf(row) == MetaKind.Jobs)
            .SelectMany(row => TableJob.ReadAll(row.Value)).Any(job => job is { Kind: JobKind.Build, IsStuck: true }))
            Saw("an index that is failed");
        if (result.Cause.Cause == EntryCause.Timer)
            model = model with { Timers = model.Timers.Remove(result.Cause.Timer) };
        var reply = result.Outcome == ResultOutcome.Committed
            ? Bytes.ReadAnswer(result.Reply, typeof(long)).Value
            : null;
        if (!_releases.Commands.TryGetValue((context.Index, context.Term), out var done))
        {
            Saw(reply is null ? "no handler" : "a repetition");
            return reply is null
                || model.Receipts.Values.Any(one => reply.Equals(one.Reply) && one.EndMs >= context.ClockMs)
                ? model
                : throw new CheckFailed($"{context.Index} repeats the reply {reply}, which has no receipt");
        }

        if (model.Receipts.TryGetValue(done.OnceKey ?? -1, out var receipt) && receipt.EndMs >= context.ClockMs)
            throw new CheckFailed($"{context.Index} runs again for the key {done.OnceKey}");
        var next = done.Play(model);
        return reply is null ? model
            : !reply.Equals(context.Index) ? throw new CheckFailed($"{context.Index} has the reply {reply}")
            : done.OnceKey is not { } key ? next
            : next with
            {
                Receipts = next.Receipts.SetItem(key, (context.Index, context.ClockMs + RandomTables.KeepMs)),
            };
    }

    private sealed class Replica(
        SimulatedNode node, RegisterMachine registers, RaftTableMachine machine, NodeFiles files, SimulatedTables run)
        : ReplicaOnFiles(node, registers, machine, files)
    {
        private long _position;

        public TableEngine Engine { get; } = machine.Engine;

        private TableModel Model => run._states[_position];

        private bool HasDuplicates =>
            Model.Rows.Values.Select(row => row.Code).OfType<int>().CountBy(code => code).Any(code => code.Value > 1);

        protected override IRehearsal Wrap(IRehearsal own) =>
            base.Wrap(run._hasOldFormat && Node.Ordinal < 2 ? new WithoutFormerRows(own) : own);

        protected override ReadOnlyMemory<byte> Run(CommandContext context, ReadOnlyMemory<byte> command)
        {
            var isNew = FormerRowCheck.Before(Engine, command);
            if (Members.LibraryLevel < FeatureLevel.OldestLibrary)
                throw new CheckFailed($"{context.Index} has a format that the log's level does not announce");
            run.Saw(!isNew ? "the old format" : run._hasOldFormat ? "an upgraded format" : "the new format");
            try
            {
                return Machine.Apply(context, command);
            }
            catch (CommandFailedException failed)
            {
                return Encoding.UTF8.GetBytes(failed.Message);
            }
        }

        protected override void Applied(
            CommandContext context, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
        {
            if (!run._states.ContainsKey(context.Index))
                run._states[context.Index] = run.After(Model, context, TableResult.Read(command, _position));
            _position = context.Index;
            run._hasHadDuplicates |= HasDuplicates;
        }

        protected override void Restored(long index) => _position = Engine.Disk.Rows.Head.Position;

        protected override Action<string, byte[]> ExpectImage()
        {
            var head = Engine.Disk.Rows.Head;
            return (what, image) => Actors.Storage.State.RowImage<TableHead>.Read(new MemoryStream(image), read =>
                run.Saw(read.Head == head && read.Rows.All(row => !row.IsDeleted)
                    ? what
                    : throw new CheckFailed($"{what} differs")));
        }

        protected override void CheckQueries()
        {
            Answer(default);
            foreach (var index in Engine.Summarize().SelectMany(table => table.Indexes))
            {
                run.Saw($"an index that is {index.State}");
                if (index.Name == Indexes[0] && index.State == "ready" && HasDuplicates)
                    throw new CheckFailed("a unique index has duplicates");
            }

            if (!Model.Timers.ToHashSet().SetEquals(Engine.Active.Applied.PendingWork.Timers.Select(one => one.Name)))
                throw new CheckFailed("the timers differ from the model");
        }

        protected override ReadOnlyMemory<byte> Answer(ReadOnlyMemory<byte> query)
        {
            var versions = Engine.Versions;
            run._isActivated |= versions.Active > 1 && _position > 0;
            run.Saw($"{Engine.Fit}");
            try
            {
                if (TypedBytes.IsRefusal(Machine.Query(Write(new RandomTables.Look()))))
                    throw new CheckFailed("a query is refused");
                run._releases.LastQuery.Play(Model);
                run.Saw(versions.Oldest > 1 && _position > 0 ? "an active version" : "a query");
            }
            catch (CommandFailedException later) when (later.IsTemporary)
            {
                // The release does not fit, or its index is not ready.
            }
            catch (Exception wrong) when (DamagedFileException.In(wrong) is null && wrong is not IOException)
            {
                run._wrongRead ??= wrong.Message;       // the node would take an exception for a refused query
            }

            return default;
        }
    }
}
