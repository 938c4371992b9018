using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Sends entries and snapshots to the followers, and has the progress of each (§5.3). Each follower has its own window,
/// so a slow follower does not delay the others.
/// </summary>
internal sealed class Replication
{
    private readonly Replica _replica;
    private readonly Rounds _rounds;
    private readonly HeartbeatPace _pace;
    private readonly SortedList<NodeId, Progress> _peers;
    private readonly Func<NodeId, long> _heldBy;
    private readonly SnapshotSender _snapshots;
    private long _durableIndex;

    /// <summary>Creates the progress of each member of the latest configuration.</summary>
    /// <param name="replica">The state that all roles of the node use.</param>
    /// <param name="rounds">Every message carries the latest round.</param>
    /// <param name="pace">Every message has the leader's pause.</param>
    /// <param name="peers">The progress of each follower.</param>
    public Replication(Replica replica, Rounds rounds, HeartbeatPace pace, SortedList<NodeId, Progress> peers)
    {
        (_replica, _rounds, _pace, _peers, _heldBy) = (replica, rounds, pace, peers, HeldBy);
        _snapshots = new SnapshotSender(replica, rounds);
        _durableIndex = Log.LastIndex;
        AddMembers(Log.LastIndex + 1, firstRound: 0);
    }

    /// <summary>The highest index that is durable on a majority.</summary>
    public long HeldByMajority => Quorum.Reached(Configuration, _heldBy);

    /// <summary>
    /// The snapshots that this leader is sending. It still needs their images and the log after them.
    /// </summary>
    public IReadOnlyCollection<SnapshotHeader> SentSnapshots =>
        [.. _peers.Values.Select(p => p.Transfer?.Snapshot).OfType<SnapshotHeader>()];

    /// <summary>Whether <see cref="SendCommitIndex(Turn)"/> has a follower to send it to.</summary>
    public bool OwesCommitIndex
    {
        get
        {
            for (var i = 0; i < _peers.Count; i++)
            {
                if (LacksCommitIndex(_peers.GetValueAtIndex(i)))
                    return true;
            }

            return false;
        }
    }

    private EntryLog Log => _replica.Ledger.Log;

    private ArchivedLog Archived => _replica.Archived;

    private ClusterConfiguration Configuration => _replica.Ledger.Configuration;

    /// <summary>All entries of the leader's own log are durable, so they count for the majority.</summary>
    public void OwnCopyIsDurable() => _durableIndex = Log.LastIndex;

    /// <summary>
    /// Counts an acknowledgement, and returns the last entry that a majority and this leader have on their disks.
    /// </summary>
    public long DurableWith(NodeId from, AppendReply reply, TimeSpan now)
    {
        if (_peers.GetValueOrDefault(from) is { State: ProgressState.Replicate } progress
            && reply.Round >= progress.FirstRound && reply.MatchIndex > progress.Match)
        {
            progress.Contact.Moved(now);
            progress.Matches(reply.MatchIndex);
        }

        return Math.Min(HeldByMajority, _durableIndex);
    }

    /// <summary>
    /// Adds the new members of the latest configuration. Their answers count from the next round on. Returns whether
    /// there are new members.
    /// </summary>
    public bool AddNewMembers() => AddMembers(Log.LastIndex, _rounds.Latest + 1);

    /// <summary>Removes the nodes that are not in the latest configuration.</summary>
    public void RemoveFormerMembers()
    {
        for (var i = _peers.Count - 1; i >= 0; i--)
        {
            var peer = _peers.GetKeyAtIndex(i);
            if (Configuration.IsMember(peer))
                continue;
            _peers.RemoveAt(i);
            _rounds.Remove(peer);
        }
    }

    /// <summary>Whether transfers to a majority have made progress since a time: see <see cref="Contact"/>.</summary>
    public bool HasMovedSince(TimeSpan time) => VoteResult.Won == Quorum.Count(
        Configuration, node => node == _replica.Self || _peers.GetValueOrDefault(node)?.Contact.MovedAt > time);

    /// <summary>The incarnation of a node's disk, or 0 if it has not answered yet.</summary>
    public long IncarnationOf(NodeId node)
    {
        if (node == _replica.Self)
            return _replica.Ledger.Bootstrap!.Incarnation;
        return _peers.TryGetValue(node, out var progress) ? progress.Incarnation : 0;
    }

    /// <summary>
    /// Records the disk of a follower. Only an answer to this leader in this term counts, because an older message may
    /// be from an earlier disk. Returns whether the disk has changed; then replication to the follower starts again.
    /// </summary>
    public bool RecordIncarnation(NodeId from, PeerMessage message, long incarnation)
    {
        var round = message switch { AppendReply reply => reply.Round, SnapshotReply reply => reply.Round, _ => -1 };
        if (incarnation == 0 || message.Term != _replica.Ledger.Term || !_peers.TryGetValue(from, out var progress)
            || round < progress.FirstRound || progress.Incarnation == incarnation)
            return false;
        var isReplaced = progress.Incarnation != 0;
        if (isReplaced)
            ResetProgress(from, Log.LastIndex + 1);
        _peers[from].Incarnation = incarnation;
        return isReplaced;
    }

    /// <summary>
    /// Records a follower's answer to a round. Returns its progress, or null if the answer is from a removed member
    /// with the same name.
    /// </summary>
    public Progress? RecordAnswer(NodeId from, long round, TimeSpan now)
    {
        if (!_peers.TryGetValue(from, out var progress) || round < progress.FirstRound)
            return null;
        if (progress.Contact.IsCutOff(now, _replica.Settings))
            _pace.Resume(now);                  // it is not ready until the next heartbeat
        progress.Answered(now, _replica.Settings.ElectionTimeoutMin + _pace.Delay);
        _rounds.Answered(from, round, Configuration);
        return progress;
    }

    /// <summary>
    /// Whether a refusal proves that the follower lost entries that it had acknowledged. If so, replication to it
    /// starts again.
    /// </summary>
    public bool HasLost(NodeId from, Progress progress, AppendReply reply, Turn turn)
    {
        if (!progress.HasLost(reply.Request, reply.MatchIndex))
            return false;
        turn.Note(new Decision.FollowerLostEntries(from, progress.Match, reply.MatchIndex));
        ResetProgress(from, Math.Min(reply.MatchIndex, NextAfter(reply)));
        return true;
    }

    /// <summary>Handles a follower's answer to a chunk of a snapshot.</summary>
    public void Take(NodeId from, Progress progress, SnapshotReply reply, Turn turn)
    {
        if (reply.NextOffset > progress.Transfer?.Acknowledged)
            progress.Contact.Moved(turn.Now);
        if (_snapshots.Answered(from, progress, reply, turn))
            SendMissing(from, progress, turn);
    }

    /// <summary>Sends a part of the archive to the followers that need it next.</summary>
    public void Take(EntryLog part, Turn turn)
    {
        foreach (var (peer, progress) in _peers)
        {
            if (progress.State == ProgressState.Snapshot || !Has(part, progress.Next))
                continue;
            progress.Part = part;
            SendEntries(peer, progress, turn);
        }
    }

    /// <summary>
    /// Starts replication to a follower again, from <paramref name="next"/> on. Only its answers from the next round on
    /// count.
    /// </summary>
    private void ResetProgress(NodeId peer, long next) => _peers[peer] = new Progress(next, _rounds.Latest + 1);

    /// <summary>
    /// Whether a snapshot transfer to a follower should begin, because the entries that it needs cannot be sent. They
    /// may have been compacted, or precede this leader's divergence. Or they are from before a restore: a follower that
    /// adopted the configurations in them would ignore this leader.
    /// </summary>
    private bool NeedsSnapshot(NodeId peer, Progress progress) =>
        progress.State != ProgressState.Snapshot
        && (Archived.TermAt(progress.Next - 1) is null || progress.Next <= _replica.Ledger.EpochStart
            || progress.Next <= _replica.OutvotedAt);

    /// <summary>Sends a follower its missing entries, or a snapshot if the log no longer has them.</summary>
    public void SendMissing(NodeId peer, Progress progress, Turn turn)
    {
        if (NeedsSnapshot(peer, progress))
            _snapshots.Begin(peer, progress, turn);
        else
            SendEntries(peer, progress, turn);
    }

    /// <summary>Sends each follower its missing entries, or else a heartbeat, with the new round's number.</summary>
    /// <param name="turn">Gets the messages.</param>
    /// <param name="isForMajority">
    /// Whether heartbeats go only to the fastest voters, and to followers whose reads may wait for the commit index.
    /// </param>
    public void SendRound(Turn turn, bool isForMajority)
    {
        foreach (var (peer, progress) in _peers)
        {
            if (progress.State == ProgressState.Snapshot)
                _snapshots.SendAgain(peer, progress, turn);
            else if (NeedsSnapshot(peer, progress))
                _snapshots.Begin(peer, progress, turn);
        }

        for (var i = 0; i < _peers.Count; i++)
        {
            var (peer, progress) = (_peers.GetKeyAtIndex(i), _peers.GetValueAtIndex(i));
            if (!SendEntries(peer, progress, turn)
                && (!isForMajority || _rounds.Fastest.Contains(peer) || LacksCommitIndex(progress)))
                SendHeartbeat(peer, progress, turn);
        }
    }

    /// <summary>Sends each follower its missing entries.</summary>
    /// <param name="turn">Gets the messages.</param>
    /// <param name="batch">The entries that were just appended. Usually they are what each follower lacks.</param>
    public void SendEntries(Turn turn, IReadOnlyList<LogEntry>? batch = null)
    {
        for (var i = 0; i < _peers.Count; i++)
            SendEntries(_peers.GetKeyAtIndex(i), _peers.GetValueAtIndex(i), turn, batch);
    }

    /// <summary>
    /// Sends a follower its missing entries, as many as its window allows. Returns whether it sent any.
    /// </summary>
    private bool SendEntries(NodeId peer, Progress progress, Turn turn, IReadOnlyList<LogEntry>? batch = null)
    {
        var (settings, sent) = (_replica.Settings, false);
        while (progress.Next <= Log.LastIndex && progress.IsOpen(settings) && !NeedsSnapshot(peer, progress)
            && SourceFor(progress, turn) is { } source)
        {
            var prev = progress.Next - 1;
            // A follower that is far behind gets larger batches. Otherwise it could never catch up with a busy leader.
            var most = (int)Math.Clamp((Log.LastIndex - prev) / 8, settings.MaxBatchEntries, int.MaxValue);
            Send(peer, progress, prev, source.Slice(prev + 1, most, settings.MaxBatchBytes, batch ?? []), turn);
            sent = true;
        }

        return sent;
    }

    /// <summary>
    /// Returns the log, or the loaded part of the archive, that contains a follower's next entry. If that part is not
    /// loaded, this requests it and returns null. Each follower thus keeps at most one part in memory.
    /// </summary>
    private EntryLog? SourceFor(Progress progress, Turn turn)
    {
        if (progress.Part is { } part && Has(part, progress.Next))
            return part;
        progress.Part = null;
        if (progress.Next > Log.BaseIndex)
            return Log;
        turn.ReadArchive(Archived.PartAfter(progress.Next - 1)!);
        return null;
    }

    private static bool Has(EntryLog entries, long index) => index > entries.BaseIndex && index <= entries.LastIndex;

    /// <summary>
    /// Sends the commit index to the followers in state Replicate that do not have it from another message. Only this
    /// message tells a removed member that its removal is committed.
    /// </summary>
    public void SendCommitIndex(Turn turn)
    {
        for (var i = 0; i < _peers.Count; i++)
            SendCommitIndex(_peers.GetKeyAtIndex(i), turn);
    }

    /// <summary>The same for one follower.</summary>
    public void SendCommitIndex(NodeId peer, Turn turn)
    {
        if (_peers.TryGetValue(peer, out var progress) && LacksCommitIndex(progress)
            && !SendEntries(peer, progress, turn))
            SendHeartbeat(peer, progress, turn);
    }

    private bool LacksCommitIndex(Progress progress) =>
        progress.State == ProgressState.Replicate && progress.SentCommitIndex < _replica.CommitIndex;

    /// <summary>The next index to send after a refusal. It skips a whole term at a time (§5.3).</summary>
    public long NextAfter(AppendReply refusal)
    {
        if (refusal.ConflictTerm > 0 && Archived.LastOfTerm(refusal.ConflictTerm) is { } last
            && last < refusal.MatchIndex)
            return last + 1;
        return refusal.ConflictIndex;
    }

    /// <summary>
    /// Sends a heartbeat: an AppendEntries without entries. It has the follower's next index, so the follower refuses
    /// it if it lost entries.
    /// </summary>
    private void SendHeartbeat(NodeId peer, Progress progress, Turn turn)
    {
        var prev = progress.State == ProgressState.Snapshot ? progress.Match : progress.Next - 1;
        // A follower needs heartbeats also if the log does not have that entry. Index 0 matches in every log.
        Send(peer, progress, Archived.TermAt(prev) is null ? 0 : prev, [], turn);
    }

    private bool AddMembers(long next, long firstRound)
    {
        var before = _peers.Count;
        foreach (var node in Configuration.Members.Keys)
        {
            if (node != _replica.Self && !_peers.ContainsKey(node))
                _peers[node] = new Progress(next, firstRound);
        }

        return _peers.Count > before;
    }

    private long HeldBy(NodeId node)
    {
        if (node == _replica.Self)
            return _durableIndex;
        return _peers.TryGetValue(node, out var progress) ? progress.Match : 0;
    }

    private void Send(NodeId peer, Progress progress, long prev, IReadOnlyList<LogEntry> entries, Turn turn)
    {
        InvariantViolation.Unless(
            entries.Count == 0 || entries[0].Index == prev + 1, $"{peer} would store other entries after {prev}");
        var bytes = 0L;
        for (var i = 0; i < entries.Count; i++)
            bytes += entries[i].SizeBytes;
        var request = progress.Sent(prev + entries.Count, bytes);
        progress.SentCommitIndex = _replica.CommitIndex;
        progress.Contact.Asked(turn.Now);
        turn.Request(peer, new AppendEntries(
            _replica.Ledger.Term, prev, Archived.TermAt(prev) ?? 0, entries, _replica.CommitIndex, _rounds.Latest,
            request, (long)_pace.Announced.TotalMilliseconds)
        {
            IsCutOff = progress.Contact.IsCutOff(turn.Now, _replica.Settings),
            LeaseMs = _replica.Settings.LeaseMs,
            IdleClockMs = _replica.IdleClock.MsOf(_replica.Ledger.Term),
        });
    }
}
