using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Compares this node with the other members. Their hashes travel in messages that are sent anyway: from time to time
/// an AppendEntries has the reports of all members, and the next answer has that of the follower. Each node draws its
/// own conclusion, so a new leader loses nothing. Earlier versions ignore the reports and send none.
/// </summary>
internal sealed class StateComparison(INodeState node, INodeThread thread, TurnObserver observer)
{
    private readonly Differences _differences = new();
    private readonly StateSampler? _sampler = node.Abilities.Immutable is { } all ? new(node, thread, all) : null;
    private readonly Dictionary<NodeId, (TimeSpan At, long Index)> _sentAt = [];
    private readonly Dictionary<NodeId, (HashReport Report, TimeSpan At)> _heard = [];
    private (int Restores, long Number)? _life;
    private HashReport? _own;
    private NodeId[] _stopped = [];
    private bool _owesReport = true;
    private bool _hasNews;
    private int _restores;
    private Divergence? _fromLog;               // this node cannot reproduce effects that the log vouches for

    /// <summary>The difference that this node knows of, or null.</summary>
    public Divergence? Divergence { get; private set; }

    /// <summary>Why this node refuses reads and commands, or null.</summary>
    public string? Refusal => Divergence is { StopsServing: true } found
        ? $"the state of {Self} differs from the majority at index {found.Index}: use another node"
        : null;

    /// <summary>How far this node's state can be trusted.</summary>
    public StateTrust StateTrust { get; private set; }

    /// <summary>The comparison with the members of other releases.</summary>
    public ReleaseComparison Releases => field ??= new(_differences, thread);

    /// <summary>Whether this node is known to differ from a majority, or from an older release.</summary>
    public bool IsDisputed => Releases.Symptom is not null
        || (Divergence is { HasMajority: true } found && found.Nodes.Contains(Self));

    /// <summary>
    /// Whether this node differs from another, and nothing says which is right. Clients have got their replies from
    /// the leader's state, so only that one may answer their reads.
    /// </summary>
    public bool IsInDoubt =>
        Releases.Differs || (Divergence is { HasMajority: false } found && found.Nodes.Contains(Self));

    /// <summary>
    /// Whether the release of any member has changed the past, or is still being checked. Each optional step that would
    /// rule out a rollback asks this first.
    /// </summary>
    public bool IsPastSuspect => IsSuspect || _differences.Reports.Any(one => one.IsSuspect && one.Node != Self);

    private bool IsSuspect => node.Replay.IsPending || node.Replay.HasDifference || Releases.Symptom is not null;

    private NodeId Self => node.Settings.Node;

    private TimeSpan Interval => node.Settings.CompareInterval;

    private ClusterConfiguration Members => node.Ledger.Configuration;

    // Another thread changes the hashes while it restores a snapshot.
    private bool IsPossible => Interval > TimeSpan.Zero && !node.Applier.IsRestoring;

    private bool StopsIfOutvoted => node.Settings.OnDivergence == DivergenceAction.Stop;

    /// <summary>Whether a message is from a leader that was outvoted. Each of its AppendEntries says so.</summary>
    public static bool IsFromOutvoted(Received received) => received.Message is AppendEntries { Hashes: { } reports }
        && reports.Any(report => report.Node == received.From && report.DivergedAt > 0);

    /// <summary>
    /// Adopts the stored standing at startup. An outvoted node stays stopped, unless the operator has since turned off
    /// the comparison or set <c>raft.on-divergence</c> so that it only reports.
    /// </summary>
    public void Remember(StateTrust stored)
    {
        _restores = node.Applier.Hashes.Restores;
        StateTrust = node.Role.Replica.Lost.LacksState ? StateTrust.Copy : stored;
        if (StateTrust.OutvotedAt == 0)
            return;
        if (Interval > TimeSpan.Zero && StopsIfOutvoted)
        {
            Adopt(StateTrust);
            node.Role.Replica.Diverged = Announce(_differences.SeenBy(Self));
            return;
        }

        StateTrust = stored with { OutvotedAt = 0 };
        thread.Warn(
            $"The state of this node differed from the majority at index {stored.OutvotedAt}. Its settings overrule "
            + "that (raft.on-divergence, raft.compare-interval): it serves again, and can give its state to others",
            null);
    }

    /// <summary>The node is about to apply an entry.</summary>
    public void Before(LogEntry next)
    {
        if (_sampler is not null && IsPossible)
            _sampler.Before(next);
    }

    /// <summary>The latest hash of the state if it is of a later entry than the given one; otherwise null.</summary>
    public StateSample? SampleAfter(long index) =>
        (_sampler?.Latest ?? node.Applier.Hashes.Last) is { State: { } hash and > 0 } at && at.Index > index
        && node.Applier.HashKind is > 0 and var kind ? new(at.Index, kind, hash) : null;

    /// <summary>Hashes the present state before the node stops, unless that takes long. Then it continues.</summary>
    public void SampleNow(Action then)
    {
        if (_sampler is not null && IsPossible)
            _sampler.TakeLast(then);
        else
            then();
    }

    /// <summary>Adds the reports to a message if they are due.</summary>
    public PeerMessage WithReports(NodeId to, PeerMessage message)
    {
        switch (message)
        {
            case AppendEntries append when IsPossible && (IsDue(to) || StateTrust.OutvotedAt > 0):
                return append with { Hashes = [Report(), .. Relayed(to)] };
            case AppendReply reply when _owesReport && IsPossible:
                _owesReport = false;
                return reply with { Hashes = [Report()] };
            default: return message;
        }
    }

    /// <summary>Takes the reports of a message.</summary>
    public void Heard(Received received)
    {
        var reports = (received.Message as AppendEntries)?.Hashes ?? (received.Message as AppendReply)?.Hashes;
        if (reports is null || !IsPossible)
            return;
        _owesReport |= received.Message is AppendEntries;
        Report();
        foreach (var report in reports)
        {
            if (report.Node == Self || !Members.IsMember(report.Node))
                continue;
            var isNew = _differences.Add(report, Members);
            if (received.Message is not AppendReply)
                continue;
            _heard[report.Node] = (report, node.Now);
            if (isNew)
                _sentAt.Remove(report.Node);    // a node that has just started must not serve a wrong state for long
        }
    }

    /// <summary>Draws the conclusion from new reports, after a turn. Returns a signal for the role, or null.</summary>
    public Signal? Conclude()
    {
        if (!IsPossible)
            return null;
        if (_restores != node.Applier.Hashes.Restores)
        {
            // The state was just replaced by a snapshot. If that is from before the divergence, the node stays
            // outvoted, because it will replay the local entries that may have caused the difference.
            _restores = node.Applier.Hashes.Restores;
            Adopt(node.Applier.AppliedIndex >= StateTrust.OutvotedAt
                ? StateTrust.Copy
                : StateTrust with { IsCopy = true });
        }

        _sampler?.TurnEnded();
        CompareWithLog();
        if (!_hasNews)
            return null;
        _hasNews = false;
        _differences.KeepOnly(Members, Self);
        if (!node.Abilities.IsBuiltIn)
            Releases.Update(_own!);
        if (_differences.Judge(Self, Members, byStates: _sampler is not null) is var judged && judged != StateTrust)
            Adopt(judged);
        var found = _differences.SeenBy(Self) ?? _fromLog;
        return found == Divergence && _differences.Stopped.SequenceEqual(_stopped)
            ? null
            : new StatesCompared(Announce(found));
    }

    /// <summary>
    /// Reports a divergence if replaying the log did not produce the effects that the log has recorded. Comparing
    /// members would miss this, because after an upgrade all of them can be wrong in the same way.
    /// </summary>
    private void CompareWithLog()
    {
        // Wait for the end of the replay, because later entries complete most of those effects.
        var differs = node.Abilities.PendingWork is { HasUnknownEffects: true } && node.Role.Replica.HasReplayed;
        if (differs == (_fromLog is not null))
            return;
        _fromLog = differs ? new(node.Applier.AppliedIndex, [Self], HasMajority: true, StopsServing: false) : null;
        Report();
    }

    private void Adopt(StateTrust trust)
    {
        (StateTrust, _owesReport) = (trust, true);
        node.Role.Replica.OutvotedAt = trust.OutvotedAt;
        Report();
    }

    /// <summary>Reports a new verdict, and returns the members that must not lead.</summary>
    private NodeId[] Announce(Divergence? found)
    {
        Divergence = found;
        _sentAt.Clear();
        _owesReport = true;
        observer.Compared(found);
        return _stopped = [.. _differences.Stopped];
    }

    private bool IsDue(NodeId to)
    {
        var (now, index) = (node.Now, node.Applier.AppliedIndex);
        // Among many groups, an idle one repeats its report less often.
        var delay = 2 * node.Role.Replica.LoadScaling.HeartbeatDelay(node.Settings.Consensus);
        if (_sentAt.TryGetValue(to, out var last) && now - last.At < Interval + (last.Index == index ? delay : default))
            return false;
        if (_sentAt.Count > MemberRules.MaxMembers)
            _sentAt.Clear();
        _sentAt[to] = (now, index);
        return true;
    }

    /// <summary>
    /// The other followers' reports, which the leader passes on. Old ones are dropped, because their member may have
    /// restarted since. If not all fit into a message, the voters' come first, and the learners' are sampled.
    /// </summary>
    private IEnumerable<HashReport> Relayed(NodeId to)
    {
        var (now, pause) = (node.Now, node.Settings.Consensus.IdlePause + node.Settings.Consensus.ElectionTimeoutMax);
        foreach (var (member, (_, at)) in _heard)
        {
            if (now - at > 2 * (Interval + pause))
                _heard.Remove(member);
        }

        var reports = _heard.Values.Select(heard => heard.Report).Where(report => report.Node != to);
        return _heard.Count < HashReport.MaxInMessage
            ? reports
            : reports.OrderByDescending(report => Members.IsVoter(report.Node))
                .ThenBy(report => FieldHash.Empty.And(report.Life).And(now.Ticks).Value)
                .Take(HashReport.MaxInMessage - 1);
    }

    /// <summary>This node's present report. It is compared like those of the others.</summary>
    private HashReport Report()
    {
        var hashes = node.Applier.Hashes;
        if (_life?.Restores != hashes.Restores)
            _life = (hashes.Restores, (long)FieldHash.Empty.And(node.Now.Ticks).And(node.Position).Value);
        _hasNews = true;
        var (life, latest) = (_life.Value.Number, Latest(hashes));
        if (_own?.Life == life && StateTrust.Of(_own) == StateTrust && _own.IsSuspect == IsSuspect
            && latest.SequenceEqual(_own.Checkpoints))
            return _own;
        _own = new HashReport(Self, life, node.Applier.MachineLevel, StopsIfOutvoted, latest)
        {
            DivergedAt = StateTrust.OutvotedAt,
            IsCopy = StateTrust.IsCopy,
            ReplayGeneration = node.Abilities.IsBuiltIn ? 0 : node.Settings.ReplayGeneration,
            HashKind = node.Applier.HashKind,
            IsSuspect = IsSuspect,
        };
        _differences.Add(_own, Members);
        return _own;
    }

    private Checkpoint[] Latest(AppliedHashes hashes)
    {
        try
        {
            return _sampler?.AddTo(hashes.Latest()) ?? hashes.Latest();
        }
        catch (Exception broken)
        {
            thread.Stop($"the state machine cannot compute its hash: {broken.Message}", broken);
            return [];
        }
    }
}
