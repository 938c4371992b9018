using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Host.Store;
using Raft.Host.Store.Watches;
using Raft.Host.Users;
using Raft.Specs.Pure.Stores.KeyValue;
using Raft.Testing.Simulation;

namespace Raft.Specs.Tools.Simulation.Store;

/// <summary>
/// The state machine of the program in one run of the simulation. Each node has it on real files, with other settings
/// in each life. One more copy stays in memory and never restarts: each result, each response to a query and each image
/// of a node must be the same as its.
/// </summary>
internal sealed class SimulatedStore : IMachineOnFiles, IDisposable
{
    /// <summary>The queries of the clients. The reference answers each of them after each command.</summary>
    public static readonly ReadOnlyMemory<byte>[] Queries =
    [
        .. new KeyValueQuery[]
        {
            new KeyValueQuery.Get("a"), new KeyValueQuery.List("", 100, ""), new KeyValueQuery.Leases(),
            new KeyValueQuery.Range(new RangeRead(KeyRange.All)), new KeyValueQuery.LeaseTime(1, WithKeys: true),
            new KeyValueQuery.Range(new RangeRead(KeyRange.Prefix("b")) { Descending = true, Limit = 2 }),
        }.Select(query => (ReadOnlyMemory<byte>)KeyValueCodec.Encode(query)),
    ];

    private readonly int _seed;
    private readonly int _historyFrom;
    private readonly KeyValueMachine _keys = new() { LimitsOf = SmallLimits };
    private readonly HostMachine _reference;
    private readonly SortedList<long, State> _states = [];
    private readonly Dictionary<NodeId, NodeFiles> _files = [];
    private readonly List<StoreReplica> _replicas = [];

    private SimulatedStore(int seed, StoreCoverage coverage)
    {
        (_seed, _historyFrom, Coverage) = (seed, new Random(seed).Next(200), coverage);
        _reference = new HostMachine(_keys, new UserView(TimeProvider.System));
        _states[0] = Describe(default);
        Watchers = new SimulatedWatchers(seed, coverage);
    }

    /// <summary>Counts what has happened.</summary>
    public StoreCoverage Coverage { get; }

    /// <summary>The clients that watch the nodes.</summary>
    public SimulatedWatchers Watchers { get; }

    /// <summary>Changes the plan of a seed, so that it runs this state machine on slow links.</summary>
    public static SimulationPlan In(SimulationPlan plan, StoreCoverage? coverage = null)
    {
        var random = new Random(unchecked((plan.Seed * 211) + 13));
        return plan with
        {
            User = () => new SimulatedStore(plan.Seed, coverage ?? new StoreCoverage()),
            Kinds = (plan.Kinds & ~FaultKinds.OldFormat) | FaultKinds.Snapshots
                | (plan.Seed % 2 == 0 ? FaultKinds.Crash : FaultKinds.FlippedBit),
            Mix = plan.Mix with { BytesPerSecond = random.Next(2) == 0 ? 0 : 50_000 << random.Next(5) },
            Settings = plan.Settings with { SnapshotChunkBytes = plan.Settings.SnapshotChunkBytes * 8 },
        };
    }

    public IStateMachine Create() => throw new NotSupportedException("the state machine needs the files of its node");

    public IStateMachine Start(SimulatedNode node, RegisterMachine registers)
    {
        if (!_files.TryGetValue(node.Id, out var files))
            node.Disk.LosesState = (files = _files[node.Id] = new NodeFiles()).Clear;
        if (files.IsDamaged && node.Disk.HasLostEvents)
            Coverage.Count("a repair");
        var random = RandomOf(node);
        node.Disk.SmallBytes = 1 + random.Next(2000);
        var history = new HistoryLimits(random.Next(50), random.Next(5000));
        KeyValueMachine keys = null!;
        var watches = new WatchEngine((after, most) => keys.ReadChanges(after, most), 100, history.Bytes);
        keys = new KeyValueMachine(null, history) { LimitsOf = SmallLimits, Advanced = watches.Follow };
        _replicas.Add(new StoreReplica(node, registers, keys, watches, files, this));
        return _replicas[^1];
    }

    public bool FlipBit(SimulatedNode node, Random random) => _files[node.Id].FlipBit(random);

    public NodeSettings Adjust(SimulatedNode node, NodeSettings settings)
    {
        var random = RandomOf(node);
        return settings with
        {
            StateMemoryBytes = random.Next(3) switch { 0 => 0, 1 => random.Next(5000), _ => 1 << 20 },
            MaxStateBytes = random.Next(4) == 0 ? 2000 + random.Next(3000) : long.MaxValue,
            SnapshotEveryEntries = 10 + random.Next(60),
            SnapshotEveryBytes = random.Next(2) == 0 ? 1500 + random.Next(6000) : long.MaxValue / 4,
            LeastWaitingBytes = 0,
            ScrubInterval = TimeSpan.FromSeconds(random.Next(4)),
            RetainEntries = random.Next(20),
            TransferLogBytes = random.Next(20_000),
            ArchiveShare = random.Next(3) / 2.0,
            ArchivePartBytes = 200 + random.Next(600),
            Plan = random.Next(2) == 0 ? new Raft.Actors.Memory.MemoryPlan(30_000 + random.Next(60_000)) : null,
        };
    }

    public ReadOnlyMemory<byte> Command(Random random) =>
        new HostCommands(random, _states.Count < _historyFrom ? 1 : StoreLimits.SinceLevel, _keys.Revision).Next();

    public ReadOnlyMemory<byte> Query(Random random) => Queries[random.Next(Queries.Length)];

    public void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer)
    {
        var expected = At(index).Answers[Array.FindIndex(Queries, known => known.Span.SequenceEqual(query.Span))];
        if (!WithoutClock(expected).Span.SequenceEqual(WithoutClock(answer).Span))
            throw new CheckFailed(
                $"a read at {index} returned {KeyValueCodec.DecodeAnswer(answer)}, and not the bytes of "
                + $"{KeyValueCodec.DecodeAnswer(expected)}");
    }

    /// <summary>Checks the result of a command. The first node that applies it gives it to the reference.</summary>
    public void Applied(NodeId node, CommandContext at, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
    {
        if (at.Index > _states.Keys[^1])
        {
            _states[at.Index] = Describe(_reference.Apply(at, command));
            Watchers.Record(_keys, at.Index);
            Coverage.Count(command, result);
        }

        if (!_states[at.Index].Result.Span.SequenceEqual(result.Span))
            throw new CheckFailed($"{node} has another result of command {at.Index} than a node that never restarts");
    }

    /// <summary>Checks an image that a node has of the state at an index.</summary>
    public void CheckImage(NodeId node, string what, long index, byte[] image)
    {
        if (!At(index).Image.AsSpan().SequenceEqual(image))
            throw new CheckFailed($"{what} of {node} at {index} differs from the image of a node that never restarts");
    }

    public string? Review(Exception? failure)
    {
        try
        {
            foreach (var replica in _replicas.Where(replica => failure is null && replica.IsOpen))
                replica.CheckLast();
            return null;
        }
        finally
        {
            Dispose();
        }
    }

    /// <summary>Closes and deletes all files.</summary>
    public void Dispose()
    {
        _replicas.ForEach(replica => replica.Dispose());
        _reference.Dispose();
        _keys.Dispose();
    }

    /// <summary>Images lack the time of the last command, so a restored node tells an earlier one.</summary>
    private static ReadOnlyMemory<byte> WithoutClock(ReadOnlyMemory<byte> answer) =>
        KeyValueCodec.DecodeAnswer(answer) is not KeyValueAnswer.LeaseTime time ? answer
        : time.Lease.LeftMs > time.Lease.TimeToLiveMs ? throw new CheckFailed($"{time.Lease} has more than its TTL")
        : KeyValueCodec.Encode(time with { ClockMs = 0, Lease = time.Lease with { LeftMs = 0 } });

    /// <summary>Limits that transactions of a few small keys reach.</summary>
    private static StoreLimits SmallLimits(int level) => StoreLimits.Of(level) with
    {
        HistoryBytes = 4000,
        VisitedKeys = Budget.KeysOfACount * 2,
        LoadedBytes = 500,
        ChangedBytes = 700,
        ResultBytes = 400,
        Leases = 3,
    };

    private Random RandomOf(SimulatedNode node) =>
        new(unchecked((((_seed * 31) + node.Ordinal) * 1009) + ((int)node.Crashes * 7919)));

    private State At(long index)
    {
        var at = _states.Count - 1;
        while (_states.Keys[at] > index)
            at--;
        return _states.Values[at];
    }

    private State Describe(ReadOnlyMemory<byte> result) =>
        new(result, DurableStore.BytesOf(_reference.Capture()), [.. Queries.Select(_reference.Query)]);

    /// <summary>The reference after a command.</summary>
    private sealed record State(ReadOnlyMemory<byte> Result, byte[] Image, ReadOnlyMemory<byte>[] Answers);
}
