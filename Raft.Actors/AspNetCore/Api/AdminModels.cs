using System.Text.Json.Serialization;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>One member of a cluster, in answers and in requests.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Address">Where its peers reach it, host:port.</param>
/// <param name="Role"> <c>voter</c>, <c>learner</c>, or <c>leaving</c> while its vote still counts in a change in
/// progress. </param>
/// <param name="Priority">Its priority in elections, 0 (leads only if no other can) to 100; absent if it is 1.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record MemberBody(string Node, string Address, string? Role = null, int? Priority = null);

/// <summary>
/// The list of members, as a GET returns it and a PUT sends it. After a change, <c>Index</c> is the log index of the
/// new configuration.
/// </summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record MembersBody(IReadOnlyList<MemberBody> Members, long? Index = null)
{
    /// <summary>
    /// What a POST has achieved for its member. <c>added</c>: it has its role and, if it is a voter, has acknowledged
    /// entries. <c>moved</c> or <c>changed</c>: its new address or priority is committed, but it may not be running.
    /// </summary>
    public string? Result { get; init; }

    /// <summary>
    /// After a DELETE in a placed set: the folder on that host with the replica's data, or an empty text.
    /// </summary>
    public string? SetAside { get; init; }
}

/// <summary>
/// A request to transfer leadership. Without <c>to</c>, the leader chooses a voter that is up to date.
/// </summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record TransferBody(string? To = null);

/// <summary>Leadership was transferred: the new leader, if it is known in time.</summary>
internal sealed record TransferredBody(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Leader, long Term);

/// <summary>A node's snapshot, and the last position that it covers.</summary>
internal sealed record SnapshotBody(string Node, long Index);

/// <summary>
/// A node has begun to replace its state with the leader's. It is done when the node has applied <c>Index</c>.
/// </summary>
internal sealed record ResetBody(string Node, long Index);

/// <summary>A group is on hold from an index on, or released.</summary>
internal sealed record HoldBody(bool OnHold, long Index);

/// <summary>A part of a node's log.</summary>
internal sealed record LogBody(long FirstIndex, long LastIndex, long CommitIndex, IReadOnlyList<EntryBody> Entries)
{
    /// <summary>The body for a page.</summary>
    internal static LogBody From(LogPage page, Func<ReadOnlyMemory<byte>, CommandBody> commandOf) => new(
        page.FirstIndex, page.LastIndex, page.CommitIndex,
        [.. page.Entries.Select(entry => EntryBody.From(entry, commandOf))]);
}

/// <summary>One entry of the log, with the fields of its kind.</summary>
internal sealed record EntryBody(
    long Index,
    long Term,
    string Kind,
    long? Session = null,
    long? Sequence = null,
    CommandBody? Command = null,
    IReadOnlyList<MemberBody>? Members = null)
{
    /// <summary>The body for an entry.</summary>
    internal static EntryBody From(LogEntry entry, Func<ReadOnlyMemory<byte>, CommandBody> commandOf) => new(
        entry.Index,
        entry.Term,
        entry.Kind switch
        {
            EntryKind.NoOp => "noop",
            EntryKind.Command => "command",
            EntryKind.Configuration => "configuration",
            EntryKind.Level or EntryKind.LibraryLevel => "level",
            _ => "openSession",
        },
        entry.Session == 0 ? null : entry.Session,
        entry.Sequence == 0 ? null : entry.Sequence & uint.MaxValue,        // the other bits are for its user
        entry.Kind == EntryKind.Command ? commandOf(entry.Payload) : null,
        entry.Configuration is { } configuration ? Membership.Of(configuration) : null);
}

/// <summary>
/// A command in the log. Its kind is <c>put</c>, <c>delete</c>, <c>compareAndPut</c> or <c>unreadable</c>, or one of
/// three that are shown as text: <c>users</c> for a change of the users, <c>store</c> for any other change of the
/// store, and <c>command</c> for a command of an application's group.
/// </summary>
internal sealed record CommandBody(
    string Type,
    [property: JsonConverter(typeof(LongTextConverter))] string? Key = null,
    [property: JsonConverter(typeof(LongTextConverter))] string? Value = null,
    [property: JsonConverter(typeof(LongTextConverter))] string? ValueBase64 = null,
    long? IfIndex = null,
    string? Problem = null,
    [property: JsonConverter(typeof(LongTextConverter))] string? Change = null);

/// <summary>The hash over all that a node applied up to an index, as sixteen hexadecimal digits.</summary>
internal sealed record HashBody(long Index, string Hash)
{
    /// <summary>The hash of the state after that entry; absent from a node that computes none.</summary>
    public string? State { get; init; }
}
