using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>
/// What needs a restore or a recovery of a placed set, and the slips of the operator who carries that out.
/// </summary>
internal sealed class Disasters(PlacedWorld world, PlacedChecks checks, PlacedOperator command, ClusterLife life)
{
    public IReadOnlyList<Action> Episodes => [LoseMajority, RestoreByMistake, RestoreTheSet];

    /// <summary>The hosts of a shard go down together, are given up, and are started again afterwards.</summary>
    private void LoseMajority() => life.Calmly(() =>
    {
        var backups = Prepare();
        var voters = checks.MembersOf(world.Pick(checks.Shards)).Voters.Select(voter => world[voter]);
        var lost = voters.OrderBy(_ => world.Random.Next()).Take(2 + world.Random.Next(2)).ToList();
        var survivors = checks.Shards.Select(shard => (shard, SurvivorsOf(shard, lost)))
            .Where(one => one.Item2.Count < 2).ToDictionary();
        lost.ForEach(host => host.Shutdown());
        // New hosts can only join an Akka.Cluster that still has a member, even if that is a seed that restarted alone.
        if (world.Running.ToList() is [var last])
            last.Cluster = 0;
        life.Provide(PlacedWorld.Replicas + 1);
        world.Run(ClusterLife.LongOutage);
        foreach (var shard in survivors.Keys.Where(shard => survivors[shard].Count == 0))
        {
            checks.CheckIsReported(shard, ProblemCode.ShardMissing);
            RequireRefusal(shard, "its hosts are down");
        }

        // Until the hosts are given up, they may come back with the shard, so a restored replica has to wait.
        var isHasty = world.Happens(0.5);
        foreach (var host in isHasty ? [] : lost)
            command.SetRemoved(host, true);
        var omitted = Replace(survivors.Keys, shard => survivors[shard].FirstOrDefault(), backups, agrees: !isHasty);
        if (isHasty)
        {
            world.Run(Site.Ms(4000));
            lost.ForEach(host => command.SetRemoved(host, true));
            survivors.Keys.ToList().ForEach(world.Writes.MayBeReplaced);
        }

        Finish(survivors.Keys, omitted, backups);
        world.Events.Add("The old majority returns");
        lost.ForEach(host => host.Cluster += world.Random.Next(2));
        lost.ForEach(host => host.Boot());
        world.Run(Site.Ms(5000));
        foreach (var host in lost)
        {
            if (survivors.Keys.Any(shard => host.Replicas[shard] is { HasData: true, IsStopped: false }))
                throw new CheckFailed($"{host.Id} goes on with a history that was replaced");
            command.SetRemoved(host, false);
        }

        SetAsideStopped();
    });

    /// <summary>
    /// A shard is restored although it serves. That copy must not take over when the shard fails later.
    /// </summary>
    private void RestoreByMistake() => life.Calmly(() =>
    {
        var (backups, shard) = (Prepare(), world.Pick(checks.Shards));
        var voters = checks.MembersOf(shard).Voters.Select(voter => world[voter]).ToList();
        var wrong = world.Pick(checks.Usable.Except(voters));
        wrong.Shutdown();
        command.Restore(wrong, shard, backups[shard], servesAlone: world.Happens(0.5));
        wrong.Boot();
        world.Await(
            "the copy to stop", () => wrong.Replicas[shard].Describe().Stage == NodeStage.Stopped ? null : "runs");
        life.Settle();
        voters = [.. checks.MembersOf(shard).Voters.Select(voter => world[voter])];
        foreach (var host in voters.Skip(1))
            command.SetAside(host, shard);
        wrong.Restart(withinMs: 500);
        world.Run(Site.Ms(5000));
        Finish([shard], Replace([shard], _ => voters[0], backups, agrees: true), backups);
        SetAsideStopped();
    });

    /// <summary>All disks are lost, and each host gets some of the shards.</summary>
    private void RestoreTheSet() => life.Calmly(() =>
    {
        var (backups, hosts) = (Prepare(), checks.Usable);
        foreach (var host in world.Hosts.Except(hosts))
            host.Retire();
        hosts.ForEach(host => host.Wipe());
        foreach (var host in world.Hosts)
        {
            host.Cluster = 0;
            checks.Removed.Remove(host);
        }

        Finish(checks.Shards, Replace(checks.Shards, _ => null, backups, agrees: true, hosts), backups);
        SetAsideStopped();
    });

    private byte[][] Prepare()
    {
        life.Provide(PlacedWorld.Replicas + 1);
        life.Settle();
        // Hosts that are dead and replaced could have any shard, as far as a restore can tell.
        var known = world.Running.First().Latest!.View;
        foreach (var host in world.Hosts.Where(one => one.IsSpare && known.Find(one.Id) is not null))
            command.SetRemoved(host, true);
        byte[][] backups = [.. checks.Shards.Select(command.Backup)];
        life.Settle();
        return backups;
    }

    private List<PlacedProcess> SurvivorsOf(int shard, List<PlacedProcess> lost) =>
        [.. checks.MembersOf(shard).Voters.Select(voter => world[voter]).Except(lost)];

    /// <summary>Recovers or restores shards. It may do one twice, or leave one out. Returns those left out.</summary>
    private List<int> Replace(
        IEnumerable<int> shards, Func<int, PlacedProcess?> survivorOf, byte[][] backups, bool agrees,
        List<PlacedProcess>? hosts = null)
    {
        var (omitted, usable) = (new List<int>(), hosts ?? checks.Usable);
        HashSet<PlacedProcess> stopped = [.. hosts ?? []];
        foreach (var shard in shards)
        {
            if (agrees)
                world.Writes.MayBeReplaced(shard);
            var survivor = survivorOf(shard);
            if (survivor is null && shard > 0 && world.Happens(0.15))
            {
                omitted.Add(shard);
                continue;
            }

            var free = usable.Where(host => !host.Replicas[shard].HasData).OrderBy(_ => world.Random.Next());
            var times = world.Happens(0.2) ? 2 : 1;
            foreach (var host in free.Prepend(survivor).OfType<PlacedProcess>().Take(times).ToList())
            {
                host.Shutdown();
                stopped.Add(host);
                world.Run(Site.Ms(20));         // two commands never read the same time
                if (host == survivor)
                    command.Recover(host, shard);
                else
                    command.Restore(host, shard, backups[shard]);
            }
        }

        foreach (var host in stopped.OrderBy(_ => world.Random.Next()))
        {
            host.Boot();
            world.Run(world.UpTo(700));
        }

        return omitted;
    }

    /// <summary>Follows the advice of the problems, until a new history of each shard acknowledges writes.</summary>
    private void Finish(IEnumerable<int> shards, List<int> omitted, byte[][] backups)
    {
        world.Run(Site.Ms(5000));
        omitted.ForEach(shard => checks.CheckIsReported(shard, ProblemCode.ShardMissing));
        foreach (var shard in omitted)
        {
            world.Events.Add("A shard is left out");
            if (command.Bootstrap() is null || command.Bootstrap("bank") is null)
                throw new CheckFailed($"an order that does not name shard {shard + 1} founds it again");
            if (world.Hosts[0].IsUp && world.Happens(0.5))
                world.Await($"an order for shard {shard + 1}", () => Refound(shard));
            else
                Replace([shard], _ => null, backups, agrees: true).ForEach(again => RestoreOnce(again, backups));
        }

        foreach (var shard in shards)
            world.Await($"a new history of shard {shard + 1}", () => Choose(shard));
    }

    private string? Refound(int shard)
    {
        world.Events.Add("A shard is founded again");
        return world.Running.Any(host => host.Replicas[shard].HasData) ? null : command.Bootstrap($"bank-{shard + 1}");
    }

    private void RestoreOnce(int shard, byte[][] backups)
    {
        var host = world.Pick(checks.Usable);
        host.Shutdown();
        command.Restore(host, shard, backups[shard]);
        host.Boot();
    }

    /// <summary>
    /// Keeps one of two rivals, as the problem says. Returns what the shard still waits for, or null.
    /// </summary>
    private string? Choose(int shard)
    {
        if (!world.Writes.AwaitsReplacement(shard))
            return null;
        var round = world.Running.First().Latest;
        if (round is not null && HistoryRules.Candidates(round.View.Shards[shard]).ToList() is [_, var rival, ..]
            && world[rival].Replicas[shard].Describe().Members.AwaitedVoters > 0)
        {
            world.Events.Add("A shard is restored twice");
            command.SetAside(world[rival], shard);
            world.Run(Site.Ms(3000));
        }

        return string.Join(' ', round?.Symptoms[shard].Select(one => one.Sentence) ?? []);
    }

    private void RequireRefusal(int shard, string because)
    {
        if (command.Bootstrap($"bank-{shard + 1}") is null or "unfinished")
            throw new CheckFailed($"an order founds shard {shard + 1} again, although {because}");
    }

    private void SetAsideStopped()
    {
        // If all spare hosts keep a stopped copy, a shard gets its last voter only afterwards.
        world.Await("all shards", () => LacksHosts() ? null : checks.WhyFragile());
        foreach (var (host, shard) in world.Running.SelectMany(one => checks.Shards.Select(at => (one, at))).ToList())
        {
            world.Await($"the node of {host.Id}", () => host.Replicas[shard].Describe().Stage
                is NodeStage.Reading or NodeStage.Waiting ? "it is starting" : null);
            if (host.Replicas[shard].Describe().Stage == NodeStage.Stopped)
                command.SetAside(host, shard);
        }

        bool LacksHosts() => world.Running.All(
            host => host.Latest?.Plan.Waits.Any(wait => wait.Problem == ProblemCode.TooFewReplicas) == true);
    }
}
