using System.Net.Security;
using Raft.Actors.Tls;
using Raft.Host.Security;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>HTTPS between the verbs and the API of a node.</summary>
public sealed class HttpsSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("https");
    private readonly Authority _authority;

    public HttpsSpecs() => _authority = new Authority(_folder);

    public void Dispose()
    {
        _authority.Dispose();
        _folder.Dispose();
    }

    [CertificateFact]
    public async Task A_verb_with_the_right_authority_reads_and_writes()
    {
        await using var server = await Serve("127.0.0.1");

        Assert.Equal("https", server.Address.Scheme);
        Assert.Equal(
            new CliRun(0, "ana set to 4\n", ""), await Run(server, "set", "ana", "4", "--ca", _authority.File));
        Assert.Equal(new CliRun(0, "4\n", ""), await Run(server, "get", "ana", "--ca", _authority.File));
    }

    [CertificateFact]
    public async Task An_untrusted_certificate_is_reported_immediately()
    {
        await using var server = await Serve("127.0.0.1");

        var result = await Run(server, "get", "ana", "--timeout", "60s").WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(3, result.Code);
        Assert.Contains($"the certificate of {server.Address.Authority} is not trusted", result.Error,
            StringComparison.Ordinal);
        Assert.Contains("--ca", result.Error, StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task A_request_with_HTTP_to_a_node_with_HTTPS_immediately_shows_the_right_address()
    {
        await using var server = await Serve("127.0.0.1");
        var (at, clock) = (server.Address.Authority, System.Diagnostics.Stopwatch.StartNew());

        foreach (var verb in new[] { "status", "show" })
            Assert.Equal(
                new CliRun(3, "", $"raft: {at} uses HTTPS: use https://{at}\n"),
                await CliRun.Run(verb, "--nodes", $"http://{at}", "--timeout", "60s") with { Output = "" });
        Assert.True(clock.Elapsed < TimeSpan.FromSeconds(50));
    }

    [CertificateFact]
    public async Task A_certificate_of_another_authority_is_refused()
    {
        await using var server = await Serve("127.0.0.1");
        using var other = new Authority(_folder, "other");

        Assert.Equal(3, (await Run(server, "set", "ana", "4", "--ca", other.File)).Code);
        Assert.Empty(server.Store.Timeouts);
    }

    [CertificateFact]
    public async Task A_certificate_for_another_host_is_refused()
    {
        await using var server = await Serve("10.9.8.7");

        var result = await Run(server, "set", "ana", "4", "--ca", _authority.File);

        Assert.Equal(3, result.Code);
        Assert.Contains("certificate is only for 10.9.8.7", result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("--ca", result.Error, StringComparison.Ordinal);
        Assert.Empty(server.Store.Timeouts);
    }

    [CertificateFact]
    public async Task HTTP_on_the_port_of_HTTPS_is_refused()
    {
        await using var server = await Serve("127.0.0.1");
        using var connection = await server.Connect();

        await connection.Say("GET /v1/kv HTTP/1.1\r\nHost: a\r\n\r\n");

        Assert.DoesNotContain("HTTP/1.1 2", await connection.Rest(), StringComparison.Ordinal);
        var verb = await CliRun.Run("get", "ana", "--nodes", $"http://{server.Address.Authority}", "--timeout", "1s");
        Assert.Equal(3, verb.Code);
    }

    [CertificateFact]
    public async Task A_required_client_certificate_must_be_from_the_configured_authority()
    {
        using var clients = new Authority(_folder, "clients");
        await using var server = await Serve("127.0.0.1", clients);
        var (good, goodKey) = clients.Sign("good", "client", Authority.ForClients);
        var (bad, badKey) = _authority.Sign("bad");

        Assert.Equal(3, (await Run(server, "set", "ana", "4", "--ca", _authority.File, "--timeout", "1s")).Code);
        Assert.Equal(3, (await Run(server, "set", "ana", "4", "--ca", _authority.File, "--timeout", "1s", "--cert", bad,
            "--key", badKey)).Code);
        Assert.Empty(server.Store.Timeouts);
        Assert.Equal(
            new CliRun(0, "ana set to 4\n", ""),
            await Run(server, "set", "ana", "4", "--ca", _authority.File, "--cert", good, "--key", goodKey));
    }

    [CertificateFact]
    public async Task A_client_below_an_intermediate_authority_can_connect_again()
    {
        using var issuing = new Authority(_folder, "issuing", _authority);
        await using var server = await Serve("127.0.0.1", _authority);
        var (certificate, key) = issuing.Sign("client", "client", Authority.ForClients);
        var nodes = new Trust(PemFiles.Certificates(_authority.File, Wrong), RevocationList.Empty);
        using var http = new HttpClient(new SocketsHttpHandler
        {
            // Each request has a connection of its own, which resumes the last session if the node allows it.
            PooledConnectionLifetime = TimeSpan.Zero,
            SslOptions =
            {
                ClientCertificateContext = SslStreamCertificateContext.Create(
                    PemFiles.Identity(certificate, key, Wrong, Wrong).Certificate,
                    PemFiles.Certificates(issuing.File, Wrong), offline: true),
                RemoteCertificateValidationCallback = (_, shown, chain, _) =>
                    PemFiles.IsSignedBy(shown, chain, nodes, forServers: true, forClients: false),
            },
        });

        for (var connection = 0; connection < 3; connection++)
        {
            // .NET keeps sessions only for host names, and not for addresses.
            using var answer = await http.GetAsync(new Uri($"https://localhost:{server.Address.Port}/health/live"));
            Assert.True(answer.IsSuccessStatusCode);
        }
    }

    [CertificateTheory]
    [InlineData("--ca", "nowhere.pem", "raft: --ca nowhere.pem: there is no such file\n")]
    [InlineData("--token-file", "nowhere", "raft: --token-file nowhere: there is no such file\n")]
    [InlineData("--cert", "a.pem", "raft: --cert and --key: use both or none\n")]
    public async Task An_invalid_file_is_reported_by_name(string option, string file, string message) => Assert.Equal(
        new CliRun(2, "", message), await CliRun.Run("get", "ana", "--nodes", "https://127.0.0.1:1", option, file));

    private static InvalidOperationException Wrong(string problem) => new(problem);

    private static Task<CliRun> Run(SecuredServer server, params string[] arguments) =>
        CliRun.Run([.. arguments, "--nodes", server.Address.ToString()]);

    private Task<SecuredServer> Serve(string host, Authority? clients = null)
    {
        var (certificate, key) = _authority.Sign("server", host);
        var tls = new HttpTls(
            PemFiles.Identity(certificate, key, Wrong, Wrong),
            clients is null ? null : new Trust(PemFiles.Certificates(clients.File, Wrong), RevocationList.Empty));
        return SecuredServer.Start(settings => settings with { Tls = () => tls });
    }
}
