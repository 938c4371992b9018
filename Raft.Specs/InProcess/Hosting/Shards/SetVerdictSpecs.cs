using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;

namespace Raft.Specs.InProcess.Hosting.Shards;

/// <summary>
/// The verdicts of 0.6.0 about the first of three hosts with two shards. Deployments depend on them, so they must stay.
/// </summary>
public sealed class SetVerdictSpecs : IDisposable
{
    private readonly RaftTestCluster _cluster;

    public SetVerdictSpecs()
    {
        _cluster = new(node => RaftGroups.Get(node.System).StartShards("cafe", 2, () => new Cafe(price: 10)));
        _cluster.Advance(TimeSpan.FromSeconds(5));
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("", 1, Healthy, Healthy, Healthy)]
    [InlineData("stop", 5, Degraded, Degraded, Degraded)]
    [InlineData("stop stop-second", 5, Unhealthy, Unhealthy, Degraded)]
    [InlineData("suspend", 5, Healthy, Degraded, Degraded)]
    [InlineData("isolate", 10, Healthy, Unhealthy, Unhealthy)]
    [InlineData("stop-others", 10, Healthy, Degraded, Degraded)]
    [InlineData("stop-others restart", 50, Healthy, Unhealthy, Unhealthy)]
    [InlineData("stop-others restart", 70, Healthy, Degraded, Degraded)]
    [InlineData("restart-failing", 10, Degraded, Unhealthy, Degraded)]
    [InlineData("remove", 10, Healthy, Healthy, Healthy)]
    [InlineData("remove stop", 10, Healthy, Healthy, Healthy)]
    [InlineData("remove stop-others", 10, Healthy, Degraded, Degraded)]
    public void A_host_without_placement_has_its_verdicts(
        string events, int seconds, HealthStatus live, HealthStatus ready, HealthStatus serving)
    {
        foreach (var happened in events.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            Cause(happened, _cluster.Nodes[0]);
        _cluster.Advance(TimeSpan.FromSeconds(seconds));

        var shards = RaftGroups.Get(_cluster.Nodes[0].System).SetOf("cafe")!.Shards;
        Assert.Equal((live, ready, serving), (Ask(HealthProbe.Live), Ask(HealthProbe.Ready), Ask(HealthProbe.Serving)));

        HealthStatus Ask(HealthProbe probe) => _cluster.Wait(_cluster.Start(() => NodeChecks.Of(probe, shards))).Status;
    }

    private void Cause(string happened, TestNode host)
    {
        var created = 0;
        switch (happened)
        {
            case "stop": Stop(host, "cafe-1"); break;
            case "stop-second": Stop(host, "cafe-2"); break;
            case "stop-others": _cluster.Nodes.Skip(1).ToList().ForEach(other => Stop(other, "cafe-1")); break;
            case "suspend": host.Group("cafe-1").Suspend(); break;
            case "isolate": _cluster.Isolate(host); break;
            case "restart": _cluster.Restart(host); break;
            case "restart-failing":
                _cluster.Restart(host, node => RaftGroups.Get(node.System).StartShards(
                    "cafe", 2, () => ++created == 1 ? throw new InvalidOperationException("a bug") : new Cafe(10)));
                break;
            default:
                _cluster.Wait(_cluster.Start(
                    () => host.Group("cafe-1").Client.Members.Remove(new(host.Name), TimeSpan.FromSeconds(30))));
                _cluster.Advance(TimeSpan.FromSeconds(2));
                break;
        }
    }

    private void Stop(TestNode host, string shard) => _cluster.Wait(_cluster.Start(() => host.Group(shard).Stop()));
}
