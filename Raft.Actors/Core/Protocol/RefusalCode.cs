namespace Raft.Actors.Protocol;

/// <summary>The causes of refusals on which code acts. The reason beside a code is only for people.</summary>
internal enum RefusalCode
{
    None = 0,

    /// <summary>The node is no member any more.</summary>
    Removed = 1,

    /// <summary>The command exceeds <c>raft.max-command-size</c>.</summary>
    TooLarge = 2,
}

/// <summary>Versions before 0.4.0 send no codes. This is the only place that reads their reasons.</summary>
internal static class OlderRefusals
{
    public static RefusalCode CodeOf(string reason) =>
        reason == "the node was removed from the group: use another node" ? RefusalCode.Removed
        : reason.StartsWith("the command has ", StringComparison.Ordinal) ? RefusalCode.TooLarge
        : RefusalCode.None;
}
