namespace Raft.Actors.Protocol;

/// <summary>
/// A host of a placed set, as all hosts store it. Only the host changes its description, and only an operator changes
/// its removal. Each has its own version, so that neither undoes the other.
/// </summary>
/// <param name="Node">Its name.</param>
/// <param name="Address">Its address, as <c>host:port</c>.</param>
internal sealed record HostEntry(NodeId Node, string Address)
{
    /// <summary>The version of the description. It is 0 for a member of a shard that has never reported.</summary>
    public long Version { get; init; }

    /// <summary>Its zone, or an empty text.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Its <c>raft.autopilot.replicas</c>.</summary>
    public int Replicas { get; init; }

    /// <summary>A random number that identifies its data folder.</summary>
    public long Disk { get; init; }

    /// <summary>The feature levels of its release.</summary>
    public FeatureLevel Levels { get; init; }

    /// <summary>See <see cref="PeerEnvelope.Classes"/>.</summary>
    public IReadOnlyList<int>? Classes { get; init; }

    /// <summary>Whether it has stopped because its release would change the past. It waits for a rollback.</summary>
    public bool IsRefused { get; init; }

    public long RemovalVersion { get; init; }

    /// <summary>
    /// The <see cref="Disk"/> that an operator has removed, or null. With another one it is a new host.
    /// </summary>
    public long? RemovedDisk { get; init; }

    /// <summary>
    /// Whether a restore or a recovery has given it up. It then takes itself back when it runs again.
    /// </summary>
    public bool MayReturn { get; init; }

    /// <summary>Whether it gets no replicas: it is drained while it runs, and given up while it is silent.</summary>
    public bool IsRemoved() => RemovedDisk == Disk;
}

/// <summary>The history of a shard and its members, as its leader has reported them last.</summary>
/// <param name="Shard">The shard's position, from 0.</param>
/// <param name="Rank">Orders the histories of the shard. Only the one with the highest rank may serve.</param>
/// <param name="History">The identity of the history, or 0 if an operator has given up the shard's data.</param>
/// <param name="Members">The latest members in the leader's log, committed or not. They have the epoch.</param>
internal sealed record ShardEntry(int Shard, long Rank, long History, ClusterConfiguration Members)
{
    /// <summary>The leader's term.</summary>
    public long Term { get; init; }

    /// <summary>The index of the log entry with these members.</summary>
    public long Index { get; init; }
}

/// <summary>What a host stores about its placed set. It has its own persistence id, and is in no ledger.</summary>
/// <param name="Disk">This host's <see cref="HostEntry.Disk"/>.</param>
/// <param name="Hosts">All hosts, including this one.</param>
/// <param name="Entries">All shards that have ever had a leader.</param>
internal sealed record PlacementStored(long Disk, IReadOnlyList<HostEntry> Hosts, IReadOnlyList<ShardEntry> Entries)
    : RaftEvent
{
    /// <summary>
    /// Whether a restore or a recovery with <c>--alone</c> has written it. It then knows nothing of the set, and the
    /// first record of the running host replaces it.
    /// </summary>
    public bool IsAlone { get; init; }

    /// <summary>Whether the host has started empty, and has not been ready since.</summary>
    public bool AwaitsRebuild { get; init; }
}

/// <summary>Sets <see cref="NodeBootstrapped.IsPlaced"/> for a disk from before its set was placed.</summary>
internal sealed record ReplicaPlaced : RaftEvent;

/// <summary>What a host tells all other hosts of its placed set, at each interval.</summary>
/// <param name="ClusterId">The id of its cluster.</param>
/// <param name="ShardCount">Its number of shards.</param>
/// <param name="From">Its name.</param>
/// <param name="Life">A random number of its process.</param>
/// <param name="Sequence">Counts the reports of that process.</param>
internal sealed record HostReport(string ClusterId, int ShardCount, NodeId From, long Life, long Sequence)
{
    /// <summary>Whether all hosts have had the setting, so that replicas may have moved.</summary>
    public bool IsSetPlaced { get; init; }

    /// <summary>Whether it has run for long enough to get replicas.</summary>
    public bool IsSteady { get; init; }

    /// <summary>The memory that new replicas may take.</summary>
    public long MemoryRoom { get; init; }

    /// <summary>The memory beyond that room, which only a restored or recovered shard may take.</summary>
    internal long MemoryReserve { get; init; }

    /// <summary>The disk space that new replicas may take.</summary>
    public long DiskRoom { get; init; }

    /// <summary>All hosts that it has stored.</summary>
    public IReadOnlyList<HostEntry> Hosts { get; init; } = [];

    /// <summary>The hosts whose reports arrive.</summary>
    public IReadOnlyList<NodeId> Heard { get; init; } = [];

    /// <summary>The hosts of which it has had no sign for <c>raft.autopilot.dead-server</c>.</summary>
    public IReadOnlyList<NodeId> Dead { get; init; } = [];

    /// <summary>The shards that it leads, and those of which another host may know too little.</summary>
    public IReadOnlyList<ShardEntry> Entries { get; init; } = [];

    /// <summary>Its replicas. For any other shard it has a running node with an empty disk.</summary>
    public IReadOnlyList<ReplicaReport> Replicas { get; init; } = [];
}

/// <summary>The facts about a replica that its host reports.</summary>
[Flags]
internal enum ReplicaTraits
{
    None = 0,

    /// <summary>Its node has no role yet.</summary>
    Starting = 1 << 0,

    Stopped = 1 << 1,

    /// <summary>Its log has entries or a snapshot.</summary>
    HasData = 1 << 2,

    HasLeader = 1 << 3,

    /// <summary>It was restored or recovered, and too few members have joined.</summary>
    AwaitsVoters = 1 << 4,

    /// <summary>It has not finished comparing its replay with its past.</summary>
    Unverified = 1 << 5,

    /// <summary>It knows of a replay, a release or a state that differs.</summary>
    Differs = 1 << 6,

    /// <summary>It was restored or recovered, and awaits voters or is the only one.</summary>
    Unjoined = 1 << 7,

    /// <summary>Its leader knows this member with another disk, so it counts for nothing until it is rebuilt.</summary>
    OtherDisk = 1 << 8,

    /// <summary>Its own replay differs from its past.</summary>
    ChangedPast = 1 << 9,

    /// <summary>It has no snapshot since the last activation, so a copy of it still needs an earlier class.</summary>
    EarlierClass = 1 << 10,

    /// <summary>It has stopped, and its release may be the cause: see <see cref="StopCauses.BlamesRelease"/>.</summary>
    Failed = 1 << 11,

    /// <summary>It runs, and has not applied its log since its start.</summary>
    NotReplayed = 1 << 12,

    /// <summary>Its journal has lost entries, and it elects nobody until another voter has them or answers.</summary>
    LacksEntries = 1 << 13,
}

/// <summary>A replica in a <see cref="HostReport"/>.</summary>
/// <param name="Shard">The shard's position, from 0.</param>
/// <param name="Traits">What is the case with it.</param>
/// <param name="History">The identity of its history, or 0 if that is not known.</param>
/// <param name="Epoch">The epoch of its data, or null if it has none.</param>
/// <param name="Start">The position at which a restore or a recovery began its history, or 0.</param>
internal sealed record ReplicaReport(int Shard, ReplicaTraits Traits, long History, long? Epoch, long Start)
{
    /// <summary>What it knows as the leader, or null.</summary>
    public LeaderReport? Lead { get; init; }

    /// <summary>Why it has failed, or an empty text. It may quote the state. Only the first few have one.</summary>
    internal string Failure { get; init; } = "";

    public bool Has(ReplicaTraits any) => (Traits & any) != 0;

    /// <summary>Whether nothing tells it from the history of an entry.</summary>
    public bool IsOf(ShardEntry entry) =>
        (History == 0 || History == entry.History) && (Epoch ?? entry.Members.Epoch) == entry.Members.Epoch;
}

/// <summary>What the leader of a shard knows, apart from its <see cref="ShardEntry"/>.</summary>
/// <param name="Term">Its term.</param>
/// <param name="IsCommitted">Whether its latest members are committed.</param>
/// <param name="MemoryBytes">The memory that another replica would need.</param>
/// <param name="DiskBytes">The disk space that another replica would need.</param>
internal sealed record LeaderReport(long Term, bool IsCommitted, long MemoryBytes, long DiskBytes)
{
    /// <summary>Whether it refuses writes because the state is full.</summary>
    public bool IsFull { get; init; }

    /// <summary>The members that are silent, behind, too old, or have another disk or history.</summary>
    public IReadOnlyList<NodeId> Unwell { get; init; } = [];

    /// <summary>Those of them that have not answered for longer than a restart takes.</summary>
    public IReadOnlyList<NodeId> Silent { get; init; } = [];

    /// <summary>Those of them that have lost their disk.</summary>
    public IReadOnlyList<NodeId> Emptied { get; init; } = [];
}

/// <summary>Asks a host of a placed set for a part of a shard's backup. The first request makes it take one.</summary>
/// <param name="ClusterId">The id of the cluster.</param>
/// <param name="Shard">The shard's position, from 0.</param>
/// <param name="Id">A random number that tells the backups apart.</param>
/// <param name="Offset">The position of the part in the image.</param>
internal sealed record FetchBackup(string ClusterId, int Shard, long Id, long Offset)
{
    /// <summary>Whether the replica may be behind, because the shard has no leader.</summary>
    public bool MayBeStale { get; init; }
}

/// <summary>
/// The answer to <see cref="FetchBackup"/>. With neither a record nor a problem, it is still being taken.
/// </summary>
/// <param name="Record">What the backup covers, or null.</param>
/// <param name="Data">The bytes from the offset on, or the first of them.</param>
/// <param name="Problem">Why there is no backup, or an empty text.</param>
internal sealed record BackupPart(LedgerSnapshot? Record, ReadOnlyMemory<byte> Data, string Problem = "");
