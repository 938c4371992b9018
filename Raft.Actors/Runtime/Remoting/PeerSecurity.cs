using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Tls;

namespace Raft.Actors.Remoting;

/// <summary>
/// How the port of an actor system is really protected. The transport records here which settings it has followed, so
/// that no node runs with settings for TLS that have had no effect.
/// </summary>
internal sealed class PeerSecurity
{
    private const string Seeds = "akka.cluster.seed-nodes";

    private static readonly ConditionalWeakTable<ActorSystem, PeerSecurity> OfSystems = [];

    private readonly Lock _gate = new();
    private readonly ExtendedActorSystem _system;
    private readonly ILoggingAdapter _log;
    private PeerSettings _followed = new(Config.Empty);
    private PeerCertificates? _tls;
    private Func<IReadOnlyList<NodeCertificate>>? _certificates;

    private PeerSecurity(ActorSystem system)
    {
        _system = (ExtendedActorSystem)system;
        _log = Logging.GetLogger(system, typeof(PeerSecurity));
    }

    /// <summary>Set by a transport whose certificates can change; otherwise null.</summary>
    public HandshakeWatch? Handshakes { get; set; }

    /// <summary>Whether the library has created the system, so that the <see cref="PeerGuard"/> applies.</summary>
    public bool IsGuarded { get; set; }

    private Address Address => _system.Provider.DefaultAddress;

    private string Host => _followed.Host(_system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp"));

    private bool IsTrusted => new PeerSettings(_system.Settings.Config).IsTrusted;

    public static PeerSecurity Of(ActorSystem system) => OfSystems.GetValue(system, one => new(one));

    /// <summary>Called by the transport before it listens. Returns its TLS, or null for none.</summary>
    /// <exception cref="RaftConfigException">A file is missing or cannot be used.</exception>
    public PeerHandshake? Follow(PeerSettings settings)
    {
        _followed = settings;
        _tls = settings.ReadTls();
        if (_tls is null)
            return null;
        _tls.WhenChanged(LogChange);
        KeepSecret(_system.Settings.Config, $"{PeerSettings.TlsSection}.key");
        return PeerHandshake.Of(_tls.Identity, _tls.Nodes, PeerSettings.TlsSection);
    }

    /// <summary>Refuses a node whose settings the port does not follow, or whose port is open to strangers.</summary>
    /// <param name="config">The whole configuration of the node.</param>
    /// <param name="hasSecret">Whether the node has a secret.</param>
    /// <exception cref="RaftConfigException">The message names the setting to correct.</exception>
    public void Check(Config config, bool hasSecret)
    {
        KeepSecret(config, "raft.secret.file");
        KeepSecret(config, "raft.secret.also-accept-file");
        if (!Address.HasGlobalScope)
            return;
        foreach (var (key, wanted) in new PeerSettings(config).Written)
        {
            if (!_followed.Written.TryGetValue(key, out var used))
                throw new RaftConfigException(key, wanted, "the actor system has opened its port without this setting. "
                    + "Call WithRaftRemoting(section) in AddAkka. Without AddAkka, create the system with raft.peers "
                    + $"and with the transport {nameof(RaftTcpTransport)}");
            if (used != wanted)
                throw new RaftConfigException(key, wanted, "all groups of an actor system share one port, which has "
                    + $"the value {used}. Set the key only once");
        }

        if (_tls is not null && config.GetStringList(Seeds, [])
                .FirstOrDefault(seed => seed.StartsWith("akka.tcp:", StringComparison.Ordinal)) is { } plain)
            throw new RaftConfigException(
                Seeds, plain, $"with {PeerSettings.TlsSection}, an address must begin with {Address.Protocol}://");
        if (IsGuarded && !IsTrusted)
            PeerGuard.RefuseIfOpen(
                (PeerSettings.HostKey, Host, _followed.Port() ?? Address.Port ?? 0), hasSecret && _tls is not null,
                PeerSettings.TlsSection, PeerSettings.TrustKey);
    }

    /// <summary>
    /// Returns a function for the certificates in use, which reads no file. The first call begins to watch them, and
    /// warns of a port that is open without TLS.
    /// </summary>
    /// <param name="node">The name of a node of this system, for the log and the metric.</param>
    public Func<IReadOnlyList<NodeCertificate>> Watch(NodeId node)
    {
        lock (_gate)
            return _certificates ??= BeginToWatch(node);
    }

    private Func<IReadOnlyList<NodeCertificate>> BeginToWatch(NodeId node)
    {
        if (_tls is not { } tls)
        {
            WarnIfOpen();
            var ofAkka = AkkaTls.CertificatesOf(_system);
            return () => ofAkka;
        }

        var host = Address.Host!;
        var expiry = new CertificateExpiry(
            $"{node}", () => tls.Certificates(host), TimeProvider.System,
            warning => _log.Warning("TLS between the nodes is at risk, because {0}", warning));
        _system.WhenTerminated.ContinueWith(_ => expiry.Dispose(), TaskScheduler.Default);
        return () => expiry.Latest;
    }

    private void WarnIfOpen()
    {
        // The program has settings of its own, and opens such a port only if its operator accepts the risk.
        if (!Address.HasGlobalScope || _system.Settings.Config.HasPath("raft.host.peers") || IsTrusted
            || HostNames.IsLoopback(Host) || AkkaTls.HasValidator(_system))
            return;
        _log.Warning(
            "The port of your actor system listens on {0} without TLS of the cluster's own CA. Anyone who reaches it "
            + "can stop the actors of this process, even with raft.secret. Set certificate, key and authority in {1}",
            Host, PeerSettings.TlsSection);
    }

    private void KeepSecret(Config config, string key)
    {
        if (TextFile.KeepSecret(config, key) is { } open)
            _log.Warning("A secret was not safe, because {0}", open);
    }

    private void LogChange(string? problem)
    {
        if (problem is null)
            _log.Info("The files of {0} have changed, and new connections use them", PeerSettings.TlsSection);
        else
            _log.Warning("The port for peers keeps what it has read before, until you correct {0}", problem);
    }
}
