using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;
using Raft.Host.Security;

namespace Raft.Host.Peers;

/// <summary>
/// Mutual TLS between nodes, with the CA of this cluster instead of those of the machine. The transport finds it in the
/// setup of its actor system.
/// </summary>
internal sealed class PeerHandshake(PeerTls tls) : Setup
{
    private Shown? _shown;

    // Otherwise the node would download from any address that is written in a certificate.
    private static X509ChainPolicy Offline =>
        new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };

    /// <summary>Returns the encrypted stream, which owns the socket.</summary>
    /// <exception cref="AuthenticationException">The handshake has failed, and the log says why.</exception>
    public async Task<Stream> Run(
        Socket socket, Address remote, bool isClient, ILoggingAdapter log, CancellationToken limit)
    {
        var network = new YieldingStream(socket);
        var stream = new SslStream(network);
        string? problem = null;
        try
        {
            // A resumed session would skip the check of a certificate that is revoked by now.
            await (isClient
                ? stream.AuthenticateAsClientAsync(
                    new SslClientAuthenticationOptions
                    {
                        TargetHost = remote.Host!.Trim('[', ']'),
                        ClientCertificateContext = OwnCertificate(),
                        CertificateChainPolicy = Offline,
                        RemoteCertificateValidationCallback = Check,
                        AllowTlsResume = false,
                    },
                    limit)
                : stream.AuthenticateAsServerAsync(
                    new SslServerAuthenticationOptions
                    {
                        ClientCertificateRequired = true,
                        ServerCertificateContext = OwnCertificate(),
                        CertificateChainPolicy = Offline,
                        RemoteCertificateValidationCallback = Check,
                        AllowTlsResume = false,
                    },
                    limit));
            network.Yields = false;
            return stream;
        }
        catch (Exception failure)
        {
            await stream.DisposeAsync();
            // Log errors: the console does not show warnings about connections.
            if (problem is not null)
                log.Error("{0}:{1} shows a certificate {2}", remote.Host, remote.Port, problem);
            else if (failure is AuthenticationException)
                log.Error(
                    "The TLS handshake with {0}:{1} has failed. If that is a node, check its raft.host.peers.tls: {2}",
                    remote.Host, remote.Port, failure.GetBaseException().Message);
            throw;
        }

        bool Check(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
            (problem = ProblemOf(certificate, chain, errors)) is null;
    }

    /// <summary>Only the side that connects has the expected host name.</summary>
    private string? ProblemOf(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) ? "for another host"
        : PemFiles.Problem(
            certificate, chain?.ChainPolicy.ExtraStore ?? [], tls.Nodes(), forServers: true, forClients: true)
            is { } problem ? $"that {problem}"
        : null;

    private SslStreamCertificateContext OwnCertificate()
    {
        var (now, shown) = (tls.Identity(), _shown);
        if (!ReferenceEquals(shown?.Identity, now))
            _shown = shown = new(now, SslStreamCertificateContext.Create(now.Certificate, now.Between, offline: true));
        return shown!.Context;
    }

    private sealed record Shown(PemIdentity Identity, SslStreamCertificateContext Context);

    /// <summary>A handshake needs milliseconds, so it must leave the thread that waits for all sockets.</summary>
    private sealed class YieldingStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        public bool Yields { get; set; } = true;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            Yields ? ReadAndYield(buffer, cancellationToken) : base.ReadAsync(buffer, cancellationToken);

        private async ValueTask<int> ReadAndYield(Memory<byte> buffer, CancellationToken cancel) =>
            await base.ReadAsync(buffer, cancel).AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }
}
