using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Event;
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
        if (ProblemOf(config, options, mayShare: true) is { } problem)
            throw problem;
    }

    /// <summary>
    /// The same inside <c>AddAkka</c>, where a later call can still choose another port. So a port in use is checked
    /// again with the final settings, by the only code of a user that runs before Akka.Remote binds: the factory of a
    /// serializer. It returns one that each system has anyway. A port that Akka's transport can share gets a warning,
    /// because such a program has always started.
    /// </summary>
    /// <returns>Whether the settings have a port yet.</returns>
    public static bool Check(AkkaConfigurationBuilder akka, RaftGroupOptions options)
    {
        if (ProblemOf(akka.Configuration.Value, options, mayShare: false) is { } problem)
        {
            var address = AddressOf(akka.Configuration.Value);
            akka.WithCustomSerializer("raft-port-check", [], system =>
            {
                Check(system.Settings.Config, options);
                return new NullSerializer(system);
            });
            akka.WithActors((system, _) =>
            {
                if (AddressOf(system.Settings.Config) == address)
                    system.Log.Warning("{0}. Until then, the connections of peers go to either", problem.Message);
            });
        }

        return akka.Configuration.Value.HasPath($"{Section}.port");
    }

    private static string AddressOf(Config config) =>
        $"{config.GetString($"{Section}.hostname", "")}:{config.GetString($"{Section}.port")}";

    private static RaftConfigException? ProblemOf(Config config, RaftGroupOptions options, bool mayShare)
    {
        var tcp = config.GetConfig(Section) ?? Config.Empty;
        var host = tcp.GetString("hostname", "") is { Length: > 0 } named ? named : $"{IPAddress.Any}";
        if (!int.TryParse(tcp.GetString("port", ""), out var port) || port is <= 0 or > IPEndPoint.MaxPort
            || !IsInUse(host, port, tcp, mayShare))
            return null;
        var (key, value) = options.Node is { } node && options.Members.TryGetValue(node, out var member)
            && MemberRules.EndPoint(member)?.Port == port
                ? ($"raft.members.{node}", member)
                : ($"{Section}.port", $"{port}");
        return new RaftConfigException(
            key, value, $"port {port} on {host} is in use by another process. Stop that one, or choose another port");
    }

    /// <summary>Any other failure is left to the transport. On Unix, Akka's own can share a port with itself.</summary>
    private static bool IsInUse(string host, int port, Config tcp, bool mayShare)
    {
        try
        {
            var address = HostLookup.ToListenOn(host, tcp.GetBoolean("dns-use-ipv6"));
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            var isOurs = tcp.GetString("transport-class", "").Contains(nameof(RaftTcpTransport));
            if (mayShare && !isOurs && !OperatingSystem.IsWindows())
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
