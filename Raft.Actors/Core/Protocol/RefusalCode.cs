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
