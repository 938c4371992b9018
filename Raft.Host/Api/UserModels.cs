using System.Text.Json.Serialization;

namespace Raft.Host.Api;

/// <summary>A right, in requests and answers.</summary>
/// <param name="Right"><c>read</c>, <c>write</c> (which includes reading) or <c>admin</c>.</param>
/// <param name="Prefix">What the keys begin with; empty for all keys, and with <c>admin</c>.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record RightBody(string Right, string Prefix = "");

/// <summary>The body of a POST of a user or of a token.</summary>
/// <param name="Name">The name of a new user; absent for a new token of a user.</param>
/// <param name="Token">The token. If it is absent, the node creates one.</param>
/// <param name="LifetimeSeconds">How long the token is valid; absent if it does not expire.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record NewUserBody(string? Name = null, string? Token = null, long? LifetimeSeconds = null);

/// <summary>A user.</summary>
/// <param name="Name">The name.</param>
/// <param name="Rights">The rights.</param>
/// <param name="Token">The token, only in the answer to the request that created it.</param>
/// <param name="HasToken">Whether the user has a valid token.</param>
/// <param name="TokenEndsInSeconds">When the token expires; absent if it does not.</param>
/// <param name="HasPassword">Whether the user has a password for the API of etcd; absent if not.</param>
/// <param name="Roles">The roles, which only the API of etcd changes; absent if there are none.</param>
internal sealed record UserBody(
    string Name, IReadOnlyList<RightBody> Rights, bool HasToken, long? TokenEndsInSeconds = null, string? Token = null,
    bool? HasPassword = null, IReadOnlyList<string>? Roles = null);

/// <summary>A bound for the keys below a prefix.</summary>
/// <param name="Prefix">What the keys begin with; empty for all.</param>
/// <param name="Bytes">The most bytes of keys and values.</param>
/// <param name="Used">In answers: the bytes that they use now.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record QuotaBody(string Prefix, long Bytes, long? Used = null);

/// <summary>All quotas.</summary>
internal sealed record QuotasBody(IReadOnlyList<QuotaBody> Quotas);

/// <summary>All users.</summary>
internal sealed record UsersBody(IReadOnlyList<UserBody> Users);
