using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Persistence.Machine;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Persistence;

/// <summary>
/// The journal in one run of a simulation, on real files. Each result, page and image of a node must agree with the
/// <see cref="JournalModel"/>. An operator creates several histories, so a state is known by the registers beside it.
/// </summary>
internal sealed class SimulatedJournal(int seed, ISet<string>? seen = null) : IMachineOnFiles, IDisposable
{
    private readonly Dictionary<ulong, JournalModel> _states = [];
    private readonly Dictionary<NodeId, NodeFiles> _files = [];
    private readonly List<Replica> _replicas = [];
    private JournalModel _latest = new();
    private string? _wrongPage;

    /// <summary>Changes the plan of a seed, so that it runs this state machine.</summary>
    public static SimulationPlan In(SimulationPlan plan, ISet<string>? seen = null) => plan with
    {
        User = () => new SimulatedJournal(plan.Seed, seen),
        Kinds = (plan.Kinds & ~FaultKinds.OldFormat) | FaultKinds.Snapshots
            | (plan.Seed % 2 == 0 ? FaultKinds.Crash : FaultKinds.FlippedBit),
        Settings = plan.Settings with { SnapshotChunkBytes = plan.Settings.SnapshotChunkBytes * 8 },
    };

    public IStateMachine Create() => throw new NotSupportedException("the state machine needs the files of its node");

    public IStateMachine Start(SimulatedNode node, RegisterMachine registers)
    {
        if (!_files.TryGetValue(node.Id, out var files))
            files = _files[node.Id] = new NodeFiles();
        node.Disk.LosesState = () =>
        {
            Saw(files.IsDamaged ? "a repair" : "a lost disk");
            files.Clear();
        };
        _replicas.Add(new Replica(node, registers, files, this));
        return _replicas[^1];
    }

    public bool FlipBit(SimulatedNode node, Random random) => _files[node.Id].FlipBit(random);

    public NodeSettings Adjust(SimulatedNode node, NodeSettings settings)
    {
        var random = new Random(unchecked((int)FieldHash.Empty.And(seed).And(node.Ordinal).And(node.Crashes).Value));
        return settings with
        {
            MaxStateBytes = random.Next(4) == 0 ? 3000 + random.Next(5000) : long.MaxValue,
            SnapshotEveryEntries = 10 + random.Next(60),
            ScrubInterval = TimeSpan.FromSeconds(random.Next(4)),
            RetainEntries = random.Next(20),
            ArchiveShare = random.Next(3) / 2.0,
            ArchivePartBytes = 200 + random.Next(600),
        };
    }

    public ReadOnlyMemory<byte> Command(Random random) => JournalRequests.Command(random, _latest);

    public ReadOnlyMemory<byte> Query(Random random) => JournalRequests.Query(random).ToBytes();

    // The replica has compared the page with its state, and the registers show that this state was recent enough.
    public void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer) =>
        Saw(JournalPage.Read(answer).Items.Count > 0 ? "a page" : "an empty page");

    public string? Review(Exception? failure)
    {
        using (this)
        {
            foreach (var replica in _replicas.Where(replica => failure is null && replica.IsOpen))
                replica.Check("the last state");
        }

        return _wrongPage;
    }

    public void Dispose() => _replicas.ForEach(replica => replica.Dispose());

    private void Saw(string what) => seen?.Add(what);

    private sealed class Replica : ReplicaOnFiles
    {
        private readonly SimulatedJournal _journal;
        private JournalModel _model = new();

        public Replica(SimulatedNode node, RegisterMachine registers, NodeFiles files, SimulatedJournal journal)
            : base(node, registers, new JournalMachine { Limits = JournalModel.Limits }, files) =>
            (_journal = journal)._states.TryAdd(Name, _model);

        // Without the last register, which the operator's simulation makes wrong on purpose.
        private ulong Name => Enumerable.Range(0, RegisterMachine.Keys - 1).Aggregate(
            new FieldHash(((IHashedState)Machine).StateHash),
            (hash, key) => hash.And(Registers[key].Value).And(Registers[key].Version)).Value;

        protected override void Applied(
            CommandContext context, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
        {
            _model = _model.After(context, JournalLives.Of(context, Members), command, result);
            if (_journal._states.TryAdd(Name, _model))
                _journal._latest = _model;
            foreach (var one in JournalResult.Read(result, JournalCommand.Read(command)!.Count))
                _journal.Saw($"{one.Outcome}");
        }

        protected override void Restored(long index) => _model = _journal._states.GetValueOrDefault(Name)
            ?? throw new CheckFailed($"{Node.Id} has restored a journal at {index} that no commands have led to");

        protected override Action<string, byte[]> ExpectImage()
        {
            var (model, hash) = (_model, ((IHashedState)Machine).StateHash);
            return (what, image) =>
            {
                using var copy = new JournalMachine();
                copy.Restore(new MemoryStream(image));
                model.Check(copy.StateHash == hash ? copy : throw new CheckFailed($"{what} has another hash"));
                _journal.Saw(what);
            };
        }

        protected override void CheckQueries() => _model.Check(Machine);

        protected override ReadOnlyMemory<byte> Answer(ReadOnlyMemory<byte> query)
        {
            var page = Machine.Ask(JournalQuery.Read(query));
            try
            {
                _model.Check(JournalQuery.Read(query), page);
            }
            catch (CheckFailed wrong)
            {
                _journal._wrongPage ??= wrong.Message;      // the node would take an exception for a refused query
            }

            return page.ToBytes();
        }
    }
}
