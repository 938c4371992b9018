using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;

namespace Raft.Host.Peers;

/// <summary>Creates sockets as the settings of Akka's own transport say.</summary>
/// <param name="config">The settings below <c>akka.remote.dot-netty.tcp</c>, with Akka's defaults.</param>
internal sealed class PeerSockets(Config config)
{
    private readonly string _host = config.GetString("hostname") is { Length: > 0 } host ? host : $"{IPAddress.Any}";

    /// <summary>The size of the largest message.</summary>
    public int FrameBytes { get; } = (int)config.GetByteSize("maximum-frame-size")!;

    /// <summary>The byte order of the length before each message.</summary>
    public bool IsBigEndian { get; } =
        config.GetString("byte-order").Equals("big-endian", StringComparison.OrdinalIgnoreCase);

    /// <summary>The time limit for a new connection with its TLS handshake.</summary>
    public TimeSpan Timeout { get; } = config.GetTimeSpan("connection-timeout");

    /// <summary>An IP address as the host of an actor system.</summary>
    public static string HostOf(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{address}]" : $"{address}";

    /// <summary>The address that other actor systems use for this one.</summary>
    public Address PublicAddress(string scheme, string system, IPEndPoint bound)
    {
        var host = config.GetString("public-hostname") is { Length: > 0 } named ? named : _host;
        return new Address(
            scheme, system, IPAddress.TryParse(host, out var address) ? HostOf(address) : host,
            config.GetInt("public-port") is > 0 and var port ? port : bound.Port);
    }

    public async Task<Socket> Listen()
    {
        var address = await Resolve(_host, CancellationToken.None);
        var socket = Create(address);
        try
        {
            if (address.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            socket.Bind(new IPEndPoint(address, config.GetInt("port")));
            socket.Listen(config.GetInt("backlog"));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public async Task<Socket> Connect(Address remote, CancellationToken limit)
    {
        var address = await Resolve(remote.Host!, limit);
        if (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
            address = address.Equals(IPAddress.Any) ? IPAddress.Loopback : IPAddress.IPv6Loopback;
        var socket = Create(address);
        try
        {
            await socket.ConnectAsync(address, remote.Port!.Value, limit).AsTask()
                .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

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

    /// <summary>Of several addresses Akka's own transport takes the last one, and both ends must agree.</summary>
    private async Task<IPAddress> Resolve(string host, CancellationToken limit)
    {
        if (IPAddress.TryParse(host, out var address))
            return address;
        var family = config.GetBoolean("dns-use-ipv6") ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
        // A lookup that has begun ignores the token.
        var found = await Dns.GetHostAddressesAsync(host, limit).WaitAsync(limit);
        return found.LastOrDefault(one => one.AddressFamily == family)
            ?? throw new SocketException((int)SocketError.NoData, $"{host} has no address of the family {family}");
    }
}
