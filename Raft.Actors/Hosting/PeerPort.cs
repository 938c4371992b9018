using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Serialization;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;

namespace Raft.Actors.Hosting;

/// <summary>
/// Prepares the port for peers. It finds a port that is in use, or a bad certificate, before Akka.Remote does, whose
/// nested exceptions hide the setting.
/// </summary>
internal static class PeerPort
{
    private const string Section = "akka.remote.dot-netty.tcp";

    /// <summary>Gives an actor system a group's settings below <c>raft.peers</c>, and the transport for them.</summary>
    /// <exception cref="RaftConfigException">A file for TLS is missing or cannot be used.</exception>
    public static AkkaConfigurationBuilder Configure(AkkaConfigurationBuilder akka, RaftGroupOptions options)
    {
        var own = new PeerSettings(options.ToConfig());
        if (own.IsTrusted)
            akka.AddHocon($"{PeerSettings.TrustKey} = on", HoconAddMode.Prepend);
        foreach (var (key, value) in own.Written)
            akka.AddHocon($"{key} = {HoconText.Quote(value)}", HoconAddMode.Prepend);
        var peers = new PeerSettings(akka.Configuration.GetOrElse(Config.Empty));
        _ = peers.ReadTls();
        return peers.Written.Count > 0 ? akka.WithRaftTransport() : akka;
    }

    /// <summary>Checks the complete configuration of an actor system.</summary>
    /// <exception cref="RaftConfigException">The port is in use.</exception>
    public static void Check(Config config, RaftGroupOptions options)
    {
        if (ProblemOf(config, options) is { } problem)
            throw problem;
    }

    /// <summary>
    /// The same inside <c>AddAkka</c>, where a later call can still choose another port. So a port in use is checked
    /// again with the final settings, by the only code of a user that runs before Akka.Remote binds: the factory of a
    /// serializer. It returns one that each system has anyway.
    /// </summary>
    /// <returns>Whether the settings have a port yet.</returns>
    public static bool Check(AkkaConfigurationBuilder akka, RaftGroupOptions options)
    {
        if (ProblemOf(akka.Configuration.Value, options) is not null)
        {
            var isChecked = false;
            akka.WithCustomSerializer("raft-port-check", [], system =>
            {
                // The journal runs the factories again, when this process has the port itself.
                if (!isChecked)
                    Check(system.Settings.Config, options);
                isChecked = true;
                return new NullSerializer(system);
            });
        }

        return akka.Configuration.Value.HasPath($"{Section}.port");
    }

    private static RaftConfigException? ProblemOf(Config config, RaftGroupOptions options)
    {
        var tcp = config.GetConfig(Section) ?? Config.Empty;
        var peers = new PeerSettings(config);
        var host = peers.Host(tcp);
        var port = peers.Port() ?? (int.TryParse(tcp.GetString("port", ""), out var akkas) ? akkas : 0);
        if (port is <= 0 or > IPEndPoint.MaxPort || !IsInUse(host, port, tcp))
            return null;
        var (key, value) = options.Node is { } node && options.Members.TryGetValue(node, out var member)
            && MemberRules.EndPoint(member)?.Port == port
                ? ($"raft.members.{node}", member)
                : (peers.Port() is null ? $"{Section}.port" : PeerSettings.PortKey, $"{port}");
        return new RaftConfigException(
            key, value, $"port {port} on {host} is in use by another process. Stop that one, or choose another port");
    }

    /// <summary>Any other failure is left to the transport. On Unix, Akka's own would share the port.</summary>
    private static bool IsInUse(string host, int port, Config tcp)
    {
        try
        {
            var address = HostLookup.ToListenOn(host, tcp.GetBoolean("dns-use-ipv6"));
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            if (address.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            socket.Bind(new IPEndPoint(address, port));
            return false;
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            return failure is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse };
        }
    }
}
