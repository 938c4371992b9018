using Akka.Actor;
using Akka.Cluster;
using Akka.Event;

namespace Raft.Actors.Autopilot;

/// <summary>Carries out the <see cref="DowningRule"/> in a real Akka.Cluster, for one actor.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="log">The actor's log.</param>
/// <param name="owner">Names the group or the set at the beginning of a log line.</param>
internal sealed class ClusterDowning(Cluster cluster, ILoggingAdapter log, string owner)
{
    private const string Resolver = "akka.cluster.split-brain-resolver";

    private readonly string? _role =
        KeepsMajority(cluster) ? cluster.System.Settings.Config.GetString($"{Resolver}.keep-majority.role") : null;

    private readonly DowningRule _rule = new(
        AutopilotActor.PlaceOf(cluster.SelfAddress),
        hasOtherResolver: cluster.DowningProvider is not NoDowning && !KeepsMajority(cluster));

    public void QuarantinedBy(Address member) => _rule.QuarantinedBy(AutopilotActor.PlaceOf(member));

    /// <summary>Downs the members that the rule names.</summary>
    /// <param name="livenessOf">Returns what the actor knows of the member at an address.</param>
    /// <param name="now">The time, on a monotonic clock.</param>
    public void Check(Func<string, Liveness> livenessOf, TimeSpan now)
    {
        var state = cluster.State;
        var members = state.Members.Where(one => one.Status is not (MemberStatus.Down or MemberStatus.Exiting))
            .ToLookup(one => AutopilotActor.PlaceOf(one.Address));
        var peers = from same in members
                    from one in same
                    select new ClusterPeer(
                        same.Key, one.Status is not (MemberStatus.Joining or MemberStatus.WeaklyUp),
                        !state.Unreachable.Contains(one), livenessOf(same.Key),
                        string.IsNullOrEmpty(_role) || one.HasRole(_role));
        foreach (var member in _rule.Decide([.. peers], now).SelectMany(address => members[address]))
        {
            if (member.Address == cluster.SelfAddress)
                log.Warning("{0}: the cluster has removed this node. Start it again to return", owner);
            else
                log.Info("{0}: removes {1} from the cluster, because it does not respond", owner, member.Address);
            cluster.Down(member.Address);
        }
    }

    private static bool KeepsMajority(Cluster cluster) =>
        cluster.DowningProvider is Akka.Cluster.SBR.SplitBrainResolverProvider
        && cluster.System.Settings.Config.GetString($"{Resolver}.active-strategy") == "keep-majority";
}
