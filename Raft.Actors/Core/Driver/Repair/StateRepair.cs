using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Replaces a state that the node cannot use by that of a leader. The node starts with an empty log, as if it had lost
/// all entries (<see cref="LostEntries"/>), and keeps its identity, term and vote. Its files change only when a leader
/// has shown that there is a sound copy.
/// </summary>
internal sealed class StateRepair(
    INodeState node, INodeThread thread, IImageStore images, SnapshotManager snapshots, MachineRestorer restorer)
{
    /// <summary>
    /// The most bytes of log that are saved together with a discarded state. They must fit into one snapshot record.
    /// </summary>
    private const long MostAsideBytes = 256 << 20;

    private const string Overtaken = "its state differs from the majority, and it needs a snapshot of the leader";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private TimeSpan _tryAt = TimeSpan.MinValue;
    private Repairs _repairs = new();
    private string _reason = "this node had damaged files";
    private LedgerSnapshot? _former;            // until it is aside
    private NodeId? _outvotedLeader;
    private bool _isMoving;
    private bool _isUnderWay;

    /// <summary>Whether the disk still has the state that the node must not use.</summary>
    public bool IsPending => _repairs.Reason is not null;

    /// <summary>The end of the log that the latest repair gave up, or (0, 0). A pending one gives up all.</summary>
    public (long Term, long Index) DroppedEnd =>
        IsPending ? (long.MaxValue, long.MaxValue) : Stored?.Lost?.End ?? default;

    private LedgerSnapshot? Stored => snapshots.Kept.Record?.Snapshot;

    /// <summary>The reason to stop a node that no other one can repair.</summary>
    public static string WithoutCopy(string reason) =>
        $"{reason}. No other voter has a sound copy of the state. Check the disk, and keep the data folder. Then "
        + "restore a backup (raft restore), or continue with a node whose files are sound (raft recover). Both can "
        + "lose acknowledged writes: compare the ends of all logs first (raft log --config)";

    /// <summary>The node starts.</summary>
    public void Start(Repairs repairs) => (_repairs, _reason) = (repairs, repairs.Reason ?? _reason);

    /// <summary>Decides to restart without the state. Returns the reason to stop instead, or null.</summary>
    public string? Begin(string reason, bool isReset)
    {
        var (ledger, members) = (node.Ledger, node.Role?.Replica.Lost.Members ?? node.Ledger.Configuration);
        var hasPeers = members.Voters.Union(members.Outgoing).Any(voter => voter != node.Settings.Node);
        var hasSource = Stored?.Lost is not null || (hasPeers && ledger.Log.LastIndex > 0);
        if (RecoveryOrder.Choose(Loss.State, at => at == RecoverySource.Peer && hasSource) == RecoverySource.Stop)
            return WithoutCopy(reason);
        if (!_repairs.TryBegin(reason, isReset, node.Now))
            return $"{reason}. This node has replaced its state {Repairs.Most} times in {Repairs.Period.TotalMinutes} "
                + "minutes. Check its disk, and start it again";
        thread.WarnOfRepair(
            "This node gives up its state, and gets it again from a leader. Until then it serves no reads and starts "
            + $"no election. The reason: {reason}", null);
        return null;
    }

    /// <summary>
    /// Empties the log in memory if a repair is pending. Returns what the node must get back from a leader, also for a
    /// repair that began before this restart; or null.
    /// </summary>
    /// <param name="marked">The end of the log before the journal lost events, or (0, 0).</param>
    public LostState? Forget((long Term, long Index) marked)
    {
        var (ledger, lost) = (node.Ledger, Stored?.Lost);
        if (IsPending)
        {
            var (log, committed) = (ledger.Log, Math.Max(ledger.Committed, lost?.Committed ?? 1));
            lost = lost is not null && !EntryLog.Covers(log.End, lost.End)
                ? lost with { Committed = committed }
                : new LostState(log.LastTerm, log.LastIndex, committed, ledger.Configuration);
            _former = DescribeFormer();
            ledger.Forget();
        }

        _isUnderWay = lost is not null && !EntryLog.Covers(ledger.Log.End, lost.End);
        return lost is null || EntryLog.Covers(lost.End, marked) ? lost : lost with { End = marked };
    }

    /// <summary>
    /// Returns true if a leader's message must be dropped because the old state is still on the disk. The first such
    /// message from a trustworthy leader starts moving that state aside.
    /// </summary>
    public bool Holds(Signal signal)
    {
        if (signal is not Received { Message: AppendEntries or InstallSnapshot } received
            || received.Message.Term < node.Ledger.Term)
            return false;
        if (!IsPending)
            return KeepsOutvotedState(received);
        if (StateComparison.IsFromOutvoted(received))
            AwaitSoundLeader(received.From);
        else if (!_isMoving && node.Now >= _tryAt)
            MoveAside();
        return true;
    }

    /// <summary>Reports the end of a repair, or stops the node if there can be none.</summary>
    public void TurnEnded()
    {
        if (!_isUnderWay || _isMoving)
            return;
        var lost = node.Role.Replica.Lost;
        if (lost.HasNoCopy)
            thread.StopForDamage(WithoutCopy(_reason));
        else if (!lost.LacksState && node.Applier.AppliedIndex >= lost.State!.Committed)
        {
            _isUnderWay = false;
            thread.WarnOfRepair("The repair is complete: this node has the state again", null);
        }
    }

    /// <summary>
    /// Intercepts a snapshot that would overwrite this node's outvoted state. The majority could be the wrong side, so
    /// the node first saves its state aside, as in an operator's reset. Returns whether it did so.
    /// </summary>
    private bool KeepsOutvotedState(Received received)
    {
        if (received.Message is not InstallSnapshot chunk || node.Role.Replica is not { OutvotedAt: > 0 } replica
            || chunk.Snapshot.Index <= replica.CommitIndex)
            return false;
        thread.DiscardState(Overtaken, isReset: true);
        return true;
    }

    private void AwaitSoundLeader(NodeId leader)
    {
        if (_outvotedLeader != leader)
            thread.WarnOfRepair(
                $"The repair waits for a voter with a sound state: that of the leader {leader} differs from the "
                + $"majority. Start such a voter. If there is none and you accept the state of {leader}, restart "
                + $"{leader} with raft.on-divergence = report", null);
        _outvotedLeader = leader;
    }

    /// <summary>
    /// Packs the latest snapshot and the log after it into one record, for the folder that keeps the discarded state.
    /// The record gets another incarnation, so the members ignore a node that is started from that folder by mistake.
    /// </summary>
    private LedgerSnapshot DescribeFormer()
    {
        var (ledger, disk) = (node.Ledger, node.Ledger.Bootstrap!);
        var header = Stored?.Snapshot ?? new SnapshotHeader(0, 0, 0, ledger.ConfigurationAt(0), 0, 0);
        return new LedgerSnapshot(
            disk with { Incarnation = (disk.Incarnation % long.MaxValue) + 1 }, ledger.Term, ledger.VotedFor, header,
            ledger.Log.Slice(header.Index + 1, int.MaxValue, MostAsideBytes), Stored?.Image ?? default)
        {
            ImageNumber = Stored?.ImageNumber ?? 0,
            ChangesSince = Stored?.ChangesSince,
            History = ledger.History,
        };
    }

    private void MoveAside()
    {
        _isMoving = true;
        if (_former is not { } former)
        {
            BeginEmpty();
            return;
        }

        string? place = null;
        var isReset = _repairs.IsReset;
        thread.Background(() => place = images.SetAside(former, isReset), Then(() =>
        {
            _former = null;
            thread.WarnOfRepair(
                place is null
                    ? "The former state is not kept, because the snapshot plug-in has no folder for it"
                    : $"The former state, up to entry {former.Snapshot.Index + former.Tail.Count}, is in {place} "
                        + "until the next time. To read it, use a copy of that folder as this node's data folder on "
                        + "other ports, and make it a cluster of its own first (raft recover)", null);
            BeginEmpty();
        }));
    }

    private void BeginEmpty() => snapshots.SaveEmpty(Then(() => thread.Background(restorer.OpenEmpty, Opened)));

    private Signal? Opened(Exception? failure)
    {
        if (failure is not null)
        {
            thread.Stop(
                $"{_reason}. A new state cannot be opened: {failure.Message}. Check the disk, and start the node again",
                failure);
            return null;
        }

        _repairs.StateIsGone();
        (_isMoving, node.Applier.IsRestoring) = (false, false);
        return null;
    }

    private Func<Exception?, Signal?> Then(Action next) => failure =>
    {
        if (failure is null)
            next();
        else
        {
            (_isMoving, _tryAt) = (false, node.Now + RetryDelay);
            thread.WarnOfRepair("The former state cannot be put aside. The node tries again", failure);
        }

        return null;
    };
}
