using System.Net;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Host.Security;

namespace Raft.Host.Nodes;

/// <summary>
/// The protection of a node: certificates, tokens and the secret, read and checked before any port is opened. Without
/// them a node that others could reach does not start.
/// </summary>
/// <param name="Http">HTTPS; null for plain HTTP.</param>
/// <param name="Peers">TLS between nodes; null for none.</param>
/// <param name="Nodes">The authorities for nodes; null without TLS between them.</param>
/// <param name="Tokens">The tokens and their rights.</param>
internal sealed record NodeSecurity(
    IReloaded<HttpTls>? Http, PeerTls? Peers, IReloaded<Trust>? Nodes, AccessTokens Tokens)
{
    private const string Acceptance = "raft.host.security.i-accept-that-anyone-can-read-and-write";
    private const string HttpSection = "raft.host.http.tls";
    private const string PeerSection = "raft.host.peers.tls";

    /// <summary>The rights of client certificates.</summary>
    public CertificateRights Clients { get; private init; } = CertificateRights.None;

    // The certificate that it shows to other nodes; null without TLS between them.
    private ReloadedFiles<PemIdentity>? Own { get; init; }

    /// <summary>The settings with a path. It is relative to the file that has the setting.</summary>
    public static IReadOnlyList<string> Paths { get; } =
    [
        "raft.secret.file", "raft.secret.also-accept-file", TokenFile.Key,
        $"{HttpSection}.certificate", $"{HttpSection}.key", $"{HttpSection}.client-authority", $"{HttpSection}.revoked",
        $"{PeerSection}.certificate", $"{PeerSection}.key", $"{PeerSection}.authority", $"{PeerSection}.revoked",
        "raft.host.audit.folder",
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
        var (own, nodes) = PeerFilesOf(config, clock);
        var peers = own is null ? null : new PeerTls(own.Current, nodes!.Current);
        var (http, clients) = (HttpTlsOf(config, clock), CertificateRights.Create(config));
        if (http?.Current().Clients is null && (clients.AllUsers || clients.ByName.Count > 0))
            throw new RaftConfigException(
                $"{HttpSection}.client-authority", "",
                $"names no file: {CertificateRights.Section} needs HTTPS and the CA of the clients' certificates");
        return new NodeSecurity(http, peers, nodes, AccessTokens.Create(config)) { Own = own, Clients = clients };
    }

    /// <summary>Whether a setting lets the node listen beyond this machine without protection.</summary>
    public static bool MayBeOpen(Config config) => new SettingsReader(config).Switch(Acceptance);

    /// <summary>The certificates that the node uses now, and why others would refuse them.</summary>
    /// <param name="host">The name or address at which the peers connect to the node.</param>
    public IReadOnlyList<NodeCertificate> Certificates(string host)
    {
        var used = new List<NodeCertificate>();
        if (Http is not null)
            used.Add(Describe("clients", Http.Current().Identity.Certificate, Http.Problem));
        if (Peers is null)
            return used;
        var (own, trust) = (Peers.Identity(), Peers.Nodes());
        var refusal = PemFiles.Problem(own.Certificate, own.Between, trust, forServers: true, forClients: true)
            ?? (PemFiles.IsFor(own.Certificate, host) ? null : $"is not for {host}, where its peers connect");
        used.Add(Describe("peers", own.Certificate, Own?.Problem) with { Refusal = refusal });
        used.Add(Describe("authority", PemFiles.AuthorityOf(own, trust), Nodes?.Problem));
        return used;

        static NodeCertificate Describe(string use, X509Certificate2 one, string? unused) =>
            new(use, one.NotAfter.ToUniversalTime()) { Start = one.NotBefore.ToUniversalTime(), UnusedFile = unused };
    }

    /// <summary>Sets the callbacks for changed files.</summary>
    /// <param name="tokens">Gets null if the node uses the changed file of tokens, or the reason why not.</param>
    /// <param name="certificates">The same for certificates, authorities and revocation lists.</param>
    public void WhenChanged(Action<string?> tokens, Action<string?> certificates)
    {
        if (Tokens.File is { } file)
            file.Changed = tokens;
        if (Http is not null)
            Http.Changed = certificates;
        if (Nodes is not null)
            Nodes.Changed = certificates;
        if (Own is not null)
            Own.Changed = certificates;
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
        var secured = raft.Secret is not null && (Peers is not null || HasOwnTls(config));
        if (!secured && !HostNames.IsLoopback(host.Listening.Host))
            throw new RaftConfigException(
                new ListenAddresses(config).HostKey,
                $"{host.Listening.Host}:{host.Listening.Port}",
                $"anyone who reaches this address could write into the log: set {PeerSection} and raft.secret, "
                    + $"or {Acceptance} = on");
    }

    /// <summary>Warnings about weak security; a sentence each, for the node's console.</summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="host">Where the node listens.</param>
    /// <param name="raft">Whether it has a secret.</param>
    public IEnumerable<string> Warnings(Config config, HostSettings host, RaftSettings raft)
    {
        // A container has no other users, and every user can read its volumes.
        var inContainer = Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER") == "true";
        foreach (var key in inContainer ? [] : Secrets)
        {
            var file = config.GetString(key, "");
            if (PrivateFile.IsOpen(file) && (key != TokenFile.Key || Tokens.File!.IsReadable))
                yield return $"every user of this machine can read {file} ({key}): chmod 600 it";
        }
        foreach (var key in (string[])[$"{HttpSection}.revoked", $"{PeerSection}.revoked"])
        {
            if (config.GetString(key, "") is var file && File.Exists(file)
                && PemFiles.Damage(TextFile.Read(file, Wrong(key, file))) is { } damage)
                yield return $"{file} ({key}) {damage}, so some revoked certificates get in: copy it again";
        }
        if (raft.Secret is not null && Peers is null && !HasOwnTls(config)
            && !HostNames.IsLoopback(host.Listening.Host))
            yield return $"raft.secret without {PeerSection}: anyone who can listen to this network can read the "
                + "nodes' messages, "
                + "and can send a client's command again";
    }

    // TLS in Akka's own settings replaces raft.host.peers.tls.
    private static bool HasOwnTls(Config config) =>
        config.GetBoolean("akka.remote.dot-netty.tcp.enable-ssl")
        && !config.GetBoolean("akka.remote.dot-netty.tcp.ssl.suppress-validation");

    private static IReloaded<HttpTls>? HttpTlsOf(Config config, TimeProvider clock)
    {
        if (IdentityOf(config, HttpSection) is null)
            return null;
        var isOptional = !new SettingsReader(config).Switch($"{HttpSection}.require-client-certificate");
        X509Certificate2? shown = null;
        if (config.GetString($"{HttpSection}.client-authority", "").Length == 0)
            return Reloaded(config, HttpSection, ["certificate", "key"], () => new HttpTls(Next(), null), clock);
        return new ReloadedPair<PemIdentity, Trust, HttpTls>(
            Reloaded(config, HttpSection, ["certificate", "key"], Next, clock),
            TrustOf(config, HttpSection, "client-authority", clock),
            (identity, clients) => new HttpTls(identity, clients with { IsOptional = isOptional }));

        PemIdentity Next()
        {
            var identity = IdentityOf(config, HttpSection)!;
            // A valid certificate stays in use until its successor is valid too.
            var lapse = shown is null || PemFiles.Lapse(shown) is not null
                ? null
                : PemFiles.Lapse(identity.Certificate);
            if ((PemFiles.IsForServers(identity.Certificate) ? lapse : "is not valid for servers") is { } wrong)
                throw new RaftConfigException(
                    $"{HttpSection}.certificate", config.GetString($"{HttpSection}.certificate"), wrong);
            shown = identity.Certificate;
            return identity;
        }
    }

    private static (ReloadedFiles<PemIdentity>? Own, IReloaded<Trust>? Nodes) PeerFilesOf(
        Config config, TimeProvider clock)
    {
        if (IdentityOf(config, PeerSection) is null)
            return (null, null);
        const string key = $"{PeerSection}.authority";
        if (config.GetString(key, "").Length == 0)
            throw new RaftConfigException(
                key, "", "names no file: it must name the CA that signed the nodes' certificates");
        var nodes = TrustOf(config, PeerSection, "authority", clock);
        var own = Reloaded(
            config, PeerSection, ["certificate", "key"], () => OwnIdentity(config, nodes.Current()), clock);
        return (own, nodes);
    }

    private static PemIdentity OwnIdentity(Config config, Trust nodes)
    {
        const string key = $"{PeerSection}.authority";
        var identity = IdentityOf(config, PeerSection)!;
        // The peers would refuse this certificate: report it now.
        if (PemFiles.Problem(
            identity.Certificate, identity.Between, nodes, forServers: true, forClients: true) is { } wrong)
        {
            throw new RaftConfigException(
                $"{PeerSection}.certificate",
                config.GetString($"{PeerSection}.certificate"),
                wrong.Replace("this cluster's CA", key, StringComparison.Ordinal)
                    + (DateTime.Now > identity.Certificate.NotAfter ? ": make a new one (raft init --renew)" : ""))
            {
                // The clock of a machine that has just booted can be wrong.
                CanPass = DateTime.Now < identity.Certificate.NotBefore,
            };
        }
        return identity;
    }

    private static ReloadedFiles<T> Reloaded<T>(
        Config config, string section, string[] names, Func<T> read, TimeProvider clock)
        where T : class
    {
        var files = names.Select(name => config.GetString($"{section}.{name}", "")).Where(file => file.Length > 0);
        return new ReloadedFiles<T>(section, [.. files], read, clock) { Damage = PemFiles.Damage };
    }

    private static ReloadedPair<X509Certificate2Collection, RevocationList, Trust> TrustOf(
        Config config, string section, string authority, TimeProvider clock)
    {
        var (key, revokedKey) = ($"{section}.{authority}", $"{section}.revoked");
        var (file, revoked) = (config.GetString(key), config.GetString(revokedKey, ""));
        return new(
            Reloaded(config, section, [authority], () => PemFiles.Certificates(file, Wrong(key, file)), clock),
            Reloaded(config, section, ["revoked"], Revoked, clock),
            (authorities, list) => new Trust(authorities, list));

        RevocationList Revoked() =>
            revoked.Length > 0 ? RevocationList.Read(revoked, Wrong(revokedKey, revoked)) : RevocationList.Empty;
    }

    private static PemIdentity? IdentityOf(Config config, string section)
    {
        var (certificate, key) =
            (config.GetString($"{section}.certificate", ""), config.GetString($"{section}.key", ""));
        if (certificate.Length == 0 && key.Length == 0)
            return null;
        if (certificate.Length == 0 || key.Length == 0)
            throw new RaftConfigException(
                $"{section}.{(key.Length == 0 ? "key" : "certificate")}", "",
                "names no file: a certificate and its key must both be set");
        return PemFiles.Identity(
            certificate, key, Wrong($"{section}.certificate", certificate), Wrong($"{section}.key", key));
    }

    private static Func<string, Exception> Wrong(string key, string value) =>
        problem => new RaftConfigException(key, value, problem);
}
