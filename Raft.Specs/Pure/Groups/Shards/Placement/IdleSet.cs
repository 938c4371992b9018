using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>
/// A simulated set that has grown from three hosts and settled, and what a host of it sends in a second.
/// </summary>
/// <param name="Replicas">The most replicas of a host.</param>
/// <param name="Reports">The reports of an average host.</param>
/// <param name="NodeMessages">The messages of its nodes, including the empty ones.</param>
internal sealed record IdleSet(int Replicas, double Reports, double NodeMessages)
{
    private const int Seconds = 10;

    public static IdleSet Of(int hosts, int shards) => PlacementRun.OnOwnThread(() => Measure(
        new PlacedWorld(
            seed: 1, shards, [.. Enumerable.Range(0, hosts).Select(host => hosts % 3 == 0 ? $"z{host % 3}" : "")])));

    private static IdleSet Measure(PlacedWorld world)
    {
        var checks = new PlacedChecks(world);
        var command = new PlacedOperator(world, checks);
        var life = new ClusterLife(world, checks, command);
        foreach (var host in world.Hosts.Take(PlacedWorld.Replicas))
            host.Boot();
        command.Found();
        world.Writes.Start();
        world.Run(Site.Ms(3000));
        world.Writes.Stop();
        life.Provide(world.Hosts.Count);
        world.Await("the set to settle", checks.WhyUnsettled, seconds: 600);
        checks.CheckSpread();

        var (reports, events, messages) = (world.Reports, world.Events.Count, 0L);
        foreach (var site in world.Sites)
            site.Cluster.Delivers = (_, _, _) => ++messages > 0;
        world.Run(TimeSpan.FromSeconds(Seconds));
        if (world.Events.Count != events)
            throw new CheckFailed($"the set has settled, and goes on with: {world.Events[events]}");
        var each = (double)Seconds * world.Hosts.Count;
        return new(world.Hosts.Max(checks.CountOf), (world.Reports - reports) / each, messages / each);
    }
}
