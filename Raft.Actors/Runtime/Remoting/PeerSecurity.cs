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

    private Address Address => _system.Provider.DefaultAddress;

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
        if (TextFile.WarningIfOpen(_tls.Files.PathOf("key"), $"{PeerSettings.TlsSection}.key") is { } open)
            _log.Warning("The key for peers is not private, because {0}", open);
        return PeerHandshake.Of(_tls.Identity, _tls.Nodes, PeerSettings.TlsSection);
    }

    /// <summary>Refuses a node whose settings the port does not follow.</summary>
    /// <param name="config">The whole configuration of the node.</param>
    /// <exception cref="RaftConfigException">A setting has had no effect, or a seed node lacks TLS.</exception>
    public void Check(Config config)
    {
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
        var config = _system.Settings.Config;
        // The program has settings of its own, and opens such a port only if its operator accepts the risk.
        if (Address.Protocol != "akka.tcp" || config.HasPath("raft.host.peers"))
            return;
        var host = _followed.Host(config.GetConfig("akka.remote.dot-netty.tcp"));
        if (!HostNames.IsLoopback(host))
            _log.Warning(
                "The port for peers listens on {0} without TLS. Anyone who reaches it can stop the actors of this "
                + "process, even with raft.secret, and anyone on the network can read its messages. Set certificate, "
                + "key and authority in {1}", host, PeerSettings.TlsSection);
    }

    private void LogChange(string? problem)
    {
        if (problem is null)
            _log.Info("The files of {0} have changed, and new connections use them", PeerSettings.TlsSection);
        else
            _log.Warning("The port for peers keeps what it has read before, until you correct {0}", problem);
    }
}
