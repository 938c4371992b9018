using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations.Slips;

namespace Raft.Specs.Pure.Operations;

/// <summary><c>raft bootstrap</c> on simulated hosts: it delivers the requests of the product's own order.</summary>
/// <param name="groups">The groups. In each, the first three servers are the members.</param>
/// <param name="folders">The folders of those three hosts.</param>
internal sealed class SimulatedBootstrap(
    IReadOnlyList<(string Name, string? Set, Site Site)> groups, IReadOnlyList<SimulatedFolder> folders)
{
    private const int MostRounds = 40;

    /// <summary>
    /// Gives the order. Returns true if it reports success, and false if it has been killed or has timed out.
    /// </summary>
    /// <param name="only">The value of <c>--only</c>.</param>
    /// <param name="survives">Called with the number of each request, before it is sent. False kills the order.</param>
    /// <exception cref="CommandRefused">The order was refused.</exception>
    public bool Give(string[]? only = null, Func<int, bool>? survives = null)
    {
        var order = new BootstrapRequest([.. groups.Select(Describe)], only ?? [], isDryRun: false);
        var step = 0;
        foreach (var round in order.Rounds().Take(MostRounds))
        {
            foreach (var (node, request) in round.Requests)
            {
                if (survives?.Invoke(step++) == false)
                    return false;
                if (Ask(node, request) is { } answer)
                    round.Answers[node] = answer;
            }

            foreach (var group in groups)
                group.Site.Run(200);
        }

        return order.Refusal is { } refusal ? throw new CommandRefused(refusal) : order.Result is not null;
    }

    private KnownGroup Describe((string Name, string? Set, Site Site) group)
    {
        var members = Site.FileOf(group.Site.Servers.Take(folders.Count));
        return new(group.Name, group.Set, "simulated", KnownNode.AllOf(group.Name, members))
        {
            Listed = group.Site.Has(Subject.Autopilot) ? ClusterConfiguration.Empty : members,
        };
    }

    private ClientAnswer? Ask(KnownNode node, IClientRequest request)
    {
        var site = groups.Single(group => group.Name == node.Group).Site;
        if (site.Servers.FirstOrDefault(one => one.IsRunning && one.Member.Address == node.Address) is not { } server)
            return null;
        if (request is ListData)
            return new HostData([], folders[site[node.Name!.Value].Node.Ordinal].List().ConvertAll(one => one.Group!));
        server.HasOrder |= request is AllowFounding;
        return site.Ask(server, request);
    }
}
