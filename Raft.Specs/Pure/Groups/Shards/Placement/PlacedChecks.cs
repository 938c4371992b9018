using Raft.Actors.Autopilot;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>Judges a placement by the nodes' logs and disks. It uses nothing of the plan.</summary>
internal sealed class PlacedChecks(PlacedWorld world)
{
    /// <summary>The hosts that the operator has removed.</summary>
    public HashSet<PlacedProcess> Removed { get; } = [];

    public IEnumerable<int> Shards => Enumerable.Range(0, world.Sites.Count);

    /// <summary>The running hosts that should hold the replicas.</summary>
    public List<PlacedProcess> Usable => [.. world.Running.Except(Removed)];

    /// <summary>The latest members of a shard, or none while it has no leader.</summary>
    public ClusterConfiguration MembersOf(int shard) =>
        world.Writes.LeaderOf(shard)?.Ledger.Configuration ?? ClusterConfiguration.Empty;

    public int CountOf(PlacedProcess host) => Shards.Count(shard => MembersOf(shard).IsVoter(host.Id));

    /// <summary>The voters of a shard that run, with the disks that its latest members name.</summary>
    public int CopiesOf(int shard)
    {
        var ledgers = world.Running.Where(host => host.Replicas[shard].HasData)
            .ToDictionary(host => host.Id, host => host.Replicas[shard].Server.Node.Disk.ReadLedger());
        var members = (world.Writes.LeaderOf(shard)?.Ledger
            ?? ledgers.Values.MaxBy(one => (one.Log.LastTerm, one.Log.LastIndex))!).Configuration;
        // The leader records a disk a moment after its learner has caught up and become a voter.
        return ledgers.Count(one => members.IsVoter(one.Key) && members.Members[one.Key].Incarnation is var disk
            && (disk == 0 || disk == one.Value.Bootstrap!.Incarnation));
    }

    /// <summary>Each member of each shard with its disk. It changes whenever data moves.</summary>
    public string Disks() => string.Join(", ", Shards.Select(shard =>
        string.Join(' ', MembersOf(shard).Members.Values.Select(one => $"{one.Node}/{one.Incarnation % 1000}"))));

    /// <summary>Why Raft itself might not survive the loss of one more disk now, or null.</summary>
    public string? WhyFragile() => Shards.Select(WhyFragile).OfType<string>().FirstOrDefault();

    /// <summary>Why the set is not at rest, or null.</summary>
    public string? WhyUnsettled() => WhyFragile() ?? Shards.Select(WhyUnsettled).OfType<string>().FirstOrDefault()
        ?? world.Running.Where(host => host.Latest?.State != AutopilotState.Settled)
            .Select(host => $"{host.Id}: {host.Latest?.Summary}").FirstOrDefault();

    /// <summary>Checks that no single move would separate zones, or even out the replicas or the leaders.</summary>
    public void CheckSpread()
    {
        var counts = Usable.ToDictionary(host => host, CountOf);
        var led = Usable.ToDictionary(host => host, host => Shards.Count(shard => PreferredOf(shard) == host));
        foreach (var shard in Shards)
        {
            var voters = MembersOf(shard).Voters.Select(voter => world[voter]).ToList();
            foreach (var (from, to) in voters.SelectMany(one => Usable.Except(voters).Select(other => (one, other))))
            {
                var gain = Crowding(voters) - Crowding([.. voters.Except([from]), to]);
                if (!to.IsFull && (gain > 0 || (gain == 0 && counts[from] > counts[to] + 1)))
                    throw new CheckFailed($"shard {shard + 1} stays on {from.Id}, although {to.Id} would be better");
            }

            if (PreferredOf(shard) is not { } preferred || voters.Exists(other => led[preferred] > led[other] + 1))
                throw new CheckFailed($"shard {shard + 1} prefers no leader, or one that leads too many");
        }

        static int Crowding(List<PlacedProcess> hosts) => hosts.Where(host => host.Entry.Zone.Length > 0)
            .CountBy(host => host.Entry.Zone).Sum(zone => zone.Value * (zone.Value - 1));
    }

    /// <summary>Checks that every running host has a problem of a shard.</summary>
    public void CheckIsReported(int shard, ProblemCode code)
    {
        if (world.Running.FirstOrDefault(one => one.Latest?.Symptoms[shard].Any(its => its.Code == code) != true)
            is { } host)
            throw new CheckFailed($"{host.Id} does not report {code.Name()} for shard {shard + 1}");
    }

    private PlacedProcess? PreferredOf(int shard) => MembersOf(shard).Members.Values
        .Where(member => member.Priority > Member.DefaultPriority).Select(member => world[member.Node])
        .FirstOrDefault();

    private string? WhyFragile(int shard)
    {
        var members = MembersOf(shard);
        if (members.Voters.Count < PlacedWorld.Replicas || members.IsJoint)
            return $"shard {shard + 1} has the members {members}";
        return members.Voters.Where(voter => world[voter].Replicas[shard].Server is var server && !(server.IsRunning
                && server.Ledger.Bootstrap!.Incarnation == members.Members[voter].Incarnation
                && server.Ledger.Configuration.Equals(members) && server.Status.Serving.IsReady))
            .Select(voter => $"{voter} is not up to date in shard {shard + 1}").FirstOrDefault();
    }

    private string? WhyUnsettled(int shard)
    {
        var members = MembersOf(shard);
        if (members.Members.Count != PlacedWorld.Replicas
            || members.Voters.Any(voter => Removed.Contains(world[voter])))
            return $"shard {shard + 1} has the members {members}";
        return world.Running.Where(host => !members.IsMember(host.Id)
                && host.Replicas[shard].Describe() is { IsBlank: false, Stage: not NodeStage.Stopped })
            .Select(host => $"{host.Id} still has shard {shard + 1}").FirstOrDefault();
    }
}
