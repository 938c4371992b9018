using Raft.Actors;
using Raft.Testing;
using Shop;

namespace Raft.Specs.InProcess.Groups.Bootstrap;

/// <summary>The call that gives the order, in virtual time.</summary>
public sealed class RaftBootstrapSpecs : IDisposable
{
    private readonly RaftTestCluster _cluster =
        new(node => node.Start("bank", () => new Bank()), hocon: "raft.founders = none");

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_dry_run_founds_nothing_and_the_order_does()
    {
        Assert.Equal(3, Order(dryRun: true).Hosts.Count);
        _cluster.Advance(TimeSpan.FromMinutes(10));
        Assert.All(_cluster.Nodes, node => Assert.Null(node.Group().Link.History));

        Assert.Equal(["bank"], Order().Groups);

        Assert.All(_cluster.Nodes, node => Assert.True(node.Group().Link.Serving.IsReady));
    }

    [Fact]
    public void A_silent_member_refuses_the_order()
    {
        _cluster.Isolate(_cluster.Nodes[2]);

        Assert.Contains("does not respond", Assert.Throws<BootstrapRefusedException>(() => Order()).Message);
    }

    [Fact]
    public void A_refusal_says_whether_the_order_is_too_early_or_not_needed()
    {
        _cluster.Isolate(_cluster.Nodes[2]);
        Assert.Equal(BootstrapRefusal.TooEarly, Assert.Throws<BootstrapRefusedException>(() => Order()).Reason);

        _cluster.Heal();
        Assert.Null(Order().Warning);
        _cluster.Isolate(_cluster.Nodes[2]);

        Assert.Equal(
            BootstrapRefusal.AlreadyBootstrapped, Assert.Throws<BootstrapRefusedException>(() => Order()).Reason);
    }

    [Fact]
    public void A_member_that_fails_after_the_check_is_named_when_the_time_is_over()
    {
        var (first, last) = (_cluster.Nodes[0], _cluster.Nodes[2]);
        var order = _cluster.Start(() => RaftBootstrap.Run(RaftGroups.Get(first.System)));
        _cluster.AdvanceUntil(() => first.Group().Link.Serving.Has(Actors.Protocol.Blockers.BeingFounded));

        _cluster.Crash(last);

        var late = Assert.Throws<TimeoutException>(() => _cluster.Wait(order, TimeSpan.FromMinutes(1)));
        Assert.Contains($"The group bank waits for {last.Name}", late.Message);
    }

    private BootstrapResult Order(bool dryRun = false) => _cluster.Wait(
        _cluster.Start(() => RaftBootstrap.Run(RaftGroups.Get(_cluster.Nodes[0].System), dryRun: dryRun)));
}
