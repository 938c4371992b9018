using Raft.Actors.Consensus;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Decides after which entries a node takes a snapshot, and which entries stay in memory.</summary>
internal sealed class SnapshotPace(INodeState node)
{
    /// <summary>
    /// A node postpones snapshots while it is behind its leader by four times this many entries, or by four snapshot
    /// intervals if that is more.
    /// </summary>
    private const long NearEnd = 10_000;

    private SnapshotTurn _turn;
    private (NodeSettings? Settings, ClusterConfiguration? Members) _turnOf;
    private long _entries;
    private long _bytes;
    private long _bytesSinceCapture;

    private EntryLog Log => node.Ledger.Log;

    private NodeSettings Settings => node.Settings;

    private SnapshotTurn Turn
    {
        get
        {
            var members = node.Ledger.Configuration;
            if (!ReferenceEquals(Settings, _turnOf.Settings) || !ReferenceEquals(members, _turnOf.Members))
                (_turn, _turnOf) = (SnapshotTurn.Of(Settings, members), (Settings, members));
            return _turn;
        }
    }

    /// <summary>The memory that a snapshot would free, with the entries that stay for followers.</summary>
    public long HeldBytes => node.Memory.Account[MemoryShare.Log];

    /// <summary>
    /// Whether <see cref="HeldBytes"/> exceeds this node's allowance. The allowance shrinks when other groups need
    /// memory, so this can become true on an idle node.
    /// </summary>
    public bool IsOverPlan => HeldBytes > node.Memory.LogBytes;

    /// <summary>Whether an entry in the log that is not applied yet may make a snapshot due.</summary>
    public bool IsDueSoon => node.Applier.AppliedIndex is var applied
        && (Log.LastIndex >= Turn.NextIndex(applied - _entries)
            || _bytes + Log.MemoryUpTo(Log.LastIndex) - Log.MemoryUpTo(applied) >= Turn.Bytes
            || node.Applier.UncommittedBytes >= Settings.SnapshotEveryBytes);

    /// <summary>The bytes of the applied entries that no saved snapshot covers.</summary>
    public long UnsavedBytes { get; private set; }

    /// <summary>The snapshot that began last is saved.</summary>
    public void Saved() => UnsavedBytes = _bytesSinceCapture;

    /// <summary>Counts from here to the next snapshot.</summary>
    public void Begin()
    {
        _ = node.Replay.TakeReplayed();
        (_entries, _bytes, _bytesSinceCapture) = (0, 0, 0);
    }

    /// <summary>
    /// The memory that waits for the next snapshot if a state on the disk changes faster than snapshots write it, or
    /// else 0. Then the node must accept no more entries.
    /// </summary>
    /// <param name="isCommitting">Whether the last changes are not written yet, so that the log grows too.</param>
    public long BytesAheadOfTheDisk(bool isCommitting) =>
        Math.Max(node.Applier.UncommittedBytes, isCommitting ? _bytesSinceCapture : 0) is var bytes
        && bytes > Settings.LeastWaitingBytes && bytes / 4 > Settings.SnapshotEveryBytes ? bytes : 0;

    /// <summary>Whether a snapshot is due after an entry that is applied now.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="latest">The latest snapshot, or null.</param>
    public bool IsDueAfter(LogEntry entry, LedgerSnapshot? latest)
    {
        var replayed = node.Replay.TakeReplayed();
        var bytes = replayed.Bytes + entry.SizeBytes;
        _entries += replayed.Entries + 1;
        _bytes += bytes;
        _bytesSinceCapture += bytes;
        UnsavedBytes += bytes;
        // A small entry can bring a large value from the disk into memory, where it stays until the next snapshot.
        if (entry.Index < Turn.NextIndex(entry.Index - _entries) && _bytes < Turn.Bytes
            && node.Applier.UncommittedBytes / 2 < Settings.SnapshotEveryBytes)
            return false;
        (_entries, _bytes) = (0, 0);
        return Allows(entry.Index, latest);
    }

    /// <summary>
    /// Whether a snapshot is needed to get rid of entries from before the state machine's last switch of version. The
    /// next release may no longer have the code to replay them. Unless a successor has been activated, it waits while
    /// it could make a changed past final.
    /// </summary>
    public bool IsDueForVersion(LedgerSnapshot? latest) =>
        node.Succession?.EndOfEarlierVersions(node.Applier.AppliedIndex) is > 0 and var end
        && end >= (latest?.Snapshot.Index ?? 0) && Allows(node.Applier.AppliedIndex, latest)
        && (node.Succession.NeedsEarlierClass || !(node.Replay.IsPending || node.Replay.CanRollBack));

    /// <summary>See <see cref="SnapshotReasons.Installed"/>.</summary>
    public bool IsDueAfterInstall(LedgerSnapshot? latest) =>
        latest is { IsFromLeader: true, Snapshot.SizeBytes: var bytes } && bytes > Settings.SnapshotEveryBytes
        && node.Abilities.IsBuiltIn && node.Applier.Disk.IsOpen && Allows(node.Applier.AppliedIndex, latest);

    /// <summary>
    /// Whether a snapshot may be taken now without slowing down a catch-up, either this node's or a follower's.
    /// </summary>
    public bool Allows(long index, LedgerSnapshot? latest) => IsNearEnd(index, latest) && !IsTransferWorthMore(latest);

    /// <summary>
    /// The index after which entries stay in memory. Followers that are a little behind need them, and also followers
    /// that are receiving a snapshot.
    /// </summary>
    /// <param name="index">The index of the latest snapshot.</param>
    /// <param name="next">The snapshot whose image is written for a follower, or null.</param>
    public long RetainFrom(long index, SnapshotHeader? next)
    {
        var from = Math.Max(
            Log.StartOfTail(index, Settings.RetainEntries, Settings.RetainBytes),
            Math.Min(index, Log.StartWithin(index, node.Memory.LogBytes / 4)));
        foreach (var sent in next is null ? node.Role.SentSnapshots : [.. node.Role.SentSnapshots, next])
        {
            if (sent.Index < from && FitsTransfer(sent.Index))
                from = sent.Index;
        }

        return Math.Max(from, node.Succession?.LastDroppedAt(index) ?? 0);
    }

    /// <summary>The size of the state. A state machine need not tell it, so the latest image counts too.</summary>
    public long StateBytes(LedgerSnapshot? latest) => node.Applier.StateBytes is > 0 and var told ? told
        : latest is { ChangesSince: null } ? latest.Snapshot.SizeBytes : 0;

    /// <summary>The indexes after which followers that answer need the entries, now or after their snapshot.</summary>
    /// <param name="next">The snapshot whose image is written for a follower, or null.</param>
    public IEnumerable<long> Needed(SnapshotHeader? next)
    {
        if (node.Role is not Leader leader)
            yield break;
        if (next is not null)
            yield return next.Index;
        foreach (var follower in leader.Peers.Values.Where(Answers))
            yield return follower.Transfer?.Snapshot.Index ?? follower.Match;
    }

    /// <summary>
    /// Whether this node has caught up enough to take a snapshot. A snapshot's record includes the log after its image,
    /// which can be too large while the node works through a backlog. Catching up also needs the disk and the CPU.
    /// <para>
    /// Two cases take snapshots despite being far behind the leader. One is a log that has outgrown its memory, since a
    /// leader's archive can deliver more than fits. The other is a repair, which must succeed with the memory that the
    /// node had before.
    /// </para>
    /// </summary>
    private bool IsNearEnd(long index, LedgerSnapshot? latest) =>
        ((node.Role.Replica.AnnouncedCommit - index) / 4 < Math.Max(NearEnd, Settings.SnapshotEveryEntries)
            || node.Role.Replica.Lost.LacksState || !FitsTransfer(latest?.Snapshot.Index ?? 0))
        && Log.StartOfTail(Log.LastIndex, int.MaxValue, Settings.SnapshotEveryBytes) <= index;

    /// <summary>
    /// Whether to postpone the snapshot because a follower is receiving the previous one, and the log since then still
    /// fits into memory. A new snapshot would compete with the transfer for the disk. Incremental snapshots are never
    /// postponed, because they are small and free memory.
    /// </summary>
    private bool IsTransferWorthMore(LedgerSnapshot? latest) =>
        latest is not { ChangesSince: not null } && node.Role is Leader leader
        && leader.Peers.Values.Any(IsReceiving) && FitsTransfer(latest?.Snapshot.Index ?? 0);

    private bool IsReceiving(Progress follower) => follower.Transfer is { Acknowledged: > 0 } && Answers(follower);

    private bool Answers(Progress follower) =>
        follower.AnsweredAt >= node.Now - (Settings.Consensus.ElectionTimeoutMax * 4);

    private bool FitsTransfer(long from) =>
        Log.StartWithin(Log.LastIndex, node.Memory.LogBytes / 2) <= from
        && Log.StartOfTail(Log.LastIndex, int.MaxValue, Settings.TransferLogBytes) <= from;
}
