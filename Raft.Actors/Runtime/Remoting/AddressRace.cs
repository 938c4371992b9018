using System.Net;
using System.Net.Sockets;

namespace Raft.Actors.Remoting;

/// <summary>Connects to the first address of a host that responds. A silent one does not hold up the others.</summary>
/// <param name="create">Creates the socket for an address.</param>
/// <param name="timeout">The caller's time limit. Every address is tried within the first half of it.</param>
internal sealed class AddressRace(Func<IPAddress, Socket> create, TimeSpan timeout)
{
    // How long an address has before the next one is tried beside it (RFC 8305).
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);

    /// <exception cref="ConnectException">No address accepts a connection.</exception>
    public async Task<Socket> Connect(IPAddress[] addresses, int port, CancellationToken limit)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(limit);
        var headStart = TimeSpan.FromTicks(Math.Min(HeadStart.Ticks, timeout.Ticks / 2 / addresses.Length));
        var attempts = new List<Task<ConnectException?>>();
        Socket? winner = null;
        foreach (var address in addresses.TakeWhile(_ => winner is null))
        {
            attempts.Add(Attempt(new IPEndPoint(ToReach(address), port)));
            await Task.WhenAny(attempts[^1], Task.Delay(headStart, race.Token));
        }

        var failures = (await Task.WhenAll(attempts)).OfType<ConnectException>().ToList();
        if (winner is not null)
            return winner;
        var cause = failures.Min(failure => failure.Cause);
        throw new ConnectException(
            cause,
            string.Join(", ", failures.Select(failure => failure.Message)) + (cause == ConnectCause.Refused
                ? ". Check that it runs, and listens on that address"
                : ". Check its machine, the network and the firewalls"));

        async Task<ConnectException?> Attempt(IPEndPoint at)
        {
            Socket? socket = null;
            try
            {
                socket = create(at.Address);
                await socket.ConnectAsync(at, race.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                if (Interlocked.CompareExchange(ref winner, socket, null) is not null)
                    socket.Dispose();
                await race.CancelAsync();
                return null;
            }
            catch (Exception failure) when (PeerConnection.IsLost(failure))
            {
                socket?.Dispose();
                return Explain(failure, at);
            }
        }
    }

    private static IPAddress ToReach(IPAddress address) =>
        address.Equals(IPAddress.Any) ? IPAddress.Loopback
        : address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback
        : address;

    private static ConnectException Explain(Exception failure, IPEndPoint at) => failure switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } =>
            new(ConnectCause.Refused, $"{at} refused the connection"),
        OperationCanceledException or SocketException { SocketErrorCode: SocketError.TimedOut } =>
            new(ConnectCause.Timeout, $"the connection to {at} timed out"),
        _ => new(ConnectCause.Network, $"the connection to {at} failed ({failure.Message})"),
    };
}
