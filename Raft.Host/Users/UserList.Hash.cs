using System.Runtime.CompilerServices;
using Raft.Actors.Protocol;

namespace Raft.Host.Users;

/// <summary>The hash of the users and roles, for the comparison between nodes.</summary>
internal sealed partial class UserList
{
    // A change creates a new list with the same other users and roles, so each of them is hashed once.
    private static readonly ConditionalWeakTable<object, StrongBox<ulong>> Hashes = [];

    private ulong _stateHash;                   // 0 until a thread needs it

    /// <summary>
    /// Names these rights in requests. It is even, and so never <see cref="Security.Access.OpenVersion"/>.
    /// </summary>
    public long Version => (long)(StateHash << 2) | 2;

    /// <summary>The hash of all that an image has of the list.</summary>
    public ulong StateHash => _stateHash != 0 ? _stateHash : _stateHash = Hash();

    private ulong Hash() => FieldHash.Empty.And(Salt).And(_state.NeedsTokens is null).And(NeedsTokens)
        .And(FieldHash.Sum(Users, user => Hashes.GetValue(user, static one => new(HashOf((User)one))).Value))
        .And(FieldHash.Sum(Roles, role => Hashes.GetValue(role, static one => new(HashOf((UserRole)one))).Value)).Value
        + FieldHash.Sum(Users.Where(user => user.IsCertified), user => FieldHash.Empty.And(user.Name).Value)
        + FieldHash.Sum(ClientUrls, one => FieldHash.Empty.And(one.Node).And(one.Incarnation).And(one.Url).Value);

    private static ulong HashOf(User user) => FieldHash.Empty.And(user.Name).And(user.TokenHash)
        .And(user.TokenEndsMs ?? -1).And(user.Password?.Salt).And(user.Password?.Rounds ?? 0L)
        .And(user.Password?.TokenHash)
        .And(FieldHash.Sum(user.Grants, grant => FieldHash.Empty.And((long)grant.Right).And(grant.Prefix).Value))
        .And(FieldHash.Sum(user.Roles ?? [], role => FieldHash.Empty.And(role).Value)).Value;

    private static ulong HashOf(UserRole role) => FieldHash.Empty.And(role.Name).And(FieldHash.Sum(
        role.Permissions,
        may => FieldHash.Empty.And(may.Read).And(may.Write).And(may.Key).And(may.End is null).And(may.End)
            .Value)).Value;
}
