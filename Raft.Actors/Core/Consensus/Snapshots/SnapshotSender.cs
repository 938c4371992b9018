using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>Sends snapshots to followers whose next entry is no longer in the leader's log (§7).</summary>
/// <param name="replica">The state that all roles of the node use.</param>
/// <param name="rounds">Every message carries the latest round.</param>
internal sealed class SnapshotSender(Replica replica, Rounds rounds)
{
    private readonly HashSet<NodeId> _refused = [];

    /// <summary>Starts to send the latest snapshot, if there is one of this epoch with a whole image.</summary>
    public void Begin(NodeId peer, Progress progress, Turn turn)
    {
        if (FindImage(peer, progress, turn) is not { } snapshot)
            return;
        progress.NeedsSnapshot(snapshot, turn.Now);
        SendChunks(peer, progress.Transfer!, turn);
    }

    /// <summary>
    /// Sends a probe if the transfer makes no progress, because chunks or answers may be lost. If the follower has all
    /// chunks, the probe asks whether it has installed the snapshot.
    /// </summary>
    public void SendAgain(NodeId peer, Progress progress, Turn turn)
    {
        if (progress.Transfer is not { } transfer || !transfer.IsOverdue(turn.Now, replica.Settings))
            return;
        if (replica.Image != transfer.Snapshot && !ShouldContinue(transfer, progress, turn.Now))
        {
            if (FindImage(peer, progress, turn) is not { } latest)
            {
                progress.Probe(progress.Next);  // begins again when the follower answers
                return;
            }

            progress.NeedsSnapshot(latest, turn.Now);
            SendChunks(peer, progress.Transfer, turn);
        }
        else
            SendChunk(peer, transfer, transfer.Probe(rounds.Latest), 0, turn);
    }

    /// <summary>Handles a follower's answer. Returns whether it has installed the snapshot.</summary>
    public bool Answered(NodeId from, Progress progress, SnapshotReply reply, Turn turn)
    {
        if (progress.Transfer is not { } transfer || transfer.Snapshot.Index != reply.SnapshotIndex)
            return false;
        if (reply.Installed)
        {
            progress.Matches(transfer.Snapshot.Index);
            return true;
        }

        transfer.Answered(reply.NextOffset, reply.Round, turn.Now);
        SendChunks(from, transfer, turn);
        return false;
    }

    /// <summary>
    /// The snapshot for a follower that lacks entries. Its whole image must be on the disk, and the log after it in
    /// memory or in the archive. Otherwise this requests one, but not for a follower that is down.
    /// </summary>
    private SnapshotHeader? FindImage(NodeId peer, Progress progress, Turn turn)
    {
        if (replica.OutvotedAt > 0)
        {
            if (_refused.Add(peer))
                turn.Note(new Decision.StateWithheld(peer));
            return null;
        }

        var ledger = replica.Ledger;
        if (replica.Snapshot is not { } latest || latest.Index < ledger.EpochStart)
            return null;
        if (replica.Image is { } image && image.Index >= Math.Max(ledger.EpochStart, replica.Archived.BaseIndex))
            return image;
        if (Answers(progress, turn.Now))
            turn.WantImage();
        return null;
    }

    private void SendChunks(NodeId peer, SnapshotTransfer transfer, Turn turn)
    {
        while (transfer.NextChunk(replica.Settings) is { } chunk)
            SendChunk(peer, transfer, chunk.Offset, chunk.Length, turn);
    }

    private void SendChunk(NodeId peer, SnapshotTransfer transfer, long offset, int length, Turn turn) =>
        turn.SendChunk(new ChunkWanted(
            peer, transfer.Snapshot, offset, length, replica.Ledger.Term, rounds.Latest));

    /// <summary>
    /// Whether to continue with an older snapshot. The transfer prevents the deletion of its image and of the log after
    /// it. So if the follower has no part of it yet, or has not answered for long, the leader sends the latest snapshot
    /// instead.
    /// </summary>
    private bool ShouldContinue(SnapshotTransfer transfer, Progress progress, TimeSpan now) =>
        transfer.Acknowledged > 0 && Answers(progress, now);

    private bool Answers(Progress progress, TimeSpan now) =>
        now - progress.AnsweredAt < replica.Settings.ElectionTimeoutMax * 10;
}
