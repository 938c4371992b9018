using System.Text;
using System.Text.Json.Serialization;
using Raft.Host.Security;

namespace Raft.Host.Users;

/// <summary>A user of the store, identified by a token, a password or a certificate.</summary>
/// <param name="Name">The name.</param>
/// <param name="Grants">The rights, in order.</param>
/// <param name="TokenHash">The salted hash of the token; null when there is none.</param>
/// <param name="TokenEndsMs">When the token expires, by the cluster's clock; null if it does not.</param>
/// <param name="Password">The password; null when there is none.</param>
/// <param name="Roles">The names of the roles, in order; null for none.</param>
/// <param name="IsCertified">Whether it was made to log in with a certificate, and has got no secret since.</param>
internal sealed record User(
    string Name, IReadOnlyList<Grant> Grants, string? TokenHash = null, long? TokenEndsMs = null,
    Password? Password = null, IReadOnlyList<string>? Roles = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsCertified = false)
{
    /// <summary>The longest name, and the most rights that one user has.</summary>
    public const int MaxNameLength = 64, MaxGrants = 32;

    /// <summary>The longest name in etcd's API.</summary>
    public const int MaxEtcdNameBytes = 256;

    /// <summary>Whether the user may administer the cluster.</summary>
    [JsonIgnore]
    public bool IsAdmin => Grants.Any(grant => grant.Right == Right.Admin);

    /// <summary>Whether a client of etcd, or a snapshot of it, may give this name to a user or a role.</summary>
    public static bool IsEtcdName(string name) =>
        Encoding.UTF8.GetByteCount(name) is > 0 and <= MaxEtcdNameBytes && !name.Any(char.IsControl);

    /// <summary>Whether a text is a valid name for <c>raft user add</c> and for a certificate's file.</summary>
    public static bool IsName(string? name) =>
        name is { Length: > 0 and <= MaxNameLength }
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or '@');
}
