using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;

namespace Raft.Host.Nodes;

/// <summary>Where a node listens. Behind NAT or in a container that is not where the others connect to.</summary>
/// <param name="config">The whole configuration.</param>
internal sealed class ListenAddresses(Config config)
{
    /// <summary>The value for all addresses of the machine.</summary>
    public const string All = PeerSettings.All;

    private const string Clients = "raft.host.http.host";
    private const string PeerHost = "raft.host.peers.host", PeerPort = "raft.host.peers.port";
    private const string AkkaHost = "akka.remote.dot-netty.tcp.hostname", AkkaPort = "akka.remote.dot-netty.tcp.port";

    private readonly SettingsReader _read = new(config);

    /// <summary>The setting from which the port for peers has its address.</summary>
    public string HostKey =>
        Array.Find([AkkaHost, PeerHost], key => config.GetString(key, "") is { Length: > 0 }) ?? Member;

    private string PortKey =>
        config.HasPath(AkkaPort) ? AkkaPort : _read.Count(PeerPort, 0, 65535) > 0 ? PeerPort : Member;

    private string Member => $"raft.members.{config.GetString("raft.node")}";

    /// <summary>The address for clients, as far as the settings alone tell it.</summary>
    public IPAddress ForClients() => config.GetString(Clients) == All ? IPAddress.Any : _read.Address(Clients);

    /// <summary>The same for peers. It can be a name, or <see cref="All"/>.</summary>
    public DnsEndPoint ForPeers(DnsEndPoint advertised)
    {
        var host = HostKey == Member ? advertised.Host : config.GetString(HostKey);
        return new DnsEndPoint(
            PeerSettings.CheckHost(host, _read, HostKey),
            PortKey == Member ? advertised.Port : _read.Count(PortKey, 1, 65535));
    }

    /// <summary>The settings with the IP addresses to bind.</summary>
    /// <param name="host">The settings as they are written.</param>
    /// <param name="isOpen">Whether the node may run without protection.</param>
    /// <exception cref="RaftConfigException">A name has no address.</exception>
    public HostSettings Resolve(HostSettings host, bool isOpen)
    {
        var all = new Lazy<IPAddress>(() => PeerSettings.AllAddresses(
            !isOpen, () => AddressOf(host.Remoting, Member).AddressFamily == AddressFamily.InterNetworkV6));
        var peers = host.Listening.Host == All ? all.Value : AddressOf(host.Listening, HostKey);
        return host with
        {
            Listening = new DnsEndPoint($"{peers}", host.Listening.Port),
            Http = config.GetString(Clients) == All ? host.Http with { Address = all.Value } : host.Http,
        };
    }

    /// <summary>Refuses resolved addresses that are not available.</summary>
    /// <exception cref="RaftConfigException">A port is in use, or the machine does not have an address.</exception>
    public void Check(HostSettings host)
    {
        var (http, peers) = (host.Http, host.Listening);
        Ports.CheckAddress(Clients, http.Address, $"set {Clients} = \"{All}\"");
        Ports.Check("raft.host.http.port", $"{http.Port}", $"{http.Address}", http.Port);
        Ports.CheckAddress(
            HostKey, IPAddress.Parse(peers.Host),
            $"keep the public address in raft.members, and set {PeerHost} = \"{All}\"");
        Ports.Check(PortKey, $"{peers.Host}:{peers.Port}", peers.Host, peers.Port);
    }

    /// <summary>The resolved address for peers, for the log.</summary>
    public static string Bound(HostSettings host) => $"{HostNames.InAkka(host.Listening.Host)}:{host.Listening.Port}";

    /// <summary>The advertised address for peers, and the resolved one if it differs.</summary>
    public static string Describe(HostSettings host) =>
        $"{host.Remoting.Host}:{host.Remoting.Port}" is var advertised && advertised == Bound(host)
            ? advertised
            : $"{advertised} (bound to {Bound(host)})";

    private IPAddress AddressOf(DnsEndPoint at, string key)
    {
        try
        {
            return HostLookup.ToListenOn(at.Host, config.GetBoolean("akka.remote.dot-netty.tcp.dns-use-ipv6"));
        }
        catch (SocketException failure)
        {
            var problem = $"cannot listen on {at.Host}:{at.Port}: DNS has given no address ({failure.Message}). "
                + $"Check the name and the name servers, or set {PeerHost} and {Clients} to IP addresses";
            throw new RaftConfigException(key, at.Host, problem) { CanPass = true };
        }
    }
}
