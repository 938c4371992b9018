using System.Globalization;
using System.Net;
using Raft.Actors.Protocol;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Host.Init;

/// <summary>One node of a new cluster.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Host">The IP address or name of its machine.</param>
/// <param name="HttpPort">Where clients reach it.</param>
/// <param name="PeerPort">Where its peers reach it.</param>
internal sealed record PlannedNode(string Name, string Host, int HttpPort, int PeerPort)
{
    /// <summary>The most nodes of a new cluster: more nodes make it slower and not safer.</summary>
    public const int Most = 9;

    /// <summary>Whether only this machine reaches it.</summary>
    public bool IsLoopback => HostNames.IsLoopback(Host);

    /// <summary>
    /// The address to listen on: its own, or all if the host is a name. On its own machine a name can have other
    /// addresses than the peers use, and they can change.
    /// </summary>
    public string ListenHost => IPAddress.TryParse(Bare, out _) ? Bare : IsLoopback ? "127.0.0.1" : ListenAddresses.All;

    /// <summary>Its entry in <c>raft.members</c>.</summary>
    public string PeerAddress => $"{Host}:{PeerPort}";

    /// <summary>The host without the brackets that an IPv6 address has in front of a port.</summary>
    public string Bare => Host.Trim('[', ']');

    /// <summary>Where clients reach it.</summary>
    public string Url(bool isSecure) => $"{(isSecure ? "https" : "http")}://{Host}:{HttpPort}";

    /// <summary>
    /// Reads <c>--add</c>: one more node for a cluster, with an optional name in front of its host.
    /// </summary>
    /// <param name="text">The name and the host.</param>
    /// <param name="known">The nodes that the cluster has.</param>
    /// <exception cref="UsageException">The text is invalid, or the cluster has a node with that name.</exception>
    public static PlannedNode ReadAdded(string text, IReadOnlyList<PlannedNode> known)
    {
        var named = text.Contains('=', StringComparison.Ordinal) ? text : $"node-{known.Count + 1}={text}";
        if (named.Contains(',', StringComparison.Ordinal))
            throw new UsageException($"--add {text}: must be one node");
        var node = Read(named, known.Min(other => other.HttpPort), known.Min(other => other.PeerPort), "--add")[0];
        if (known.Any(other => other.Name == node.Name))
            throw new UsageException($"--add {text}: the cluster has a node {node.Name} already");
        var beside = known.Where(other => HostNames.InAkka(other.Host) == node.Host).ToList();
        return beside.Count == 0 ? node : node with
        {
            HttpPort = beside.Max(other => other.HttpPort) + 1,
            PeerPort = beside.Max(other => other.PeerPort) + 1,
        };
    }

    /// <summary>
    /// Reads <c>--nodes</c>: the number of nodes on this machine, or hosts, each with an optional name. Several nodes
    /// of one host get consecutive ports.
    /// </summary>
    /// <exception cref="UsageException">The text is invalid.</exception>
    public static IReadOnlyList<PlannedNode> Read(
        string text, int httpPort, int peerPort, string option = "--nodes")
    {
        var parts = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? Enumerable.Repeat("127.0.0.1", Math.Min(count, Most + 1)).ToArray()
            : text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (parts.Length is < 1 or > Most)
            throw new UsageException($"{option} {text}: must name from 1 to {Most} nodes");
        var nodes = new List<PlannedNode>();
        foreach (var part in parts)
        {
            var (name, host) = part.Split('=', 2) is [var named, var at]
                ? (named, at)
                : ($"node-{nodes.Count + 1}", part);
            if (!NodeId.IsValid(name))
                throw new UsageException($"{option} {part}: a name must be 1 to 64 letters, digits, '-', '_' or '.'");
            var bare = host.Trim('[', ']');
            if (Uri.CheckHostName(bare) == UriHostNameType.Unknown
                || (IPAddress.TryParse(bare, out var any) && any.GetAddressBytes().All(part => part == 0)))
                throw new UsageException($"{option} {part}: must be a host such as 10.0.0.1 or db-1.example.com; "
                    + "ports are --http-port and --peer-port");
            if (nodes.Exists(node => node.Name == name))
                throw new UsageException($"{option} {part}: there are two nodes named {name}");
            var wrapped = HostNames.InAkka(HostNames.InDns(bare));
            var before = nodes.Count(node => node.Host == wrapped);
            nodes.Add(new PlannedNode(name, wrapped, httpPort + before, peerPort + before));
        }
        return nodes;
    }
}
