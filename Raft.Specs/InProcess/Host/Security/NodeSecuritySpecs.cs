using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The configurations that a node refuses, and the secrets that it never prints.</summary>
public sealed class NodeSecuritySpecs : IDisposable
{
    private const string Mutual = "certificate = node.pem, key = node.key, client-authority = authority.pem";

    private readonly TempFolder _folder = TempFolder.Create("security");
    private readonly Authority _authority;
    private readonly int _peers = FreePort.Next();
    private readonly int _clients = FreePort.Next();

    public NodeSecuritySpecs()
    {
        _authority = new Authority(_folder);
        _authority.Sign("node");
        File.WriteAllText(Path.Combine(_folder, "secret"), "correct horse battery staple\n");
        File.WriteAllText(
            Path.Combine(_folder, "tokens"), "# who may what\nread reader-0123456789\nadmin admin-0123456789\n");
    }

    public void Dispose()
    {
        _authority.Dispose();
        _folder.Dispose();
    }

    [CertificateTheory]
    [InlineData("")]
    [InlineData("raft.host.http.tokens.file = tokens")]
    [InlineData("raft.host.http.tls { certificate = node.pem, key = node.key }")]
    [InlineData("raft.host.http.tls { client-authority = authority.pem }")]
    [InlineData($"raft.host.http.tls {{ {Mutual}, require-client-certificate = off, clients.all-users = on }}")]
    public async Task Clients_on_other_machines_need_TLS_and_tokens_or_certificates(string some)
    {
        var check = await Check($"raft.host.http.host = 0.0.0.0\n{some}");

        Assert.Equal(2, check.Code);
        Assert.EndsWith(
            ":4: raft.host.http.host = 0.0.0.0: anyone who reaches this address could read and write everything: "
                + "set raft.host.http.tls with raft.host.http.tokens or client certificates, "
                + "or raft.host.security.i-accept-that-anyone-can-read-and-write = on\n",
            check.Error,
            StringComparison.Ordinal);
    }

    [CertificateTheory]
    [InlineData("")]
    [InlineData("raft.secret.file = secret")]
    [InlineData("raft.host.peers.tls { certificate = node.pem, key = node.key, authority = authority.pem }")]
    public async Task Peers_on_other_machines_need_TLS_and_a_secret(string some)
    {
        var check = await Check($"akka.remote.dot-netty.tcp.hostname = 0.0.0.0\n{some}");

        Assert.Equal(2, check.Code);
        Assert.Contains(
            "0.0.0.0: anyone who reaches this address could write into the log: "
                + "set raft.host.peers.tls and raft.secret, or ",
            check.Error, StringComparison.Ordinal);
        Assert.Single(check.Error.TrimEnd('\n').Split('\n'));
    }

    [CertificateFact]
    public async Task A_node_starts_with_half_a_revocation_list_as_before_but_warns()
    {
        var list = _authority.Revoke(_authority.Sign("stolen").Certificate);
        await File.AppendAllTextAsync(list, "\n-----BEGIN X509 CRL-----\nMIIB");

        var check = await Check($"raft.host.http.tls {{ {Mutual}, revoked = {Path.GetFileName(list)} }}");

        Assert.Equal(0, check.Code);
        Assert.Contains("refuses every client certificate", check.Output, StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task With_TLS_tokens_and_a_secret_a_node_may_listen_on_every_address()
    {
        var check = await Check($$"""
            raft.host.http.host = 0.0.0.0
            akka.remote.dot-netty.tcp.hostname = 0.0.0.0
            raft.secret.file = secret
            raft.host.http.tokens.file = tokens
            raft.host.http.tls { certificate = node.pem, key = node.key }
            raft.host.peers.tls { certificate = node.pem, key = node.key, authority = authority.pem }
            """);

        Assert.Equal((0, ""), (check.Code, check.Error));
    }

    [CertificateTheory]
    [InlineData("")]
    [InlineData("require-client-certificate = off, clients.write = [kube]")]
    public async Task Mutual_TLS_protects_the_port_for_clients(string more)
    {
        var check = await Check($"raft.host.http.host = 0.0.0.0\nraft.host.http.tls {{ {Mutual}\n{more} }}");

        Assert.Equal((0, ""), (check.Code, check.Error));
    }

    [CertificateFact]
    public async Task A_setting_accepts_an_open_node()
    {
        var check = await Check("""
            raft.host.http.host = 0.0.0.0
            akka.remote.dot-netty.tcp.hostname = 0.0.0.0
            raft.host.security.i-accept-that-anyone-can-read-and-write = on
            """);

        Assert.Equal((0, ""), (check.Code, check.Error));
    }

    [CertificateFact]
    public async Task A_controller_is_refused_when_clients_need_a_token_because_it_needs_none()
    {
        var check = await Check("""
            raft.host.http.tokens.file = tokens
            raft.host.controller.enabled = on
            """);

        Assert.Equal(2, check.Code);
        Assert.Contains("raft.host.controller.enabled = on: ", check.Error, StringComparison.Ordinal);
        Assert.Contains("raft.host.http.tokens", check.Error, StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task Classic_clients_have_no_token_and_are_served_on_this_machine_only()
    {
        var settings = $$"""
            raft.host.classic { enabled = on, port = {{FreePort.Next()}} }
            raft.host.http.tokens.file = tokens

            """;
        Assert.Equal(0, (await Check(settings)).Code);

        var check = await Check(settings + "raft.host.classic.host = 0.0.0.0");

        Assert.Equal(2, check.Code);
        Assert.Contains("raft.host.classic.host = 0.0.0.0: ", check.Error, StringComparison.Ordinal);
    }

    [CertificateTheory]
    [InlineData("raft.host.http.tls.certificate = node.pem",
        "raft.host.http.tls.key is not set: names no file: a certificate and its key must both be set")]
    [InlineData("raft.host.http.tls { certificate = \".\", key = node.key }", "is a folder, not a file")]
    [InlineData("raft.host.http.tls { certificate = none.pem, key = node.key }", "there is no such file")]
    [InlineData("raft.host.http.tls { certificate = node.pem, key = authority.pem }",
        "holds no private key in PEM that belongs to the certificate")]
    [InlineData("raft.host.http.tls { certificate = tokens, key = node.key }", "holds no certificate in PEM")]
    [InlineData("raft.host.peers.tls { certificate = node.pem, key = node.key }",
        "raft.host.peers.tls.authority is not set: names no file: it must name the CA that signed the "
            + "nodes' certificates")]
    [InlineData("raft.host.peers.tls { certificate = foreign.pem, key = foreign.key, authority = authority.pem }",
        "is not signed by raft.host.peers.tls.authority")]
    [InlineData("raft.host.peers.tls { certificate = client.pem, key = client.key, authority = authority.pem }",
        "is not valid for servers and for clients")]
    [InlineData("raft.host.http.tls { certificate = client.pem, key = client.key }", "is not valid for servers")]
    [InlineData("raft.host.http.tls.clients.admin = [root]",
        "raft.host.http.tls.clients needs HTTPS and the CA of the clients' certificates")]
    [InlineData("raft.host.probes.port = 70000", "from 0 to 65535")]
    [InlineData("raft.host.http.max-header-size = 12", "must be a size from 1KiB to 256KiB")]
    [InlineData("raft.host.http.header-timeout = 1ms", "must be from 1s to 3600s")]
    [InlineData("raft.host.http.names = [\"http://a.example\"]",
        "must be names without a port, such as db-1.example.com")]
    [InlineData("raft.host.security.i-accept-that-anyone-can-read-and-write = perhaps", "must be on or off")]
    public async Task An_invalid_file_or_value_is_reported_in_one_line(string line, string message)
    {
        using var other = new Authority(_folder, "other");
        other.Sign("foreign");
        _authority.Sign("client", "127.0.0.1", Authority.ForClients);

        var check = await Check(line);

        Assert.Equal(2, check.Code);
        Assert.EndsWith(message + "\n", check.Error, StringComparison.Ordinal);
        Assert.Single(check.Error.TrimEnd('\n').Split('\n'));
    }

    [CertificateFact]
    public async Task A_secret_file_that_every_user_can_read_becomes_private_and_is_reported_by_name()
    {
        // Windows has no such modes.
        if (OperatingSystem.IsWindows())
            return;
        const UnixFileMode open = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead;
        var (secret, tokens) = (Path.Combine(_folder, "secret"), Path.Combine(_folder, "tokens"));
        File.SetUnixFileMode(secret, open);
        File.SetUnixFileMode(tokens, open);
        const string both = "raft.secret.file = secret\nraft.host.http.tokens.file = tokens";

        var check = await Check(both);

        Assert.Equal((0, ""), (check.Code, check.Error));
        Assert.Contains($"every user of this machine could read {secret} (raft.secret.file)", check.Output,
            StringComparison.Ordinal);
        Assert.Contains(tokens, check.Output, StringComparison.Ordinal);

        // The hash is not a valid token.
        await File.WriteAllTextAsync(tokens, $"read sha256:{new string('a', 64)}\n");
        File.SetUnixFileMode(tokens, open);
        Assert.DoesNotContain("every user", (await Check(both)).Output, StringComparison.Ordinal);
    }

    [CertificateTheory]
    [InlineData("raft.host.http.tokens.read = [ hunter2 ]")]
    [InlineData("raft.host.http.tokens.reed = [ hunter2-hunter2-hunter2 ]")]
    [InlineData("raft.secret.text = hunter2")]
    [InlineData("raft.secret.texte = hunter2-hunter2-hunter2")]
    [InlineData("raft.secret { texte = hunter2-hunter2-hunter2 }")]
    public async Task An_error_message_does_not_contain_the_secret(string line)
    {
        var check = await Check(line);

        Assert.Equal(2, check.Code);
        Assert.DoesNotContain("hunter2", check.Error + check.Output, StringComparison.Ordinal);
    }

    [CertificateTheory]
    [InlineData("write short", "line 1: a token has 16 to 1024 ASCII characters, without spaces")]
    [InlineData("\n#\nroot token-0123456789", "line 3: must be 'read', 'write' or 'admin' and a token")]
    [InlineData("read", "line 1: must be 'read', 'write' or 'admin' and a token")]
    [InlineData("read,write token-0123456789", "line 1: must be 'read', 'write' or 'admin' and a token")]
    [InlineData("write,read token-0123456789", "line 1: must be 'read', 'write' or 'admin' and a token")]
    [InlineData("+3 token-0123456789", "line 1: must be 'read', 'write' or 'admin' and a token")]
    [InlineData("-1 token-0123456789", "line 1: must be 'read', 'write' or 'admin' and a token")]
    [InlineData("none token-0123456789", "line 1: must be 'read', 'write' or 'admin' and a token")]
    [InlineData("read sha256:abc", "line 1: sha256: must be followed by 64 hexadecimal digits")]
    [InlineData("# nobody\n", "holds no token")]
    public async Task An_invalid_line_in_the_tokens_file_is_reported_by_its_number(string text, string message)
    {
        File.WriteAllText(Path.Combine(_folder, "tokens"), text);

        var check = await Check("raft.host.http.tokens.file = tokens");

        Assert.Equal(2, check.Code);
        Assert.EndsWith($": {message}\n", check.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("0123456789", check.Error, StringComparison.Ordinal);
    }

    private Task<CliRun> Check(string more)
    {
        var file = Path.Combine(_folder, "node.conf");
        File.WriteAllText(file, $"""
            raft.node = node-1
            raft.members.node-1 = "127.0.0.1:{_peers}"
            raft.host.http.port = {_clients}
            {more}
            """);
        return CliRun.Run("node", "--config", file, "--data", Path.Combine(_folder, "data"), "--check");
    }
}
