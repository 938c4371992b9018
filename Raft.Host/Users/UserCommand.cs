using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Host.Security;

namespace Raft.Host.Users;

/// <summary>
/// A change of the users, the quotas or the addresses for clients, in the log. It is JSON: such entries are rare and
/// must be readable for years: a kind keeps its name and its fields, and a new field may be absent.
/// </summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "do")]
[JsonDerivedType(typeof(Add), "add")]
[JsonDerivedType(typeof(SetToken), "token")]
[JsonDerivedType(typeof(Allow), "grant")]
[JsonDerivedType(typeof(Deny), "revoke")]
[JsonDerivedType(typeof(Remove), "remove")]
[JsonDerivedType(typeof(EndTokens), "end")]
[JsonDerivedType(typeof(SetQuota), "quota")]
[JsonDerivedType(typeof(AddAccount), "account")]
[JsonDerivedType(typeof(SetPassword), "password")]
[JsonDerivedType(typeof(AddRole), "role")]
[JsonDerivedType(typeof(RemoveRole), "remove-role")]
[JsonDerivedType(typeof(Permit), "permit")]
[JsonDerivedType(typeof(Forbid), "forbid")]
[JsonDerivedType(typeof(GiveRole), "give-role")]
[JsonDerivedType(typeof(TakeRole), "take-role")]
[JsonDerivedType(typeof(NeedTokens), "tokens")]
[JsonDerivedType(typeof(AddCertified), "certified")]
[JsonDerivedType(typeof(Publish), "client-url")]
internal abstract record UserCommand
{
    /// <summary>The highest feature level that a command needs.</summary>
    public const int HighestLevel = 4;

    /// <summary>The feature level of passwords and roles.</summary>
    public const int LevelOfRoles = 3;

    private const int LevelOfUsers = 1;

    private UserCommand()
    {
    }

    /// <summary>The command as text, for logs.</summary>
    public string Text() => this switch
    {
        Add add => $"add user {add.Name}",
        SetToken { Token: null } set => $"remove the token of user {set.Name}",
        SetToken set => $"set the token of user {set.Name}",
        Allow allow => $"grant user {allow.Name}: {allow.Grant.Right} '{allow.Grant.Prefix}'",
        Deny deny => $"revoke from user {deny.Name}: {deny.Grant.Right} '{deny.Grant.Prefix}'",
        Remove remove => $"remove user {remove.Name}",
        SetQuota { Bytes: { } bytes } set => $"set the quota of '{set.Prefix}' to {bytes} bytes",
        SetQuota set => $"remove the quota of '{set.Prefix}'",
        AddAccount add => $"add user {add.Name}",
        AddCertified add => $"add user {add.Name}, who logs in with a certificate",
        Publish publish => $"clients reach {publish.Url.Node} at {publish.Url.Url}",
        SetPassword set => $"set the password of user {set.Name}",
        AddRole add => $"add role {add.Name}",
        RemoveRole remove => $"remove role {remove.Name}",
        Permit permit => $"permit role {permit.Role}: {permit.Permission}",
        Forbid forbid => $"revoke from role {forbid.Role}: {new KeyPermission(false, false, forbid.Key, forbid.End)}",
        GiveRole give => $"give user {give.Name} the role {give.Role}",
        TakeRole take => $"take from user {take.Name} the role {take.Role}",
        NeedTokens need => need.IsOn ? "clients need tokens" : "clients need no tokens",
        _ => "remove expired tokens",
    };

    /// <summary>A new user without rights.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Token">Its token.</param>
    public sealed record Add(string Name, NewToken Token) : UserCommand;

    /// <summary>A new token for a user. The old one is not valid any more.</summary>
    /// <param name="Name">The name of the user.</param>
    /// <param name="Token">The token; null for none.</param>
    public sealed record SetToken(string Name, NewToken? Token) : UserCommand;

    /// <summary>A right for a user.</summary>
    public sealed record Allow(string Name, Grant Grant) : UserCommand;

    /// <summary>Revokes a right of a user.</summary>
    public sealed record Deny(string Name, Grant Grant) : UserCommand;

    /// <summary>Removes a user with its token and its rights.</summary>
    public sealed record Remove(string Name) : UserCommand;

    /// <summary>Removes every token that has expired by the cluster's clock.</summary>
    public sealed record EndTokens : UserCommand;

    /// <summary>Sets or removes the quota of a prefix.</summary>
    /// <param name="Prefix">What the keys begin with; empty for all.</param>
    /// <param name="Bytes">The most bytes of keys and values; null to remove the quota.</param>
    public sealed record SetQuota(string Prefix, long? Bytes) : UserCommand;

    /// <summary>A new user without rights and without a token.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Password">Its password; null for none.</param>
    /// <param name="KeepsOpen">Whether clients need no tokens, and this does not change with the first user.</param>
    public sealed record AddAccount(string Name, NewPassword? Password, bool KeepsOpen) : UserCommand;

    /// <summary>The same for a user who logs in with a certificate that has its name.</summary>
    public sealed record AddCertified(string Name, bool KeepsOpen) : UserCommand;

    /// <summary>A member tells where its clients reach it.</summary>
    /// <param name="Url">The address.</param>
    /// <param name="Members">The names of all members. The addresses of other nodes are dropped.</param>
    public sealed record Publish(ClientUrl Url, IReadOnlyList<string> Members) : UserCommand;

    /// <summary>A new password for a user. Clients that authenticated with the old one must do it again.</summary>
    public sealed record SetPassword(string Name, NewPassword? Password) : UserCommand;

    /// <summary>A new role without permissions.</summary>
    public sealed record AddRole(string Name) : UserCommand;

    /// <summary>Removes a role, also from its users.</summary>
    public sealed record RemoveRole(string Name) : UserCommand;

    /// <summary>A permission for a role.</summary>
    public sealed record Permit(string Role, KeyPermission Permission) : UserCommand;

    /// <summary>Removes the permission of a role for a range: see <see cref="KeyPermission"/>.</summary>
    public sealed record Forbid(string Role, byte[] Key, byte[]? End) : UserCommand;

    /// <summary>A role for a user.</summary>
    public sealed record GiveRole(string Name, string Role) : UserCommand;

    /// <summary>Takes a role from a user.</summary>
    public sealed record TakeRole(string Name, string Role) : UserCommand;

    /// <summary>Sets whether clients need tokens. If the settings have tokens, they need one anyway.</summary>
    public sealed record NeedTokens(bool IsOn) : UserCommand;

    /// <summary>The feature level that the command needs.</summary>
    [JsonIgnore]
    public int Level => this switch
    {
        AddCertified or Publish => HighestLevel,
        AddAccount or SetPassword or AddRole or RemoveRole or Permit or Forbid or GiveRole or TakeRole or NeedTokens =>
            LevelOfRoles,
        _ => LevelOfUsers,
    };
}

/// <summary>A password in the log: see <see cref="Users.Password"/>.</summary>
/// <param name="Token">The token that follows from it.</param>
/// <param name="Salt">The salt of the slow hash.</param>
/// <param name="Rounds">The rounds of the slow hash.</param>
internal sealed record NewPassword(NewToken Token, byte[] Salt, int Rounds);

/// <summary>A token in the log. The log has only its hash, which gives no access.</summary>
/// <param name="Salt">The salt of the hash. All tokens of a cluster have the same.</param>
/// <param name="Hash">The token's HMAC-SHA-256 under the salt.</param>
/// <param name="LifetimeMs">How long it is valid, by the cluster's clock; null if it does not expire.</param>
internal sealed record NewToken(byte[] Salt, string Hash, long? LifetimeMs = null);

/// <summary>The result of a <see cref="UserCommand"/>.</summary>
internal enum UserOutcome
{
    /// <summary>It is done.</summary>
    Done,

    /// <summary>There is no such user.</summary>
    NoSuchUser,

    /// <summary>There is already a user with this name.</summary>
    Exists,

    /// <summary>The user does not have the right to revoke.</summary>
    NoSuchRight,

    /// <summary>Another user has this token.</summary>
    TokenInUse,

    /// <summary>The cluster has another salt: compute the hash again.</summary>
    OtherSalt,

    /// <summary>This build does not have the command, and changed nothing.</summary>
    Unreadable,

    /// <summary>There is no such role.</summary>
    NoSuchRole,

    /// <summary>There is already a role with this name.</summary>
    RoleExists,

    /// <summary>The user does not have the role.</summary>
    RoleNotGiven,

    /// <summary>There are as many users, roles, or permissions as there may be.</summary>
    TooMany,
}

/// <summary>The users in an image.</summary>
/// <param name="Salt">The salt of all tokens.</param>
/// <param name="ClockMs">The cluster's clock at the last command.</param>
/// <param name="Users">The users, by name.</param>
/// <param name="Quotas">The quotas, by prefix; null for none.</param>
/// <param name="Roles">The roles, by name; null for none.</param>
/// <param name="NeedsTokens">Whether clients need tokens; null if they need them when there are users.</param>
/// <param name="ClientUrls">The addresses that members have published, by their names; null for none.</param>
internal sealed record UserImage(
    byte[]? Salt, long ClockMs, IReadOnlyList<User> Users, IReadOnlyList<Quota>? Quotas = null,
    IReadOnlyList<UserRole>? Roles = null, bool? NeedsTokens = null, IReadOnlyList<ClientUrl>? ClientUrls = null);

/// <summary>The formats of the log and of images.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(UserCommand))]
[JsonSerializable(typeof(UserImage))]
internal sealed partial class UserJson : JsonSerializerContext
{
    /// <summary>
    /// The first byte of a command and of an image that are about users. Those of the keys begin with 1.
    /// </summary>
    public const byte Mark = (byte)'U';

    /// <summary>A command in the format of the log.</summary>
    public static ReadOnlyMemory<byte> Encode(UserCommand command) =>
        (byte[])[Mark, .. JsonSerializer.SerializeToUtf8Bytes(command, Default.UserCommand)];

    /// <summary>Reads a command; null for bytes that this build cannot read.</summary>
    public static UserCommand? Read(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, Default.UserCommand);
        }
        catch (Exception unknown) when (unknown is JsonException or NotSupportedException)
        {
            return null;
        }
    }
}
