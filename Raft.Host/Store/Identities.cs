using Raft.Host.Security;
using Raft.Host.Users;

namespace Raft.Host.Store;

/// <summary>What a client shows. If it has a token, only that counts.</summary>
/// <param name="Token">Its token, or null.</param>
/// <param name="CommonName">The name in its certificate, which TLS has checked; or null.</param>
internal readonly record struct Credentials(string? Token, string? CommonName = null);

/// <summary>Finds the rights of a token or a certificate.</summary>
/// <param name="tokens">The tokens of the settings.</param>
/// <param name="users">The users of the cluster, and their tokens.</param>
internal sealed class Identities(AccessTokens tokens, UserView users)
{
    /// <summary>The certificates of the settings.</summary>
    public CertificateRights Certificates { get; init; } = CertificateRights.None;

    /// <summary>Whether the list of members is public although the settings give rights.</summary>
    public bool HasPublicMembers { get; init; }

    /// <summary>Whether each client that can connect may do everything.</summary>
    public bool IsOpen => !HasRightsInSettings && !users.NeedsTokens;

    /// <inheritdoc cref="UserView.IsOpenAtLeader"/>
    public bool IsOpenAtLeader => users.IsOpenAtLeader;

    /// <summary>Whether the settings have tokens, or names of certificates.</summary>
    public bool HasRightsInSettings => tokens.Any || Certificates.ByName.Count > 0;

    /// <summary>Why the node cannot check all tokens yet, in a sentence; null if it has caught up.</summary>
    public string? Problem => users.IsComplete ? null : "The node has just started and does not have all users yet.";

    /// <summary>What the owner of a token may do now; null if it is not valid now.</summary>
    // The users of a node that has just started are those of its last snapshot: the cluster may have removed one since.
    public Access? AccessOf(string token) => tokens.Of(token)
        ?? (users.IsComplete ? users.Find(token) ?? users.Find(AccessTokens.Unquoted(token)) : null);

    /// <summary>What a client may do now; null if it must log in and has not.</summary>
    public Access? Find(Credentials shown) => IsOpen ? Access.Open : shown switch
    {
        { Token: { } token } => AccessOf(token),
        { CommonName: { } name } => Certificates.ByName.GetValueOrDefault(name) ?? UserOf(name),
        _ => null,
    };

    /// <summary>Whether a client for which <see cref="Find"/> found no rights may send a request anyway.</summary>
    public bool IsPublic(AccessRequest demand, Credentials shown) =>
        demand == AccessRequest.Members && shown.Token is null && (HasPublicMembers || !HasRightsInSettings);

    /// <summary>Why <see cref="Find"/> found no rights.</summary>
    public RefusalException RefusalOf(Credentials shown) =>
        // Without rights in the settings, a later entry may open the cluster again.
        shown is (null, null) && (HasRightsInSettings || users.IsComplete)
            ? new(Refusal.NoToken, "A token is needed: Authorization: Bearer …")
        : Problem is { } problem ? new(Refusal.Starting, problem)
        : shown.Token is not null ? new(Refusal.InvalidToken, "The token is not valid.")
        : new(Refusal.NoToken, "A token is needed: Authorization: Bearer … The name in the certificate has no rights "
            + $"({CertificateRights.Section}).");

    // A CA can have signed any name for another purpose. So the operator must have chosen this way to log in.
    private Access? UserOf(string name) =>
        users.IsComplete ? users.List.AccessOfCertificate(name, Certificates.AllUsers) : null;
}
