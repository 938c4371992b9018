using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Host.Init;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>A certificate authority for one spec. It writes PEM files into a folder.</summary>
internal sealed class Authority : IDisposable
{
    public const string ForServers = PrivateAuthority.ForServers;
    public const string ForClients = PrivateAuthority.ForClients;

    private readonly string _folder;
    private readonly X509Certificate2 _root;
    private int _serial;

    /// <param name="folder">The folder for the files.</param>
    /// <param name="name">The name of its file.</param>
    /// <param name="above">The authority that signs it; null for a root.</param>
    /// <param name="days">The days for which it is still valid.</param>
    public Authority(string folder, string name = "authority", Authority? above = null, int days = 30)
    {
        _folder = folder;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(
            X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        var (from, to) = (DateTimeOffset.UtcNow.AddDays(-50), DateTimeOffset.UtcNow.AddDays(days));
        _root = above is null
            ? request.CreateSelfSigned(from, to)
            : request.Create(above._root, from.AddDays(1), to.AddDays(-1), [1]).CopyWithPrivateKey(key);
        File = Write($"{name}.pem", _root.ExportCertificatePem());
    }

    /// <summary>The file with its certificate.</summary>
    public string File { get; }

    /// <summary>The first and the last day of the certificates that it signs, counted from today.</summary>
    public (int First, int Last) Days { get; set; } = (-1, 20);

    /// <summary>Signs a certificate.</summary>
    /// <param name="name">The name of both files.</param>
    /// <param name="host">An IP address or a host name.</param>
    /// <param name="uses">The allowed uses. The default is both.</param>
    public (string Certificate, string Key) Sign(string name, string host = "127.0.0.1", params string[] uses)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = PrivateAuthority.RequestFor(
            new X500DistinguishedName($"CN={name}"), key, [host], uses.Length > 0 ? uses : [ForServers, ForClients]);
        // Unlike the overload with the issuer's certificate, this one lets a certificate outlive its issuer.
        using var signer = _root.GetECDsaPrivateKey()!;
        using var certificate = request.Create(
            _root.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), DateTimeOffset.UtcNow.AddDays(Days.First),
            DateTimeOffset.UtcNow.AddDays(Days.Last), [(byte)++_serial]);
        return (
            Write($"{name}.pem", certificate.ExportCertificatePem()),
            Write($"{name}.key", key.ExportPkcs8PrivateKeyPem()));
    }

    /// <summary>Writes the list of revoked certificates.</summary>
    public string Revoke(params string[] certificates)
    {
        var list = new CertificateRevocationListBuilder();
        foreach (var file in certificates)
        {
            using var certificate = X509Certificate2.CreateFromPem(System.IO.File.ReadAllText(file));
            list.AddEntry(certificate);
        }
        var der = list.Build(_root, 1, DateTimeOffset.UtcNow.AddDays(1), HashAlgorithmName.SHA256);
        return Write("revoked.pem", PemEncoding.WriteString("X509 CRL", der));
    }

    public void Dispose() => _root.Dispose();

    private string Write(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        System.IO.File.WriteAllText(path, text);
        return path.Replace('\\', '/');
    }
}
