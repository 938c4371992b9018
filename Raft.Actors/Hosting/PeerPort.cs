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
/// Finds out that the port for peers is in use before Akka.Remote does, whose nested exceptions name neither the port
/// nor its setting.
/// </summary>
internal static class PeerPort
{
    private const string Section = "akka.remote.dot-netty.tcp";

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
            akka.WithCustomSerializer("raft-port-check", [], system =>
            {
                Check(system.Settings.Config, options);
                return new NullSerializer(system);
            });
        return akka.Configuration.Value.HasPath($"{Section}.port");
    }

    private static RaftConfigException? ProblemOf(Config config, RaftGroupOptions options)
    {
        var tcp = config.GetConfig(Section) ?? Config.Empty;
        var host = tcp.GetString("hostname", "") is { Length: > 0 } named ? named : $"{IPAddress.Any}";
        if (!int.TryParse(tcp.GetString("port", ""), out var port) || port is <= 0 or > IPEndPoint.MaxPort
            || !IsInUse(host, port, tcp))
            return null;
        var (key, value) = options.Node is { } node && options.Members.TryGetValue(node, out var member)
            && MemberRules.EndPoint(member)?.Port == port
                ? ($"raft.members.{node}", member)
                : ($"{Section}.port", $"{port}");
        return new RaftConfigException(
            key, value, $"port {port} on {host} is in use by another process. Stop that one, or choose another port");
    }

    /// <summary>Any other failure is left to the transport. On Unix, Akka's own can share a port with itself.</summary>
    private static bool IsInUse(string host, int port, Config tcp)
    {
        try
        {
            var address = HostLookup.ToListenOn(host, tcp.GetBoolean("dns-use-ipv6"));
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            var isOurs = tcp.GetString("transport-class", "").Contains(nameof(RaftTcpTransport));
            if (!isOurs && !OperatingSystem.IsWindows())
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(address, port));
            return false;
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            return failure is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse };
        }
    }
}
