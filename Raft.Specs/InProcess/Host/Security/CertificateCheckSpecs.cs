using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Time.Testing;
using Raft.Actors.Metrics;
using Raft.Actors.Tls;
using Raft.Host.Client;
using Raft.Host.Http;
using Raft.Host.Security;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>Which certificates are accepted, and how their end is announced.</summary>
public sealed class CertificateCheckSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("certificate");
    private readonly Authority _root;

    public CertificateCheckSpecs() => _root = new Authority(_folder);

    public void Dispose()
    {
        _root.Dispose();
        _folder.Dispose();
    }

    [CertificateFact]
    public void An_authority_that_another_one_signed_is_enough_and_the_other_one_gains_no_trust()
    {
        using var issuing = new Authority(_folder, "issuing", _root);
        using var another = new Authority(_folder, "another", _root);

        Assert.Null(Problem(issuing.Sign("node").Certificate, issuing));
        Assert.Null(Problem(issuing.Sign("node").Certificate, issuing, issuing.File, _root.File));
        Assert.Equal(
            "is not signed by this cluster's CA",
            Problem(another.Sign("stranger").Certificate, issuing, another.File, _root.File));
        Assert.Equal("is not signed by this cluster's CA", Problem(_root.Sign("server").Certificate, issuing));
    }

    [CertificateFact]
    public void An_authority_with_the_same_name_and_another_key_is_not_trusted()
    {
        var elsewhere = Directory.CreateDirectory(Path.Combine(_folder, "elsewhere")).FullName;
        using var other = new Authority(elsewhere);

        Assert.Equal("is not signed by this cluster's CA", Problem(other.Sign("node").Certificate, _root));
    }

    [CertificateFact]
    public void The_reason_names_the_day_on_which_a_certificate_ended_or_begins()
    {
        _root.Days = (-20, -10);
        Assert.Equal(
            $"expired on {DateTime.UtcNow.AddDays(-10):yyyy-MM-dd}", Problem(_root.Sign("old").Certificate, _root));

        _root.Days = (10, 20);
        Assert.StartsWith(
            $"is not valid before {DateTime.UtcNow.AddDays(10):yyyy-MM-dd} ",
            Problem(_root.Sign("new").Certificate, _root), StringComparison.Ordinal);
    }

    [CertificateTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_says_when_the_certificate_of_a_node_ended(bool knowsAuthority)
    {
        _root.Days = (-20, -10);
        var (certificate, key) = _root.Sign("old");
        var tls = new HttpTls(PemFiles.Identity(certificate, key, Wrong, Wrong), null);
        await using var server = await SecuredServer.Start(settings => settings with { Tls = () => tls });
        var access = ClientAccess.Create(null, null, knowsAuthority ? _root.File : null, null, null);
        using var client = new ClusterClient([server.Address], TimeSpan.FromSeconds(20), access);

        var answer = await client.Get("/v1/kv/ana", CancellationToken.None);

        Assert.Equal(
            $"no secure connection to {server.Address.Authority}: "
                + $"the node's certificate expired on {DateTime.UtcNow.AddDays(-10):yyyy-MM-dd}",
            answer.Problem.Detail);
    }

    [CertificateFact]
    public void A_node_warns_each_day_from_30_days_before_the_end_of_a_certificate()
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero));
        var warnings = new List<string>();
        using var metrics = new MetricsText(NodeMetrics.MeterName);
        var expiry = new CertificateExpiry(
            "n-expiry",
            () => [new("clients", clock.Start.AddDays(31)), new("authority", clock.Start.AddDays(900))],
            clock, warnings.Add);
        Assert.Empty(warnings);
        Assert.Contains(
            $"raft_certificate_expires_seconds{{node=\"n-expiry\",use=\"clients\"}} {31 * 86400}\n", metrics.Render(),
            StringComparison.Ordinal);

        for (var day = 1; day <= 32; day++)
            clock.Advance(TimeSpan.FromDays(1));

        Assert.Equal(31, warnings.Count);
        Assert.Equal(
            "the node's certificate for clients expires on 2026-04-01. To renew it: raft init --renew n-expiry, "
                + "and copy its files", warnings[0]);
        Assert.Contains("expired on 2026-04-01", warnings[^1], StringComparison.Ordinal);
        expiry.Dispose();
        using var later = new MetricsText(NodeMetrics.MeterName);
        Assert.DoesNotContain("n-expiry", later.Render(), StringComparison.Ordinal);
    }

    private static string? Problem(string certificate, Authority trusted, params string[] between)
    {
        using var shown = X509CertificateLoader.LoadCertificateFromFile(certificate);
        var others = new X509Certificate2Collection();
        foreach (var file in between)
            others.AddRange(PemFiles.Certificates(file, Wrong));
        var trust = new Trust(PemFiles.Certificates(trusted.File, Wrong), RevocationList.Empty);
        return PemFiles.Problem(shown, others, trust, forServers: true, forClients: true);
    }

    private static InvalidDataException Wrong(string problem) => new(problem);
}
