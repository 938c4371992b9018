using Raft.AspNetCore;

namespace Raft.Host.Client;

/// <summary>
/// Finds members that --nodes does not name: a node has the HTTP addresses of the others
/// (<c>raft.host.dashboard.nodes</c>). A member that was added later may not be among them.
/// </summary>
internal static class MemberSearch
{
    /// <summary>The addresses of members that were not asked yet, and the names of the others.</summary>
    /// <param name="seen">The nodes that were asked.</param>
    /// <param name="ask">Asks a node for its dashboard's description; null when it does not answer.</param>
    public static async Task<IReadOnlyDictionary<string, Uri>> Addresses(
        IReadOnlyList<NodeView> seen, Func<Uri, Task<DashboardBody?>> ask)
    {
        var answering = seen.Where(node => node.Status is not null).ToList();
        var members = answering.SelectMany(node => node.Status!.Peers.Select(peer => peer.Node)).ToHashSet();
        var found = new Dictionary<string, Uri>(StringComparer.Ordinal);
        foreach (var description in await Task.WhenAll(answering.Select(node => ask(node.Address))))
        {
            foreach (var (name, address) in description?.Nodes ?? new Dictionary<string, string>())
            {
                // Never from HTTPS to HTTP, because each request has a token.
                if (members.Contains(name) && Uri.TryCreate(address, UriKind.Absolute, out var uri)
                    && uri.Scheme == seen[0].Address.Scheme)
                    found.TryAdd(name, uri);
            }
        }
        return found;
    }

    /// <summary>
    /// Where a member probably answers clients: at the address for its peers, with the port of the other nodes. The
    /// answer has to show that it is this member.
    /// </summary>
    /// <param name="member">The member.</param>
    /// <param name="other">The HTTP address of another node.</param>
    public static Uri? Guess(PeerBody member, Uri other)
    {
        var host = member.Address[..Math.Max(0, member.Address.LastIndexOf(':'))];
        return Uri.TryCreate($"{other.Scheme}://{host}:{other.Port}", UriKind.Absolute, out var address)
            && address.Authority != other.Authority
                ? address
                : null;
    }
}
