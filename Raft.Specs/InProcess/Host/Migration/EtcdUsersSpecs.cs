using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Host.Users;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;
using Kind = Raft.Host.Etcd.Protocol.Permission.Types.Type;

namespace Raft.Specs.InProcess.Host.Migration;

/// <summary>The users and roles of a snapshot of etcd.</summary>
public sealed class EtcdUsersSpecs
{
    private static readonly string Hash = BCrypt.Net.BCrypt.HashPassword("sésame", workFactor: 4);

    [Fact]
    public void Users_keep_their_passwords_also_if_two_have_the_same_hash()
    {
        var users = UsersOf(new EtcdModel { Users = { User("ana", Hash), User("bob", Hash) } });

        Assert.Equal("ana", LogIn(users, "ana", "sésame")?.Who);
        Assert.Equal("bob", LogIn(users, "bob", "sésame")?.Who);
        Assert.Null(LogIn(users, "ana", "sesame"));
        Assert.Null(LogIn(users, "ana", new string('x', Password.MaxLength)));
        Assert.Null(LogIn(users, "ana", Hash));
    }

    [Fact]
    public void The_token_of_a_password_depends_on_the_key_of_the_salts()
    {
        var model = new EtcdModel { Users = { User("ana", Hash) } };

        string TokenWith(byte key) => UsersOf(model, key)["ana"]!.Password!.TokenOf("sésame");

        Assert.Equal(TokenWith(1), TokenWith(1));
        Assert.NotEqual(TokenWith(1), TokenWith(2));
    }

    [Fact]
    public void Roles_allow_what_they_allowed_and_root_administers()
    {
        var users = UsersOf(new EtcdModel
        {
            HasAuthentication = true,
            Users = { User("root", Hash, "root"), User("system:ana", Hash, "shop", "deleted") },
            Roles = { Role("shop", (Kind.Read, "a", ""), (Kind.Write, "a", ""), (Kind.Read, "m", "\0")) },
        });

        var ana = LogIn(users, "system:ana", "sésame")!;
        bool May(Right right, string key) => ana.May(right, KeyRange.Of(key));
        Assert.Equal(
            [true, true, false, true, false],
            [May(Right.Read, "a"), May(Right.Write, "a"), May(Right.Read, "ab"), May(Right.Read, "z"),
                May(Right.Write, "z")]);
        Assert.Equal((true, false), (users["root"]!.IsAdmin, users["system:ana"]!.IsAdmin));
        Assert.True(users.NeedsTokens);
    }

    [Fact]
    public void An_empty_password_gets_a_warning()
    {
        var model = new EtcdModel { Users = { User("ana", Hash), User("bob", BCrypt.Net.BCrypt.HashPassword("", 4)) } };
        using var snapshot = EtcdSnapshotSpecs.Open(model.Snapshot());

        Assert.Contains("'bob' has an empty password", Assert.Single(snapshot.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(3, "a")]
    public void A_permission_with_an_empty_key_or_an_unknown_type_is_left_out_with_a_warning(int type, string key)
    {
        var role = Role("r", ((Kind)type, key, "\0"));
        var model = new EtcdModel { Users = { User("ana", Hash, "r") }, Roles = { role } };
        using var snapshot = EtcdSnapshotSpecs.Open(model.Snapshot());

        Assert.False(LogIn(UsersOf(model), "ana", "sésame")!.May(Right.Read, KeyRange.Of("secret")));
        Assert.Contains("role 'r'", Assert.Single(snapshot.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Users_without_enabled_authentication_leave_the_cluster_open() =>
        Assert.False(UsersOf(new EtcdModel { Users = { User("ana", Hash) } }).NeedsTokens);

    [Fact]
    public void Only_users_without_a_password_are_made_for_certificates()
    {
        var users = UsersOf(new EtcdModel { Users = { User("ana", Hash), User("bob", "?"), User("server", "") } });

        Assert.Equal(["server"], users.Users.Where(user => user.IsCertified).Select(user => user.Name));
    }

    [Theory]
    [InlineData("plain text")]
    [InlineData("$2a$31$aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    public void A_password_that_a_node_does_not_check_is_left_out_with_a_warning(string hash)
    {
        using var snapshot = EtcdSnapshotSpecs.Open(new EtcdModel { Users = { User("ana", hash) } }.Snapshot());

        Assert.Null(snapshot.Users.ToImage([1])!.Users[0].Password);
        Assert.Contains("user 'ana'", Assert.Single(snapshot.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void More_users_or_permissions_than_a_cluster_takes_are_refused()
    {
        var many = new EtcdModel();
        many.Users.AddRange(Enumerable.Range(0, UserList.MaxUsers + 1).Select(number => User($"u{number}", "")));
        var wide = Role("r", [.. Enumerable.Range(0, 101).Select(number => (Kind.Read, $"k{number}", ""))]);

        Assert.StartsWith(
            "there are too many users", EtcdSnapshotSpecs.Refusal(many.Snapshot()), StringComparison.Ordinal);
        Assert.StartsWith(
            "role 'r' has 101 permissions", EtcdSnapshotSpecs.Refusal(new EtcdModel { Roles = { wide } }.Snapshot()),
            StringComparison.Ordinal);
    }

    private static UserList UsersOf(EtcdModel model, byte key = 0)
    {
        using var snapshot = EtcdSnapshotSpecs.Open(model.Snapshot());
        return UserList.Of(snapshot.Users.ToImage([key])!);
    }

    private static Access? LogIn(UserList users, string name, string password) =>
        users.AccessOf(users[name]!.Password!.TokenOf(password), 0);

    private static UserRecord User(string name, string hash, params string[] roles) =>
        new() { Name = Bytes(name), Password = Bytes(hash), Roles = { roles.Select(Bytes) } };

    private static RoleRecord Role(string name, params (Kind Kind, string Key, string End)[] permissions) => new()
    {
        Name = Bytes(name),
        Permissions =
        {
            permissions.Select(one => new Permission
            {
                PermType = one.Kind, Key = Bytes(one.Key), RangeEnd = Bytes(one.End),
            }),
        },
    };
}
