using System.Reflection;
using System.Text.Json.Serialization;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>The answer to <c>/v1/status</c>.</summary>
internal sealed record StatusBody(
    string Node,
    string Role,
    long Term,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Leader,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? VotedFor,
    long CommitIndex,
    long AppliedIndex,
    long LastIndex,
    long SnapshotIndex,
    IReadOnlyList<PeerBody> Peers,
    string? Alarm = null,
    string? Autopilot = null)
{
    /// <summary>Present, and true, while the node refuses keys because it differs from the majority.</summary>
    public bool? Diverged { get; init; }

    /// <summary>The version of the program.</summary>
    public string? Version { get; init; }

    /// <summary>The highest feature level that this node knows.</summary>
    public int? FeatureLevel { get; init; }

    /// <summary>The feature level of the log. A node needs a version that knows it.</summary>
    public int? ClusterFeatureLevel { get; init; }

    /// <summary>The number of keys. It and the next two are only for clients that may read all keys.</summary>
    public long? Keys { get; init; }

    /// <summary>The number of leases.</summary>
    public int? Leases { get; init; }

    /// <summary>The number of watches on this node.</summary>
    public int? Watchers { get; init; }

    /// <summary>The size of the state in bytes.</summary>
    public long? SizeBytes { get; init; }

    /// <summary>The size in bytes from which writes are refused: <c>raft.max-state-size</c>.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>The alarms that this node knows. <see cref="Alarm"/> explains them.</summary>
    public IReadOnlyList<AlarmBody>? Alarms { get; init; }

    /// <summary>The identity of the node's history, once it is committed.</summary>
    public string? History { get; init; }

    /// <summary>Present while the node ignores these nodes, because they belong to another history.</summary>
    public IReadOnlyList<string>? OtherHistories { get; init; }

    /// <summary>Why the node is not ready, and what to do. Absent if it is ready, or if it only lags behind.</summary>
    public string? Problem { get; init; }

    /// <summary>The problems, the most severe first.</summary>
    public IReadOnlyList<GroupProblemBody>? Problems { get; init; }

    /// <summary>Advice about an unsafe setting, or about a step that is left. Usually absent.</summary>
    public string? Hint { get; init; }

    /// <summary>The body for a node's status.</summary>
    /// <param name="status">The status.</param>
    /// <param name="autopilot">What autopilot does, or waits for; null while it is off.</param>
    /// <param name="level">The highest feature level of the node's state machine, if it is known.</param>
    /// <param name="group">The name of an embedded group; null for the store.</param>
    internal static StatusBody From(NodeStatus status, string? autopilot, int? level, string? group = null) => new(
        status.Node.Value,
        status.Role switch
        {
            NodeRole.Leader => "leader",
            NodeRole.Candidate => "candidate",
            _ => "follower",
        },
        status.Term,
        status.Leader?.Value,
        status.VotedFor?.Value,
        status.CommitIndex,
        status.AppliedIndex,
        status.LastIndex,
        status.SnapshotIndex,
        [.. status.Peers.Select(peer =>
            new PeerBody(peer.Node.Value, peer.Address, peer.Role, peer.MatchIndex, peer.LastHeardMs)
            {
                SnapshotPercent = peer.SnapshotPercent,
            })],
        status.Alarm(),
        autopilot)
    {
        Diverged = status.Divergence is { StopsServing: true } ? true : null,
        Problem = status.Problem(group),
        Hint = status.Founding?.Hint(),
        History = status.History,
        OtherHistories = status.OtherHistories?.Select(node => node.Value).ToList(),
        Version = OwnVersion,
        FeatureLevel = level,
        ClusterFeatureLevel = status.Configuration.Level,
        SizeBytes = status.StateBytes,
        QuotaBytes = status.MaxStateBytes,
        Alarms = AlarmBody.Of(status),
    };

    // After the + comes the commit.
    internal static string OwnVersion { get; } = typeof(StatusBody).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];
}

/// <summary>A problem of a group, and its cure.</summary>
/// <param name="Code">Its kind, such as <c>member-silent</c>. The page on troubleshooting explains each.</param>
/// <param name="Severity"><c>critical</c> or <c>warning</c>.</param>
/// <param name="Member">The node that has it; absent if the whole group has it.</param>
/// <param name="Message">What is wrong.</param>
/// <param name="Remedy">What to do.</param>
/// <param name="Command">The command with which the remedy ends; absent if no command helps.</param>
internal sealed record GroupProblemBody(
    string Code, string Severity, string? Member, string Message, string Remedy, string? Command = null)
{
    /// <summary>The bodies for a list, with or without the text that may quote the state.</summary>
    internal static IReadOnlyList<GroupProblemBody> Of(IEnumerable<GroupProblem> problems, bool withDetail) =>
    [
        .. problems.Select(one => new GroupProblemBody(
            one.Code.Name(), one.Severity, one.Member?.Value, one.Message(withDetail), one.Remedy, one.Command)),
    ];
}

/// <summary>An alarm, named as in etcd. It clears by itself when its cause is gone.</summary>
/// <param name="Type"><c>NOSPACE</c> for a full state, or <c>CORRUPT</c> for one that differs or is damaged.</param>
/// <param name="Node">The member that has it.</param>
internal sealed record AlarmBody(string Type, string Node)
{
    internal const string NoSpace = "NOSPACE", Corrupt = "CORRUPT";

    /// <summary>The alarms in the status of a node.</summary>
    internal static IReadOnlyList<AlarmBody> Of(NodeStatus status) =>
    [
        .. status.SizeAlarm() is null ? [] : new[] { new AlarmBody(NoSpace, status.Node.Value) },
        .. (status.Divergence?.Nodes ?? []).Union(status.AwaitsRepair ? [status.Node] : [])
            .Select(node => new AlarmBody(Corrupt, node.Value)),
    ];
}

/// <summary>
/// One peer in a <see cref="StatusBody"/>; the last two are null unless the node leads and the peer has answered.
/// </summary>
internal sealed record PeerBody(
    string Node,
    string Address,
    string Role,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] long? MatchIndex,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] long? LastHeardMs)
{
    /// <summary>Present while the leader sends this member a snapshot: how much of it has arrived.</summary>
    public int? SnapshotPercent { get; init; }
}

/// <summary>A problem, as in RFC 9457.</summary>
/// <param name="Title">The kind of problem.</param>
/// <param name="Status">The HTTP status of the answer.</param>
/// <param name="Detail">This problem, in a sentence.</param>
/// <param name="Outcome">
/// With 503 and 421: <c>notCommitted</c>, so it is safe to send the request again, or <c>unknown</c>; with 410:
/// <c>notApplied</c>.
/// </param>
/// <param name="CurrentIndex">With 409 and 412: the position of the key's last write, or 0 when there is none.</param>
/// <param name="Leader">With 421: the last leader that the node followed, if there was one.</param>
internal sealed record ProblemBody(
    string Title, int Status, string Detail, string? Outcome = null, long? CurrentIndex = null, string? Leader = null)
{
    /// <summary>The name of the kind of problem, for programs.</summary>
    [JsonPropertyOrder(-1)]
    public string Type => "urn:raft:problem:" + Title.ToLowerInvariant().Replace(' ', '-');

    internal const string NoReplica = "noReplica";

    /// <summary>
    /// For a refused bootstrap: <c>alreadyBootstrapped</c>, <c>tooEarly</c> or <c>needsOperator</c>. From a process
    /// that lacks the shard: <c>noReplica</c>. Otherwise absent.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Reason { get; init; }

    /// <summary>For a refused bootstrap: the command with which the detail ends, if it advises one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Command { get; init; }
}
