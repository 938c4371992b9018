using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;
using Raft.Specs.Pure.Tables.Rows;
using Raft.Testing.Simulation;
using static Raft.Specs.Pure.Tables.Rows.WrongRow;

namespace Raft.Specs.Pure.Tables.Node;

/// <summary>
/// One simulated node gets wrong rows, and commands overwrite them. The seed selects the node, the fault, and the one
/// member that happens to take a snapshot first. That member may crash during or after it.
/// </summary>
[LargeData]
public sealed class WrongRowSpecs
{
    private const int Keys = 12, Untouched = -1;

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Only_the_node_with_the_wrong_rows_is_repaired_or_outvoted_whether_it_leads_or_follows()
    {
        var blamed = new HashSet<(bool Leads, bool KeepsSum)>();
        foreach (var seed in Enumerable.Range(1, SpecRun.MutantSize(8, SpecRun.NightlySize(60, 400))))
        {
            var (random, size) = (new Random(seed), seed % 5 == 0 ? 5 : 3);
            using var tables = new Tables(size);
            var (wrong, keepsSum) = (random.Next(2) == 0 ? 1 : random.Next(2, size + 1), random.Next(3) > 0);
            var keys = Enumerable.Range(0, random.Next(1, 4)).Select(_ => random.Next(Keys)).Distinct().ToList();
            keys.ForEach(key => Plant(tables.Of(wrong), key, (RowFault)random.Next(3), keepsSum));
            Plant(tables.Of(wrong), Untouched, RowFault.OtherValue, keepsSum);
            tables.Write(Keys, TimeSpan.FromMilliseconds(300));
            var (crashes, isInMemory) = (seed % 2 == 0, random.Next(3) == 0);
            if (!isInMemory)
                tables.Snapshot(wrong);

            keys.ForEach(key => tables.Write(key, pause: TimeSpan.FromMilliseconds(random.Next(300))));
            tables.Write(Keys, TimeSpan.FromMilliseconds(300));         // the followers learn of the commits
            tables.Snapshot(
                wrong > 1 ? wrong : random.Next(2, size + 1),
                crashes ? TimeSpan.FromMicroseconds(random.Next(12_000)) : null);
            for (var second = 0; second < 40; second++)
                tables.Write(Keys + random.Next(3), TimeSpan.FromSeconds(1));

            Assert.True(tables.AreEqual || tables.Outvoted != "", $"seed {seed} hides a wrong row");
            if (crashes && isInMemory && wrong > 1 && tables is { AreEqual: true, Repaired: "", Outvoted: "" })
                continue;                       // the crash has cured it
            var (repaired, outvoted) = keepsSum ? ($"n{wrong}", "") : ("", $"n{wrong}");
            Assert.Equal((seed, repaired, outvoted), (seed, tables.Repaired, tables.Outvoted));
            blamed.Add((wrong == 1, keepsSum));
        }

        Assert.InRange(blamed.Count, SpecRun.MutantSize(2, 4), 4);
    }

    [RaftType("put")]
    private sealed record Put(int Key, int Text) : IRaftCommand<bool>;

    /// <summary>A cluster whose first node leads, with all its rows in the files.</summary>
    private sealed class Tables : IMachineOnFiles, IDisposable
    {
        private static readonly TypedBytes Bytes = TypedBytes.ForStorable(null);

        private readonly Dictionary<NodeId, Replica> _replicas = [];
        private readonly Dictionary<NodeId, NodeFiles> _files = [];
        private readonly HashSet<NodeId> _repaired = [], _outvoted = [];
        private readonly SimulatedCluster _cluster;
        private int _frames = 900_000_000;

        public Tables(int size)
        {
            _cluster = new SimulatedCluster(size, user: this) { ExpectsAlarms = true };
            _cluster[1].EndElectionTimeout();
            _cluster.Run(TimeSpan.FromSeconds(3));
            for (var key = 0; key < Keys; key++)
                Write(key, TimeSpan.FromMilliseconds(100));
            for (var node = 1; node <= size; node++)
                Snapshot(node);
        }

        /// <summary>The nodes that any member has named as different, at any time.</summary>
        public string Outvoted => string.Join(',', _outvoted);

        public string Repaired => string.Join(',', _repaired);

        public bool AreEqual => _replicas.Values.Select(replica => replica.Engine.Disk.Rows.View
            .From(Row.Key(TableHead.Data)).Aggregate(default(RowSum), (sum, row) => sum + row.Sum))
            .Distinct().Count() == 1;

        public TableEngine Of(int node) => _replicas[_cluster[node].Id].Engine;

        public void Write(int key, TimeSpan pause)
        {
            _cluster.Ask(_cluster.Elect(), Frame(Bytes.WriteJson(new Put(key, _frames), typeof(Put), Purpose.Command)));
            _cluster.Run(pause + TimeSpan.FromMilliseconds(30));
            _outvoted.UnionWith(_cluster.All.SelectMany(node => node.State?.Comparison.Divergence?.Nodes ?? []));
        }

        public void Snapshot(int node, TimeSpan? crashAfter = null)
        {
            _cluster[node].TakeImage();
            _cluster.Run(crashAfter ?? TimeSpan.FromMilliseconds(50));
            if (crashAfter is null)
                return;
            _cluster[node].Crash();
            _cluster.Restart(_cluster[node]);
            _cluster.Run(TimeSpan.FromSeconds(1));
            if (_cluster[node].IsUp)
                Snapshot(node);                 // the crash may have prevented the first one
        }

        public IStateMachine Start(SimulatedNode node, RegisterMachine registers)
        {
            _files.TryAdd(node.Id, new());
            node.Disk.LosesState = () =>
            {
                _repaired.Add(node.Id);
                _files[node.Id].Clear();
            };
            var machine = new OpenTables(release =>
            {
                var items = release.Has<int, Item>();
                release.On((Put put) =>
                {
                    items.Set(put.Key, new(put.Key, $"{put.Text}".PadRight(4000)));
                    return true;
                });
            });
            return _replicas[node.Id] = new Replica(node, registers, machine, _files[node.Id], Frame);
        }

        public NodeSettings Adjust(SimulatedNode node, NodeSettings settings) =>
            settings with { SnapshotEveryEntries = 10_000, OnDivergence = DivergenceAction.Stop };

        public void Dispose()
        {
            foreach (var replica in _replicas.Values)
                replica.Dispose();
        }

        IStateMachine IUserMachine.Create() => throw new NotSupportedException();

        string? IUserMachine.Review(Exception? failure) => throw new NotSupportedException();

        bool IMachineOnFiles.FlipBit(SimulatedNode node, Random random) => throw new NotSupportedException();

        ReadOnlyMemory<byte> IUserMachine.Command(Random random) => throw new NotSupportedException();

        ReadOnlyMemory<byte> IUserMachine.Query(Random random) => throw new NotSupportedException();

        void IUserMachine.Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer) =>
            throw new NotSupportedException();

        private ClientCommand Frame(ReadOnlyMemory<byte> command) =>
            new(new RegisterCommand(++_frames, _frames, 0, _frames).ToBytes(command.Span));
    }

    private sealed class Replica(
        SimulatedNode node, RegisterMachine registers, RaftTableMachine machine, NodeFiles files,
        Func<ReadOnlyMemory<byte>, ClientCommand> frame) : WatchedTables(node, registers, machine, files, frame)
    {
        protected override bool HasSoundRows => false;

        protected override void Applied(CommandContext context, TableResult result) => Assert.Null(result.Failure);

        protected override void CheckQueries()
        {
        }
    }
}
