using System.Net.Http.Headers;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;
using Kind = Raft.Host.Etcd.Protocol.Permission.Types.Type;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>Users with passwords and roles, as <c>etcdctl</c> manages them.</summary>
public sealed class AuthSpecs : IAsyncLifetime
{
    private const string Secret = "open sesame";

    private EtcdNode _node = null!;

    public async Task InitializeAsync() => _node = await Start();

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Theory]
    [InlineData(2, "")]
    [InlineData(3, "a")]
    public async Task A_permission_with_an_empty_key_or_an_unknown_type_is_refused(int kind, string key)
    {
        await _node.Auth.RoleAddAsync(new AuthRoleAddRequest { Name = "shop" });

        var refused = await Assert.ThrowsAsync<RpcException>(() => Permit((Kind)kind, key, "\0", []));

        Assert.Equal("etcdserver: invalid auth management", refused.Status.Detail);
    }

    [Fact]
    public async Task Clients_need_a_token_only_after_somebody_can_administer_the_cluster()
    {
        await _node.Auth.UserAddAsync(new AuthUserAddRequest { Name = "ana", Password = Secret });
        await _node.Put("ana", "4");
        Assert.Equal(
            (StatusCode.FailedPrecondition, "etcdserver: root user does not exist"),
            await Refusal(_node.Auth.AuthEnableAsync(new AuthEnableRequest())));
        await _node.Auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = Secret });
        Assert.Equal(
            (StatusCode.FailedPrecondition, "etcdserver: root user does not have root role"),
            await Refusal(_node.Auth.AuthEnableAsync(new AuthEnableRequest())));
        await _node.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });

        await _node.Auth.AuthEnableAsync(new AuthEnableRequest());

        Assert.Equal(
            (StatusCode.InvalidArgument, "etcdserver: user name is empty"),
            await Refusal(_node.Keys.RangeAsync(new RangeRequest { Key = Bytes("ana") })));
        using var http = new HttpClient { BaseAddress = _node.Node.Address };
        Assert.Equal(System.Net.HttpStatusCode.Unauthorized, (await http.GetAsync(Page("v1/kv/ana"))).StatusCode);
        var root = await LogIn("root");
        Assert.Equal(1, (await _node.Keys.RangeAsync(new RangeRequest { Key = Bytes("ana") }, root)).Count);
        Assert.Equal(
            (StatusCode.InvalidArgument, "etcdserver: invalid auth management"),
            await Refusal(_node.Auth.UserDeleteAsync(new AuthUserDeleteRequest { Name = "root" }, root)));
        await _node.Auth.AuthDisableAsync(new AuthDisableRequest(), root);
        await _node.Put("ana", "8");
    }

    [Fact]
    public async Task The_keys_of_a_permission_have_a_limit()
    {
        var root = await Enable();
        await _node.Auth.RoleAddAsync(new AuthRoleAddRequest { Name = "shop" }, root);
        await Permit(Kind.Read, new string('a', 8192), "", root);

        var refused = await Assert.ThrowsAsync<RpcException>(() => Permit(Kind.Read, new string('a', 8193), "", root));

        Assert.Equal(StatusCode.FailedPrecondition, refused.StatusCode);
        Assert.Contains("8 KiB", refused.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_has_exactly_the_permissions_of_its_roles_until_they_are_revoked()
    {
        var root = await Enable();
        await _node.Auth.UserAddAsync(new AuthUserAddRequest { Name = "ana", Password = Secret }, root);
        await _node.Auth.RoleAddAsync(new AuthRoleAddRequest { Name = "shop" }, root);
        await Permit(Kind.Read, "a", "c", root);
        await Permit(Kind.Write, "w", "", root);
        await _node.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "ana", Role = "shop" }, root);
        var ana = await LogIn("ana");

        Assert.Equal(StatusCode.OK, await Read("a", "c", ana));
        Assert.Equal(StatusCode.OK, await Read("bob", "", ana));
        Assert.Equal(StatusCode.PermissionDenied, await Read("a", "d", ana));
        Assert.Equal(StatusCode.PermissionDenied, await Read("w", "", ana));
        Assert.Equal(StatusCode.PermissionDenied, await Write("bob", ana));
        Assert.Equal(StatusCode.OK, await Write("w", ana));
        Assert.Equal(StatusCode.PermissionDenied, await Write("w2", ana));
        Assert.Equal(StatusCode.PermissionDenied, await Write("w", ana, withPrevious: true));
        Assert.Equal(
            StatusCode.PermissionDenied, await CodeOf(_node.Auth.UserListAsync(new AuthUserListRequest(), ana)));
        Assert.Equal(
            StatusCode.PermissionDenied,
            await CodeOf(_node.Auth.UserGetAsync(new AuthUserGetRequest { Name = "root" }, ana)));
        Assert.Equal(["shop"], (await _node.Auth.UserGetAsync(new AuthUserGetRequest { Name = "ana" }, ana)).Roles);

        await _node.Auth.RoleRevokePermissionAsync(
            new AuthRoleRevokePermissionRequest { Role = "shop", Key = Bytes("a"), RangeEnd = Bytes("c") }, root);
        Assert.Equal(StatusCode.PermissionDenied, await Read("a", "c", ana));
        await _node.Auth.RoleDeleteAsync(new AuthRoleDeleteRequest { Role = "shop" }, root);
        Assert.Equal(StatusCode.PermissionDenied, await Write("w", ana));
    }

    [Fact]
    public async Task A_token_ends_with_the_password_and_with_the_user()
    {
        var root = await Enable();
        await _node.Auth.UserAddAsync(new AuthUserAddRequest { Name = "ana", Password = Secret }, root);
        await _node.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "ana", Role = "root" }, root);
        var first = await LogIn("ana");
        Assert.Equal(StatusCode.OK, await Read("ana", "", first));

        await _node.Auth.UserChangePasswordAsync(
            new AuthUserChangePasswordRequest { Name = "ana", Password = "another" }, root);

        Assert.Equal(StatusCode.Unauthenticated, await Read("ana", "", first));
        Assert.Equal(
            (StatusCode.InvalidArgument, "etcdserver: authentication failed, invalid user ID or password"),
            await Refusal(_node.Auth.AuthenticateAsync(new AuthenticateRequest { Name = "ana", Password = Secret })));
        var second = await LogIn("ana", "another");
        Assert.Equal(StatusCode.OK, await Read("ana", "", second));
        await _node.Auth.UserDeleteAsync(new AuthUserDeleteRequest { Name = "ana" }, root);
        Assert.Equal(StatusCode.Unauthenticated, await Read("ana", "", second));
    }

    [Fact]
    public async Task A_watch_without_the_right_is_refused_with_the_text_that_clients_compare()
    {
        var root = await Enable();
        await _node.Auth.UserAddAsync(new AuthUserAddRequest { Name = "ana", Password = Secret }, root);
        using var stream = _node.Watches.Watch(await LogIn("ana"));
        await stream.RequestStream.WriteAsync(
            new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Bytes("ana") } });

        var refused = await Next(stream.ResponseStream);

        Assert.Equal((-1, true, true), (refused.WatchId, refused.Created, refused.Canceled));
        Assert.Equal(
            "rpc error: code = PermissionDenied desc = etcdserver: permission denied", refused.CancelReason);
    }

    [Fact]
    public async Task The_role_root_exists_from_its_creation_to_its_deletion()
    {
        var role = new AuthRoleDeleteRequest { Role = "root" };
        Assert.Empty((await _node.Auth.RoleListAsync(new AuthRoleListRequest())).Roles);
        Assert.Equal(
            (StatusCode.FailedPrecondition, "etcdserver: role name not found"),
            await Refusal(_node.Auth.RoleDeleteAsync(role)));
        await _node.Auth.RoleAddAsync(new AuthRoleAddRequest { Name = "root" });
        var root = await Enable();

        Assert.Equal(["root"], (await _node.Auth.RoleListAsync(new AuthRoleListRequest(), root)).Roles);
        Assert.Equal(
            (StatusCode.InvalidArgument, "etcdserver: invalid auth management"),
            await Refusal(_node.Auth.RoleDeleteAsync(role, root)));
        await _node.Auth.AuthDisableAsync(new AuthDisableRequest(), root);
        await _node.Auth.RoleDeleteAsync(role);

        Assert.Empty((await _node.Auth.RoleListAsync(new AuthRoleListRequest())).Roles);
        Assert.Empty((await _node.Auth.UserGetAsync(new AuthUserGetRequest { Name = "root" })).Roles);
    }

    [Theory]
    [InlineData("ana", "")]
    [InlineData("ana", "Open sesame")]
    [InlineData("bob", Secret)]
    [InlineData("nobody", Secret)]
    [InlineData("", Secret)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Only_the_password_of_the_user_gives_a_token(string name, string password)
    {
        var root = await Enable();
        await _node.Auth.UserAddAsync(new AuthUserAddRequest { Name = "ana", Password = Secret }, root);
        await _node.Auth.UserAddAsync(
            new AuthUserAddRequest { Name = "bob", Options = new UserAddOptions { NoPassword = true } }, root);

        Assert.Equal(
            (StatusCode.InvalidArgument, "etcdserver: authentication failed, invalid user ID or password"),
            await Refusal(_node.Auth.AuthenticateAsync(new AuthenticateRequest { Name = name, Password = password })));
    }

    [Fact]
    public async Task The_users_of_both_APIs_are_the_same()
    {
        var root = await Enable();
        _node.Node.Users.Add("ana", "ana-0123456789abcdef", "read /orders/");
        foreach (var key in new[] { "/orders/1", "b1", "b2", "b3" })
            await Write(key, root);

        Assert.Equal(["ana", "root"], (await _node.Auth.UserListAsync(new AuthUserListRequest(), root)).Users);
        var role = Assert.Single((await _node.Auth.UserGetAsync(new AuthUserGetRequest { Name = "ana" }, root)).Roles);
        var own = await _node.Auth.RoleGetAsync(new AuthRoleGetRequest { Role = role }, root);
        var permission = Assert.Single(own.Perm);
        Assert.Equal(
            (Kind.Read, "/orders/", "/orders0"),
            (permission.PermType, permission.Key.ToStringUtf8(), permission.RangeEnd.ToStringUtf8()));
        await _node.Auth.RoleAddAsync(new AuthRoleAddRequest { Name = "shop" }, root);
        await Permit(Kind.Readwrite, "b2", "", root);
        await _node.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "ana", Role = "shop" }, root);

        using var http = new HttpClient { BaseAddress = _node.Node.Address };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", "ana-0123456789abcdef");
        var list = await http.GetStringAsync(Page("v1/kv"));
        Assert.Contains("/orders/1", list, StringComparison.Ordinal);
        var second = await http.GetStringAsync(Page("v1/kv?after=/orders/1"));
        Assert.Contains("b2", second, StringComparison.Ordinal);
        Assert.DoesNotContain("b1", second, StringComparison.Ordinal);
        Assert.DoesNotContain("b3", second, StringComparison.Ordinal);
    }

    private static Uri Page(string path) => new(path, UriKind.Relative);

    private static async Task<StatusCode> CodeOf<T>(AsyncUnaryCall<T> call)
    {
        try
        {
            await call;
            return StatusCode.OK;
        }
        catch (RpcException refused)
        {
            return refused.StatusCode;
        }
    }

    private async Task<Metadata> Enable()
    {
        await _node.Auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = Secret });
        await _node.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await _node.Auth.AuthEnableAsync(new AuthEnableRequest());
        return await LogIn("root");
    }

    private async Task<Metadata> LogIn(string name, string password = Secret) => new()
    {
        {
            "token",
            (await _node.Auth.AuthenticateAsync(new AuthenticateRequest { Name = name, Password = password })).Token
        },
    };

    private async Task Permit(Kind kind, string key, string end, Metadata root) =>
        await _node.Auth.RoleGrantPermissionAsync(
            new AuthRoleGrantPermissionRequest
            {
                Name = "shop",
                Perm = new Permission { PermType = kind, Key = Bytes(key), RangeEnd = Bytes(end) },
            },
            root);

    private Task<StatusCode> Read(string key, string end, Metadata client) =>
        CodeOf(_node.Keys.RangeAsync(new RangeRequest { Key = Bytes(key), RangeEnd = Bytes(end) }, client));

    private Task<StatusCode> Write(string key, Metadata client, bool withPrevious = false) =>
        CodeOf(_node.Keys.PutAsync(new PutRequest { Key = Bytes(key), PrevKv = withPrevious }, client));
}
