using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.AspNetCore;

namespace Raft.Host.Api;

/// <summary>The answer to a PUT.</summary>
internal sealed record WrittenBody(string Key, long Index, long Term);

/// <summary>The answer to a DELETE.</summary>
internal sealed record DeletedBody(string Key, long Index, long Term, bool Deleted);

/// <summary>
/// The answer to a GET of one key. A value that is not UTF-8 text comes as <c>valueBase64</c> in place of <c>value</c>.
/// </summary>
internal sealed record ItemBody(string Key, string? Value, string? ValueBase64, long Index, long Term)
{
    /// <summary>The body for an item.</summary>
    public static ItemBody Of(KeyValueItem item)
    {
        var (text, base64) = ValueText.Of(item.Value);
        return new ItemBody(item.Key, text, base64, item.Index, item.Term);
    }
}

/// <summary>One line of a list.</summary>
internal sealed record ListItemBody(string Key, string? Value, string? ValueBase64, long Index)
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
internal sealed record ListBody(IReadOnlyList<ListItemBody> Items, bool? More, long? Revision = null)
{
    /// <summary>How many keys were left out because they are not UTF-8; absent if there are none.</summary>
    public long? Omitted { get; init; }
}

/// <summary>The answer to <c>/health/live</c> and <c>/health/ready</c>.</summary>
internal sealed record HealthBody(string Status, string? Alarm = null);

/// <summary>What <c>raft status --json</c> prints: every node that was asked.</summary>
internal sealed record NodesBody(IReadOnlyList<NodeBody> Nodes)
{
    /// <summary>The problems of the whole group, the most severe first.</summary>
    public IReadOnlyList<GroupProblemBody>? Problems { get; init; }
}

/// <summary>
/// One node that was asked: its status, or why there is none. The fields after it are the most important ones of the
/// status, with the names that <c>raft top --json</c> has too.
/// </summary>
internal sealed record NodeBody(string Address, StatusBody? Status, string? Error)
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
internal sealed partial class ApiJson : JsonSerializerContext
{
    /// <summary>
    /// The context to use. It escapes characters that have a meaning in HTML, and no letters of any language.
    /// </summary>
    public static ApiJson Bodies { get; } = new(AspNetCore.AdminJson.NewOptions());
}
