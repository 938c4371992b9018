using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;
using static Raft.Specs.InProcess.Typed.Immutable.Succession.BillingCluster;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>The entry with which a successor takes over, and the way to it.</summary>
public sealed class ActivationSpecs
{
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(8);

    [Fact]
    public void The_old_class_runs_everything_until_the_activation_so_the_old_release_can_come_back()
    {
        using var billing = new BillingCluster(1);
        billing.Send(new V1.Subscribe("ana", "Oslo", 5));
        billing.RollOut(2);
        billing.Send(new V2.Cancel("ana"));
        billing.Pass(10);
        Assert.All(billing.Nodes, node => billing.Cluster.Wait(node.Group().Client.TakeSnapshot(Limit)));

        billing.RollOut(1);

        Assert.True(billing.Read(new V1.All()).ByEmail["ana"] is { IsCancelled: true, Charges: 1 });
        Assert.Equal(1, Assert.Single(billing.Provider.Calls).Version);
    }

    [Fact]
    public void The_activation_is_one_entry_after_which_the_old_release_does_not_start()
    {
        using var billing = BeforeActivation();
        billing.Versions();
        billing.Outcome(new V2.Cancel("nobody"));       // the client has its session
        var before = billing.Status(billing.Leader).LastIndex;

        billing.Activate(3);
        billing.Activate(3);

        Assert.Equal(before + 1, billing.Status(billing.Leader).LastIndex);
        Assert.Equal(12.5m, Assert.Single(billing.Agreed().Subs.Values).Price);
        var follower = billing.Follower;
        billing.Start(follower, 2);
        Assert.Contains("feature level 1003", billing.EndOf(follower), StringComparison.Ordinal);
    }

    [Fact]
    public void It_needs_all_members_and_a_class_of_that_version()
    {
        using var billing = BeforeActivation();
        var old = billing.Follower;
        billing.Start(old, 2);
        billing.Pass(1);

        var refused = Assert.Throws<RaftRequestException>(() => billing.Activate(3));

        Assert.Equal([new NodeId(old.Name)], Assert.IsType<CommandAnswer.NeedsUpgrade>(refused.Outcome).Nodes);
        Assert.Equal(
            $"Version 2 is active. Version 3 is missing on {old}: finish the rollout first.",
            billing.Cluster.Wait(billing.Client.Versions()).ToString());
        billing.Cluster.Wait(billing.Client.RehearseActivation(3));
        billing.RollOut(3);
        Assert.Throws<RaftRequestException>(() => billing.Activate(4));
        Assert.Equal("Version 2 is active. Version 3 can be activated.", billing.Versions().ToString());
    }

    [Theory]
    [InlineData("state", "the state cannot be converted: a bug")]
    [InlineData("timer", "the timer 'ana' cannot be converted: a bug")]
    public void A_conversion_that_fails_on_the_leader_changes_nothing(string broken, string reason)
    {
        using var billing = BeforeActivation();
        billing.Check = (_, what) => _ = what == broken ? throw new FormatException("a bug") : _;

        var failed = Assert.Throws<CommandFailedException>(() => billing.Activate(3));

        Assert.EndsWith(reason, failed.Message, StringComparison.Ordinal);
        Assert.Throws<CommandFailedException>(() => billing.Cluster.Wait(billing.Client.RehearseActivation(3)));
        billing.Send(new V2.Subscribe("bob", "Rome", 1));
        billing.RollOut(2);
        Assert.Equal(2, billing.Read(new V2.All()).ByEmail.Count);
    }

    [Fact]
    public void A_slow_conversion_costs_no_election_and_commands_and_timers_wait_for_it()
    {
        using var billing = BeforeActivation();
        var (leader, term) = (billing.Leader, billing.Status(billing.Leader).Term);
        var conversions = new List<TestNode>();
        billing.Check = (node, what) => conversions.AddRange(what == "state" ? [node] : []);
        Assert.All(billing.Nodes, node => node.BackgroundDelay = Slow);

        var activation = ClientOf(billing.Follower).Activate(3);
        billing.Pass(1);
        var command = ClientOf(leader).Send(new V2.Subscribe("bob", "Rome", 1));
        billing.Pass(6.5);

        Assert.False(activation.IsCompleted || command.IsCompleted);
        Assert.Empty(billing.Provider.Calls);
        Assert.Equal(1, billing.Cluster.Wait(ClientOf(leader).Read(new V2.Count())));
        billing.Cluster.Wait(Task.WhenAll(activation, command));
        billing.Pass(1);
        Assert.Equal(3, Assert.Single(billing.Provider.Calls).Version);
        Assert.Equal([leader], conversions.Take(1));
        Assert.All(billing.Nodes.Except([leader]), node => Assert.True(billing.Status(node).ApplyLag() > 0));
        billing.Pass(8);
        Assert.Equal(2, billing.Agreed().Subs.Count);
        Assert.Equal(4, conversions.Count);     // the leader converts twice
        Assert.All(billing.Nodes, node => Assert.Equal(term, billing.Status(node).Term));
    }

    [Fact]
    public void A_conversion_that_never_ends_releases_the_commands()
    {
        using var billing = BeforeActivation(nodes: 1);
        billing.Nodes[0].BackgroundDelay = TimeSpan.FromMinutes(6);

        var failed = Assert.Throws<CommandFailedException>(() => billing.Activate(3));

        Assert.Contains("not ended within 5 minutes", failed.Message, StringComparison.Ordinal);
        billing.Send(new V2.Cancel("ana"));
        billing.Pass(70);
        Assert.Equal(2, billing.Versions().Active);
    }

    [Theory]
    [InlineData(1, true)]       // while the leader rehearses
    [InlineData(8.001, true)]   // before the entry is committed
    [InlineData(10, true)]      // while the followers convert
    [InlineData(10, false)]
    [InlineData(20, true)]      // while the snapshots are written
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_crash_at_any_step_is_safe(double seconds, bool isOfTheLeader)
    {
        using var billing = BeforeActivation();
        var victim = isOfTheLeader ? billing.Leader : billing.Follower;
        var conversions = 0;
        billing.Check = (_, what) => conversions += what == "state" ? 1 : 0;
        Assert.All(billing.Nodes, node => node.BackgroundDelay = Slow);
        var activation = ClientOf(billing.Nodes.First(node => node != victim)).Activate(3);
        billing.Pass(seconds);

        billing.Cluster.Restart(victim);
        billing.Cluster.Wait(activation);
        billing.Pass(20);
        billing.Send(new V2.Cancel("ana"));
        billing.Pass(20);

        var sub = Assert.Single(billing.Agreed().Subs.Values);
        Assert.Equal(sub.Charges * 12.5m, billing.Agreed().Income);
        Assert.Equal(sub.Periods, billing.Provider.Calls.DistinctBy(call => call.Id).Count());
        Assert.InRange(conversions, 4, 7);
        Assert.Equal(3, billing.Versions().Oldest);
    }

    [Fact]
    public void A_new_leader_converts_before_it_serves()
    {
        using var billing = BeforeActivation();
        var leader = billing.Leader;
        Assert.All(billing.Nodes.Except([leader]), node => node.BackgroundDelay = Slow);
        billing.Activate(3);
        billing.Send(new V3.Subscribe("bob", new("Rome"), 1));

        billing.Cluster.Crash(leader);
        var client = ClientOf(billing.Nodes.First(node => node.IsUp));
        var (count, next) = (client.Read(new V3.Count()), client.Send(new V3.Subscribe("bob", new("Rome"), 1)));

        Assert.Equal(2, billing.Cluster.Wait(count));
        Assert.Equal("bob exists", Assert.Throws<CommandFailedException>(() => billing.Cluster.Wait(next)).Message);
    }

    [Fact]
    public void A_follower_that_cannot_convert_stops_each_time_and_the_others_go_on()
    {
        using var billing = BeforeActivation();
        var follower = billing.Follower;
        billing.Check = (node, _) => _ = node == follower ? throw new FormatException("a bug") : _;

        billing.Activate(3);

        Assert.Matches("activates version 3 .* cannot convert its state: .*a bug", billing.EndOf(follower));
        billing.Cluster.Restart(follower);
        Assert.DoesNotContain("skip", billing.EndOf(follower), StringComparison.Ordinal);
        billing.Check = (_, _) => { };
        billing.Cluster.Restart(follower);
        Assert.Single(billing.Agreed().Subs);
    }

    [Fact]
    public void A_version_can_activate_itself_when_all_members_have_known_it_for_a_while()
    {
        using var billing = new BillingCluster(1);
        billing.Send(new V1.Subscribe("ana", "Oslo", 5));
        foreach (var node in billing.Nodes)
        {
            billing.Pass(30);
            Assert.Equal(1, billing.Versions().Active);
            billing.Cluster.Restart(node, one => one.Start(
                "billing", () => new V2.Billing(billing.Provider, activatesAfter: TimeSpan.FromSeconds(20))));
        }

        billing.Pass(15);
        Assert.Equal(1, billing.Versions().Active);
        billing.Pass(10);
        Assert.Equal(2, billing.Versions().Active);
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(3, 3)]
    [InlineData(4, 3)]
    public void A_new_group_begins_with_the_newest_class(int release, int nodes)
    {
        using var billing = new BillingCluster(release, nodes);
        var client = ClientOf(billing.Nodes[0]);
        var (all, first) = (client.Read(new V3.All()), client.Send(new V3.Subscribe("ana", new("Oslo"), 5)));

        billing.Cluster.Wait(Task.WhenAll(all, first));
        billing.RollOut(4);

        Assert.Single(billing.Agreed().Subs);
    }

    [Fact]
    public void A_group_of_an_earlier_release_is_not_new_although_it_has_no_commands()
    {
        using var billing = new BillingCluster(1);
        billing.Pass(3);

        billing.RollOut(2);
        billing.Send(new V2.Subscribe("ana", "Oslo", 5));
        billing.RollOut(1);

        Assert.Equal(1, billing.Read(new V1.Count()));
    }

    [Fact]
    public void One_activation_can_pass_through_several_classes()
    {
        using var billing = new BillingCluster(1);
        billing.Send(new V1.Subscribe("ana", "Oslo", 5));
        Assert.All(billing.Nodes, node => billing.Cluster.Restart(node, one => one.Start(
            "billing", () => new V3.Billing(billing.Provider, new V2.Billing(billing.Provider)))));

        billing.Activate(3);

        Assert.Equal(billing.Send(new V1.Subscribe("bob", "Rome", 1)), billing.Agreed().Ids["bob"].Value);
        billing.Pass(11);
        Assert.Equal(6, billing.Agreed().Income);
    }

    [Fact]
    public void A_leader_without_room_for_both_states_refuses()
    {
        using var cluster = new RaftTestCluster(node => node.Start("big", () => new Big(null)), nodes: 1);
        cluster.Wait(ClientOf(cluster.Nodes[0]).Send(new Grow(1L << 46)));
        cluster.Restart(cluster.Nodes[0], node => node.Start("big", () => new Big(new Big(null))));

        var refused = Assert.Throws<RaftRequestException>(() => cluster.Wait(ClientOf(cluster.Nodes[0]).Activate(2)));

        Assert.Contains("no room for the old and the new state", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rejected_command_of_a_later_version_does_not_end_the_rollback()
    {
        using var cluster = new RaftTestCluster(node => node.Start("big", () => new Big(null)));
        cluster.Wait(ClientOf(cluster.Nodes[0]).Send(new Grow(5)));
        RollOut(canShrink: true);

        Assert.Throws<CommandFailedException>(() => cluster.Wait(ClientOf(cluster.Nodes[0]).Send(new Shrink(6))));
        RollOut(canShrink: false);

        Assert.Equal(6, cluster.Wait(ClientOf(cluster.Nodes[0]).Send(new Grow(1))));
        RollOut(canShrink: true);
        Assert.Equal(0, cluster.Wait(ClientOf(cluster.Nodes[0]).Send(new Shrink(6))));
        Assert.Equal(1002, cluster.Wait(cluster.Nodes[0].Group().Client.Status(Limit)).Configuration.Level);

        void RollOut(bool canShrink) => Assert.All(cluster.Nodes, node =>
        {
            cluster.Restart(node, one => one.Start("big", () => new Big(null, canShrink)));
            cluster.Advance(TimeSpan.FromSeconds(2));
        });
    }

    [Theory]
    [InlineData(2, 3)]
    [InlineData(2, null)]
    [InlineData(null, 2)]
    public void A_level_is_not_raised_while_it_means_something_else_to_a_member(int? ofLeader, int? ofFollower)
    {
        using var cluster = new RaftTestCluster(node => node.Start("big", () => new Big(null)));
        cluster.Wait(ClientOf(cluster.WaitForLeader()).Send(new Grow(5)));
        foreach (var node in cluster.Nodes)
            Start(cluster, node, ofLeader);
        var leader = cluster.WaitForLeader();
        var other = cluster.Nodes.First(node => node != leader);
        Start(cluster, other, ofFollower);

        Task raising = ofLeader is null ? ClientOf(leader).Send(new Shrink(1)) : ClientOf(leader).Activate(2);

        var refused = Assert.Throws<RaftRequestException>(() => cluster.Wait(raising));
        Assert.Equal([new NodeId(other.Name)], Assert.IsType<CommandAnswer.NeedsUpgrade>(refused.Outcome).Nodes);
    }

    [Theory]
    [InlineData(2, 3)]
    [InlineData(2, null)]
    [InlineData(null, 2)]
    public void A_release_in_which_the_level_of_the_log_means_another_class_stops(int? before, int? after)
    {
        using var cluster = new RaftTestCluster(node => node.Start("big", () => new Big(null)));
        cluster.Wait(ClientOf(cluster.WaitForLeader()).Send(new Grow(5)));
        foreach (var node in cluster.Nodes)
            Start(cluster, node, before);
        var leader = cluster.WaitForLeader();
        var late = cluster.Nodes.First(node => node != leader);
        cluster.Crash(late);
        // Without a snapshot, the member gets the entries themselves.
        Assert.All(cluster.Nodes, node => node.BackgroundDelay = TimeSpan.FromSeconds(node == late ? 0 : 15));
        Task raising = before is null ? ClientOf(leader).Send(new Shrink(1)) : ClientOf(leader).Activate(2);
        cluster.Wait(raising, TimeSpan.FromMinutes(1));

        Start(cluster, late, after);

        var end = Assert.ThrowsAny<Exception>(() => cluster.Wait(late.Group().Stopped));
        Assert.Contains($"runs the class of version {before ?? 1} of Big", end.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void All_successors_that_an_activation_passes_must_be_the_same()
    {
        using var cluster = new RaftTestCluster(node => node.Start("big", () => new Big(null)));
        cluster.Wait(ClientOf(cluster.WaitForLeader()).Send(new Grow(5)));
        foreach (var node in cluster.Nodes)
            Restart(node, 3);
        var leader = cluster.WaitForLeader();
        Restart(cluster.Nodes.First(node => node != leader), 4);

        var refused = Assert.Throws<RaftRequestException>(() => cluster.Wait(ClientOf(leader).Activate(3)));

        Assert.IsType<CommandAnswer.NeedsUpgrade>(refused.Outcome);
        cluster.Wait(ClientOf(leader).Activate(2));

        void Restart(TestNode node, int newest)
        {
            cluster.Restart(node, one => one.Start("big", () => new Big(new(new(null)), version: newest)));
            cluster.Advance(TimeSpan.FromSeconds(2));
        }
    }

    /// <summary>Starts a release with a successor, or else one that adds a command with version 2.</summary>
    private static void Start(RaftTestCluster cluster, TestNode node, int? successor)
    {
        cluster.Restart(node, one => one.Start(
            "big", () => successor is { } version ? new Big(new(null), version: version) : new(null, canShrink: true)));
        cluster.Advance(TimeSpan.FromSeconds(2));
    }

    [RaftType("grow")]
    private sealed record Grow(long Bytes) : IRaftCommand<long>;

    [RaftType("shrink", Version = 2)]
    private sealed record Shrink(long Bytes) : IRaftCommand<long>;

    private sealed class Big : RaftMachine<long>
    {
        public Big(Big? previous, bool canShrink = false, int version = 2) : base(0)
        {
            if (previous is not null)
                Succeeds(version, previous, old => old);
            Command((Grow grow) => State += grow.Bytes);
            if (canShrink)
                Command((Shrink by) => State -= by.Bytes <= State ? by.Bytes : throw new CommandFailedException("no"));
        }

        protected override long? EstimatedBytes => State;
    }
}
