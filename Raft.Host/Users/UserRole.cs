using Raft.Host.Security;

namespace Raft.Host.Users;

/// <summary>Permissions with a name, which several users can have. Only the API of etcd has roles.</summary>
/// <param name="Name">The name.</param>
/// <param name="Permissions">What it allows, in the order of the keys.</param>
internal sealed record UserRole(string Name, IReadOnlyList<KeyPermission> Permissions)
{
    /// <summary>The most roles of a cluster and of a user, and the most permissions of a role.</summary>
    public const int Max = 1000, MaxOfUser = 32, MaxPermissions = 100;

    /// <summary>The most bytes of the keys of one permission, and of all rights and permissions together.</summary>
    public const int MaxBytesOfOne = 8 << 10, MaxBytes = 8 << 20;

    /// <summary>With a permission, in place of the earlier one for the same range.</summary>
    public UserRole With(KeyPermission permission) => this with
    {
        Permissions = [
            .. Permissions.Where(one => !one.IsFor(permission.Key, permission.End)).Append(permission)
                .OrderBy(one => Convert.ToHexString(one.Key), StringComparer.Ordinal)
                .ThenBy(one => one.End is null ? "" : "-" + Convert.ToHexString(one.End), StringComparer.Ordinal),
        ],
    };

    /// <summary>Without the permission for a range.</summary>
    public UserRole Without(byte[] key, byte[]? end) =>
        this with { Permissions = [.. Permissions.Where(one => !one.IsFor(key, end))] };
}
