using System.Buffers.Text;
using System.Net;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Host.Store;
using Raft.Host.Users;
using Kind = Raft.Host.Etcd.Protocol.Permission.Types.Type;
using User = Raft.Host.Users.User;

namespace Raft.Host.Etcd;

/// <summary>
/// etcd's Auth service. It has the users of <c>raft user</c>. The role <c>root</c> is their right to administer the
/// cluster, and the rights that <c>raft user grant</c> gave are a role of their own.
/// </summary>
internal sealed class AuthCalls(EtcdCalls calls, UserAdministration users) : Auth.AuthBase
{
    private const string Root = "root", OwnRights = "raft-user:";

    private static readonly Grant Admin = new(Right.Admin, "");
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public override async Task<AuthenticateResponse> Authenticate(
        AuthenticateRequest request, ServerCallContext context)
    {
        if (!calls.NeedsTokens)
            throw EtcdError.NoAuthentication;
        var note = EtcdCalls.CallerOf(context).Note;
        note?.Change = $"authenticate {Shown(request.Name)}";
        if (request.Password.Length is 0 or > Password.MaxLength)
            throw Denied();
        // A token is also a password: that of the settings, or of raft user.
        var token = IsTokenOf(request.Name, request.Password)
            ? request.Password
            : await users.TokenOf(request.Name, request.Password, AddressOf(context), context.CancellationToken)
                ?? throw RefusalException.Of(Limit.Logins);
        return IsTokenOf(request.Name, token)
            ? new AuthenticateResponse { Header = calls.Header(), Token = token }
            : throw Denied();

        RpcException Denied()
        {
            note?.Outcome = AuditOutcome.Denied;
            return EtcdError.WrongPassword;
        }
    }

    public override Task<AuthStatusResponse> AuthStatus(AuthStatusRequest request, ServerCallContext context) =>
        Task.FromResult(new AuthStatusResponse { Header = calls.Header(), Enabled = calls.NeedsTokens });

    public override async Task<AuthEnableResponse> AuthEnable(AuthEnableRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        if (users.View.List[Root] is not { } root)
            throw EtcdError.NoRootUser;
        if (!root.IsAdmin)
            throw EtcdError.NoRootRole;
        return new AuthEnableResponse { Header = await Change(new UserCommand.NeedTokens(true), context) };
    }

    public override async Task<AuthDisableResponse> AuthDisable(AuthDisableRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        if (calls.Service.Identities.HasRightsInSettings)
            throw EtcdError.Refused(calls.Service.Identities.Certificates.ByName.Count == 0
                ? "The nodes have tokens in raft.host.http.tokens: remove these first."
                : $"The nodes have names in {CertificateRights.Section}: remove these and all tokens first.");
        return new AuthDisableResponse { Header = await Change(new UserCommand.NeedTokens(false), context) };
    }

    public override async Task<AuthUserAddResponse> UserAdd(AuthUserAddRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        CheckName(request.Name, "user", EtcdError.NoUser);
        var password = request.Options?.NoPassword == true ? null : await Hash(request.Password, context);
        var keepsOpen = !calls.NeedsTokens;
        var header = password is null
            ? await Change(new UserCommand.AddCertified(request.Name, keepsOpen), context)
            : await Change(() => new UserCommand.AddAccount(request.Name, password(), keepsOpen), context);
        return new AuthUserAddResponse { Header = header };
    }

    public override async Task<AuthUserGetResponse> UserGet(AuthUserGetRequest request, ServerCallContext context)
    {
        if (EtcdCalls.CallerOf(context).Access is not { IsUser: true } access || access.Who != request.Name)
            calls.Admin(context);
        await CatchUp(context);
        var user = users.View.List[request.Name] ?? throw EtcdError.Of(UserOutcome.NoSuchUser);
        var response = new AuthUserGetResponse { Header = calls.Header() };
        if (user.IsAdmin)
            response.Roles.Add(Root);
        if (user.Grants.Any(grant => grant != Admin))
            response.Roles.Add(OwnRights + user.Name);
        response.Roles.Add(user.Roles ?? []);
        return response;
    }

    public override async Task<AuthUserListResponse> UserList(AuthUserListRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        await CatchUp(context);
        var response = new AuthUserListResponse { Header = calls.Header() };
        response.Users.Add(users.View.List.Users.Select(user => user.Name));
        return response;
    }

    public override async Task<AuthUserDeleteResponse> UserDelete(
        AuthUserDeleteRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        CheckKeepsRoot(request.Name);
        return new AuthUserDeleteResponse { Header = await Change(new UserCommand.Remove(request.Name), context) };
    }

    public override async Task<AuthUserChangePasswordResponse> UserChangePassword(
        AuthUserChangePasswordRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        var password = request.HashedPassword.Length > 0
            ? users.PasswordOfBcrypt(BcryptOf(request.HashedPassword))
            : await Hash(request.Password, context);
        var header = await Change(() => new UserCommand.SetPassword(request.Name, password()), context);
        return new AuthUserChangePasswordResponse { Header = header };
    }

    public override async Task<AuthUserGrantRoleResponse> UserGrantRole(
        AuthUserGrantRoleRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        UserCommand command = request.Role == Root
            ? new UserCommand.Allow(request.User, Admin)
            : new UserCommand.GiveRole(request.User, request.Role);
        return new AuthUserGrantRoleResponse { Header = await Change(command, context) };
    }

    public override async Task<AuthUserRevokeRoleResponse> UserRevokeRole(
        AuthUserRevokeRoleRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        if (request.Role != Root)
            return new AuthUserRevokeRoleResponse
            {
                Header = await Change(new UserCommand.TakeRole(request.Name, request.Role), context),
            };
        CheckKeepsRoot(request.Name);
        if (users.View.List[request.Name] is { IsAdmin: false })
            throw EtcdError.Of(UserOutcome.RoleNotGiven);
        return new AuthUserRevokeRoleResponse
        {
            Header = await Change(new UserCommand.Deny(request.Name, Admin), context),
        };
    }

    public override async Task<AuthRoleAddResponse> RoleAdd(AuthRoleAddRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        CheckName(request.Name, "role", EtcdError.NoRole);
        return new AuthRoleAddResponse { Header = await Change(new UserCommand.AddRole(request.Name), context) };
    }

    public override async Task<AuthRoleGetResponse> RoleGet(AuthRoleGetRequest request, ServerCallContext context)
    {
        await CatchUp(context);
        var access = EtcdCalls.CallerOf(context).Check(AccessRequest.Token);
        var own = access.IsUser ? users.View.List[access.Who] : null;
        if (own?.Roles?.Contains(request.Role) != true && request.Role != OwnRights + own?.Name)
            calls.Admin(context);
        var response = new AuthRoleGetResponse { Header = calls.Header() };
        response.Perm.Add(PermissionsOf(request.Role).Select(one => new Permission
        {
            PermType = !one.Write ? Kind.Read : one.Read ? Kind.Readwrite : Kind.Write,
            Key = ByteString.CopyFrom(one.Key),
            // etcd's sign for no end is a zero byte.
            RangeEnd = one.End is { Length: 0 } ? ByteString.CopyFrom(0) : ByteString.CopyFrom(one.End ?? []),
        }));
        return response;
    }

    public override async Task<AuthRoleListResponse> RoleList(AuthRoleListRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        await CatchUp(context);
        var response = new AuthRoleListResponse { Header = calls.Header() };
        response.Roles.Add(users.View.List.Roles.Select(role => role.Name));
        return response;
    }

    public override async Task<AuthRoleDeleteResponse> RoleDelete(
        AuthRoleDeleteRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        if (request.Role == Root)
            await RemoveAdmins(context);
        return new AuthRoleDeleteResponse { Header = await Change(new UserCommand.RemoveRole(request.Role), context) };
    }

    public override async Task<AuthRoleGrantPermissionResponse> RoleGrantPermission(
        AuthRoleGrantPermissionRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        var wanted = request.Perm ?? throw EtcdError.NoPermission;
        var permission = new KeyPermission(
            wanted.PermType != Kind.Write, wanted.PermType != Kind.Read, wanted.Key.ToByteArray(),
            EndOf(wanted.RangeEnd));
        if (!permission.HasKeys || !Enum.IsDefined(wanted.PermType))
            throw EtcdError.InvalidManagement;
        return new AuthRoleGrantPermissionResponse
        {
            Header = await Change(new UserCommand.Permit(request.Name, permission), context),
        };
    }

    public override async Task<AuthRoleRevokePermissionResponse> RoleRevokePermission(
        AuthRoleRevokePermissionRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        var command = new UserCommand.Forbid(request.Role, request.Key.ToByteArray(), EndOf(request.RangeEnd));
        return new AuthRoleRevokePermissionResponse { Header = await Change(command, context) };
    }

    // No end means one key. A zero byte means that the range has no end.
    private static byte[]? EndOf(ByteString end) => end.IsEmpty ? null : end is [0] ? [] : end.ToByteArray();

    private static string Shown(string name) => User.IsEtcdName(name) ? name : "a user with an invalid name";

    private static void CheckName(string name, string what, RpcException missing)
    {
        if (name.Length == 0)
            throw missing;
        if (!User.IsEtcdName(name) || name.StartsWith(OwnRights, StringComparison.Ordinal))
            throw EtcdError.Refused(
                $"The name of a {what} has at most {User.MaxEtcdNameBytes} bytes and no control characters, and does "
                + $"not begin with '{OwnRights}'.");
    }

    private static string Checked(string password) =>
        password.Length is > 0 and <= Password.MaxLength ? password : throw EtcdError.WrongPassword;

    private static string BcryptOf(string base64) =>
        Base64.IsValid(base64) && Encoding.Latin1.GetString(Convert.FromBase64String(base64)) is var hash
        && Password.IsBcrypt(hash)
            ? hash
            : throw EtcdError.Malformed(
                $"hashedPassword must be a hash of bcrypt with a cost up to {Password.MaxBcryptCost}, in Base64.");

    private static IPAddress? AddressOf(ServerCallContext context) =>
        context.GetHttpContext().Connection.RemoteIpAddress;

    private void CheckKeepsRoot(string user)
    {
        if (user == Root && calls.NeedsTokens)
            throw EtcdError.InvalidManagement;
    }

    /// <summary>A deleted role is also taken from its users. That of root is the right to administer.</summary>
    private async Task RemoveAdmins(ServerCallContext context)
    {
        if (calls.NeedsTokens)
            throw EtcdError.InvalidManagement;
        await CatchUp(context);
        if (users.View.List.FindRole(Root) is null)
            throw EtcdError.Of(UserOutcome.NoSuchRole);
        foreach (var user in users.View.List.Users.Where(user => user.IsAdmin))
            await Change(new UserCommand.Deny(user.Name, Admin), context);
    }

    private bool IsTokenOf(string name, string token) =>
        calls.Service.Identities.AccessOf(token) is { } access ? !access.IsUser || access.Who == name
        : calls.Service.Identities.Problem is null ? false
        : throw calls.Service.Identities.RefusalOf(new Credentials(token));

    private IEnumerable<KeyPermission> PermissionsOf(string role)
    {
        if (role == Root)
            return [new KeyPermission(true, true, [], [])];
        if (users.View.List.FindRole(role) is { } found)
            return found.Permissions;
        if (role.StartsWith(OwnRights, StringComparison.Ordinal)
            && users.View.List[role[OwnRights.Length..]] is { } user)
            return user.Grants.Where(grant => grant != Admin).Select(KeyPermission.Of);
        throw EtcdError.Of(UserOutcome.NoSuchRole);
    }

    private async Task<Func<NewPassword>> Hash(string password, ServerCallContext context) =>
        await users.HashPassword(Checked(password), AddressOf(context), context.CancellationToken)
        ?? throw RefusalException.Of(Limit.Logins);

    private async Task CatchUp(ServerCallContext context)
    {
        if (await calls.Service.CatchUp(calls.Timeout(context), context.CancellationToken) is not null)
            throw EtcdError.NoLeader;
    }

    private Task<ResponseHeader> Change(UserCommand command, ServerCallContext context) =>
        Change(() => command, context);

    /// <summary>
    /// Changes the users, and waits until this node has applied the change: the next call of the client must see it.
    /// </summary>
    /// <param name="make">Creates the command.</param>
    /// <param name="context">The call.</param>
    private async Task<ResponseHeader> Change(Func<UserCommand> make, ServerCallContext context)
    {
        while (true)
        {
            var command = make();
            EtcdCalls.CallerOf(context).Note?.Change = command.Text();
            var (outcome, answer) = await users.Execute(command, calls.Timeout(context), context.CancellationToken);
            if (outcome is null)
                throw EtcdError.Of(answer);
            await calls.Service.CatchUp(calls.Timeout(context), context.CancellationToken);
            if (outcome == UserOutcome.Done)
                return calls.Header();
            if (outcome == UserOutcome.TooMany)
                calls.Service.Limits.Refused(Limit.Users);
            // The first password sets the salt. If two are first at the same time, one must be hashed again.
            if (outcome != UserOutcome.OtherSalt)
                throw EtcdError.Of(outcome.Value);
            await Task.Delay(Pause, context.CancellationToken);
        }
    }
}
