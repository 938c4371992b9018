using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Receives a leader's snapshot (§7). It acknowledges a chunk when the chunk is stored, and the snapshot when the whole
/// is durable. The transfer continues if the role or the leader changes.
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
/// <param name="resumed">The part that arrived before the restart, or null.</param>
internal sealed class SnapshotReceiver(Replica replica, SnapshotAssembly? resumed)
{
    private SnapshotAssembly? _assembly = resumed;

    /// <summary>
    /// Whether a complete snapshot is replacing the log. During this time the node acknowledges no new entries and
    /// starts no election.
    /// </summary>
    public bool IsInstalling { get; private set; }

    private Ledger Ledger => replica.Ledger;

    /// <summary>Handles a chunk from the leader.</summary>
    public void Take(NodeId leader, InstallSnapshot chunk, Turn turn)
    {
        var header = chunk.Snapshot;
        if (header.Index <= replica.CommitIndex)
        {
            turn.Promise(leader, new SnapshotReply(Ledger.Term, header.Index, header.SizeBytes, true, chunk.Round));
            return;
        }

        if (_assembly?.Header != header && !IsInstalling)
            _assembly = new SnapshotAssembly(header);
        var assembly = _assembly!;
        assembly.LastChunk = (Ledger.Term, chunk.Round);
        if (assembly.Header == header && !IsInstalling && assembly.Take(chunk) is { } part)
            turn.StorePart(part);
        else
            turn.Promise(leader, new SnapshotReply(
                Ledger.Term, header.Index, assembly.Header == header ? assembly.Stored : 0, false, chunk.Round));
    }

    /// <summary>
    /// Handles a stored part of the image: acknowledges it to the leader, or installs the complete snapshot.
    /// </summary>
    /// <param name="stored">The stored part.</param>
    /// <param name="mayInstall">Whether this node is a follower. Only a follower may replace its log.</param>
    /// <param name="turn">The turn.</param>
    public void Stored(PartStored stored, bool mayInstall, Turn turn)
    {
        // The end of an image can be reported twice, because the leader's probe is an empty chunk at that offset.
        if (IsInstalling || _assembly is not { } assembly || assembly.Header != stored.Header)
            return;
        if (stored.NextOffset == PartStored.Failed)
        {
            _assembly = null;
            AnswerLeader(assembly, 0, false, turn);
            return;
        }

        assembly.StoredTo(stored.NextOffset);
        if (assembly.IsComplete && mayInstall && Install(assembly, turn))
            return;
        AnswerLeader(assembly, _assembly is null ? 0 : assembly.Stored, false, turn);
    }

    /// <summary>
    /// The snapshot is durable and the state machine is restored from it: replaces the log, and acknowledges the
    /// snapshot to the leader.
    /// </summary>
    public void Installed(SnapshotInstalled installed, Turn turn)
    {
        IsInstalling = false;
        (replica.Snapshot, replica.Image) = (installed.Header, installed.Header);
        if (installed.Header.Index > replica.CommitIndex)
        {
            Ledger.Install(installed.Header, installed.Tail);
            replica.CommittedBySnapshot(installed.Header.Index);
        }

        if (_assembly is { } assembly)
            AnswerLeader(assembly, installed.Header.SizeBytes, true, turn);
        _assembly = null;
    }

    /// <summary>
    /// Starts to replace the log by the complete snapshot. The log keeps the entries after the snapshot if it has the
    /// snapshot's last entry (§7). If the image is damaged, the leader sends it again from the start. Returns whether
    /// the installation started.
    /// </summary>
    private bool Install(SnapshotAssembly assembly, Turn turn)
    {
        var (header, log) = (assembly.Header, Ledger.Log);
        if (!assembly.IsSound || header.Index <= replica.CommitIndex)
        {
            _assembly = null;
            return false;
        }

        IsInstalling = true;
        turn.InstallSnapshot(new Install(
            header, log.TermAt(header.Index) == header.Term ? Ledger.TailAfter(header.Index) : []));
        return true;
    }

    private void AnswerLeader(SnapshotAssembly assembly, long nextOffset, bool installed, Turn turn)
    {
        if (replica.Leader is not { } leader || leader == replica.Self)
            return;
        var round = assembly.LastChunk.Term == Ledger.Term ? assembly.LastChunk.Round : 0;
        turn.Promise(leader, new SnapshotReply(Ledger.Term, assembly.Header.Index, nextOffset, installed, round));
    }
}
