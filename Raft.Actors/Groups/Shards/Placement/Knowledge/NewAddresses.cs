using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// Notices hosts that run at other addresses than their shards know. A leader corrects those by itself, so only a
/// shard that cannot elect one needs <c>raft move</c>.
/// </summary>
internal static class NewAddresses
{
    /// <summary>The running voters whose new addresses cost a shard its majority; usually none.</summary>
    public static List<NodeId> Stranded(SetView set, ShardView shard)
    {
        var (members, majority) = (shard.Members, (shard.Members.Voters.Count / 2) + 1);
        var running = members.Voters.Where(voter => HostLoads.HasCopy(shard, voter)).ToList();
        var moved = running.FindAll(voter => set[voter].Entry.Address != members.Members[voter].Place);
        return !shard.IsServed && running.Count >= majority && running.Count - moved.Count < majority ? moved : [];
    }

    /// <summary>The symptom of all such shards. Its command is the same for every host.</summary>
    public static Symptom SymptomOf(SetView set)
    {
        var addresses = set.Hosts.Where(host => host.IsLive).Select(host => $"{host.Node}={host.Entry.Address}");
        return new(ProblemCode.NoLeader, null, "The shard has no leader, because its hosts run at new addresses.")
        {
            Advice = "Do not recover it. "
                + (set.Hosts.All(host => host.IsLive || host.IsRemoved)
                    ? "Stop"
                    : "Start the hosts that are down. If that does not help, stop")
                + " all hosts, and run this on each before you start one: raft move --config FILE --group "
                + $"{set.Settings.Set} --members {string.Join(',', addresses)}",
        };
    }
}
