using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>The members that must answer that they are empty before a cluster is founded.</summary>
internal enum Founders
{
    /// <summary>A majority, after the others have had time to object.</summary>
    Majority,

    /// <summary>All members of the settings.</summary>
    All,
}

/// <summary>
/// Decides whether an empty node may found a cluster with the members of its settings. It cannot tell a first start
/// from a lost disk, but the others can. So before each election it asks them whether they have data. A
/// member that has no log, but a doubt about its folder, objects.
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
internal sealed class Founding(Replica replica)
{
    private readonly HashSet<NodeId> _empty = [];
    private readonly SortedSet<NodeId> _withHistory = [];
    private readonly SortedSet<NodeId> _objectors = [];
    private TimeSpan? _quietSince;
    private string? _reported;

    /// <summary>Whether the node has nothing but the members of its settings.</summary>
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

    /// <summary>The doubt of this node, or else the news that a listed member has one; or null.</summary>
    public string? Objection => Doubt ?? (_objectors.Count > 0 && IsOpen
        ? $"{string.Join(", ", _objectors)} objects, because it has found other data in its folder. Its log and its "
            + "status say what to do"
        : null);

    /// <summary>Whether the group has, or may have, data that a founding would hide.</summary>
    public bool MayHideData => KnowsHistory || Objection is not null;

    /// <summary>Whether a listed member has a history, to which this empty node belongs.</summary>
    public bool KnowsHistory => _withHistory.Count > 0 && IsOpen;

    /// <summary>The identity of that history, or 0.</summary>
    public long HeardHistory { get; private set; }

    /// <summary>Whether the node must not found a cluster now, even at an operator's request.</summary>
    public bool Forbids => MayHideData || (replica.Settings.Founders == Founders.All && IsOpen && Unheard.Any());

    /// <summary>Long enough for the first connections and a round trip.</summary>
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

    /// <summary>The next election needs new answers.</summary>
    public void Forget() => _empty.Clear();

    /// <summary>
    /// A node with a doubt never says that it is empty, and gives a founding neither its vote nor its acknowledgement.
    /// It follows only a history that exists. Returns whether the role must not handle the message.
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

    /// <summary>Takes what any message of a listed member says about its data.</summary>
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
