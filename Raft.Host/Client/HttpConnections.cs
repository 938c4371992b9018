using System.Net.Sockets;
using Raft.Actors.Remoting;

namespace Raft.Host.Client;

/// <summary>
/// Connects to a node as its peers do. HttpClient alone tries the addresses of a name in turn, so a silent one would
/// use up the time limit.
/// </summary>
/// <param name="lookup">Finds the addresses.</param>
/// <param name="timeout">The time limit for a connection.</param>
internal sealed class HttpConnections(HostLookup lookup, TimeSpan timeout)
{
    private readonly AddressRace _race = new(
        address => new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true }, timeout);

    public async ValueTask<Stream> Open(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var addresses = await lookup.Find(context.DnsEndPoint.Host, cancel);
        return new NetworkStream(await _race.Connect(addresses, context.DnsEndPoint.Port, cancel), ownsSocket: true);
    }
}
