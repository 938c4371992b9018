using System.Net;
using System.Net.Sockets;
using Raft.Actors.Protocol;

namespace Raft.Actors.Remoting;

/// <summary>
/// Finds the addresses of peers. Each new connection asks again, because an address can change. A lookup can take
/// longer than a connection may, so it continues for the next attempt, and the last result serves meanwhile.
/// </summary>
/// <param name="lookUp">Asks the name servers.</param>
internal sealed class HostLookup(Func<string, Task<IPAddress[]>> lookUp)
{
    /// <summary>The most names that are remembered or looked up at the same time.</summary>
    public const int MostNames = 256;

    // How long a connection waits for fresh addresses if there are earlier ones.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(250);

    private readonly OrderedDictionary<string, Entry> _names = [];      // the least recently used one first

    /// <summary>Asks the system. That blocks a thread for seconds at times, so it is none of the pool.</summary>
    public static Task<IPAddress[]> OfSystem(string name) => Task.Factory.StartNew(
        () => Dns.GetHostAddresses(name), CancellationToken.None, TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    /// <summary>The one address of a host that a node listens on.</summary>
    /// <exception cref="SocketException">The name has no address.</exception>
    public static IPAddress ToListenOn(string host, bool prefersIPv6) => IPAddress.TryParse(host, out var address)
        ? address
        : InOrder(Dns.GetHostAddresses(HostNames.InDns(host)), prefersIPv6).FirstOrDefault()
            ?? throw new SocketException((int)SocketError.NoData);

    /// <summary>The most likely address first: Akka's own transport uses the last one of its family.</summary>
    public static IPAddress[] InOrder(IEnumerable<IPAddress> addresses, bool prefersIPv6) =>
    [
        .. addresses.Reverse().Distinct()
            .OrderBy(one => (one.AddressFamily == AddressFamily.InterNetworkV6) != prefersIPv6),
    ];

    /// <summary>The addresses of a host; at least one.</summary>
    /// <exception cref="ConnectException">None is known within the limit.</exception>
    public async Task<IPAddress[]> Find(string host, CancellationToken limit)
    {
        if (IPAddress.TryParse(host, out var address))
            return [address];
        var entry = Refresh(HostNames.InDns(host));
        await entry.Lookup.WaitAsync(entry.Addresses.Length > 0 ? Patience : Timeout.InfiniteTimeSpan, limit)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return entry.Addresses is [_, ..] known
            ? known
            : throw new ConnectException(
                ConnectCause.Dns, $"DNS has given no address for {host} ({entry.Problem}). Check the name and the "
                    + "name servers");
    }

    private Entry Refresh(string name)
    {
        lock (_names)
        {
            if (!_names.Remove(name, out var entry) && _names.Count == MostNames)
                _names.Remove(_names.FirstOrDefault(one => one.Value.Lookup.IsCompleted).Key
                    ?? throw new ConnectException(
                        ConnectCause.Dns, $"{MostNames} DNS lookups have no response yet. Check the name servers"));
            _names[name] = entry ??= new Entry();
            if (entry.Lookup.IsCompleted)
                entry.Lookup = Ask(name, entry);
            return entry;
        }
    }

    private async Task Ask(string name, Entry entry)
    {
        try
        {
            entry.Addresses = await lookUp(name).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            entry.Problem = failure.Message;
            // The name is gone, so another machine may have its address by now.
            if (failure is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData })
                entry.Addresses = [];
        }
    }

    private sealed class Entry
    {
        public Task Lookup { get; set; } = Task.CompletedTask;

        public IPAddress[] Addresses { get; set; } = [];

        public string Problem { get; set; } = "no response yet";
    }
}
