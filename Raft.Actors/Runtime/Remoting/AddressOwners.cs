using System.Collections.Concurrent;
using Akka.Event;

namespace Raft.Actors.Remoting;

/// <summary>
/// Keeps a copy of a peer, such as a cloned machine, away from Akka.Remote, which would take it for a restart and close
/// the connections of the real one. An address belongs to the process that responds when this node connects to it.
/// Another process that claims the address is a copy if the owner still sends afterwards.
/// </summary>
/// <param name="log">The log of the transport.</param>
internal sealed class AddressOwners(ILoggingAdapter log)
{
    // The last bytes of a process that has ended can arrive in the first steps. The other steps are two heartbeats of
    // Akka.Remote. All of them must end before the connection-timeout of the process that waits.
    private const int LateSteps = 25, Steps = 125;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(20);

    // At most one for each open connection of this node.
    private readonly ConcurrentDictionary<string, Owner> _owners = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Records who has responded on a connection that this node has opened, until it is closed.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="greeting">The response.</param>
    /// <param name="at">The IP address and the port of the other end.</param>
    public async Task Record(PeerConnection connection, PeerGreeting greeting, string at)
    {
        var address = $"{connection.RemoteAddress.Host}:{connection.RemoteAddress.Port}";
        var owner = _owners[address] = new Owner(connection, greeting.Process, at);
        await connection.Closed;
        _owners.TryRemove(KeyValuePair.Create(address, owner));
    }

    /// <summary>Whether to accept a connection. Only a process with the address of another one has to wait.</summary>
    public async Task<bool> Admits(PeerConnection connection, PeerGreeting greeting)
    {
        if (!_owners.TryGetValue(greeting.Address, out var owner) || owner.Process == greeting.Process)
            return true;
        var isRepeated = owner.HasRefused;
        if (!await StillSends(owner.Connection))
            return true;
        // Greetings of a process that has ended can arrive after that of its successor. Only a copy tries again.
        owner.HasRefused = true;
        if (!isRepeated)
            return false;
        log.Error(
            "Two processes claim to be the member at {0}: one responds at {1}, and another one connects from {2}:{3}. "
            + "This node refuses the second. Stop it: a copy of a node must never run. A new member needs its own "
            + "raft.node and an empty data folder",
            greeting.Address, owner.At, connection.RemoteAddress.Host, connection.RemoteAddress.Port);
        return false;
    }

    // It counts steps and not time, because this process may be paused meanwhile.
    private static async Task<bool> StillSends(PeerConnection connection)
    {
        for (var (step, reads) = (0, 0); step < Steps && !connection.Closed.IsCompleted; step++)
        {
            if (step <= LateSteps)
                reads = connection.Reads;
            else if (connection.Reads != reads)
                return true;
            await Task.Delay(Step);
        }

        return false;
    }

    private sealed record Owner(PeerConnection Connection, ulong Process, string At)
    {
        public bool HasRefused { get; set; }
    }
}
