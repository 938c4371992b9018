using System.ComponentModel;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The settings of a node. <c>reference.conf</c> gives the reason for each default.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public record NodeSettings
{
    /// <summary>The node's name.</summary>
    public required NodeId Node { get; init; }

    /// <summary>The cluster's id. A node ignores messages from another cluster.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The first members of a new cluster; empty for a node that joins an existing one.</summary>
    public required ClusterConfiguration InitialConfiguration { get; init; }

    /// <summary>The members in the settings of a node that joins an existing cluster.</summary>
    internal ClusterConfiguration MembersToJoin { get; init; } = ClusterConfiguration.Empty;

    /// <summary>The members in the settings, with or without <c>raft.join</c>.</summary>
    internal ClusterConfiguration ListedMembers =>
        InitialConfiguration.Members.IsEmpty ? MembersToJoin : InitialConfiguration;

    /// <summary>Whether autopilot manages the members. The settings then need to list only this node.</summary>
    internal bool HasAutopilot { get; init; }

    /// <summary>Whether an empty node takes part in a founding despite an <see cref="EmptyNodeCheck"/>.</summary>
    internal bool IgnoresOtherData { get; init; }

    /// <summary>The group's place if it is a shard, or null.</summary>
    internal ShardPlace? Shard { get; init; }

    /// <summary>How requests find that shard, or null if only its clients know.</summary>
    internal ShardKeys? Keys { get; init; }

    /// <summary>For a shard of a placed set: returns what its host knows. Otherwise null.</summary>
    internal Func<ShardLocation>? Location { get; init; }

    /// <summary>The feature level of the library. The simulation lowers it for a node of an earlier version.</summary>
    internal int LibraryLevel { get; init; } = FeatureLevel.KnownLibrary;

    /// <summary>The settings of the consensus.</summary>
    public ConsensusSettings Consensus { get; init; } = new();

    /// <summary>The time limit for a write to the journal. After it the node stops.</summary>
    public TimeSpan JournalDeadline { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time limit for the snapshot store to save a snapshot. After it the node stops.</summary>
    public TimeSpan SnapshotDeadline { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The interval at which the node saves the journal's high-water mark, which shows whether the journal lost events.
    /// </summary>
    public TimeSpan MarkInterval { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>How long queries may run before the node's other work gets its turn.</summary>
    internal TimeSpan ReadBudget { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>The time without a command after which a client session ends, by the cluster's clock.</summary>
    public TimeSpan SessionIdleLimit { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// The size limit of the state in bytes, as the state machine reports it. Above this limit a leader accepts only
    /// commands that do not make the state larger.
    /// </summary>
    public long MaxStateBytes { get; init; } = long.MaxValue;

    /// <summary>
    /// The most memory for the state in bytes. A larger state moves to disk, if the state machine supports that. The
    /// default is smaller in a process with little memory or many groups.
    /// </summary>
    public long StateMemoryBytes
    {
        get => FixedStateMemoryBytes ?? 256L << 20;
        init => FixedStateMemoryBytes = value;
    }

    /// <summary>
    /// The value that was set for <see cref="StateMemoryBytes"/>, or null if the memory plan decides.
    /// </summary>
    internal long? FixedStateMemoryBytes { get; init; }

    /// <summary>The memory plan of the process, or null for no limit.</summary>
    internal Memory.MemoryPlan? Plan { get; init; }

    /// <summary>The interval at which the members compare their hashes; zero for no comparison.</summary>
    public TimeSpan CompareInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>What this node does if it differs from a majority of the voters.</summary>
    public DivergenceAction OnDivergence { get; init; }

    /// <summary>What this node does if replaying its log gives other results than it had before.</summary>
    public ReplayChangeAction OnReplayChange { get; init; }

    /// <summary>Results are compared only within one generation, so a release accepts a change by raising it.</summary>
    public int ReplayGeneration { get; init; }

    /// <summary>Whether the host's environment is Development, where advice may include deleting the data.</summary>
    internal bool IsDevelopment { get; init; }

    /// <summary>A snapshot is due after this many applied entries.</summary>
    public long SnapshotEveryEntries { get; init; } = 50_000;

    /// <summary>A snapshot is due after this many bytes of applied entries.</summary>
    public long SnapshotEveryBytes { get; init; } = 64L << 20;

    /// <summary>
    /// The most entries before a snapshot that stay in memory, for followers that are a little behind.
    /// </summary>
    public int RetainEntries { get; init; } = 10_000;

    /// <summary>The most bytes of the entries that stay in memory before a snapshot.</summary>
    public long RetainBytes { get; init; } = 64L << 20;

    /// <summary>
    /// The most bytes of entries after a snapshot that stay in memory during its transfer to a follower, because the
    /// follower needs them next. Above this limit the follower needs another snapshot afterwards.
    /// </summary>
    public long TransferLogBytes { get; init; } = 256L << 20;

    /// <summary>How much of the log before the latest snapshot stays on the disk, as a share of the state.</summary>
    internal double ArchiveShare { get; init; } = 0.34;

    /// <summary>The size of a file of that archive. A smaller archive is not worth its files.</summary>
    internal int ArchivePartBytes { get; init; } = 1 << 20;

    /// <summary>Whether a log backup will ask for the entries, so that the archive keeps them from the start.</summary>
    internal bool HasLogBackup { get; init; }

    /// <summary>The most that the archive keeps for a log backup. A wrong bulk change must fit.</summary>
    internal long LogBackupBytes { get; init; } = 4L << 30;

    /// <summary>The time between two passes that verify the snapshot and the state on the disk, or zero.</summary>
    internal TimeSpan ScrubInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// The lowest threshold for back-pressure on a state that is kept on disk. Up to this many bytes of changes may
    /// wait in memory for a snapshot, however small the snapshot interval is.
    /// </summary>
    internal long LeastWaitingBytes { get; init; } = 128 << 20;

    /// <summary>The path of the settings of the journal plug-in.</summary>
    public string JournalPluginId { get; init; } = "raft.journal";

    /// <summary>The path of the settings of the snapshot plug-in.</summary>
    public string SnapshotPluginId { get; init; } = "raft.snapshots";
}
