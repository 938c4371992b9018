using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Protocol;

/// <summary>
/// Random values for the fields of <see cref="RandomValues"/>, with a preference for the extreme ones.
/// </summary>
internal abstract class SampleParts(int seed)
{
    protected Random Random { get; } = new(seed);

    protected bool Coin() => Random.Next(2) == 0;

    protected T OneOf<T>()
        where T : struct, Enum
    {
        var values = Enum.GetValues<T>();
        return values[Random.Next(values.Length)];
    }

    protected long Number() => Random.Next(6) switch
    {
        0 => 0,
        1 => Random.Next(1, 128),
        2 => Random.Next(),
        3 => Random.NextInt64(),
        4 => -Random.NextInt64(),
        _ => Coin() ? long.MaxValue : long.MinValue,
    };

    protected string Text() => Random.Next(4) switch
    {
        0 => "",
        1 => "the cluster's name, überall 集群 🗳",
        2 => new string('x', Random.Next(1, 300)),
        _ => "kv-" + Random.Next(),
    };

    protected string? TraceParent() => Coin() ? $"00-{Random.NextInt64():x32}-{Random.NextInt64():x16}-01" : null;

    protected NodeId Node() => new("node-" + Random.Next(1, 10));

    protected NodeId? NodeOrNull() => Coin() ? Node() : null;

    protected ReadOnlyMemory<byte> Bytes()
    {
        var length = Random.Next(4) switch { 0 => 0, 1 => Random.Next(1, 10), 2 => 128, _ => Random.Next(3000) };
        var bytes = new byte[length];
        Random.NextBytes(bytes);
        return bytes;
    }

    protected ClusterConfiguration Configuration()
    {
        var names = Enumerable.Range(1, Random.Next(8)).Select(i => new NodeId($"node-{i}")).ToList();
        if (names.Count == 0)
            return ClusterConfiguration.Empty;
        return ClusterConfiguration.Create(
            names.Select(
                name => new Member(
                    name, $"10.0.0.{Random.Next(255)}:{Random.Next(65536)}", Random.Next(101), Number())
                {
                    Levels = new(Random.Next(3), Random.Next(2)),
                }),
            names.Take(Random.Next(1, names.Count + 1)),
            Coin() ? names.Skip(Random.Next(names.Count)) : null,
            Coin() ? names.Where(_ => Coin()) : null,
            names.Where(_ => Random.Next(8) == 0))
            .At(new(Random.Next(3), Random.Next(2)))
            .From(new(Number(), Number()) { Jump = Number() }, Random.Next(6)).WithHold(Coin());
    }

    protected SnapshotHeader Header() =>
        new(Number(), Number(), Number(), Configuration(), Number(), (uint)Random.NextInt64(uint.MaxValue))
        {
            LastChange = Number(),
        };

    protected NodeBootstrapped Bootstrap() => new(Text(), Node(), Number(), Configuration());

    protected List<LogEntry> Entries()
    {
        var first = Random.NextInt64(1, 1L << 40);
        return [.. Enumerable.Range(0, Random.Next(6)).Select(i => Entry(first + i))];
    }

    protected LogEntry Entry(long index)
    {
        var kind = OneOf<EntryKind>();
        return new LogEntry
        {
            Index = index,
            Term = Number(),
            Kind = kind,
            ClockMs = Number(),
            Session = Number(),
            Sequence = Number(),
            Acknowledged = Number(),
            Payload = kind == EntryKind.Command ? Bytes() : default,
            Configuration = kind is EntryKind.Configuration or >= EntryKind.Level ? Configuration() : null,
        };
    }

    protected ulong? Hash() => Coin() ? (ulong)Number() : null;

    protected HashReport[]? Reports() => Coin() ? null :
    [
        .. Enumerable.Range(0, Random.Next(1, 3)).Select(_ => new HashReport(
            Node(), Number(), Random.Next(9), Coin(),
            [.. Enumerable.Range(0, Random.Next(3)).Select(_ => new Checkpoint(Number(), Hash(), Hash()))])
        {
            DivergedAt = Number(),
            IsCopy = Coin(),
            ReplayGeneration = Random.Next(3),
            HashKind = Random.Next(3),
            IsSuspect = Coin(),
        }),
    ];

    protected JoinedHistory? Joined() => Coin() ? new JoinedHistory(Number(), Number()) : null;

    protected HostEntry Host() => new(Node(), Text())
    {
        Version = Number(),
        Zone = Text(),
        Replicas = Random.Next(10),
        Disk = Number(),
        Levels = new(Random.Next(), Random.Next(3)),
        Classes = Coin() ? [0, 1002] : null,
        IsRefused = Coin(),
        RemovalVersion = Number(),
        RemovedDisk = Coin() ? Number() : null,
        MayReturn = Coin(),
    };

    protected ShardEntry Shard() =>
        new(Random.Next(), Number(), Number(), Configuration()) { Term = Number(), Index = Number() };

    protected ReplicaReport Replica() =>
        new(Random.Next(), (ReplicaTraits)Random.Next(128), Number(), Coin() ? Number() : null, Number())
        {
            Lead = Coin() ? null : new(Number(), Coin(), Number(), Number())
            {
                IsFull = Coin(),
                Unwell = [Node(), Node()],
                Silent = [Node()],
                Emptied = [Node()],
            },
        };

    protected NodeStatus Status() => new()
    {
        Node = Node(),
        Role = OneOf<NodeRole>(),
        Term = Number(),
        Leader = NodeOrNull(),
        VotedFor = NodeOrNull(),
        CommitIndex = Number(),
        AppliedIndex = Number(),
        LastIndex = Number(),
        SnapshotIndex = Number(),
        AnnouncedCommit = Coin() ? Number() : null,
        StateBytes = Coin() ? Number() : null,
        MaxStateBytes = Coin() ? Number() : null,
        Commands = Number(),
        CommandMicroseconds = Number(),
        AwaitsRepair = Coin(),
        IsCutOff = Coin(),
        Blockers = (Blockers)Random.Next(1 << 14),
        Veto = Random.Next(8) == 0 ? null : "other data",
        Founding = Random.Next(8) == 0 ? null : new(OneOf<FoundingStage>(), Number(), "shop", Coin()),
        Symptoms = Coin() ? [] : [new(OneOf<ProblemCode>(), NodeOrNull(), "Bad.") { Detail = "why", Advice = "Go." }],
        ListedAddress = Coin() ? null : "host:1",
        Referral = Random.Next(8) == 0 ? null : Configuration(),
        Backups = Random.Next(8) == 0 ? null : new(Coin(), Coin(), Number(), Number()),
        AreMembersCommitted = Coin() || Coin(),
        History = Coin() ? $"{Number():x16}" : null,
        OtherHistories = Coin() ? [Node(), Node()] : null,
        Divergence = Coin() ? new Divergence(Number(), [Node(), Node()], Coin(), Coin()) : null,
        Configuration = Configuration(),
        Peers = [.. Enumerable.Range(0, Random.Next(5)).Select(_ => new PeerStatus(
            Node(), Text(), Coin() ? "voter" : "learner", Coin() ? Number() : null, Coin() ? Number() : null))],
    };
}
