using System.Net;
using System.Net.Sockets;
using Raft.Actors.Configuration;

namespace Raft.Host.Nodes;

/// <summary>Checks whether a port is free.</summary>
internal static class Ports
{
    /// <summary>Why the port is not available, as the end of a sentence; null if it is.</summary>
    public static string? Problem(string host, int port) =>
        Try(host, port) is { } failure ? Explain(failure, host, port) : null;

    /// <summary>Refuses a port that is not available.</summary>
    /// <param name="key">The setting with the port.</param>
    /// <param name="value">Its value.</param>
    /// <param name="host">The address to listen on.</param>
    /// <param name="port">The port.</param>
    /// <exception cref="RaftConfigException">The port is not available.</exception>
    public static void Check(string key, string value, string host, int port)
    {
        if (Try(host, port) is { } failure)
            throw new RaftConfigException(key, value, Explain(failure, host, port))
            {
                // A port below 1024 needs a right that a later start does not have either.
                CanPass = failure.SocketErrorCode != SocketError.AccessDenied,
            };
    }

    /// <summary>Refuses an address that this machine does not have.</summary>
    /// <param name="key">The setting with the address.</param>
    /// <param name="address">The address.</param>
    /// <param name="behindNat">What to do if NAT is the reason.</param>
    /// <exception cref="RaftConfigException">The address is not available.</exception>
    public static void CheckAddress(string key, IPAddress address, string behindNat)
    {
        var host = $"{address}";
        if (Try(host, 0) is { SocketErrorCode: SocketError.AddressNotAvailable } failure)
            throw new RaftConfigException(key, host, $"{Explain(failure, host, 0)}. Behind NAT, {behindNat}")
            {
                CanPass = true,
            };
    }

    /// <summary>The error for a port that another process took after the check.</summary>
    public static RaftConfigException Taken(string key, int port, Exception failure) =>
        new(key, $"{port}", failure.Message) { CanPass = true };

    private static SocketException? Try(string host, int port)
    {
        try
        {
            var address = IPAddress.Parse(host);
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            if (address.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            // Like a server on Unix, ignore old connections in TIME_WAIT. On Windows this option would share the port.
            if (!OperatingSystem.IsWindows())
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(address, port));
            socket.Listen(1);
            return null;
        }
        catch (SocketException failure)
        {
            return failure;
        }
    }

    private static string Explain(SocketException failure, string host, int port) => failure.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse => $"port {port} on {host} is in use by another process",
        SocketError.AddressNotAvailable => $"this machine does not have the address {host}",
        _ => $"cannot listen on {host}:{port}: {failure.Message}",
    };
}
