using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>
/// Changes users and roles at random in etcd and in a cluster, and lets the users read and write. Both must list the
/// same users and roles, and allow the same requests.
/// </summary>
internal sealed class UserComparison(Endpoint etcd, Endpoint[] nodes, int seed)
{
    private const string Root = "root", Password = "secret";

    private static readonly string[] Users = ["ana", "system:api/server"], Roles = ["r", "/app/rw", "é é"];

    private readonly Random _random = new(seed);
    private readonly Dictionary<(bool IsEtcd, string User), string> _tokens = [];
    private readonly HashSet<string> _seen = [];
    private int _step;
    private bool _checksRanges;

    /// <summary>Both sides must have no users, and have none afterwards. Returns the kinds of responses.</summary>
    public async Task<HashSet<string>> Run(int steps)
    {
        foreach (var name in Users.Append(Root))
            await AddUser(name);
        await Both(new AuthRoleAddRequest { Name = Root }, node => node.Users.RoleAddAsync);
        await Both(new AuthUserGrantRoleRequest { User = Root, Role = Root }, node => node.Users.UserGrantRoleAsync);
        // Older versions of etcd store any range.
        var reversed = new Permission { Key = Key("z"), RangeEnd = Key("a") };
        _checksRanges = (await Assert.ThrowsAsync<RpcException>(async () => await etcd.Users.RoleGrantPermissionAsync(
            new() { Name = "none", Perm = reversed }, Endpoint.Patient))).StatusCode == StatusCode.InvalidArgument;
        await Both(new AuthEnableRequest(), node => node.Users.AuthEnableAsync);
        foreach (var name in Users.Prepend(Root))
            await LogIn(name);
        for (_step = 1; _step <= steps; _step++)
            await Step(Pick(Users), Pick(Roles), Key("abcd"), _random.Next(3) == 0 ? ByteString.Empty : Key("bcde\0"));
        var all = new DeleteRangeRequest { Key = RandomCalls.Zero, RangeEnd = RandomCalls.Zero };
        await Both(all, node => node.Keys.DeleteRangeAsync);
        await Both(new AuthDisableRequest(), node => node.Users.AuthDisableAsync);
        _tokens.Clear();
        foreach (var name in Users.Append(Root))
            await Both(new AuthUserDeleteRequest { Name = name }, node => node.Users.UserDeleteAsync);
        foreach (var role in Roles.Append(Root))
            await Both(new AuthRoleDeleteRequest { Role = role }, node => node.Users.RoleDeleteAsync);
        return _seen;
    }

    private Task Step(string user, string role, ByteString key, ByteString end) => _random.Next(100) switch
    {
        < 8 => Both(new AuthRoleAddRequest { Name = role }, node => node.Users.RoleAddAsync),
        < 10 => Both(new AuthRoleDeleteRequest { Role = role }, node => node.Users.RoleDeleteAsync),
        < 25 => Permit(role, _random.Next(12) == 0 ? ByteString.Empty : key, end),
        < 30 => Forbid(role, key, end),
        < 39 => Both(new AuthUserGrantRoleRequest { User = user, Role = role }, node => node.Users.UserGrantRoleAsync),
        < 42 => Both(new AuthUserRevokeRoleRequest { Name = user, Role = role }, to => to.Users.UserRevokeRoleAsync),
        < 46 => Both(new AuthUserGetRequest { Name = user }, node => node.Users.UserGetAsync, Pick([Root, .. Users])),
        < 52 => Both(new AuthRoleGetRequest { Role = role }, node => node.Users.RoleGetAsync, Pick([Root, user])),
        < 54 => Both(new AuthRoleListRequest(), node => node.Users.RoleListAsync, Pick([Root, user])),
        < 56 => Both(new AuthUserListRequest(), node => node.Users.UserListAsync, Pick([Root, user])),
        < 57 => Replace(user),
        < 72 => Both(new PutRequest { Key = key, PrevKv = _random.Next(3) == 0 }, node => node.Keys.PutAsync, user),
        _ when IsReversed(key, end) => Task.CompletedTask,
        < 80 => Both(new DeleteRangeRequest { Key = key, RangeEnd = end }, node => node.Keys.DeleteRangeAsync, user),
        _ => Both(new RangeRequest { Key = key, RangeEnd = end, CountOnly = true }, to => to.Keys.RangeAsync, user),
    };

    private static bool IsReversed(ByteString key, ByteString end) => end is [> 0 and var last] && last <= key[0];

    private Task AddUser(string name) =>
        Both(new AuthUserAddRequest { Name = name, Password = Password }, node => node.Users.UserAddAsync);

    private async Task Replace(string user)
    {
        await Both(new AuthUserDeleteRequest { Name = user }, node => node.Users.UserDeleteAsync);
        await AddUser(user);
        await LogIn(user);
    }

    // etcd can keep two permissions for one range, and a node replaces the earlier one.
    private async Task Permit(string role, ByteString key, ByteString end)
    {
        if (!_checksRanges && (key.IsEmpty || IsReversed(key, end)))
            return;
        await Forbid(role, key, end);
        var wanted = new Permission { PermType = (Permission.Types.Type)_random.Next(3), Key = key, RangeEnd = end };
        await Both(
            new AuthRoleGrantPermissionRequest { Name = role, Perm = wanted }, to => to.Users.RoleGrantPermissionAsync);
    }

    private Task Forbid(string role, ByteString key, ByteString end) => Both(
        new AuthRoleRevokePermissionRequest { Role = role, Key = key, RangeEnd = end },
        node => node.Users.RoleRevokePermissionAsync);

    private async Task LogIn(string user)
    {
        await CatchUp(nodes[0]);
        foreach (var server in new[] { etcd, nodes[0] })
            _tokens[(server == etcd, user)] = (await server.Users.AuthenticateAsync(
                new AuthenticateRequest { Name = user, Password = Password }, Endpoint.Patient)).Token;
    }

    private Task Both<T>(T request, Func<Endpoint, Func<T, CallOptions, dynamic>> method, string user = Root)
        where T : IMessage =>
        Compare(request, user, async server => (IMessage)await method(server)(request, As(user, server)));

    private async Task Compare(IMessage request, string user, Func<Endpoint, Task<IMessage>> send)
    {
        // Without a token of root only the node that has made a change is sure to have it.
        var node = _tokens.Count == 0 || request is AuthDisableRequest ? nodes[0] : Pick(nodes);
        node.Spelling = etcd.Spelling = (Spelling)_random.Next(3);
        await CatchUp(node);
        var (expected, actual) = (await TextOf(send(etcd)), await TextOf(send(node)));
        Assert.True(
            expected == actual,
            $"RAFT_ETCD_SEED={seed}, step {_step}: {user} sends {request.Descriptor.Name} {request}\n"
            + $"etcd:  {expected}\nnodes: {actual}");
        _seen.Add(
            !expected.StartsWith('{') ? expected : $"{request.Descriptor.Name}{(user == Root ? "" : " of a user")}");
    }

    private static async Task<string> TextOf(Task<IMessage> call)
    {
        try
        {
            var response = await call;
            response.Descriptor.FindFieldByName("header").Accessor.Clear(response);
            return response switch
            {
                PutResponse put => $"{{{put.PrevKv?.Version}}}",
                AuthRoleGetResponse role => $"{{{string.Concat(role.Perm.Select(one => $"{one}").Order())}}}",
                _ => $"{response}",
            };
        }
        catch (RpcException refused)
        {
            return $"{refused.StatusCode}: {refused.Status.Detail}";
        }
    }

    private Task CatchUp(Endpoint node) => _tokens.Count == 0 ? Task.CompletedTask
        : node.Users.UserListAsync(new AuthUserListRequest(), As(Root, node)).ResponseAsync;

    private CallOptions As(string user, Endpoint server) => _tokens.TryGetValue((server == etcd, user), out var token)
        ? Endpoint.Patient.WithHeaders([new("token", token)])
        : Endpoint.Patient;

    private ByteString Key(string letters) => ByteString.CopyFrom((byte)letters[_random.Next(letters.Length)]);

    private T Pick<T>(T[] all) => all[_random.Next(all.Length)];
}
