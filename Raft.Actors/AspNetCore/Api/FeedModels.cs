namespace Raft.AspNetCore;

/// <summary>One event of <c>GET /v1/events</c>: what happened on a node since the event before.</summary>
/// <param name="Node">The node that sends it.</param>
/// <param name="At">
/// When, in milliseconds of the Unix epoch by its own wall clock. For display: no decision uses it.
/// </param>
/// <param name="Settings">In the first event only: the node's timeouts.</param>
/// <param name="State">The node's state now; absent if it did not change.</param>
/// <param name="News">What happened, in order; absent when nothing did.</param>
/// <param name="Dropped">
/// The number of news that were left out since the event before: there were too many, or the client was slow.
/// </param>
internal sealed record FeedFrame(
    string Node, long At, FeedSettings? Settings, FeedState? State, IReadOnlyList<FeedNews>? News, long? Dropped)
{
    /// <summary>
    /// True if this node is not responding, and another node sends the event in its place. Otherwise absent.
    /// </summary>
    public bool? Down { get; init; }
}

/// <summary>The node's timeouts in milliseconds, as configured.</summary>
internal sealed record FeedSettings(long HeartbeatMs, long ElectionMinMs, long ElectionMaxMs);

/// <summary>The state of a node.</summary>
/// <param name="Role">leader, candidate or follower.</param>
/// <param name="Canvassing">Whether a candidate is in a pre-vote.</param>
/// <param name="Term">Its term.</param>
/// <param name="Leader">The leader that it follows.</param>
/// <param name="VotedFor">The node that it voted for in this term.</param>
/// <param name="Commit">Its commit index.</param>
/// <param name="Applied">The highest index that it has applied.</param>
/// <param name="Last">The last index of its log.</param>
/// <param name="Snapshot">The last index that a snapshot covers.</param>
/// <param name="TimerMs">Milliseconds of the wall clock until its timer ends.</param>
/// <param name="Slow">By how much the demo slows it down; 1 when it does not.</param>
/// <param name="LatencyMs">
/// On a leader: the time from appending the latest entries to their commit.
/// </param>
/// <param name="LogFrom">The index of the first entry in <paramref name="Log"/>.</param>
/// <param name="Log">The last entries of its log.</param>
/// <param name="Voters">The voters in its latest configuration.</param>
/// <param name="Autopilot">What autopilot does, or waits for; absent while it is off.</param>
internal sealed record FeedState(
    string Role, bool Canvassing, long Term, string? Leader, string? VotedFor, long Commit, long Applied, long Last,
    long Snapshot, double? TimerMs, double Slow, double? LatencyMs, long LogFrom, IReadOnlyList<FeedEntry> Log,
    IReadOnlyList<string> Voters,
    string? Autopilot = null);

/// <summary>An entry of a log: its term and what it does, in a few words.</summary>
internal sealed record FeedEntry(long Term, string What);

/// <summary>
/// Something that happened: the role, term or leader changed (<c>role</c>), or a message was sent (any other kind).
/// </summary>
/// <param name="Kind">
/// role, append, appendReply, vote, voteReply, preVote, preVoteReply, snapshot, timeoutNow or read.
/// </param>
/// <param name="At">When, as in <see cref="FeedFrame"/>.</param>
/// <param name="Term">The term.</param>
/// <param name="To">The node that the message is for.</param>
/// <param name="Entries">How many entries it carries.</param>
/// <param name="Ok">Whether a reply grants or accepts.</param>
/// <param name="DelayMs">How long the demo delays it.</param>
/// <param name="Lost">Whether the demo drops it.</param>
/// <param name="Role">The new role.</param>
/// <param name="Leader">The new leader.</param>
/// <param name="Reason">Why the node has started an election, or stepped down.</param>
internal sealed record FeedNews(
    string Kind, long At, long Term, string? To = null, int? Entries = null, bool? Ok = null, double? DelayMs = null,
    bool? Lost = null, string? Role = null, string? Leader = null, string? Reason = null);

/// <summary>The answer of <c>GET /v1/dashboard</c>: the nodes for the page.</summary>
/// <param name="Node">The node that serves the page.</param>
/// <param name="Nodes">Every node's HTTP address by its name; empty address for the one that serves.</param>
/// <param name="Demo">The demo's remote control; absent elsewhere.</param>
internal sealed record DashboardBody(string Node, IReadOnlyDictionary<string, string> Nodes, DemoAccess? Demo)
{
    /// <summary>The name of an embedded group. It and the next two are absent for the store.</summary>
    public string? Group { get; init; }

    /// <summary><c>machine</c> for a <c>RaftMachine</c>, <c>journal</c>, or <c>other</c>.</summary>
    public string? Kind { get; init; }

    /// <summary>Whether the client may see data and change the group.</summary>
    public bool? IsAdmin { get; init; }

    /// <summary>True if the state machine is a <c>RaftTableMachine</c>. Otherwise absent.</summary>
    public bool? HasTables { get; init; }
}

/// <summary>The address of the demo's remote control, and its token.</summary>
internal sealed record DemoAccess(string Control, string Token);
