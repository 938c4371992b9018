using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;

namespace Accounts;

/// <summary>
/// Fails when this process sits in an Akka.Cluster of its own. The first seed node forms one if it reaches nobody at
/// its start. Its Raft nodes rejoin the others later, but two clusters never merge, so only a restart cures it. A
/// process without a node is left alone in its cluster when all nodes restart together.
/// </summary>
public sealed class ClusterCheck : IHealthCheck
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2), Patience = TimeSpan.FromMinutes(1);

    private TimeSpan? _apartSince;
    private volatile bool _isApart;

    /// <summary>Watches in the background until the system ends, so that a probe never waits for the node.</summary>
    public async Task Watch(ActorSystem system, string group, string role)
    {
        var cluster = Cluster.Get(system);
        for (; !system.WhenTerminated.IsCompleted; await Task.Delay(Interval))
        {
            var members = cluster.State.Members.Count(member => member.HasRole(role));
            if (!cluster.SelfRoles.Contains(role))
                ObserveWithoutNode(system.Scheduler.MonotonicClock, !cluster.State.Members.IsEmpty, members);
            if (RaftGroups.Get(system).Find(group) is not { } node)
                continue;
            try
            {
                var status = await node.Client.Status(Interval);
                var voters = status.Configuration.Voters.Count;
                Observe(system.Scheduler.MonotonicClock, hasLeader: status.Leader is not null, members, voters);
            }
            catch (TimeoutException)
            {
                // The node's own checks report that it does not respond.
            }
        }
    }

    /// <summary>
    /// A leader proves that most voters run, so a cluster without them is the wrong one. A process that has not joined
    /// any cluster is still trying, and needs no restart.
    /// </summary>
    public void Observe(TimeSpan now, bool hasLeader, int members, int voters) =>
        Observe(now, isApart: hasLeader && members > 0 && members <= voters / 2);

    /// <summary>For a process without a node, a cluster is the wrong one if no member has a node.</summary>
    public void ObserveWithoutNode(TimeSpan now, bool hasJoined, int members) =>
        Observe(now, isApart: hasJoined && members == 0);

    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default) => Task.FromResult(_isApart
        ? HealthCheckResult.Unhealthy("most voters are not in this process's Akka.Cluster. Restart this process")
        : HealthCheckResult.Healthy());

    private void Observe(TimeSpan now, bool isApart)
    {
        _apartSince = isApart ? _apartSince ?? now : null;
        _isApart = now - _apartSince >= Patience;
    }
}
