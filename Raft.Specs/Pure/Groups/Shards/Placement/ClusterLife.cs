using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>
/// What happens to a placed set in its ordinary life. None of it may lose a write or need a repair by hand.
/// </summary>
internal sealed class ClusterLife(PlacedWorld world, PlacedChecks checks, PlacedOperator command)
{
    /// <summary>Longer than it takes to declare a host dead, and to move its replicas.</summary>
    public static readonly TimeSpan LongOutage = (2 * PlacedWorld.DeadServer) + Site.Ms(1000);

    public IReadOnlyList<Action> Episodes =>
    [
        Grow, GrowWithAFullHost, Drain, KillForGood, LoseDisk, LoseZone, Deploy, RefuseRelease, Split, Pause, RollBack,
    ];

    public void Settle() => world.Await("the set to settle", checks.WhyUnsettled);

    /// <summary>Starts machines with empty disks, until so many hosts are usable.</summary>
    public void Provide(int hosts)
    {
        foreach (var spare in Spares().Take(hosts - checks.Usable.Count))
        {
            spare.Wipe();
            checks.Removed.Remove(spare);
            spare.Boot();
            world.Run(world.UpTo(1000));
        }
    }

    /// <summary>Waits until the hosts are back that a supervisor restarts, and lets no further ones crash.</summary>
    public void Calmly(Action action)
    {
        var mishap = world.Mishap;
        world.Mishap = 0;
        world.Run(Site.Ms(1100));
        action();
        world.Mishap = mishap;
    }

    private List<PlacedProcess> Spares() =>
        [.. world.Hosts.Where(host => host.IsSpare).OrderBy(_ => world.Random.Next())];

    private void Grow()
    {
        Provide(world.Hosts.Count);
        world.Run(world.UpTo(4000));
    }

    private void GrowWithAFullHost()
    {
        Calmly(() =>
        {
            Settle();
            if (Spares() is not [var full, ..])
                return;
            full.Wipe();
            checks.Removed.Remove(full);
            full.IsFull = true;
            full.Boot();
            world.Run(Site.Ms(4000));
            if (full.Replicas.Any(replica => replica.HasData))
                throw new CheckFailed($"{full.Id} gets a replica without room for it");
            full.IsFull = false;
        });
    }

    private void Drain()
    {
        var host = world.Pick(checks.Usable);
        string? refusal = null;
        Calmly(() =>
        {
            world.Await("all shards", checks.WhyFragile);
            world.Run(2 * PlacedWorld.Interval);
            refusal = command.SetRemoved(host, true);
            if (refusal is null != checks.Usable.Except([host]).Count() >= PlacedWorld.Replicas)
                throw new CheckFailed($"with {checks.Usable.Count} hosts, the drain's verdict is: {refusal}");
        });
        if (refusal is not null)
            return;
        world.Run(world.UpTo(3000));
        if (world.Happens(0.3))
        {
            command.SetRemoved(host, false);
            return;
        }

        world.Await($"{host.Id} to be empty", () => host.Replicas.Any(one => one.HasData) ? "it has data" : null);
        host.Retire();
    }

    private void KillForGood() => Calmly(() =>
    {
        Provide(PlacedWorld.Replicas + 1);
        world.Await("a moment at which a disk may be lost", checks.WhyFragile);
        var host = world.Pick(checks.Usable);
        host.Retire();
        // The last host of a zone is that zone.
        if (host.Entry.Zone.Length > 0 && !world.Running.Any(other => other.Entry.Zone == host.Entry.Zone))
            command.SetRemoved(host, true);
        Settle();
    });

    private void LoseDisk()
    {
        Calmly(() =>
        {
            world.Await("a moment at which a disk may be lost", checks.WhyFragile);
            var host = world.Pick(checks.Usable);
            host.Wipe();
            world.Run(world.UpTo(3000));
            host.Boot();
            if (world.Happens(0.5))
                AwaitReady(host, checks.Shards);
        });
        world.Run(world.UpTo(4000));
    }

    /// <summary>A rollout replaces a machine by an empty one of the same or another name, and is undone.</summary>
    private void RollBack() => Calmly(() =>
    {
        Settle();
        var host = world.Pick(checks.Usable);
        var held = checks.Shards.Where(shard => checks.MembersOf(shard).IsVoter(host.Id)).ToList();
        var remount = host.Unmount();
        var next = world.Happens(0.5) ? host : Spares().Except(checks.Removed).FirstOrDefault(host);
        next.Boot();
        if (next != host)
            command.SetRemoved(host, true);
        world.Run(world.UpTo(5000));
        // What the new machine has taken from a third one is lost with it, and the returning one does not wait for it.
        held.RemoveAll(shard => next != host && checks.MembersOf(shard) is var members
            && (members.Target ?? members.Voters).IsSupersetOf([host.Id, next.Id]));
        next.Retire();
        remount();
        host.Boot();
        if (next != host)
        {
            command.SetRemoved(host, false);
            command.SetRemoved(next, true);
        }

        AwaitReady(host, held);
    });

    /// <summary>A rollout replaces the next machine as soon as this one is ready.</summary>
    private void AwaitReady(PlacedProcess host, IEnumerable<int> shards)
    {
        world.Await($"{host.Id} to be ready", host.WhyNotReady);
        foreach (var shard in shards.Where(shard => checks.CopiesOf(shard) < PlacedWorld.Replicas))
            throw new CheckFailed($"{host.Id} is ready before shard {shard + 1} is rebuilt");
    }

    private void LoseZone() => Calmly(() =>
    {
        Provide(world.Hosts.Count);
        var zone = world.Pick(world.Hosts).Entry.Zone;
        var hosts = world.Running.Where(host => host.Entry.Zone == zone).ToList();
        if (zone.Length == 0)
            return;
        var isLost = world.Happens(0.3);
        MovesNothing($"the outage of {zone}", () =>
        {
            if (world.Happens(0.5))
                hosts.ForEach(host => host.Shutdown());
            else
                world.Split(hosts);
            world.Run(LongOutage);
            hosts.ForEach(host => host.Shutdown());
            world.Split([]);
            checks.CheckIsReported(0, ProblemCode.ZoneSilent);
            foreach (var host in isLost ? [] : hosts)
            {
                host.Boot();
                world.Run(world.UpTo(2000));
            }
        });
        foreach (var host in isLost ? hosts : [])
        {
            host.Retire();
            command.SetRemoved(host, true);
        }
    });

    private void Deploy() => Calmly(() => MovesNothing("a deployment", () =>
    {
        foreach (var host in world.Running.ToList())
        {
            host.Shutdown();
            world.Run(world.UpTo(3000));
            RestartFirstSeedAlone(host);
            host.Boot();
            world.Await("its replicas", checks.WhyFragile);
        }
    }));

    private void RefuseRelease() => Calmly(() => MovesNothing("a refused release", () =>
    {
        var host = world.Pick(checks.Usable);
        host.Shutdown();
        host.HasBadRelease = true;
        host.Boot();
        world.Await("its last report", () => !host.Replicas.Any(one => one.HasData) || world.Running.All(
            other => other.Latest?.View.Find(host.Id)?.Entry.IsRefused == true) ? null : "it has not arrived");
        host.Shutdown();
        world.Run(LongOutage);
        host.HasBadRelease = false;
        host.Boot();
    }));

    /// <summary>The split-brain resolver downs the smaller side, whose hosts then restart.</summary>
    private void Split()
    {
        var apart = world.Running.OrderBy(_ => world.Random.Next()).Take(1 + world.Random.Next(3)).ToList();
        world.Split(apart);
        world.Run(world.UpTo(4000));
        foreach (var host in apart.Where(_ => world.Happens(0.6)))
        {
            RestartFirstSeedAlone(host);
            host.Restart(withinMs: 1000);
        }

        world.Run(world.UpTo((int)LongOutage.TotalMilliseconds));
        world.Split([]);
    }

    private void Pause()
    {
        var time = world.UpTo((int)LongOutage.TotalMilliseconds + 3000);
        world.Pick(world.Running).Pause(time);
        world.Run(time + world.UpTo(1000));
    }

    private void RestartFirstSeedAlone(PlacedProcess host)
    {
        if (host != world.Hosts[0] || world.Happens(0.5))
            return;
        world.Events.Add("The first seed is alone");
        host.Cluster++;
    }

    private void MovesNothing(string what, Action episode)
    {
        Settle();
        var before = checks.Disks();
        episode();
        world.Await("leaders", () => checks.Shards.Any(one => world.Writes.LeaderOf(one) is null) ? "one lacks" : null);
        if (checks.Disks() != before)
            throw new CheckFailed($"{what} moves data: from {before} to {checks.Disks()}");
    }
}
