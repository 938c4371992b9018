using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Tls;
using Raft.Host.Security;
using Raft.Specs.InProcess.Host.Security;
using Raft.Specs.Rules.Docs;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Shipped;

/// <summary>
/// The certificates that secure.md makes with OpenSSL, and those of <c>raft init</c>, as strict programs check them.
/// </summary>
public sealed class CertificateSpecs : IDisposable
{
    private const string Node = "10.0.0.1";

    private readonly TempFolder _folder = TempFolder.Create("certificates");

    public void Dispose() => _folder.Dispose();

    [OpenSslTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_strict_client_trusts_each_node_for_its_own_address_only(bool byHand)
    {
        var (authority, certificate, key) = await Make(byHand);

        foreach (var purpose in new[] { "sslserver", "sslclient" })
            await Tool.Run(
                _folder, "openssl", "verify", "-x509_strict", "-purpose", purpose, "-CAfile", authority, certificate);

        var tls = new HttpTls(PemFiles.Identity(certificate, key, Wrong, Wrong), null);
        await using var server = await SecuredServer.Start(settings => settings with { Tls = () => tls });
        Assert.Equal(0, (await Connect(server, authority, Node)).Code);
        Assert.NotEqual(0, (await Connect(server, authority, "10.0.0.2")).Code);
    }

    [OpenSslTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_cannot_sign_the_certificate_of_another_node(bool byHand)
    {
        var (authority, certificate, key) = await Make(byHand);
        await Tool.Run(
            _folder, "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
            "-subj", "/CN=node-4", "-CA", certificate, "-CAkey", key, "-keyout", "own.key", "-out", "own.pem",
            "-addext", "extendedKeyUsage=serverAuth,clientAuth");

        var verified = await Tool.Try(
            _folder, "openssl", "verify", "-CAfile", authority, "-untrusted", certificate, "own.pem");

        Assert.NotEqual(0, verified.Code);
        var trust = new Trust(PemFiles.Certificates(authority, Wrong), RevocationList.Empty);
        using var own = X509CertificateLoader.LoadCertificateFromFile(Path.Combine(_folder, "own.pem"));
        Assert.NotNull(PemFiles.Problem(own, PemFiles.Certificates(certificate, Wrong), trust, true, true));
    }

    [OpenSslTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Its_authority_can_sign_a_revocation_list(bool byHand)
    {
        var (authority, certificate, _) = await Make(byHand);
        using var root = X509Certificate2.CreateFromPemFile(authority, Path.ChangeExtension(authority, ".key"));
        using var revoked = X509CertificateLoader.LoadCertificateFromFile(certificate);
        var list = new CertificateRevocationListBuilder();
        list.AddEntry(revoked);
        var signed = list.Build(root, 1, DateTimeOffset.UtcNow.AddDays(1), HashAlgorithmName.SHA256);
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "revoked.pem"), PemEncoding.WriteString("X509 CRL", signed));

        var verified = await Tool.Try(
            _folder, "openssl", "verify", "-x509_strict", "-crl_check", "-CRLfile", "revoked.pem",
            "-CAfile", authority, certificate);

        Assert.Contains("certificate revoked", verified.Printed, StringComparison.Ordinal);
    }

    [OpenSslTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Browsers_accept_its_lifetime(bool byHand)
    {
        var (_, file, _) = await Make(byHand);
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(file);

        Assert.InRange((certificate.NotAfter - certificate.NotBefore).TotalDays, 700, 824.99);
    }

    private Task<(int Code, string Printed)> Connect(SecuredServer server, string authority, string address) =>
        Tool.Try(
            _folder, "openssl", "s_client", "-connect", $"127.0.0.1:{server.Address.Port}", "-CAfile", authority,
            "-x509_strict", "-verify_return_error", "-verify_ip", address);

    private async Task<(string Authority, string Certificate, string Key)> Make(bool byHand)
    {
        if (!byHand)
        {
            var cluster = Path.Combine(_folder, "cluster");
            var written =
                await CliRun.Run("init", "--nodes", $"{Node},10.0.0.2", "--with-certificates", "--out", cluster);
            Assert.Equal((0, ""), (written.Code, written.Error));
            return (At("ca.pem"), At("node-1.pem"), At("node-1.key"));

            string At(string name) => Path.Combine(cluster, "certificates", name);
        }
        var recipe = Document.At("Raft.Host/docs/secure.md").Sections().SelectMany(section => section)
            .First(block => block.Steps.Any(step => step.Text.Contains("openssl req", StringComparison.Ordinal)));
        await Tool.Run(_folder, "sh", "-ec", string.Join('\n', recipe.Steps.Select(step => step.Text)));
        var secured = Path.Combine(_folder, "secured");
        return (Path.Combine(secured, "ca.pem"), Path.Combine(secured, "node-1.pem"),
            Path.Combine(secured, "node-1.key"));
    }

    private static InvalidDataException Wrong(string problem) => new(problem);
}

/// <summary>A spec with OpenSSL 3, whose commands are those of the documents.</summary>
public sealed class OpenSslTheoryAttribute : TheoryAttribute
{
    public OpenSslTheoryAttribute() => Skip = OperatingSystem.IsLinux()
        ? ProgramFactAttribute.Problem("openssl")
        : "The documents' commands are typed as on Linux.";
}
