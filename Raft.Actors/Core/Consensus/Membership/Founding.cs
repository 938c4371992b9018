using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Which members must confirm that they have no data before a cluster is founded: <c>raft.founders</c>.
/// </summary>
internal enum Founders
{
    /// <summary>
    /// A majority is enough, once the others have had two election timeouts to report that they have data.
    /// </summary>
    Majority,

    /// <summary>Every member that is listed in <c>raft.members</c>.</summary>
    All,

    /// <summary>Nothing is founded without an operator's order. Then the rule is <see cref="All"/>.</summary>
    None,
}

/// <summary>
/// Decides whether a node without data may found a new cluster with the members in its settings. Such a node cannot
/// tell a first start from a lost disk, but the other members can. So before each election it asks them whether they
/// have data.
/// <para>
/// A member can also object without having a log. It does so if it has a <em>doubt</em>: its folder holds data of this
/// group under another name, which suggests a renamed node and not a new cluster.
/// With <see cref="Founders.None"/>, every empty node objects until an operator's order allows a founding.
/// </para>
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
internal sealed class Founding(Replica replica)
{
    private const string NoOrder = "it is empty, and waits for an order. If this cluster has ever had data, check "
        + "the data folder, or restore a backup. Only if it is new, run raft bootstrap";

    private static readonly TimeSpan LeastPermission = TimeSpan.FromMinutes(1);

    private readonly HashSet<NodeId> _empty = [];
    private readonly SortedSet<NodeId> _withHistory = [];
    private readonly SortedSet<NodeId> _objectors = [];
    private TimeSpan? _quietSince;
    private TimeSpan? _allowedUntil;
    private string? _reported;

    /// <summary>
    /// Whether founding is still an open question: the node has no data, and its settings list it as a voter.
    /// </summary>
    public bool IsOpen => replica.Settings.Founders is not null
        && replica.Ledger is { IsEmpty: true } ledger && ledger.Configuration.IsVoter(replica.Self);

    /// <summary>
    /// Returns a <see cref="Veto"/> that comes and goes with the other groups of the process, or null. Only its first
    /// call may block.
    /// </summary>
    public Func<string?>? HostVeto { get; set; }

    /// <summary>
    /// Whether the node's settings made it a founder, and a leader treats it as a newcomer: as another disk of a
    /// member, or as a learner. A founder that merely starts late is a voter from the beginning.
    /// </summary>
    public bool IsBeingAdded => (replica.History.IsOnOtherDisk || JoinsAsLearner)
        && replica.Ledger.Bootstrap!.Configuration.IsVoter(replica.Self);

    private bool JoinsAsLearner => replica.Ledger is { History.Awaited: > 0, Configuration: var members }
        && members.IsMember(replica.Self) && !members.IsVoter(replica.Self);

    private bool CouldFoundByItself => replica.Settings.Founders is Founders.Majority or Founders.All
        && !KnowsHistory && !replica.History.IsOnOtherDisk;

    /// <summary>
    /// What this empty node has found in its folder and what the operator should do, or null. The doubt ends when the
    /// node joins a history.
    /// </summary>
    public string? Veto
    {
        get => replica.Ledger.IsEmpty ? field ?? (CouldFoundByItself ? HostVeto?.Invoke() : null) : null;
        set;
    }

    /// <summary>Whether autopilot founds the group, so that an empty node lists no members.</summary>
    public bool HasAutopilot { get; set; }

    /// <summary>Whether autopilot has found the group on another member of Akka.Cluster.</summary>
    public bool IsGroupSeen { get => field || Location?.Invoke().IsSetFounded == true; set; }

    /// <summary>For a shard of a placed set: returns what its host knows. Otherwise null.</summary>
    public Func<ShardLocation>? Location { get; set; }

    /// <summary>Whether only the lack of an operator's order makes this node object to a founding.</summary>
    public bool AwaitsBootstrap => NeedsBootstrap && _allowedUntil is null && Veto is null && (IsOpen || HasAutopilot);

    /// <summary>Whether the node has the order, and no entry yet.</summary>
    public bool HasOrder => NeedsBootstrap && _allowedUntil is not null;

    /// <summary>Whether the node may become the only voter of a new group, if autopilot tells it to.</summary>
    public bool MayBootstrap => Veto is null && (HasOrder || !NeedsBootstrap);

    /// <summary>
    /// Why this node or a listed member objects to founding a cluster, for the log and the status; or null.
    /// </summary>
    public string? Objection => OwnObjection ?? (_objectors.Count > 0 && IsOpen
        ? $"{string.Join(", ", _objectors)} objects, because it has found other data in its folder, or waits for "
            + "raft bootstrap. Its log and its status say what to do"
        : IsOpen && replica.Ledger.Configuration.Voters.Where(replica.Levels.IsBelowFloor).ToList() is [_, ..] old
        ? $"{string.Join(", ", old)} may have data, and runs a version of RaftAkka before 0.8.0. Upgrade it"
        : null);

    /// <summary>
    /// Whether the group has, or may have, existing data that a new, empty cluster would take the place of.
    /// </summary>
    public bool MayHideData => KnowsHistory || Objection is not null;

    /// <summary>
    /// Whether a listed member has reported existing data, so that this empty node must join that cluster.
    /// </summary>
    public bool KnowsHistory => _withHistory.Count > 0 && IsOpen;

    /// <summary>The identity of the history that a listed member has reported, or 0.</summary>
    public long HeardHistory { get; private set; }

    /// <summary>Whether the node must not found a cluster now, even at an operator's request.</summary>
    public bool Forbids =>
        MayHideData || (replica.Settings.Founders != Founders.Majority && IsOpen && Unheard.Any());

    private bool NeedsBootstrap => replica.Settings.Founders == Founders.None && replica.Ledger.IsEmpty;

    private string? OwnObjection => AwaitsBootstrap ? NoOrder : Veto;

    /// <summary>
    /// How long silent members get to report their data: enough to connect and to complete a round trip.
    /// </summary>
    private TimeSpan Patience => replica.Settings.ElectionTimeoutMax * 2;

    private IEnumerable<NodeId> Unheard =>
        replica.Ledger.Configuration.Voters.Where(voter => voter != replica.Self && !_empty.Contains(voter));

    /// <summary>Whether the silent members should have more time to object.</summary>
    public bool Waits(TimeSpan now) => IsOpen && Unheard.Any() && now - (_quietSince ?? now) < Patience;

    /// <summary>Takes an operator's order. It lasts long enough for several elections, and is never stored.</summary>
    public void Allow(TimeSpan now)
    {
        _allowedUntil = now + TimeSpan.FromTicks(Math.Max(LeastPermission.Ticks, 5 * Patience.Ticks));
        _quietSince = null;
        _objectors.Clear();
    }

    /// <summary>Asks all listed members for the end of their logs. Earlier answers may be outdated.</summary>
    public void Ask(Turn turn)
    {
        Expire(turn.Now);
        if (Obstacle(turn.Now) is { } reason && reason != _reported)
            turn.Note(new Decision.FoundingWaits(_reported = reason));
        if (!IsOpen)
            return;
        _quietSince ??= turn.Now;
        Forget();
        foreach (var voter in Unheard)
            turn.Request(voter, new RequestVote(replica.Ledger.Term + 1, 0, 0, PreVote: true) { AsksLogEnd = true });
    }

    /// <summary>
    /// Forgets which members said that they are empty. They may get data at any time, so each election asks again.
    /// </summary>
    public void Forget() => _empty.Clear();

    /// <summary>
    /// If this node has a doubt or no order, keeps it out of a founding: it answers vote requests with an objection,
    /// and drops a founder's entries. Messages from a cluster that already exists pass. Returns true if the message is
    /// dealt with, so that the role must not see it.
    /// </summary>
    public bool Objects(Received received, Turn turn)
    {
        Expire(turn.Now);
        // Such a node may look empty, but it is a voter, and its mark keeps it from voting for a founder.
        if (received.Message is RequestVote or VoteReply && replica.Lost.ReliesOnMark)
            return false;
        if (Location is not null && replica.Ledger.IsEmpty)
            return !Location().Invites(replica.Self, received);
        if (OwnObjection is null || received.Message is AppendEntries { LeaderCommit: > 0 } or InstallSnapshot
            || (HasHistory(received) && received.Message is not RequestVote { AsksLogEnd: true }))
            return false;
        if (received.Message is VoteReply)
            _withHistory.Remove(received.From);     // it has lost the data that it once reported
        if (received.Message is RequestVote request)
        {
            var reply = new VoteReply(replica.Ledger.Term, request.Term, false, request.PreVote, received.Incarnation);
            turn.Promise(received.From, reply with { Objects = true });
        }

        return true;
    }

    /// <summary>Notes whether a listed member has data, is empty or objects, as far as its message shows.</summary>
    public void Heard(Received received, TimeSpan now)
    {
        if (!IsOpen || !replica.Ledger.Configuration.IsVoter(received.From))
            return;
        if (received.Message is VoteReply { Objects: true })
            _objectors.Add(received.From);
        else if (received.Message is VoteReply)
            _objectors.Remove(received.From);
        if (HasHistory(received))
        {
            _withHistory.Add(received.From);
            _empty.Remove(received.From);
            HeardHistory = received.History is { Committed: > 0 } claim ? claim.Id : HeardHistory;
        }
        else if (received.Message is VoteReply { LogEndIndex: > 0 })
            _quietSince = now;                  // perhaps only an uncommitted first entry, which binds nobody
        else if (received.Message is VoteReply { LogEndIndex: 0 })
        {
            _withHistory.Remove(received.From);
            _empty.Add(received.From);
        }
    }

    /// <summary>Whether the sender has a committed history, or data that an operator has restored.</summary>
    private static bool HasHistory(Received received) =>
        received.History?.Committed > 0 || ClusterConfiguration.RestartsIn(received.Epoch ?? 0) > 0;

    /// <summary>Ends an order whose time is over, before each election and each message of a peer.</summary>
    private void Expire(TimeSpan now)
    {
        if (now >= _allowedUntil)
            _allowedUntil = null;
    }

    private string? Obstacle(TimeSpan now)
    {
        if (!AwaitsBootstrap && Objection is { } objection)
            return objection;
        if (KnowsHistory)
            return $"{string.Join(", ", _withHistory)} has the data of one. This node waits for its leader. If no "
                + "majority has that data any more, continue from it with raft recover";
        // The members first get the time to report their data. Autopilot, which lists none, has its own log line.
        if (!Forbids || _quietSince is not { } since || now - since < Patience)
            return null;
        if (AwaitsBootstrap)
            return NoOrder;
        return $"it waits until {string.Join(", ", Unheard)} confirms that it is empty too. Start all first members";
    }
}
