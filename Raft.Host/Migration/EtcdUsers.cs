using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using Google.Protobuf;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Host.Users;
using Kind = Raft.Host.Etcd.Protocol.Permission.Types.Type;
using User = Raft.Host.Users.User;

namespace Raft.Host.Migration;

/// <summary>The users and roles in a snapshot of etcd, within the limits of a cluster.</summary>
internal sealed class EtcdUsers
{
    private const string Root = "root";
    private const int MaxRecordBytes = 1 << 20, MaxNameBytes = User.MaxEtcdNameBytes, SaltBytes = 16;

    private readonly SortedDictionary<string, UserRole> _roles = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (User User, string? Bcrypt)> _users = new(StringComparer.Ordinal);
    private readonly List<string> _lockedOut = [];
    private readonly List<(string Role, string Flaw)> _leftOut = [];
    private long _permissionBytes;

    /// <summary>Reads and checks all records.</summary>
    /// <exception cref="InvalidDataException">One is damaged, or above a limit.</exception>
    public EtcdUsers(BoltFile file)
    {
        NeedsTokens = file.Find("auth", "authEnabled", 1) is [1];
        foreach (var entry in file.Bucket("authRoles") ?? [])
            Add(entry.Key, file.Parse(entry, RoleRecord.Parser, MaxRecordBytes));
        foreach (var entry in file.Bucket("authUsers") ?? [])
            Add(entry.Key, file.Parse(entry, UserRecord.Parser, MaxRecordBytes));
    }

    /// <summary>Whether authentication is enabled.</summary>
    public bool NeedsTokens { get; }

    /// <summary>The numbers of users and of roles.</summary>
    public (int Users, int Roles) Count => (_users.Count, _roles.Count);

    /// <summary>The users whose password has a hash that a node does not check.</summary>
    public IReadOnlyList<string> LockedOut => _lockedOut;

    /// <summary>The roles that had a permission that allows nothing in etcd, and what it had.</summary>
    public IEnumerable<(string Role, string Flaw)> LeftOut => _leftOut.Distinct();

    /// <summary>The users with the empty password, which a node never accepts. This takes a hash for each.</summary>
    public IEnumerable<string> WithEmptyPassword =>
        _users.Values.Where(one => one.Bcrypt is { } hash && Password.IsOfEmpty(hash)).Select(one => one.User.Name);

    /// <summary>Whether a user keeps a password.</summary>
    public bool HasPasswords => _users.Values.Any(one => one.Bcrypt is not null);

    /// <summary>The users for an image, or null if there is nothing to store.</summary>
    /// <param name="key">The key of all salts. It must be the same on all nodes.</param>
    public UserImage? ToImage(byte[] key)
    {
        if (Count == (0, 0) && !NeedsTokens)
            return null;
        byte[] SaltOf(string purpose) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(purpose))[..SaltBytes];
        var salt = SaltOf("tokens");
        var users = _users.Values.Select(one => one.Bcrypt is null
            ? one.User
            : one.User with { Password = Password.OfBcrypt(one.Bcrypt, SaltOf($"user {one.User.Name}"), salt) });
        return new UserImage(salt, 0, [.. users], null, _roles.Count == 0 ? null : [.. _roles.Values], NeedsTokens);
    }

    private static string NameOf(byte[] key, ByteString name, string what)
    {
        if (!name.Span.SequenceEqual(key))
            throw BoltFile.Damaged($"the record of {what} '{EtcdRecords.Shown(key)}' has another name");
        if (key.Length > MaxNameBytes)
            throw EtcdRecords.AboveLimit(
                $"the name of {what} '{EtcdRecords.Shown(key)}' has {key.Length} bytes", MaxNameBytes);
        return Utf8.IsValid(key) && name.ToStringUtf8() is var text && !text.Any(char.IsControl)
            ? text
            : throw new InvalidDataException(
                $"the name of {what} '{EtcdRecords.Shown(key)}' is not printable UTF-8. Delete it in etcd, and save a "
                + "new snapshot");
    }

    private static void Limit(long count, long limit, string what)
    {
        if (count > limit)
            throw EtcdRecords.AboveLimit(what, limit);
    }

    private void Add(byte[] key, RoleRecord record)
    {
        var role = new UserRole(NameOf(key, record.Name, "role"), []);
        Limit(_roles.Count + 1, UserRole.Max, "there are too many roles");
        var count = record.Permissions.Count;
        Limit(count, UserRole.MaxPermissions, $"role '{role.Name}' has {count} permissions");
        foreach (var one in record.Permissions)
        {
            if (one.Key.IsEmpty || !Enum.IsDefined(one.PermType))
            {
                _leftOut.Add((role.Name, one.Key.IsEmpty ? "an empty key" : "an unknown type"));
                continue;
            }

            var bytes = one.Key.Length + one.RangeEnd.Length;
            Limit(bytes, UserRole.MaxBytesOfOne, $"the keys of a permission of role '{role.Name}' have {bytes} bytes");
            Limit(_permissionBytes += bytes, UserRole.MaxBytes, "the keys of all permissions have too many bytes");
            // No end means one key, and a zero byte no end. etcd can have two permissions for one range.
            var (first, end) = (one.Key.ToByteArray(), one.RangeEnd.ToByteArray() switch
            {
                [] => null,
                [0] => [],
                var other => other,
            });
            var same = role.Permissions.FirstOrDefault(earlier => earlier.IsFor(first, end));
            role = role.With(new KeyPermission(
                one.PermType != Kind.Write || same?.Read == true, one.PermType != Kind.Read || same?.Write == true,
                first, end));
        }

        _roles.Add(role.Name, role);
    }

    private void Add(byte[] key, UserRecord record)
    {
        var name = NameOf(key, record.Name, "user");
        Limit(_users.Count + 1, UserList.MaxUsers, "there are too many users");
        var given = record.Roles.Select(role => role.ToStringUtf8()).Distinct().Order(StringComparer.Ordinal).ToList();
        // The role root is the right to administer, also without a record. Another role without one allows nothing.
        var roles = given.Where(role => role != Root && _roles.ContainsKey(role)).ToList();
        Limit(roles.Count, UserRole.MaxOfUser, $"user '{name}' has {roles.Count} roles");
        var hasNone = record.Options?.NoPassword == true || record.Password.IsEmpty;
        var hash = hasNone ? null : record.Password.ToStringUtf8();
        if (hash is not null && !Password.IsBcrypt(hash))
        {
            _lockedOut.Add(name);
            hash = null;
        }

        Grant[] grants = given.Contains(Root) ? [new Grant(Right.Admin, "")] : [];
        var user = new User(name, grants, Roles: roles.Count == 0 ? null : roles, IsCertified: hasNone);
        _users.Add(name, (user, hash));
    }
}
