using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Tls;
using Raft.Host.Security;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>Certificates and revocation lists that change while a node runs.</summary>
public sealed class ReloadSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("reload");
    private readonly LocalUsers _clock = new();
    private readonly Authority _authority;

    public ReloadSpecs() => _authority = new Authority(_folder);

    public void Dispose()
    {
        _authority.Dispose();
        _folder.Dispose();
    }

    [CertificateFact]
    public async Task The_next_connection_gets_a_renewed_certificate_without_a_restart()
    {
        var (certificate, key) = _authority.Sign("server");
        var reported = new List<string?>();
        var files = new ReloadedFiles<HttpTls>(
            "tls", [certificate, key],
            () => new HttpTls(PemFiles.Identity(certificate, key, Wrong, Wrong), null), _clock)
        {
            Changed = reported.Add,
        };
        await using var server = await SecuredServer.Start(settings => settings with { Tls = files.Current });
        var first = await Shown(server);

        _authority.Sign("server");
        Assert.Equal(first, await Shown(server));
        _clock.NowMs += 1000;
        var second = await Shown(server);
        Assert.NotEqual(first, second);

        // The certificate is new and the key is still the old one.
        var oldKey = File.ReadAllText(key);
        _authority.Sign("server");
        var newKey = File.ReadAllText(key);
        File.WriteAllText(key, oldKey);
        _clock.NowMs += 1000;
        Assert.Equal(second, await Shown(server));
        File.WriteAllText(key, newKey);
        _clock.NowMs += 1000;
        Assert.NotEqual(second, await Shown(server));

        Assert.Equal(3, reported.Count);
        Assert.Contains("no private key in PEM that belongs to the certificate", reported[1], StringComparison.Ordinal);
    }

    [CertificateFact]
    public void A_certificate_that_peers_would_refuse_is_a_problem_of_the_node()
    {
        var (certificate, key) = _authority.Sign("node", host: "10.0.0.1");
        var security = SecurityOf(
            $$"""
            raft.host.peers.tls {
              certificate = "{{certificate}}", key = "{{key}}", authority = "{{_authority.File}}"
            }
            """);

        Assert.Empty(SymptomsAt("10.0.0.1"));
        Assert.Contains("is not for 10.0.0.2", Assert.Single(SymptomsAt("10.0.0.2")), StringComparison.Ordinal);

        IEnumerable<string> SymptomsAt(string host) => security.Certificates(host)
            .Select(one => one.SymptomAt(DateTimeOffset.UtcNow, new("node-1")))
            .Where(one => one?.Code == ProblemCode.CertificateRefused).Select(one => one!.Sentence);
    }

    [CertificateTheory]
    [InlineData("http", "client-authority", "next certificate")]
    [InlineData("http", "client-authority", "key")]
    [InlineData("http", "client-authority", "authority")]
    [InlineData("peers", "authority", "next certificate")]
    [InlineData("peers", "authority", "authority")]
    public void A_revocation_takes_effect_while_another_file_cannot_be_used(string use, string setting, string unusable)
    {
        var (certificate, key) = _authority.Sign("node");
        var (stolen, _) = _authority.Sign("stolen");
        var list = _authority.Revoke(_authority.Sign("earlier").Certificate);
        var security = SecurityOf(
            $$"""
            raft.host.{{use}}.tls {
              certificate = "{{certificate}}", key = "{{key}}", {{setting}} = "{{_authority.File}}"
              revoked = "{{list}}"
            }
            """);
        using var shown = X509Certificate2.CreateFromPem(File.ReadAllText(stolen));
        Assert.Null(Problem());

        _authority.Days = (1, 10);
        if (unusable == "next certificate")
            _authority.Sign("node");
        else
            File.WriteAllText(unusable == "key" ? key : _authority.File, "half a copy");
        Assert.Equal(list, _authority.Revoke(stolen));
        _clock.NowMs += 1000;

        Assert.Equal("is revoked", Problem());
        var symptom = Assert.Single(
            security.Certificates("127.0.0.1").Select(one => one.SymptomAt(DateTimeOffset.UtcNow, new("node-1"))),
            one => one?.Code == ProblemCode.CertificateRefused)!;
        var file = unusable switch { "key" => key, "authority" => _authority.File, _ => certificate };
        Assert.Contains(Path.GetFileName(file), symptom.Sentence, StringComparison.Ordinal);
        Assert.Contains("Correct the file", symptom.Advice, StringComparison.Ordinal);

        string? Problem() => PemFiles.Problem(
            shown, [], security.Peers?.Nodes() ?? security.Http!.Current().Clients!, false, forClients: true);
    }

    [CertificateTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void Half_a_copy_of_two_revocation_lists_is_reported_and_replaces_nothing(bool isCutAtStart)
    {
        var (certificate, key) = _authority.Sign("node");
        var (stolen, _) = _authority.Sign("stolen");
        var whole = $"{File.ReadAllText(_authority.Revoke(_authority.Sign("earlier").Certificate))}\n# the next\n";
        var list = _authority.Revoke(stolen);
        whole += File.ReadAllText(list);
        File.WriteAllText(list, isCutAtStart ? whole[..^50] : whole);
        var http = SecurityOf(
            $$"""
            raft.host.http.tls {
              certificate = "{{certificate}}", key = "{{key}}", client-authority = "{{_authority.File}}"
              revoked = "{{list}}"
            }
            """).Http!;
        using var shown = X509Certificate2.CreateFromPem(File.ReadAllText(stolen));

        Assert.Equal((!isCutAtStart, true), After(whole[..^50]));
        Assert.Equal((true, false), After(whole));

        (bool IsRevoked, bool IsReported) After(string text)
        {
            File.WriteAllText(list, text);
            _clock.NowMs += 1000;
            return (http.Current().Clients!.Revoked.Has(shown), http.Problem is not null);
        }
    }

    [CertificateTheory]
    [InlineData("http", "client-authority", "may be in a revocation list that is cut off", "refuses every client")]
    [InlineData("peers", "authority", null, "some revoked certificates get in")]
    public void A_node_that_starts_with_a_cut_list_says_so_and_keeps_out_only_clients(
        string use, string setting, string? refusal, string sentence)
    {
        var (certificate, key) = _authority.Sign("node");
        using var shown = X509Certificate2.CreateFromPem(File.ReadAllText(_authority.Sign("other").Certificate));
        var list = _authority.Revoke();
        var whole = File.ReadAllText(list);
        File.WriteAllText(list, $"{whole}\n{whole[..^50]}");
        var security = SecurityOf(
            $$"""
            raft.host.{{use}}.tls {
              certificate = "{{certificate}}", key = "{{key}}", {{setting}} = "{{_authority.File}}"
              revoked = "{{list}}"
            }
            """);

        Assert.Equal(refusal, Problem());
        Assert.Contains(sentence, Assert.Single(SymptomsOf(security)).Sentence, StringComparison.Ordinal);
        File.WriteAllText(list, whole);
        _clock.NowMs += 1000;
        Assert.Null(Problem());
        Assert.Empty(SymptomsOf(security));

        string? Problem() => PemFiles.Problem(
            shown, [], security.Peers?.Nodes() ?? security.Http!.Current().Clients!, false, forClients: true);
    }

    [CertificateTheory]
    [InlineData("http", "client-authority", "clients")]
    [InlineData("peers", "authority", "peers")]
    public void The_end_of_an_intermediate_CA_is_announced(string section, string setting, string use)
    {
        using var issuing = new Authority(_folder, "issuing", _authority, days: 5);
        var (certificate, key) = issuing.Sign("node");
        File.AppendAllText(certificate, $"\n{File.ReadAllText(issuing.File)}");

        var symptom = Assert.Single(SymptomsOf(SecurityOf(
            $$"""
            raft.host.{{section}}.tls {
              certificate = "{{certificate}}", key = "{{key}}", {{setting}} = "{{_authority.File}}"
            }
            """)));

        Assert.StartsWith(
            $"The CA (CN=issuing) above the node's certificate for {use} expires", symptom.Sentence,
            StringComparison.Ordinal);
    }

    [CertificateTheory]
    [InlineData(5, true, "certificate-expires")]
    [InlineData(-5, true, "certificate-expires")]
    [InlineData(-5, false, "certificate-refused")]
    public void The_end_of_a_CA_of_the_clients_is_announced(int days, bool hasAnother, string code)
    {
        using var clients = new Authority(_folder, "clients", days: days);
        var (certificate, key) = _authority.Sign("node");
        File.AppendAllText(clients.File, hasAnother ? $"\n{File.ReadAllText(_authority.File)}" : "");

        var symptom = Assert.Single(SymptomsOf(SecurityOf(
            $$"""
            raft.host.http.tls {
              certificate = "{{certificate}}", key = "{{key}}", client-authority = "{{clients.File}}"
            }
            """)));

        Assert.Equal(code, symptom.Code.Name());
        Assert.Contains("the clients' CA (CN=clients)", symptom.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void The_program_refuses_the_keys_of_the_library_and_names_its_own() => Assert.EndsWith(
        "write raft.host.peers.tls.key",
        Assert.Throws<RaftConfigException>(() => SecurityOf("raft.peers.tls.key = a.key")).Problem,
        StringComparison.Ordinal);

    [CertificateFact]
    public void A_later_authority_in_the_same_file_does_not_hide_the_end_of_the_nodes_own()
    {
        var (certificate, key) = _authority.Sign("node");
        using var own = X509Certificate2.CreateFromPem(File.ReadAllText(_authority.File));
        using var next = new Raft.Host.Init.PrivateAuthority("next");
        File.AppendAllText(_authority.File, $"\n{next.Certificate}");
        var security = SecurityOf(
            $$"""
            raft.host.peers.tls {
              certificate = "{{certificate}}", key = "{{key}}", authority = "{{_authority.File}}"
            }
            """);

        var watched = Assert.Single(security.Certificates("127.0.0.1"), one => one.Use == "authority");

        Assert.Equal(own.NotAfter.ToUniversalTime(), watched.End.UtcDateTime);
    }

    [CertificateFact]
    public void A_revoked_certificate_is_refused()
    {
        using var other = new Authority(_folder, "other");
        var (bad, _) = _authority.Sign("bad");
        var (good, _) = _authority.Sign("good");
        // Serial numbers are unique only within one authority.
        var (same, _) = other.Sign("same");
        var list = RevocationList.Read(_authority.Revoke(bad), Wrong);

        Assert.Equal([false, true, true], new[] { bad, good, same }.Select(file =>
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(file));
            var authorities = PemFiles.Certificates(_authority.File, Wrong);
            authorities.AddRange(PemFiles.Certificates(other.File, Wrong));
            return PemFiles.Problem(certificate, [], new Trust(authorities, list), true, true) is null;
        }));
    }

    [CertificateTheory]
    [InlineData("nothing", "holds no revocation list in PEM")]
    [InlineData(
        "-----BEGIN X509 CRL-----\nAAAA\n-----END X509 CRL-----", "holds a revocation list that cannot be read")]
    public void A_file_that_is_no_revocation_list_is_refused(string text, string problem)
    {
        var file = Path.Combine(_folder, "list.pem");
        File.WriteAllText(file, text);

        var wrong = Assert.Throws<RaftConfigException>(() => RevocationList.Read(file, Wrong));

        Assert.Equal(problem, wrong.Problem);
    }

    private static RaftConfigException Wrong(string problem) => new("tls", "file", problem);

    private static IEnumerable<Symptom> SymptomsOf(Raft.Host.Nodes.NodeSecurity security) => security
        .Certificates("127.0.0.1").Select(one => one.SymptomAt(DateTimeOffset.UtcNow, new("node-1"))).OfType<Symptom>();

    private Raft.Host.Nodes.NodeSecurity SecurityOf(string hocon) => Raft.Host.Nodes.NodeSecurity.Create(
        Akka.Configuration.ConfigurationFactory.ParseString(hocon.Replace('\\', '/'))
            .WithFallback(Raft.Host.Nodes.NodePlan.Reference()),
        _clock);

    private async Task<string> Shown(SecuredServer server)
    {
        var (shown, nodes) = ("", new Trust(PemFiles.Certificates(_authority.File, Wrong), RevocationList.Empty));
        using var http = new HttpClient(new SocketsHttpHandler
        {
            SslOptions =
            {
                RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                {
                    shown = certificate!.GetCertHashString();
                    return PemFiles.IsSignedBy(certificate, chain, nodes, forServers: true, forClients: false);
                },
            },
        });
        using var answer = await http.GetAsync(new Uri(server.Address, "/health/live"));
        Assert.True(answer.IsSuccessStatusCode);
        return shown;
    }
}
