using Raft.Host.Security;
using Raft.Host.Users;

namespace Raft.Host.Store;

/// <summary>Finds the rights of a token.</summary>
/// <param name="tokens">The tokens of the settings.</param>
/// <param name="users">The users of the cluster, and their tokens.</param>
internal sealed class Identities(AccessTokens tokens, UserView users)
{
    /// <summary>Whether clients need no tokens.</summary>
    public bool IsOpen => !tokens.Any && !users.NeedsTokens;

    /// <summary>Whether the settings have tokens.</summary>
    public bool HasTokens => tokens.Any;

    /// <summary>Why the node cannot check all tokens yet, in a sentence; null if it has caught up.</summary>
    public string? Problem => users.IsComplete ? null : "The node has just started and does not have all users yet.";

    /// <summary>What the owner of a token may do now; null if it is not valid now.</summary>
    // The users of a node that has just started are those of its last snapshot: the cluster may have removed one since.
    public Access? AccessOf(string token) => tokens.Of(token)
        ?? (users.IsComplete ? users.Find(token) ?? users.Find(AccessTokens.Unquoted(token)) : null);

    /// <summary>What a client may do now; null if it needs a token and has no valid one.</summary>
    public Access? Find(string? token) => IsOpen ? Access.Open : token is null ? null : AccessOf(token);

    /// <summary>Why <see cref="Find"/> found no rights.</summary>
    public RefusalException RefusalOf(string? token) =>
        token is null ? new(Refusal.NoToken, "A token is needed: Authorization: Bearer …")
        : Problem is { } problem ? new(Refusal.Starting, problem)
        : new(Refusal.InvalidToken, "The token is not valid.");
}
