using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Store;

namespace Raft.Host.Api;

/// <summary>The answer to a PUT.</summary>
public sealed record WrittenBody(string Key, long Index, long Term);

/// <summary>The answer to a DELETE.</summary>
public sealed record DeletedBody(string Key, long Index, long Term, bool Deleted);

/// <summary>
/// The answer to a GET of one key. A value that is not UTF-8 text comes as <c>valueBase64</c> in place of <c>value</c>.
/// </summary>
public sealed record ItemBody(string Key, string? Value, string? ValueBase64, long Index, long Term)
{
    /// <summary>The body for an item.</summary>
    public static ItemBody Of(KeyValueItem item)
    {
        var (text, base64) = ValueText.Of(item.Value);
        return new ItemBody(item.Key, text, base64, item.Index, item.Term);
    }
}

/// <summary>One line of a list.</summary>
public sealed record ListItemBody(string Key, string? Value, string? ValueBase64, long Index)
{
    /// <summary>The line for an item.</summary>
    public static ListItemBody Of(KeyValueItem item)
    {
        var (text, base64) = ValueText.Of(item.Value);
        return new ListItemBody(item.Key, text, base64, item.Index);
    }
}

/// <summary>
/// The answer to a GET of many keys. <c>more</c> is present, and true, only if there are more keys; <c>revision</c> if
/// the request has one.
/// </summary>
public sealed record ListBody(IReadOnlyList<ListItemBody> Items, bool? More, long? Revision = null)
{
    /// <summary>How many keys were left out because they are not UTF-8; absent if there are none.</summary>
    public long? Omitted { get; init; }
}

/// <summary>The answer to <c>/v1/status</c>.</summary>
public sealed record StatusBody(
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

    /// <summary>The version of the program. Versions before 0.2.0 have none of the fields from here on.</summary>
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

    /// <summary>Present while the node is not ready: the reason, and what to do. Its lag is not among them.</summary>
    public string? Problem { get; init; }

    /// <summary>The body for a node's status.</summary>
    /// <param name="status">The status.</param>
    /// <param name="autopilot">What autopilot does, or waits for; null while it is off.</param>
    public static StatusBody Of(NodeStatus status, string? autopilot = null) => new(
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
            new PeerBody(peer.Node.Value, peer.Address, peer.Role, peer.MatchIndex, peer.LastHeardMs))],
        status.Alarm(),
        autopilot)
    {
        Diverged = status.Divergence is { StopsServing: true } ? true : null,
        Problem = status.Problem(),
        History = status.History,
        OtherHistories = status.OtherHistories?.Select(node => node.Value).ToList(),
        Version = OwnVersion,
        FeatureLevel = HostMachine.KnownLevel,
        ClusterFeatureLevel = status.Configuration.Level,
        SizeBytes = status.StateBytes,
        QuotaBytes = status.MaxStateBytes,
        Alarms = AlarmBody.Of(status),
    };

    // After the + comes the commit.
    internal static string OwnVersion { get; } = typeof(StatusBody).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];
}

/// <summary>An alarm, with its name in etcd. It ends with its cause.</summary>
/// <param name="Type"><c>NOSPACE</c> for a full state, or <c>CORRUPT</c> for one that differs or is damaged.</param>
/// <param name="Node">The member that has it.</param>
public sealed record AlarmBody(string Type, string Node)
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
public sealed record PeerBody(
    string Node,
    string Address,
    string Role,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] long? MatchIndex,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] long? LastHeardMs);

/// <summary>The answer to <c>/health/live</c> and <c>/health/ready</c>.</summary>
public sealed record HealthBody(string Status, string? Alarm = null);

/// <summary>What <c>raft status --json</c> prints: every node that was asked.</summary>
public sealed record NodesBody(IReadOnlyList<NodeBody> Nodes);

/// <summary>
/// One node that was asked: its status, or why there is none. The fields after it are the most important ones of the
/// status, with the names that <c>raft top --json</c> has too.
/// </summary>
public sealed record NodeBody(string Address, StatusBody? Status, string? Error)
{
    /// <summary>Its name.</summary>
    public string? Node { get; init; } = Status?.Node;

    /// <summary>leader, candidate or follower.</summary>
    public string? Role => Status?.Role;

    /// <summary>Its term.</summary>
    public long? Term => Status?.Term;

    /// <summary>The leader that it follows.</summary>
    public string? Leader => Status?.Leader;

    /// <summary>Its commit index.</summary>
    public long? CommitIndex => Status?.CommitIndex;

    /// <summary>The last index that it has applied.</summary>
    public long? AppliedIndex => Status?.AppliedIndex;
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
public sealed record ProblemBody(
    string Title, int Status, string Detail, string? Outcome = null, long? CurrentIndex = null, string? Leader = null)
{
    /// <summary>The name of the kind of problem, for programs.</summary>
    [JsonPropertyOrder(-1)]
    public string Type => "urn:raft:problem:" + Title.ToLowerInvariant().Replace(' ', '-');
}

/// <summary>Reads and writes the bodies without reflection.</summary>
[JsonSerializable(typeof(WrittenBody))]
[JsonSerializable(typeof(SessionBody))]
[JsonSerializable(typeof(MembersBody))]
[JsonSerializable(typeof(IReadOnlyList<MemberBody>))]
[JsonSerializable(typeof(TransferBody))]
[JsonSerializable(typeof(TransferredBody))]
[JsonSerializable(typeof(SnapshotBody))]
[JsonSerializable(typeof(ResetBody))]
[JsonSerializable(typeof(LogBody))]
[JsonSerializable(typeof(JournalRecordBody))]
[JsonSerializable(typeof(JournalBody))]
[JsonSerializable(typeof(HashBody))]
[JsonSerializable(typeof(HashesBody))]
[JsonSerializable(typeof(BackupBody))]
[JsonSerializable(typeof(DeletedBody))]
[JsonSerializable(typeof(ItemBody))]
[JsonSerializable(typeof(ListBody))]
[JsonSerializable(typeof(StatusBody))]
[JsonSerializable(typeof(NodesBody))]
[JsonSerializable(typeof(HealthBody))]
[JsonSerializable(typeof(RightBody))]
[JsonSerializable(typeof(NewUserBody))]
[JsonSerializable(typeof(UserBody))]
[JsonSerializable(typeof(UsersBody))]
[JsonSerializable(typeof(QuotaBody))]
[JsonSerializable(typeof(QuotasBody))]
[JsonSerializable(typeof(ProblemBody))]
public sealed partial class ApiJson : JsonSerializerContext
{
    /// <summary>
    /// The context to use. It escapes characters that have a meaning in HTML, and no letters of any language.
    /// </summary>
    public static ApiJson Bodies { get; } = new(new JsonSerializerOptions(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.Create(UnicodeRanges.All),
    });
}
