using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Host.Users;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.InProcess.Host.Security;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>When the common name of a client's certificate gives rights, and when it does not.</summary>
public sealed class CertificateLoginSpecs : ServiceFixture
{
    [CertificateFact]
    public async Task With_the_settings_of_0_1_0_a_certificate_gives_no_rights_of_an_existing_user()
    {
        using var tls = new MutualTls(isOptional: false);
        await Secure(tls, "");
        // Neither has a secret now. That does not make them users of certificates.
        Node.Users.Add("locked", TokenOf("locked"), "write a/");
        Node.Users.Do(new UserCommand.SetToken("locked", null));
        Node.Users.Do(new UserCommand.AddAccount("earlier", null, KeepsOpen: false));

        foreach (var name in (string[])["ana", "locked", "earlier", "root", "admin"])
            Assert.Equal((name, 401), (name, await Write(tls.Client(Node.Address, name))));
        Assert.Equal(200, await Write(tls.Client(Node.Address, "anybody"), Ana));
        await Assert.ThrowsAsync<HttpRequestException>(() => Write(Client, Ana));
    }

    [CertificateFact]
    public async Task A_user_that_is_added_without_a_password_logs_in_with_its_certificate_until_it_gets_a_secret()
    {
        using var tls = new MutualTls();
        await Secure(tls, "");
        var kube = tls.Client(Node.Address, "kube");

        await Client.Must<AuthUserAddResponse>(
            "UserAdd", new AuthUserAddRequest { Name = "kube", Options = new() { NoPassword = true } }, Admin);
        Assert.Equal(403, await Write(kube));
        Node.Users.Do(new UserCommand.Allow("kube", new(Right.Write, "a/")));
        Assert.Equal(200, await Write(kube));
        Node.Users.View.IsComplete = false;
        Assert.Equal(503, await Write(kube));
        Node.Users.View.IsComplete = true;
        Node.Users.Do(new UserCommand.SetToken("kube", null));

        Assert.Equal(401, await Write(kube));
        Assert.Contains(await Audit(), line => line is { Who: "kube", Outcome: "done", Change: "put a/1" });
    }

    [CertificateFact]
    public async Task A_token_decides_also_if_the_certificate_has_more_rights()
    {
        using var tls = new MutualTls();
        await Secure(tls, "admin = [root], read = [root, monitor]");
        var root = tls.Client(Node.Address, "root");

        Assert.Equal(200, (await root.Http("PUT", "/v1/kv/b", "")).Status);
        Assert.Equal(403, (await root.Http("PUT", "/v1/kv/b", "", Ana)).Status);
        Assert.Equal(401, await Write(root, TokenOf("unknown")));
        Assert.Contains(
            "read certificate monitor may not write",
            (await tls.Client(Node.Address, "monitor").Http("PUT", "/v1/kv/b", "")).Line);
    }

    [CertificateFact]
    public async Task A_name_from_another_CA_or_in_an_expired_certificate_does_not_connect()
    {
        using MutualTls tls = new(), other = new();
        await Secure(tls, "admin = [root]");
        var foreign = tls.Client(Node.Address, "root", other.Authority);
        tls.Authority.Days = (-9, -1);

        await Assert.ThrowsAsync<HttpRequestException>(() => Write(foreign));
        await Assert.ThrowsAsync<HttpRequestException>(() => Write(tls.Client(Node.Address, "root")));
    }

    [Theory]
    [InlineData("CN=kube, O=system:masters", "kube")]
    [InlineData("O=\"CN=root\"", null)]
    [InlineData("CN=ana, CN=root", null)]
    public void A_certificate_has_a_name_if_it_has_exactly_one(string subject, string? name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest(subject, key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));

        Assert.Equal(name, CertificateRights.NameOf(certificate));
    }

    [CertificateTheory]
    [InlineData("certificate", StatusCode.Unavailable)]
    [InlineData("right", StatusCode.PermissionDenied)]
    public async Task A_watch_ends_when_its_certificate_or_its_right_is_revoked(string revoked, StatusCode code)
    {
        using var tls = new MutualTls();
        await Secure(tls, "all-users = on");
        using var watch = tls.Client(Node.Address, "ana").Open("Watch", token: null);
        await watch.RequestStream.WriteAsync(
            new WatchRequest { CreateRequest = new() { Key = Bytes("a/1") } }.ToByteArray());
        Assert.True(await watch.ResponseStream.MoveNext());

        if (revoked == "certificate")
            tls.Revoke("ana");
        else
            Node.Users.Do(new UserCommand.Deny("ana", new(Right.Write, "a/")));

        Assert.Equal(code, (await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext())).StatusCode);
    }

    [CertificateTheory]
    [InlineData("", 200)]
    [InlineData("admin = [root]", 401)]
    public async Task Without_tokens_each_certificate_may_do_everything_until_the_settings_name_one(
        string clients, int status)
    {
        using var tls = new MutualTls(isOptional: false);
        await using var node = await FakeNode.Start(change: settings => tls.Secure(settings, clients));

        Assert.Equal(status, await Write(tls.Client(node.Address, "anybody")));
        await Assert.ThrowsAsync<HttpRequestException>(() => Write(tls.Client(node.Address, null)));
    }

    [CertificateFact]
    public async Task A_page_of_another_site_cannot_use_the_certificate_of_a_browser()
    {
        using var tls = new MutualTls();
        await Secure(tls, "admin = [root]");
        var browser = tls.Client(Node.Address, "root");
        browser.Headers.Add("Origin", "https://page.example.com");

        Assert.Equal(403, await Write(browser));
        Assert.Equal(403, (await browser.Http("POST", "/v3beta/kv/put", """{"key":"YQ=="}""")).Status);
    }

    private static async Task<int> Write(ThreeProtocols client, string? token = null) =>
        (await client.Http("PUT", "/v1/kv/a/1", "", token)).Status;
}
