using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Protocol;

namespace Raft.Host.Init;

/// <summary>A small certificate authority for one cluster, which signs only for its nodes and its clients.</summary>
internal sealed class PrivateAuthority : IDisposable
{
    /// <summary>The use of a certificate that a server shows.</summary>
    public const string ForServers = "1.3.6.1.5.5.7.3.1";

    /// <summary>The use of a certificate that a client shows.</summary>
    public const string ForClients = "1.3.6.1.5.5.7.3.2";

    // Safari and iOS refuse servers whose certificate is valid for more than 825 days.
    private const int NodeDays = 820;

    // The clocks of two machines differ a little.
    private static readonly DateTimeOffset From = DateTimeOffset.UtcNow.AddHours(-1);

    private readonly ECDsa _key;
    private readonly X509Certificate2 _certificate;

    // While a CA is replaced, its file has the other one too.
    private readonly string _others = "";

    private PrivateAuthority(X509Certificate2 certificate, ECDsa key, string others) =>
        (_certificate, _key, _others) = (certificate, key, others);

    /// <param name="cluster">The cluster's name, which the certificate shows.</param>
    public PrivateAuthority(string cluster)
    {
        _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        _certificate = SignItself(NameOf($"Raft cluster {cluster}"), _key);
    }

    /// <summary>Loads the authority of an earlier run.</summary>
    /// <param name="certificate">The file with its certificate.</param>
    /// <param name="key">The file with its key.</param>
    /// <exception cref="CryptographicException">The files have no certificate with its key.</exception>
    public static PrivateAuthority Load(string certificate, string key)
    {
        var (all, secret) = (new X509Certificate2Collection(), File.ReadAllText(key));
        all.ImportFromPemFile(certificate);
        var blocks = all.Select(one => one.ExportCertificatePem() + "\n").ToList();
        foreach (var block in blocks)
        {
            if (WithKey(block, secret) is { } loaded)
                return new PrivateAuthority(
                    loaded,
                    loaded.GetECDsaPrivateKey() ?? throw new CryptographicException("the key is not an ECDSA key"),
                    string.Concat(blocks.Where(other => other != block)));
        }

        throw new CryptographicException($"it holds no key that belongs to a certificate in {certificate}");
    }

    /// <summary>Its certificate in PEM, followed by the other authorities of its file.</summary>
    public string Certificate => _certificate.ExportCertificatePem() + "\n" + _others;

    /// <summary>Its key, in PEM.</summary>
    public string Key => _key.ExportPkcs8PrivateKeyPem() + "\n";

    /// <summary>When its certificate ends. No certificate that it signs is valid for longer.</summary>
    public DateTimeOffset End => _certificate.NotAfter.ToUniversalTime();

    /// <summary>
    /// The same authority with ten more years. It has the same key, so the certificates that it signed stay valid.
    /// </summary>
    public PrivateAuthority Renew() => new(SignItself(_certificate.SubjectName, _key), _key, _others);

    /// <summary>
    /// A certificate for a node, valid for 820 days, for servers and for clients; and its key. In PEM.
    /// </summary>
    /// <param name="node">The node. The certificate has its host.</param>
    /// <param name="names">More names by which clients reach it, such as that of a load balancer.</param>
    public (string Certificate, string Key) Sign(PlannedNode node, IReadOnlyList<string> names) =>
        Sign(node.Name, [node.Bare, .. names], ForServers, ForClients);

    /// <summary>The same for a client. It is not valid for servers, so no node accepts it from a peer.</summary>
    public (string Certificate, string Key) SignClient(string name) => Sign(name, [], ForClients);

    private (string Certificate, string Key) Sign(string name, string[] hosts, params string[] uses)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = RequestFor(NameOf(name), key, hosts, uses);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_certificate, true, false));
        var serial = RandomNumberGenerator.GetBytes(16);
        serial[0] &= 0x7F;          // a serial number is positive
        var end = From.AddDays(NodeDays);
        using var certificate = request.Create(_certificate, From, end < End ? end : End, serial);
        return (certificate.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    /// <summary>A request for a certificate with names and uses.</summary>
    public static CertificateRequest RequestFor(
        X500DistinguishedName owner, ECDsa key, IReadOnlyList<string> names, params IEnumerable<string> uses)
    {
        var request = new CertificateRequest(owner, key, HashAlgorithmName.SHA256);
        var hosts = new SubjectAlternativeNameBuilder();
        foreach (var name in names.Select(HostNames.InCertificate).Distinct())
        {
            if (IPAddress.TryParse(name, out var address))
                hosts.AddIpAddress(address);
            else
                hosts.AddDnsName(name);
        }
        if (names.Count > 0)
            request.CertificateExtensions.Add(hosts.Build());
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([.. uses.Select(use => new Oid(use))], false));
        return request;
    }

    public void Dispose()
    {
        _certificate.Dispose();
        _key.Dispose();
    }

    private static X509Certificate2? WithKey(string certificate, string key)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificate, key);
        }
        catch (Exception other) when (other is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    private static X509Certificate2 SignItself(X500DistinguishedName name, ECDsa key)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, true));
        // Revocation lists need CrlSign.
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        return request.CreateSelfSigned(From, From.AddYears(10));
    }

    private static X500DistinguishedName NameOf(string commonName)
    {
        var name = new X500DistinguishedNameBuilder();
        name.AddCommonName(commonName.Length <= 64 ? commonName : commonName[..64]);
        return name.Build();
    }
}
