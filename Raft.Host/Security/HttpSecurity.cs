using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Tls;

namespace Raft.Host.Security;

/// <summary>HTTPS of a node.</summary>
/// <param name="Identity">The node's certificate and key.</param>
/// <param name="Clients">The authorities for clients' certificates; null if clients need none.</param>
internal sealed record HttpTls(PemIdentity Identity, Trust? Clients)
{
    // With the names of the CAs in the handshake, a browser does not offer its user's other certificates. Windows
    // sends only the names in one of its stores.
    private readonly Lazy<SslStreamCertificateContext> _context = new(() => SslStreamCertificateContext.Create(
        Identity.Certificate, Identity.Between, offline: true,
        Clients is { IsOptional: true } && OperatingSystem.IsLinux()
            ? SslCertificateTrust.CreateForX509Collection(Clients.Authority, sendTrustInHandshake: true)
            : null));

    /// <summary>The options for a TLS handshake.</summary>
    /// <param name="accepted">Gets the client's certificate if it is valid.</param>
    internal SslServerAuthenticationOptions Options(Action<X509Certificate, X509Chain?> accepted)
    {
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = _context.Value,
            ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
        };
        if (Clients is not { } clients)
            return options;
        options.ClientCertificateRequired = true;
        // A resumed session lacks the intermediate certificates that its client has sent.
        options.AllowTlsResume = false;
        // Otherwise the node would download from any address that is written in a certificate.
        options.CertificateChainPolicy = new X509ChainPolicy
        {
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        options.RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
        {
            if (certificate is null)
                return clients.IsOptional;
            if (!PemFiles.IsSignedBy(certificate, chain, clients, forServers: false, forClients: true))
                return false;
            accepted(certificate, chain);
            return true;
        };
        return options;
    }
}

/// <summary>Limits of the HTTP server for sizes, rates and times.</summary>
internal sealed record HttpLimits
{
    /// <summary>The largest head of a request, in bytes.</summary>
    public int MaxHeaderBytes { get; init; } = 32 * 1024;

    /// <summary>How long a request's head may take.</summary>
    public TimeSpan HeaderTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a connection may wait for its next request.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(130);

    /// <summary>The lowest rate of a body, in bytes a second.</summary>
    public int MinBodyBytesPerSecond { get; init; } = 240;

    /// <summary>The most connections of one address that are served at a time.</summary>
    public int MaxConnectionsPerAddress { get; init; } = 512;

    /// <summary>The most bytes that the bodies of all open requests may use together.</summary>
    public long MaxBodyMemory { get; init; } = 64L << 20;

    /// <summary>The most bytes of the responses that clients have not read yet; 0 follows the memory.</summary>
    public long MaxResponseMemory { get; init; }

    /// <summary>The most bytes of large responses that wait on the disk.</summary>
    internal long MaxResponseDisk { get; init; } = 16L << 30;

    /// <summary>The most memory of connections, open calls and watches; 0 follows the memory.</summary>
    internal long MaxConnectionMemory { get; init; }

    /// <summary>The most requests a second from one address.</summary>
    public int MaxRequestsPerSecond { get; init; } = 200_000;
}
