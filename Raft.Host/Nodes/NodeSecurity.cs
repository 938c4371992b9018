using System.Net;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;
using Raft.Actors.Tls;
using Raft.Host.Security;

namespace Raft.Host.Nodes;

/// <summary>
/// The protection of a node: certificates, tokens and the secret, read and checked before any port is opened. Without
/// them a node that others could reach does not start.
/// </summary>
/// <param name="Http">HTTPS; null for plain HTTP.</param>
/// <param name="Peers">TLS between nodes; null for none.</param>
/// <param name="Tokens">The tokens and their rights.</param>
internal sealed record NodeSecurity(IReloaded<HttpTls>? Http, PeerCertificates? Peers, AccessTokens Tokens)
{
    private const string Acceptance = "raft.host.security.i-accept-that-anyone-can-read-and-write";
    private const string HttpSection = "raft.host.http.tls";
    private const string PeerSection = "raft.host.peers.tls";

    /// <summary>The rights of client certificates.</summary>
    public CertificateRights Clients { get; private init; } = CertificateRights.None;

    /// <summary>The settings with the files for HTTPS.</summary>
    public required TlsFiles HttpFiles { private get; init; }

    /// <summary>The settings with a path. It is relative to the file that has the setting.</summary>
    public static IReadOnlyList<string> Paths { get; } =
    [
        "raft.secret.file", "raft.secret.also-accept-file", TokenFile.Key,
        $"{HttpSection}.certificate", $"{HttpSection}.key", $"{HttpSection}.client-authority", $"{HttpSection}.revoked",
        $"{PeerSection}.certificate", $"{PeerSection}.key", $"{PeerSection}.authority", $"{PeerSection}.revoked",
        "raft.host.audit.folder", "raft.backup.folder",
    ];

    // Those of them that name a file with a secret.
    private static readonly string[] Secrets =
    [
        "raft.secret.file", "raft.secret.also-accept-file", TokenFile.Key, $"{HttpSection}.key",
        $"{PeerSection}.key",
    ];

    /// <summary>Reads the files and checks them.</summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="clock">The clock for checks of the certificates' files; null for the system's.</param>
    /// <exception cref="RaftConfigException">Something is missing or cannot be used.</exception>
    public static NodeSecurity Create(Config config, TimeProvider? clock = null)
    {
        clock ??= TimeProvider.System;
        if (new PeerSettings(config).Written.FirstOrDefault() is ({ } key, var value))
            throw new RaftConfigException(
                key, value, $"is for an application with the library: write raft.host.{key["raft.".Length..]}");
        var peerFiles = new TlsFiles(config, PeerSection, clock);
        var peers = peerFiles.HasIdentity ? new PeerCertificates(peerFiles) : null;
        var httpFiles = new TlsFiles(config, HttpSection, clock);
        var http = httpFiles.HasIdentity ? HttpTlsOf(config, httpFiles) : null;
        var clients = CertificateRights.Create(config);
        if (http?.Current().Clients is null && (clients.AllUsers || clients.ByName.Count > 0))
            throw new RaftConfigException(
                $"{HttpSection}.client-authority", "",
                $"names no file: {CertificateRights.Section} needs HTTPS and the CA of the clients' certificates");
        return new NodeSecurity(http, peers, AccessTokens.Create(config)) { HttpFiles = httpFiles, Clients = clients };
    }

    /// <summary>Whether a setting lets the node listen beyond this machine without protection.</summary>
    public static bool MayBeOpen(Config config) => new SettingsReader(config).Switch(Acceptance);

    /// <summary>The certificates that the node uses now, and why others would refuse them.</summary>
    /// <param name="host">The name or address at which the peers connect to the node.</param>
    public IReadOnlyList<NodeCertificate> Certificates(string host) =>
        [.. ShownToClients(), .. Peers?.Certificates(host) ?? [], .. ClientAuthority()];

    /// <summary>Sets the callbacks for changed files.</summary>
    /// <param name="tokens">Gets null if the node uses the changed file of tokens, or the reason why not.</param>
    /// <param name="certificates">The same for certificates, authorities and revocation lists.</param>
    public void WhenChanged(Action<string?> tokens, Action<string?> certificates)
    {
        if (Tokens.File is { } file)
            file.Changed = tokens;
        if (Http is not null)
            Http.Changed = certificates;
        Peers?.WhenChanged(certificates);
    }

    /// <summary>
    /// Refuses an address that others can reach, unless it is protected or a setting accepts the risk.
    /// </summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="host">Where the node listens.</param>
    /// <param name="raft">Whether it has a secret.</param>
    /// <param name="course">The course's part of the node, or null.</param>
    /// <exception cref="RaftConfigException">The address is not protected.</exception>
    public void RefuseIfOpen(Config config, HostSettings host, RaftSettings raft, ICourse? course)
    {
        if (MayBeOpen(config))
            return;
        var hasRights = Tokens.Any || Clients.ByName.Count > 0;
        var isProtected = Http is not null && (hasRights || Http.Current().Clients is { IsOptional: false });
        if (!IPAddress.IsLoopback(host.Http.Address) && !isProtected)
            throw new RaftConfigException(
                "raft.host.http.host",
                $"{host.Http.Address}",
                "anyone who reaches this address could read and write everything: "
                    + $"set {HttpSection} with raft.host.http.tokens or client certificates, or {Acceptance} = on");
        course?.RefuseIfOpen(hasRights, Acceptance);
        PeerGuard.RefuseIfOpen(
            (new ListenAddresses(config).HostKey, host.Listening.Host, host.Listening.Port),
            raft.Secret is not null && Peers is not null, PeerSection, Acceptance);
    }

    /// <summary>Makes the files with secrets private, and returns warnings for the node's console.</summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="host">Where the node listens.</param>
    /// <param name="raft">Whether it has a secret.</param>
    public IEnumerable<string> Warnings(Config config, HostSettings host, RaftSettings raft)
    {
        foreach (var key in Secrets)
        {
            if ((key != TokenFile.Key || Tokens.File?.IsReadable == true)
                && TextFile.KeepSecret(config, key) is { } open)
                yield return open;
        }
        foreach (var cut in Certificates(host.Remoting.Host).Select(one => one.CutList).OfType<string>())
            yield return $"{cut}: copy it again";
        if (raft.Secret is not null && Peers is null && !HostNames.IsLoopback(host.Listening.Host))
            yield return $"raft.secret without {PeerSection}: anyone who can listen to this network can read the "
                + "nodes' messages, "
                + "and can send a client's command again";
    }

    private static IReloaded<HttpTls> HttpTlsOf(Config config, TlsFiles files)
    {
        _ = files.ReadIdentity();               // its problems come first
        var isOptional = !new SettingsReader(config).Switch($"{HttpSection}.require-client-certificate");
        X509Certificate2? shown = null;
        if (!files.Has("client-authority"))
            return files.FollowIdentity(identity => new HttpTls(Accept(identity), null));
        return new ReloadedPair<PemIdentity, Trust, HttpTls>(
            files.FollowIdentity(Accept), files.FollowTrust("client-authority"),
            (identity, clients) => new HttpTls(identity, clients with { IsOptional = isOptional, FailsClosed = true }));

        PemIdentity Accept(PemIdentity identity)
        {
            // A valid certificate stays in use until its successor is valid too.
            var lapse = shown is null || PemFiles.Lapse(shown) is not null
                ? null
                : PemFiles.Lapse(identity.Certificate);
            if ((PemFiles.IsForServers(identity.Certificate) ? lapse : "is not valid for servers") is { } wrong)
                throw files.Bad("certificate", wrong);
            shown = identity.Certificate;
            return identity;
        }
    }

    private IEnumerable<NodeCertificate> ShownToClients()
    {
        if (Http?.Current() is not var (own, clients))
            yield break;
        yield return CertificateChains.Describe("clients", own.Certificate) with
        {
            UnusedFile = Http.Problem,
            CutList = clients is null ? null : HttpFiles.CutListOf(clients),
        };
        foreach (var above in CertificateChains.Above(own.Certificate, own.Between, trusted: []))
            yield return CertificateChains.DescribeIssuer("clients", above);
    }

    /// <summary>The node does not know which of their CAs the clients need, so this is the first to expire.</summary>
    private IEnumerable<NodeCertificate> ClientAuthority()
    {
        var all = CertificateChains.Newest(Http?.Current().Clients?.Authority ?? []);
        if (all.MinBy(one => one.NotAfter) is { } first)
            yield return CertificateChains.DescribeIssuer(NodeCertificate.ClientAuthority, first) with
            {
                MayBeUnused = all.Any(one => !one.Equals(first) && PemFiles.Lapse(one) is null),
            };
    }
}
