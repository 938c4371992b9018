using System.Text;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>Names, passwords and permissions are read as etcd reads them.</summary>
public sealed class EtcdUserInputSpecs : ServiceFixture
{
    [Fact]
    public async Task A_user_with_any_printable_name_can_be_added_and_removed_over_HTTP()
    {
        string[] names = ["svc/a", "svc%2Fa", "system:apiserver", "Zoë B"];
        foreach (var name in names)
            await Client.Must<AuthUserAddResponse>(
                "UserAdd", new AuthUserAddRequest { Name = name, Options = new() { NoPassword = true } }, Admin);

        foreach (var name in names)
            Assert.Equal(
                200, (await Client.Http("DELETE", $"/v1/users/{Uri.EscapeDataString(name)}", null, Admin)).Status);
    }

    [Fact]
    public async Task A_password_can_be_set_as_a_hash_of_bcrypt()
    {
        var hash = Convert.ToBase64String(Encoding.ASCII.GetBytes(BCrypt.Net.BCrypt.HashPassword("right", 4)));

        await Client.Json("UserChangePassword", $$"""{"name":"ana","hashedPassword":"{{hash}}"}""", Admin);

        foreach (var (password, code) in new[] { ("right", StatusCode.OK), ("wrong", StatusCode.InvalidArgument) })
        {
            var (status, _) = await Client.Json("Authenticate", $$"""{"name":"ana","password":"{{password}}"}""");
            Assert.Equal(code, status.StatusCode);
        }
    }

    [Theory]
    [InlineData("UserChangePassword", """{"name":"ana","hashedPassword":"YQ=="}""", "bcrypt")]
    [InlineData("RoleAdd", """{"name":"a\nb"}""", "control characters")]
    [InlineData("RoleAdd", """{"name":"raft-user:ana"}""", "raft-user:")]
    [InlineData("RoleGrantPermission", """{"perm":{"key":"eg==","range_end":"YQ=="}}""", "invalid auth management")]
    [InlineData("Txn", """{"compare":[{"key":"YQ==","result":9}]}""", "no result")]
    [InlineData("Txn", """{"compare":[{"key":"YQ==","target":9}]}""", "no target")]
    [InlineData("LeaseGrant", """{"ID":" 7","TTL":9}""", "int64")]
    public async Task What_is_not_understood_is_refused(string method, string request, string reason) =>
        Assert.Contains(reason, (await Client.Json(method, request, Admin)).Status.Detail, StringComparison.Ordinal);

    [Fact]
    public async Task A_stored_permission_with_an_empty_key_grants_nothing()
    {
        AddUser("old", read: true, write: true, key: "", end: "");

        Assert.Equal(403, (await Client.Http("GET", "/v1/kv/a", token: TokenOf("old"))).Status);
    }
}
