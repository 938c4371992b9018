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
}

/// <summary>
/// Decides whether a node without data may found a new cluster with the members in its settings. Such a node cannot
/// tell a first start from a lost disk, but the other members can. So before each election it asks them whether they
/// have data.
/// <para>
/// A member can also object without having a log. It does so if it has a <em>doubt</em>: its folder holds data of this
/// group under another name, which suggests a renamed node and not a new cluster.
/// </para>
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
internal sealed class Founding(Replica replica)
{
    private readonly HashSet<NodeId> _empty = [];
    private readonly SortedSet<NodeId> _withHistory = [];
    private readonly SortedSet<NodeId> _objectors = [];
    private TimeSpan? _quietSince;
    private string? _reported;

    /// <summary>
    /// Whether founding is still an open question: the node has no data, and its settings list it as a voter.
    /// </summary>
    public bool IsOpen => replica.Settings.Founders is not null
        && replica.Ledger is { IsEmpty: true } ledger && ledger.Configuration.IsVoter(replica.Self);

    /// <summary>
    /// What this empty node has found in its folder and what the operator should do, or null. The doubt ends when the
    /// node joins a history.
    /// </summary>
    public string? Doubt
    {
        get => replica.Ledger.IsEmpty ? field : null;
        set;
    }

    /// <summary>
    /// Why this node or a listed member objects to founding a cluster, for the log and the status; or null.
    /// </summary>
    public string? Objection => Doubt ?? (_objectors.Count > 0 && IsOpen
        ? $"{string.Join(", ", _objectors)} objects, because it has found other data in its folder. Its log and its "
            + "status say what to do"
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
    public bool Forbids => MayHideData || (replica.Settings.Founders == Founders.All && IsOpen && Unheard.Any());

    /// <summary>
    /// How long silent members get to report their data: enough to connect and to complete a round trip.
    /// </summary>
    private TimeSpan Patience => replica.Settings.ElectionTimeoutMax * 2;

    private IEnumerable<NodeId> Unheard =>
        replica.Ledger.Configuration.Voters.Where(voter => voter != replica.Self && !_empty.Contains(voter));

    /// <summary>Whether the silent members should have more time to object.</summary>
    public bool Waits(TimeSpan now) => IsOpen && Unheard.Any() && now - (_quietSince ?? now) < Patience;

    /// <summary>Asks all listed members for the end of their logs. Earlier answers may be outdated.</summary>
    public void Ask(Turn turn)
    {
        if ((Objection ?? Obstacle(turn.Now)) is { } reason && reason != _reported)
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
    /// If this node has a <see cref="Doubt"/>, keeps it out of a founding: it answers vote requests with an objection,
    /// and drops a founder's entries. Messages from a cluster that already exists pass. Returns true if the message is
    /// dealt with, so that the role must not see it.
    /// </summary>
    public bool Objects(Received received, Turn turn)
    {
        if (Doubt is null || received.Message is AppendEntries { LeaderCommit: > 0 } or InstallSnapshot
            || (HasHistory(received) && received.Message is not RequestVote { AsksLogEnd: true }))
            return false;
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

    private string? Obstacle(TimeSpan now) =>
        KnowsHistory
            ? $"{string.Join(", ", _withHistory)} has the data of one. This node waits for its leader. If no majority "
                + "has that data any more, continue from it with raft recover"
        : Forbids && now - _quietSince >= Patience
            ? $"it waits until {string.Join(", ", Unheard)} confirms that it is empty too. Start all first members, or "
                + "set raft.founders = majority if you are sure that this cluster is new"
        : null;
}
