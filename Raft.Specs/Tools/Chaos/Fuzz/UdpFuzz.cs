using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>Datagrams for the port of the controller: JSON without a meaning, and other bytes.</summary>
internal sealed class UdpFuzz(FuzzCluster cluster) : IDisposable
{
    // The largest datagram of UDP over IPv4.
    private const int LargestBytes = 65_507;

    private static readonly string[] Requests =
    [
        "LEADER_INFO", "RETRIEVE", "STORE", "TIMEOUT", "CONVERT_FOLLOWER", "APPEND_RPC", "APPEND_REPLY", "VOTE_REQUEST",
        "VOTE_ACK", "leader_info", "",
    ];

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    public void Dispose() => _socket.Dispose();

    /// <summary>Sends one. The controller need not answer.</summary>
    public async Task<FuzzOutcome> Send(FuzzRandom random, CancellationToken stop)
    {
        var bytes = Draw(random);
        if (bytes.Length > LargestBytes)
            bytes = bytes[..LargestBytes];
        // A controller may stop a node, so this command is never sent.
        if (!Encoding.Latin1.GetString(bytes).Contains("SHUTDOWN", StringComparison.OrdinalIgnoreCase))
            await _socket.SendToAsync(bytes, new IPEndPoint(IPAddress.Loopback, cluster.UdpPort(random)), stop);
        return new FuzzOutcome("UDP", ["sent"], false);
    }

    private static byte[] Draw(FuzzRandom random)
    {
        var (request, term) = (random.Pick<string>(Requests), random.Chance(0.5) ? "null" : random.Number());
        var good = Encoding.UTF8.GetBytes(
            $$"""{"sender_name":"Controller","request":"{{request}}","term":{{term}},"""
            + $$"""
               "key":"fuzz-{{random.Number()}}","value":"v"}
               """);
        return random.Next(6) switch
        {
            0 => random.Bytes(random.Next(0, 2000)),
            1 => random.Bytes(LargestBytes),
            2 => Encoding.UTF8.GetBytes(new string('[', random.Next(1, 60_000))),
            3 => Encoding.UTF8.GetBytes(random.Pick(
                "", "null", "[]", "{}", "7", "{\"request\":7}", "{\"request\":null,\"key\":[],\"value\":{}}")),
            4 => good,
            _ => random.Mutate(good),
        };
    }
}
