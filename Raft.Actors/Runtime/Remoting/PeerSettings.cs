using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Tls;

namespace Raft.Actors.Remoting;

/// <summary>The settings below <c>raft.peers</c>: where an actor system listens, and its TLS.</summary>
/// <param name="config">The whole configuration. It need not have the library's defaults.</param>
internal sealed class PeerSettings(Config config)
{
    /// <summary>The value for all addresses of the machine.</summary>
    public const string All = "*";

    public const string HostKey = "raft.peers.host", PortKey = "raft.peers.port", TlsSection = "raft.peers.tls";

    public const string TrustKey = "raft.peers.trusted-network";

    private static readonly string[] TlsKeys =
        [$"{TlsSection}.certificate", $"{TlsSection}.key", $"{TlsSection}.authority", $"{TlsSection}.revoked"];

    /// <summary>The keys that are set, with their values.</summary>
    public IReadOnlyDictionary<string, string> Written { get; } = TlsKeys.Append(HostKey).Append(PortKey)
        .Select(key => (Key: key, Value: config.GetString(key, "") ?? ""))
        .Where(one => one is not ((_, "") or (PortKey, "0"))).ToDictionary();

    /// <summary>Whether the operator says that all who reach the port may read and write everything.</summary>
    /// <exception cref="RaftConfigException">The setting is not valid.</exception>
    public bool IsTrusted => config.HasPath(TrustKey) && new SettingsReader(config).Switch(TrustKey);

    // Any key counts, so that a missing one is an error and not a port without TLS.
    private bool HasTls => TlsKeys.Any(Written.ContainsKey);

    /// <summary>Reads a setting with an address to listen on, a name or <see cref="All"/>.</summary>
    /// <exception cref="RaftConfigException">It is none of these.</exception>
    public static string CheckHost(string host, SettingsReader read, string key) =>
        host != All && Uri.CheckHostName(host) == UriHostNameType.Unknown
            ? throw read.Bad(key, $"must be an IP address or a name without a port, or \"{All}\"")
            : host;

    /// <summary>
    /// What <see cref="All"/> means. A machine in a trusted IPv4 network often has a public IPv6 address too, so a port
    /// without protection gets IPv6 only if it is needed.
    /// </summary>
    public static IPAddress AllAddresses(bool isProtected, Func<bool> needsIPv6) =>
        Socket.OSSupportsIPv6 && (isProtected || needsIPv6()) ? IPAddress.IPv6Any : IPAddress.Any;

    /// <summary>The address or name to listen on.</summary>
    /// <param name="tcp">The settings of Akka's transport.</param>
    /// <exception cref="RaftConfigException">The setting is not valid.</exception>
    public string Host(Config tcp)
    {
        var akkas = tcp.GetString("hostname", "") is { Length: > 0 } named ? named : $"{IPAddress.Any}";
        return Written.GetValueOrDefault(HostKey) switch
        {
            null => akkas,
            All => $"{AllAddresses(HasTls, () => akkas.Contains(':') || tcp.GetBoolean("dns-use-ipv6"))}",
            var host => CheckHost(host, new SettingsReader(config), HostKey),
        };
    }

    /// <summary>The port to listen on, or null for that of Akka's transport.</summary>
    /// <exception cref="RaftConfigException">The setting is not valid.</exception>
    public int? Port() =>
        Written.ContainsKey(PortKey) ? new SettingsReader(config).Count(PortKey, 0, IPEndPoint.MaxPort) : null;

    /// <summary>Reads and checks the files for TLS; null if there are none.</summary>
    /// <exception cref="RaftConfigException">One is missing or cannot be used.</exception>
    public PeerCertificates? ReadTls() =>
        HasTls ? new PeerCertificates(new TlsFiles(config, TlsSection, TimeProvider.System)) : null;
}
