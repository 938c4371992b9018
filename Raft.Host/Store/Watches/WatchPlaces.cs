using System.Net;

namespace Raft.Host.Store.Watches;

/// <summary>
/// Counts watches, or streams. One client may fill the limit, as a proxy or an API server does. So half as many again
/// are kept for the clients that have few: a client that leaks watches cannot shut out the others.
/// </summary>
/// <param name="most">The limit.</param>
internal sealed class WatchPlaces(int most)
{
    private readonly Dictionary<IPAddress, int> _clients = [];
    private long _all;

    public bool HaveRoom(IPAddress client, int more) => _all + more <= most
        || (_all + more <= most + (most / 2L) && _clients.GetValueOrDefault(client) + more <= most / 10);

    /// <summary>Counts some more, or with a negative number fewer.</summary>
    public void Count(IPAddress client, int more)
    {
        _all += more;
        if ((_clients[client] = _clients.GetValueOrDefault(client) + more) == 0)
            _clients.Remove(client);
    }
}
