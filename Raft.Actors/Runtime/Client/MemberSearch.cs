using System.Globalization;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>What its status says about a node that a client could use.</summary>
internal enum Suitability
{
    /// <summary>It belongs to another history.</summary>
    Foreign,

    /// <summary>It gets no more changes, so waiting for it is of no use.</summary>
    Stalled,

    /// <summary>It has no leader now, or is not a member yet.</summary>
    Waits,

    /// <summary>It is a member, and has a leader.</summary>
    Serves,
}

/// <summary>
/// Decides for every kind of client which nodes can serve it, and remembers where the members are. Another group may
/// run at a known address by now, so the search stays with the history that it knows.
/// </summary>
/// <typeparam name="TPlace">How the client names a node.</typeparam>
internal sealed class MemberSearch<TPlace>
{
    private List<TPlace> _members = [];
    private List<TPlace> _rumours = [];
    private List<TPlace> _referred = [];
    private long _start;

    /// <summary>The name of the group's history, or 0. Nodes of another one refuse a request that has it.</summary>
    public long History { get; private set; }

    /// <summary>The members, according to the last node that served.</summary>
    public IReadOnlyList<TPlace> Members => _members;

    /// <summary>The history of a status, or 0 if its node has none.</summary>
    public static long HistoryOf(NodeStatus status) =>
        long.TryParse(status.History, NumberStyles.HexNumber, null, out var history) ? history : 0;

    /// <summary>The nodes to try while none is known to serve.</summary>
    public IEnumerable<TPlace> Candidates(IEnumerable<TPlace> seeds) =>
        _referred.Union(seeds).Union(_members).Union(_rumours);

    /// <summary>Takes the members from a host of a placed set that is none of them.</summary>
    public void Refer(List<TPlace> members) => _referred = members;

    /// <summary>Sets the history, for a client that knows it from a node of its own.</summary>
    public void Expect(long history)
    {
        if (history != History)
            (History, _members, _rumours, _start) = (history, [], [], 0);
    }

    /// <summary>Takes the status of a node.</summary>
    /// <param name="status">The status.</param>
    /// <param name="from">Its node.</param>
    /// <param name="members">The members in it.</param>
    /// <param name="follows">
    /// Whether the client takes the first history that it meets, and a later one that an operator has put in its place.
    /// </param>
    public Suitability Judge(NodeStatus status, TPlace from, List<TPlace> members, bool follows)
    {
        var history = HistoryOf(status);
        var isOurs = History == 0 ? follows
            : history == History || (follows && (_members.Count == 0 || _members.Concat(_referred).Contains(from))
                && (history == 0 || HasReplacedGroup(status, members)));
        if (!isOurs)
            return Suitability.Foreign;
        _rumours = members;
        if (status.Serving.IsStalled)
            return Suitability.Stalled;
        if (status.Leader is null || !status.Configuration.IsMember(status.Node))
            return Suitability.Waits;
        _members = members;
        if (history != 0)
            (History, _start) = (history, StartOf(status.Configuration));
        return Suitability.Serves;
    }

    /// <summary>
    /// Whether another history on a member is the work of an operator: no node of the old one objects, and it comes
    /// from a restore or a recovery. Before version 0.4.0 a second restore of one backup began at the same
    /// position, and only its members show it.
    /// </summary>
    private bool HasReplacedGroup(NodeStatus status, List<TPlace> members) => status.OtherHistories is null
        && StartOf(status.Configuration) is > 0 and var start
        && (start > _start || _members.TrueForAll(members.Contains));

    private static long StartOf(ClusterConfiguration members) => members.PositionAt(members.Base.Index);
}
