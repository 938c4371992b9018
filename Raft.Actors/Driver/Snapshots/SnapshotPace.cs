using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Decides after which entries a node takes a snapshot, and which entries stay in memory.</summary>
internal sealed class SnapshotPace(INodeState node)
{
    /// <summary>A node that lacks four times as many entries takes no snapshots.</summary>
    private const long NearEnd = 10_000;

    private readonly ShrinkPace _shrink = new();
    private long _entries;
    private long _bytes;

    private EntryLog Log => node.Ledger.Log;

    private NodeSettings Settings => node.Settings;

    /// <summary>The state is restored after a start.</summary>
    public void Start() => _shrink.Start(node.Applier.StateBytes);

    /// <summary>Counts from here to the next snapshot.</summary>
    public void Begin() => (_entries, _bytes) = (0, 0);

    /// <summary>Whether a snapshot is due after an entry that is applied now.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="latest">The latest snapshot, or null.</param>
    public bool IsDueAfter(LogEntry entry, LedgerSnapshot? latest)
    {
        _entries++;
        _bytes += entry.SizeBytes;
        var hasShrunk = _shrink.IsDueAfter(
            entry.Index, node.Applier.ClockMs, node.Applier.StateBytes, latest?.Snapshot.Index ?? 0);
        // A small entry can bring a large value from the disk into memory, where it stays until the next snapshot.
        if (!hasShrunk && _entries < Settings.SnapshotEveryEntries && _bytes < Settings.SnapshotEveryBytes
            && node.Applier.UncommittedBytes / 2 < Settings.SnapshotEveryBytes)
            return false;
        Begin();
        return IsNearEnd(entry.Index) && !IsTransferWorthMore(latest);
    }

    /// <summary>
    /// The index after which entries stay in memory. Followers that are a little behind need them, and also followers
    /// that are receiving a snapshot.
    /// </summary>
    /// <param name="index">The index of the latest snapshot.</param>
    /// <param name="next">The snapshot whose image is written for a follower, or null.</param>
    public long RetainFrom(long index, SnapshotHeader? next)
    {
        var from = Log.StartOfTail(index, Settings.RetainEntries, Settings.RetainBytes);
        foreach (var sent in next is null ? node.Role.SentSnapshots : [.. node.Role.SentSnapshots, next])
        {
            if (sent.Index < from && FitsTransfer(sent.Index))
                from = sent.Index;
        }

        return from;
    }

    /// <summary>
    /// Whether this node is not far behind. A snapshot's record includes the log after its image. While a node applies
    /// a long log, that log could be too large for the record and for the memory, and the node needs its disk and its
    /// processor to catch up.
    /// </summary>
    private bool IsNearEnd(long index) =>
        (node.Role.Replica.AnnouncedCommit - index) / 4 < Math.Max(NearEnd, Settings.SnapshotEveryEntries)
        && Log.StartOfTail(Log.LastIndex, int.MaxValue, Settings.SnapshotEveryBytes) <= index;

    /// <summary>
    /// Whether a follower is receiving a snapshot, and the log after it still fits into the memory for that. A new
    /// snapshot would take the disk from the transfer, and would not help the follower. A snapshot of only changes is
    /// small, and frees the memory that has them.
    /// </summary>
    private bool IsTransferWorthMore(LedgerSnapshot? latest) =>
        latest is not { ChangesSince: not null } && node.Role is Leader leader
        && leader.Peers.Values.Any(IsReceiving) && FitsTransfer(latest?.Snapshot.Index ?? 0);

    private bool IsReceiving(Progress follower) =>
        follower.Transfer is { Acknowledged: > 0 }
        && follower.AnsweredAt >= node.Now - (Settings.Consensus.ElectionTimeoutMax * 4);

    private bool FitsTransfer(long from) =>
        Log.StartOfTail(Log.LastIndex, int.MaxValue, Settings.TransferLogBytes) <= from;
}
