using Akka.Configuration;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Memory;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Security;

namespace Raft.Actors;

/// <summary>The checked settings of a node. <c>reference.conf</c> explains them.</summary>
public sealed record RaftSettings : NodeSettings
{
    /// <summary>The secret of the cluster's nodes and clients, or null if there is none.</summary>
    public ClusterSecret? Secret { get; init; }

    /// <summary>The time limit for a command or a query that is sent to the group as an actor.</summary>
    public TimeSpan AskTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Stores the backups of <c>raft.backup.every</c> in place of a folder, or null. In a host, register it as a
    /// service instead.
    /// </summary>
    public IRaftBackupTarget? BackupTarget { get; init; }

    /// <summary>The schedule for backups.</summary>
    internal BackupSettings Backups { get; init; }

    /// <summary>Whether <c>raft.founders</c> is left to <see cref="FoundersRule"/>.</summary>
    internal bool HasAutoFounders { get; init; }

    /// <summary>The number of hosts that hold each shard of a set, or 0 without placement.</summary>
    internal int Replicas { get; init; }

    /// <summary>The memory that all groups of the process share.</summary>
    internal MemoryAmount Memory { get; init; } = new(MemoryPlans.HeapBytes);

    /// <summary>Warnings about valid settings, a sentence each. The node logs them when it starts.</summary>
    internal IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>
    /// The default settings of the library, and its settings of Akka.Remote. The actor system of a group with other
    /// nodes needs them as the fallback of its configuration when it starts.
    /// </summary>
    public static Config DefaultConfig() => SettingsReader.Defaults().WithFallback(SettingsReader.RemoteDefaults());

    /// <summary>Reads the settings below <c>raft</c>. The configuration must include the defaults.</summary>
    /// <param name="raft">The configuration below <c>raft</c>.</param>
    /// <exception cref="RaftConfigException">A setting is not valid.</exception>
    public static RaftSettings Create(Config raft) => Create(raft, raft);

    /// <summary>Reads the settings with the members of another configuration, because HOCON would merge them.</summary>
    internal static RaftSettings Create(Config raft, Config withMembers)
    {
        RemovedSettings.Check(raft);
        var read = new SettingsReader(raft, "raft");
        var node = new NodeId(read.Text("node"));
        if (!NodeId.IsValid(node.Value))
            throw read.Bad("node", $"a node's name has {MemberRules.NameRule}");
        var members = ReadMembers(withMembers);
        if (members.Count > 0 && members.All(m => m.Node != node))
            throw read.Bad(
                "node", $"it is not one of raft.members, which are {string.Join(", ", members.Select(m => m.Node))}");
        var listed = members.Count == 0 ? ClusterConfiguration.Empty : ClusterConfiguration.Of(members);
        var joins = members.Count == 0 || read.Switch("join");
        var replicas = read.Count("autopilot.replicas", 0, 9);
        if (replicas > 0 && replicas % 2 == 0)
            throw read.Bad(
                "autopilot.replicas",
                "it must be odd: an even number tolerates no more failures than one replica less");
        return new RaftSettings
        {
            Node = node,
            ClusterId = read.Text("cluster-id"),
            InitialConfiguration = joins ? ClusterConfiguration.Empty : listed,
            MembersToJoin = joins ? listed : ClusterConfiguration.Empty,
            HasAutopilot = read.Switch("autopilot.enabled"),
            Replicas = replicas,
            IgnoresOtherData = read.Switch("ignore-other-data"),
            HasAutoFounders = read.IsAuto("founders"),
            Secret = ClusterSecret.Create(raft),
            Consensus = ReadConsensus(read),
            JournalPluginId = read.Text("journal-plugin"),
            SnapshotPluginId = read.Text("snapshot-plugin"),
            JournalDeadline = read.Span("journal-deadline", TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(10)),
            SnapshotDeadline = read.Span("snapshot.deadline", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1)),
            ScrubInterval = read.Span("scrub-interval", TimeSpan.Zero, TimeSpan.FromDays(30)),
            MaxStateBytes = read.Size("max-state-size", 1, 64L << 40),
            FixedStateMemoryBytes = read.SizeOrAuto("state-memory", 1, 64L << 40),
            Memory = MemoryPlans.AmountOf(read),
            CompareInterval = read.Span("compare-interval", TimeSpan.Zero, TimeSpan.FromSeconds(3)),
            OnDivergence = read.OneOf<DivergenceAction>("on-divergence"),
            OnReplayChange = read.OneOf<ReplayChangeAction>("replay.on-change"),
            ReplayGeneration = read.Count("replay.generation", 0, int.MaxValue),
            SnapshotEveryEntries = read.Count("snapshot.every-entries", 1, int.MaxValue),
            SnapshotEveryBytes = read.Size("snapshot.every-size", 1, 64L << 30),
            RetainEntries = read.Count("snapshot.retain-entries", 0, 10_000_000),
            RetainBytes = read.Size("snapshot.retain-size", 0, 64L << 30),
            TransferLogBytes = read.Size("snapshot.transfer-log-size", 0, 64L << 30),
            ArchiveShare = read.Share("snapshot.archive-share", 0, 1),
            SessionIdleLimit = read.Span("session-idle-limit", TimeSpan.FromSeconds(1), TimeSpan.FromDays(365)),
            AskTimeout = read.Span("ask-timeout", TimeSpan.FromMilliseconds(10), TimeSpan.FromDays(1)),
            Backups = BackupSettings.Create(read, raft.GetString("backup.folder", "")),
            Warnings = read.Warnings,
        };
    }

    /// <summary>
    /// Checks that all messages of a node fit into the transport's frame. Akka.Remote drops a larger message, so a
    /// follower would never get it.
    /// </summary>
    /// <param name="frameBytes">The transport's <c>maximum-frame-size</c>.</param>
    /// <exception cref="RaftConfigException">A message can be too large.</exception>
    internal void CheckFrame(long frameBytes)
    {
        var sizes = new (string Key, int Bytes)[]
        {
            ("raft.max-command-size", Consensus.MaxCommandBytes),
            ("raft.batch.max-size", Consensus.MaxBatchBytes),
            ("raft.snapshot.chunk-size", Consensus.SnapshotChunkBytes),
        };
        foreach (var (key, bytes) in sizes)
        {
            if (bytes + RaftCodec.FrameOverheadBytes <= frameBytes)
                continue;
            throw new RaftConfigException(
                key,
                $"{bytes} bytes",
                $"with {RaftCodec.FrameOverheadBytes} bytes around it, "
                    + $"it must fit into akka.remote.dot-netty.tcp.maximum-frame-size, which is {frameBytes}");
        }
    }

    private static ConsensusSettings ReadConsensus(SettingsReader read)
    {
        var least = TimeSpan.FromMilliseconds(1);
        var most = TimeSpan.FromMinutes(10);
        var settings = new ConsensusSettings
        {
            HeartbeatInterval = read.Span("heartbeat-interval", least, most),
            IdlePause = read.Span("idle-pause", TimeSpan.Zero, most),
            ElectionTimeoutMin = read.Span("election-timeout.min", least, most),
            ElectionTimeoutMax = read.Span("election-timeout.max", least, most),
            Founders = read.IsAuto("founders") ? Founders.None : read.OneOf<Founders>("founders"),
            PreVote = read.Switch("pre-vote"),
            CheckQuorum = read.Switch("check-quorum"),
            LeaseReads = read.Switch("lease-reads"),
            MaxClockDrift = read.Share("max-clock-drift", 0, 0.5),
            MaxCommandBytes = (int)read.Size("max-command-size", 1, 16 << 20),
            MaxBatchEntries = read.Count("batch.max-entries", 1, 100_000),
            MaxBatchBytes = (int)read.Size("batch.max-size", 1, 64 << 20),
            FixedUncommittedBatches = read.IsAuto("batch.max-uncommitted")
                ? null
                : read.Count("batch.max-uncommitted", 1, 1024),
            MaxPendingProposals = read.Count("pending.max-commands", 1, 1_000_000),
            MaxPendingBytes = read.Size("pending.max-size", 1, 4L << 30),
            MaxPendingReads = read.Count("pending.max-reads", 1, 1_000_000),
            WindowMessages = read.Count("window.max-messages", 1, 10_000),
            WindowBytes = read.Size("window.max-size", 1, 1L << 30),
            SnapshotChunkBytes = (int)read.Size("snapshot.chunk-size", 1, 16 << 20),
        };
        if (settings.HeartbeatInterval * 2 > settings.ElectionTimeoutMin)
            throw read.Bad("heartbeat-interval", "it must be at most half of raft.election-timeout.min, which "
                + $"is {settings.ElectionTimeoutMin.TotalMilliseconds:0}ms, or a lost heartbeat costs an election");
        if (settings.MaxPendingBytes < settings.MaxCommandBytes)
            throw read.Bad("pending.max-size", "it must be at least raft.max-command-size, "
                + $"which is {settings.MaxCommandBytes} bytes, or such a command is always refused");
        if (settings.ElectionTimeoutMax <= settings.ElectionTimeoutMin)
            throw read.Bad("election-timeout.max", "it must be above raft.election-timeout.min, which "
                + $"is {settings.ElectionTimeoutMin.TotalMilliseconds:0}ms, or "
                + "all nodes start their elections at the same time");
        return settings;
    }

    private static List<Member> ReadMembers(Config raft)
    {
        var members = new List<Member>();
        if (!raft.HasPath("members"))
            return members;
        foreach (var (name, value) in raft.GetConfig("members").Root.GetObject().Items)
        {
            var member = new Member(new NodeId(name), value.GetString());
            if (MemberRules.FindProblem([member]) is { } problem)
                throw new RaftConfigException($"raft.members.{name}", $"\"{member.Address}\"", problem);
            if (members.Find(other => other.Place == member.Place) is { } same)
                throw new RaftConfigException(
                    $"raft.members.{name}", $"\"{member.Address}\"", $"is also the address of {same.Node}");
            members.Add(member);
        }

        return members;
    }
}
