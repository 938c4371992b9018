namespace Raft.Actors.Protocol;

/// <summary>
/// What a leader has verified about the one member that a change has added or changed. It is the result of the change,
/// as text.
/// </summary>
internal static class MemberEvidence
{
    /// <summary>The member has its role. A voter has acknowledged entries from its present disk.</summary>
    public const string Added = "added";

    /// <summary>The new address of a member is committed. Whether it answers there is not known.</summary>
    public const string Moved = "moved";

    /// <summary>The new priority of a voter is committed. Whether it works is not known.</summary>
    public const string Changed = "changed";

    /// <summary>The result of a change with some evidence, or with none.</summary>
    public static ReadOnlyMemory<byte> Write(string? evidence) =>
        evidence is null ? default(ReadOnlyMemory<byte>) : System.Text.Encoding.UTF8.GetBytes(evidence);

    /// <summary>The evidence in the result of a change, or null.</summary>
    public static string? In(CommandAnswer.Committed done) =>
        done.Result.IsEmpty ? null : System.Text.Encoding.UTF8.GetString(done.Result.Span);
}
