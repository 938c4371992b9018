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
/// from a lost disk, but the others can. So before each election it asks them whether they have data.
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
internal sealed class Founding(Replica replica)
{
    private readonly HashSet<NodeId> _empty = [];
    private readonly SortedSet<NodeId> _withHistory = [];
    private TimeSpan? _quietSince;
    private string? _reported;

    /// <summary>Whether the node has nothing but the members of its settings.</summary>
    public bool IsOpen => replica.Settings.Founders is not null
        && replica.Ledger is { History: null, Log.LastIndex: 0 } ledger && ledger.Configuration.IsVoter(replica.Self);

    /// <summary>Whether a listed member has a history, to which this empty node belongs.</summary>
    public bool KnowsHistory => _withHistory.Count > 0 && IsOpen;

    /// <summary>The identity of that history, or 0.</summary>
    public long HeardHistory { get; private set; }

    /// <summary>Whether the node must not found a cluster now, even at an operator's request.</summary>
    public bool Forbids => KnowsHistory || (replica.Settings.Founders == Founders.All && IsOpen && Unheard.Any());

    /// <summary>Long enough for the first connections and a round trip.</summary>
    private TimeSpan Patience => replica.Settings.ElectionTimeoutMax * 2;

    private IEnumerable<NodeId> Unheard =>
        replica.Ledger.Configuration.Voters.Where(voter => voter != replica.Self && !_empty.Contains(voter));

    /// <summary>Whether the silent members should have more time to object.</summary>
    public bool Waits(TimeSpan now) => IsOpen && Unheard.Any() && now - (_quietSince ?? now) < Patience;

    /// <summary>Asks all listed members for the end of their logs. Earlier answers may be outdated.</summary>
    public void Ask(Turn turn)
    {
        if (!IsOpen)
            return;
        _quietSince ??= turn.Now;
        if (Obstacle(turn.Now) is { } reason && reason != _reported)
            turn.Note(new Decision.FoundingWaits(_reported = reason));
        Forget();
        foreach (var voter in Unheard)
            turn.Request(voter, new RequestVote(replica.Ledger.Term + 1, 0, 0, PreVote: true) { AsksLogEnd = true });
    }

    /// <summary>The next election needs new answers.</summary>
    public void Forget() => _empty.Clear();

    /// <summary>Takes what any message of a listed member says about its data.</summary>
    public void Heard(Received received, TimeSpan now)
    {
        if (!IsOpen || !replica.Ledger.Configuration.IsVoter(received.From))
            return;
        if (received.History?.Committed > 0 || ClusterConfiguration.RestartsIn(received.Epoch ?? 0) > 0)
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

    private string? Obstacle(TimeSpan now) =>
        KnowsHistory
            ? $"{string.Join(", ", _withHistory)} has the data of one. This node waits for its leader. If no majority "
                + "has that data any more, continue from it with raft recover"
        : Forbids && now - _quietSince >= Patience
            ? $"it waits until {string.Join(", ", Unheard)} confirms that it is empty too. Start all first members, or "
                + "set raft.founders = majority if you are sure that this cluster is new"
        : null;
}
