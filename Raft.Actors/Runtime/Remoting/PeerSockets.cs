using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Remoting;

/// <summary>Creates sockets as the settings of Akka's own transport say.</summary>
/// <param name="config">The settings below <c>akka.remote.dot-netty.tcp</c>, with Akka's defaults.</param>
/// <param name="peers">The library's own settings, which can name another address to listen on.</param>
internal sealed class PeerSockets(Config config, PeerSettings peers)
{
    private readonly HostLookup _lookup = new(HostLookup.OfSystem);
    private readonly bool _prefersIPv6 = config.GetBoolean("dns-use-ipv6");
    private readonly string _host = peers.Host(config);
    private readonly int? _port = peers.Port();

    /// <summary>Whether each connection has a <see cref="ReadingThread"/>.</summary>
    public bool HasReadingThreads { get; init; }

    /// <summary>The size of the largest message.</summary>
    public int FrameBytes { get; } = (int)config.GetByteSize("maximum-frame-size")!;

    /// <summary>The byte order of the length before each message.</summary>
    public bool IsBigEndian { get; } =
        config.GetString("byte-order").Equals("big-endian", StringComparison.OrdinalIgnoreCase);

    /// <summary>The time limit for a new connection with its TLS handshake.</summary>
    public TimeSpan Timeout { get; } = config.GetTimeSpan("connection-timeout");

    /// <summary>The address that other actor systems use for this one.</summary>
    public Address PublicAddress(string scheme, string system, IPEndPoint bound)
    {
        string?[] hosts = [config.GetString("public-hostname"), config.GetString("hostname"), _host];
        int[] ports = [config.GetInt("public-port"), config.GetInt("port"), bound.Port];
        return new Address(
            scheme, system, HostNames.InAkka(hosts.First(host => host is { Length: > 0 })!),
            ports.First(port => port > 0));
    }

    public async Task<Socket> Listen()
    {
        var address = await Task.Run(() => HostLookup.ToListenOn(_host, _prefersIPv6));
        var socket = Create(address);
        try
        {
            if (address.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            socket.Bind(new IPEndPoint(address, _port ?? config.GetInt("port")));
            socket.Listen(config.GetInt("backlog"));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <exception cref="ConnectException">The host has no address, or none of them accepts a connection.</exception>
    public async Task<Socket> Connect(Address remote, CancellationToken limit) =>
        await new AddressRace(Create, Timeout).Connect(
            HostLookup.InOrder(await _lookup.Find(remote.Host!, limit), _prefersIPv6), remote.Port!.Value, limit);

    /// <summary>Sets the options of a connection.</summary>
    public void Configure(Socket socket)
    {
        socket.NoDelay = config.GetBoolean("tcp-nodelay");
        socket.SetSocketOption(
            SocketOptionLevel.Socket, SocketOptionName.KeepAlive, config.GetBoolean("tcp-keepalive"));
    }

    /// <summary>An accepted socket has the buffers of the one that listens.</summary>
    private Socket Create(IPAddress address)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (config.GetByteSize("send-buffer-size") is > 0 and var send)
            socket.SendBufferSize = (int)send;
        if (config.GetByteSize("receive-buffer-size") is > 0 and var receive)
            socket.ReceiveBufferSize = (int)receive;
        return socket;
    }
}
