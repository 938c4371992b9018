using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.Tls;

namespace Raft.Actors.Remoting;

/// <summary>TLS between actor systems. The transport finds it in the setup of its actor system.</summary>
/// <param name="own">Returns the current certificate of this end, and those between it and its CA.</param>
/// <param name="problemOf">Checks the certificate of the other end.</param>
/// <param name="settings">The name of the settings, for the log.</param>
/// <param name="isMutual">Whether the end that connects needs a certificate too.</param>
internal sealed class PeerHandshake(
    Func<(X509Certificate2 Certificate, X509Certificate2Collection? Between)> own,
    PeerHandshake.Judge problemOf, string settings, bool isMutual = true) : Setup
{
    /// <summary>The problem of a certificate without the name that the connecting end expects.</summary>
    public const string OtherHost = "for another host";

    private Shown? _shown;

    /// <summary>Returns the words after "shows a certificate" for one that is refused; otherwise null.</summary>
    public delegate string? Judge(
        X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, Address remote);

    /// <summary>Returns what the files hold now. Null if the certificates never change.</summary>
    public Func<(PemIdentity Own, Trust Nodes)>? Files { get; private init; }

    // Otherwise the node would download from any address that is written in a certificate.
    private static X509ChainPolicy Offline =>
        new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };

    /// <summary>Mutual TLS between nodes, with the CA of their cluster.</summary>
    /// <param name="identity">Returns the node's current certificate and key.</param>
    /// <param name="nodes">Returns the current authorities for nodes.</param>
    /// <param name="section">The name of the settings, for the log.</param>
    public static PeerHandshake Of(Func<PemIdentity> identity, Func<Trust> nodes, string section) => new(
        () =>
        {
            var (certificate, between) = identity();
            return (certificate, between);
        },
        (certificate, chain, errors, _) =>
        {
            if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
                return OtherHost;
            var problem = PemFiles.Problem(
                certificate, chain?.ChainPolicy.ExtraStore ?? [], nodes(), forServers: true, forClients: true);
            return problem is null ? null : $"that {problem}";
        },
        section)
    {
        Files = () => (identity(), nodes()),
    };

    /// <summary>Names a certificate for an operator. A stranger may have written it.</summary>
    public static string NameOf(X509Certificate? certificate) => string.Concat(
        $"{certificate?.Subject}, issued by {certificate?.Issuer}".Where(char.IsAscii).Where(one => one >= ' ')
            .Take(200));

    /// <summary>Returns the encrypted stream, which owns the socket.</summary>
    /// <exception cref="ConnectException">The certificate of the other end is refused.</exception>
    /// <exception cref="AuthenticationException">The handshake has failed, and the log says why.</exception>
    public async Task<Stream> Run(
        PeerStream network, Address remote, bool isClient, ILoggingAdapter log, CancellationToken limit)
    {
        network.Yields = true;
        var stream = new Checked(network);
        string? problem = null, shown = null;
        try
        {
            // A resumed session would skip the check of a certificate that is revoked by now.
            await (isClient
                ? stream.AuthenticateAsClientAsync(
                    new SslClientAuthenticationOptions
                    {
                        TargetHost = HostNames.InCertificate(remote.Host!),
                        ClientCertificateContext = isMutual ? OwnCertificate() : null,
                        CertificateChainPolicy = Offline,
                        RemoteCertificateValidationCallback = Check,
                        AllowTlsResume = false,
                    },
                    limit)
                : stream.AuthenticateAsServerAsync(
                    new SslServerAuthenticationOptions
                    {
                        ClientCertificateRequired = isMutual,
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
            if (problem is not null)
            {
                log.Error("{0}:{1} shows a certificate {2}", remote.Host, remote.Port, problem);
                throw new ConnectException(
                    ConnectCause.Certificate, $"it shows a certificate {problem}. Check its {settings}")
                {
                    Refused = $"({shown}), which is one {problem}",
                };
            }

            if (failure is AuthenticationException)
                log.Error(
                    "The TLS handshake with {0}:{1} has failed. If that is a node, check its {2}: {3}",
                    remote.Host, remote.Port, settings, failure.GetBaseException().Message);
            throw;
        }

        bool Check(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
        {
            shown = NameOf(certificate);
            stream.Chain =
            [
                .. (chain?.ChainPolicy.ExtraStore ?? []).Prepend(certificate).OfType<X509Certificate2>()
                    .Select(one => X509CertificateLoader.LoadCertificate(one.RawData)),
            ];
            return (!isClient && !isMutual)
                || (problem = problemOf(certificate as X509Certificate2, chain, errors, remote)) is null;
        }
    }

    /// <summary>Whether the other end of an open stream has shown a certificate that is revoked by now.</summary>
    public bool IsRevoked(Stream open) =>
        open is Checked { Chain: var chain } && Files?.Invoke().Nodes is { } trust && chain.Any(trust.Revoked.Has);

    private SslStreamCertificateContext OwnCertificate()
    {
        var (now, shown) = (own(), _shown);
        if (!ReferenceEquals(shown?.Certificate, now.Certificate))
            _shown = shown = new(
                now.Certificate, SslStreamCertificateContext.Create(now.Certificate, now.Between, offline: true));
        return shown!.Context;
    }

    private sealed class Checked(Stream network) : SslStream(network)
    {
        /// <summary>Copies of the certificates that the other end has sent.</summary>
        public X509Certificate2[] Chain { get; set; } = [];
    }

    private sealed record Shown(X509Certificate2 Certificate, SslStreamCertificateContext Context);
}
