using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>
/// A release that cannot read the snapshots or some entries of some shards. The real check <c>ready</c> paces its
/// rollout, and its rollback.
/// </summary>
internal sealed class FaultyReleases(PlacedWorld world, PlacedChecks checks, ClusterLife life)
{
    /// <summary>The last two have to wait out the minute for a replica without a leader, so they are rare.</summary>
    public IReadOnlyList<Action> Episodes =>
    [
        .. Enumerable.Repeat<Action>(AddFaultyHosts, 10), .. Enumerable.Repeat<Action>(RollOutFault, 12), FailLater,
        FailOnAllAtOnce,
    ];

    private void AddFaultyHosts() => life.Calmly(() =>
    {
        var (release, spares) = (FailsOnStoredData(), world.Hosts.Where(host => host.IsSpare).ToList());
        spares.ForEach(host => Install(host, release));
        life.Provide(world.Hosts.Count);
        Watch(Site.Ms(7000), mayFail: null, () => false);
        if (spares.Exists(host => host.Replicas.Any(one => one.HasFailed)))
            world.Events.Add("A move is abandoned");
        RollBack(spares);
    });

    private void RollOutFault() => life.Calmly(() =>
    {
        var (release, emptiesDisks) = (FailsOnStoredData(), world.Happens(0.2));
        List<PlacedProcess> replaced = [];
        foreach (var host in world.Running.OrderBy(_ => world.Random.Next()).ToList())
        {
            replaced.Insert(0, host);
            if (emptiesDisks)
                host.Wipe();
            Deploy(host, release);
            // Some operators wait for longer than any limit of the check.
            if (Watch(Site.Ms(world.Happens(0.03) ? 65_000 : 6000), host, () => host.WhyNotReady() is null))
                continue;
            world.Events.Add("A rollout halts");
            break;
        }

        RollBack(replaced);
    });

    /// <summary>All hosts have the release before a command exposes it. The other shards keep their traffic.</summary>
    private void FailLater() => life.Calmly(() =>
    {
        life.Settle();
        var (hosts, shard, first) = (world.Running.ToList(), world.Pick(checks.Shards), long.MaxValue);
        var release = new Dictionary<int, MachineDefect> { [shard] = new(false, number => number >= first) };
        hosts.ForEach(host => DeployAndWait(host, release));
        life.Settle();
        first = world.Writes.Last + 1;
        world.Await("the shard to fail", () =>
            hosts.Count(one => one.Replicas[shard].HasFailed) > 1 ? null : "it runs");
        if (world.Happens(0.5))
        {
            hosts.ForEach(host => host.Shutdown());
            hosts.ForEach(host => host.Boot());
        }

        hosts.ForEach(host => world.Await($"{host.Id} to be ready beside the failed shard", host.WhyNotReady));
        RollBack([.. hosts.OrderBy(_ => world.Random.Next())]);
    });

    /// <summary>
    /// Nothing paces this deployment. If a shard fails as a whole, the others must keep their traffic.
    /// </summary>
    private void FailOnAllAtOnce() => life.Calmly(() =>
    {
        life.Settle();
        var (hosts, shard) = (world.Running.ToList(), world.Pick(checks.Shards));
        hosts.ForEach(host => host.Shutdown());
        hosts.ForEach(host => Install(host, new() { [shard] = new(FailsOnSnapshots: true, _ => true) }));
        hosts.ForEach(host => host.Boot());
        hosts.ForEach(host => world.Await(
            $"{host.Id} to be ready beside the failed shard", () => hosts.Exists(Works) ? null : host.WhyNotReady()));
        RollBack(hosts);

        // A voter's data may lack what the release fails on. That looks like a rollout, which the others rightly halt.
        bool Works(PlacedProcess host) => host.Replicas[shard].Server is { IsRunning: true } server
            && IsVoter(host, shard) && server.Node.Replica.HasReplayed;
    });

    private Dictionary<int, MachineDefect> FailsOnStoredData()
    {
        life.Settle();
        var (last, inSnapshots) = (world.Writes.Last, world.Happens(0.5));
        var shards = checks.Shards.OrderBy(_ => world.Random.Next()).Take(world.Pick([1, 2, 8])).ToList();
        foreach (var replica in world.Running.SelectMany(host => shards.Select(shard => host.Replicas[shard])))
        {
            if (inSnapshots && replica.HasData)
                replica.Server.Node.TakeImage();
        }

        world.Run(Site.Ms(500));
        world.Say($"the next release fails on the {(inSnapshots ? "snapshots" : "old entries")} of "
            + string.Join(' ', shards.Select(shard => shard + 1)));
        return shards.ToDictionary(
            shard => shard, _ => new MachineDefect(inSnapshots, number => !inSnapshots && number <= last));
    }

    /// <summary>
    /// Waits for a condition. No voter may fail meanwhile, except on the host that is being replaced.
    /// </summary>
    private bool Watch(TimeSpan limit, PlacedProcess? mayFail, Func<bool> isDone)
    {
        for (var end = world.Now + limit; world.Now < end; world.Run(Site.Ms(100)))
        {
            foreach (var (host, shard) in world.Running.SelectMany(one => checks.Shards.Select(at => (one, at))))
            {
                if (host != mayFail && host.Replicas[shard].HasFailed && IsVoter(host, shard))
                    throw new CheckFailed($"a faulty release has cost shard {shard + 1} its voter {host.Id}");
            }

            if (isDone())
                return true;
        }

        return false;
    }

    private bool IsVoter(PlacedProcess host, int shard) => world.Sites[shard].Servers.Where(one => one.IsRunning)
        .MaxBy(one => one.Ledger.Log.End)?.Ledger.Configuration.IsVoter(host.Id) != false;

    private void RollBack(List<PlacedProcess> hosts) => hosts.ForEach(host => DeployAndWait(host, []));

    private void DeployAndWait(PlacedProcess host, Dictionary<int, MachineDefect> release)
    {
        Deploy(host, release);
        world.Await($"{host.Id} to be ready", host.WhyNotReady);
    }

    private void Deploy(PlacedProcess host, Dictionary<int, MachineDefect> release)
    {
        host.Shutdown();
        Install(host, release);
        world.Run(world.UpTo(500));
        host.Boot();
    }

    private static void Install(PlacedProcess host, Dictionary<int, MachineDefect> release)
    {
        foreach (var (shard, replica) in host.Replicas.Index())
            replica.Server.Node.Defect = release.GetValueOrDefault(shard);
    }
}
