using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;
using static Raft.Specs.InProcess.Typed.Immutable.Succession.BillingCluster;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>The end of an old class, and whole rollouts.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class RetirementSpecs
{
    [Fact]
    public void The_old_class_is_needed_until_each_member_has_a_snapshot_of_the_new_one()
    {
        using var billing = BeforeActivation();
        var late = billing.Follower;
        billing.Cluster.Crash(late);
        billing.Pass(2);
        billing.Activate(3);
        billing.Pass(2);

        Assert.Equal(2, billing.Versions().Oldest);
        Assert.Matches($"Keep the previous class: {late} may still have its data", $"{billing.Versions()}");
        billing.Start(late, 3);
        billing.Pass(2);
        Assert.Matches("No member needs an earlier class, so you can delete it", $"{billing.Versions()}");
        billing.RollOut(4);
        Assert.Single(billing.Agreed().Subs);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void A_node_with_older_data_does_not_start_and_names_the_release_for_it(int release, bool isInImage)
    {
        using var billing = new BillingCluster(release, nodes: 1);
        var node = billing.Nodes[0];
        billing.Send(new V1.Subscribe("ana", "Oslo", 5));
        if (isInImage)
            billing.Cluster.Wait(node.Group().Client.TakeSnapshot(Limit));

        billing.Start(node, 4);

        Assert.Matches($"data of version {release} .*still has the class of version {release},", billing.EndOf(node));
        Assert.False(node.Group().Link.Started.IsCompletedSuccessfully);
        billing.Start(node, release);
        Assert.Equal(1, billing.Read(new V1.Count()));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void An_unused_group_can_return_to_the_release_with_the_old_class(int snapshots)
    {
        using var billing = new BillingCluster(4);
        billing.Pass(3);
        foreach (var node in billing.Nodes.Take(snapshots))
            billing.Cluster.Wait(node.Group().Client.TakeSnapshot(Limit));

        billing.RollOut(3);
        billing.Send(new V3.Subscribe("ana", new("Oslo"), 5));
        billing.RollOut(3);

        Assert.Single(billing.Agreed().Subs);
    }

    [Fact]
    public void A_group_keeps_the_class_of_its_founding_although_it_has_had_no_command()
    {
        using var billing = new BillingCluster(4);
        billing.Pass(3);
        var back = billing.Follower;
        billing.Start(back, 3);
        billing.Pass(2);
        billing.Cluster.Wait(back.Group().Client.TakeSnapshot(Limit));

        billing.Start(back, 4);
        billing.Pass(2);

        Assert.False(back.Group().Stopped.IsCompleted);
        billing.Send(new V3.Subscribe("ana", new("Oslo"), 5));
        Assert.Single(billing.Agreed().Subs);
    }

    [Fact]
    public void An_unused_group_of_an_earlier_release_can_return_from_one_without_its_class()
    {
        using var billing = new BillingCluster(1);
        billing.Pass(3);
        billing.RollOut(4);
        billing.Pass(3);

        billing.RollOut(1);

        billing.Send(new V1.Subscribe("ana", "Oslo", 5));
        Assert.Equal(1, billing.Read(new V1.Count()));
    }

    [Fact]
    public void A_node_whose_snapshot_has_the_new_class_still_follows_its_log_to_the_old_one()
    {
        using var billing = new BillingCluster(1);
        var early = billing.Follower;
        billing.Start(early, 3);                // it has no class for version 1, and begins with version 2
        billing.Pass(2);
        billing.Cluster.Wait(early.Group().Client.TakeSnapshot(Limit));
        billing.Start(early, 2);

        billing.Send(new V1.Subscribe("ana", "Oslo", 5));

        Assert.Equal(1, billing.Cluster.Wait(ClientOf(early).Read(new V1.Count())));
        billing.Start(early, 2);
        billing.Pass(10);
        Assert.False(early.Group().Stopped.IsCompleted);
        Assert.Equal(1, billing.Cluster.Wait(ClientOf(early).Versions()).Active);
        Assert.Null(billing.Status(early).Divergence);
    }

    [Fact]
    public void A_member_without_a_state_gets_a_snapshot_and_no_entry_of_a_deleted_class()
    {
        using var billing = new BillingCluster(1, hocon: "raft.snapshot.retain-entries = 1000");
        billing.Send(new V1.Subscribe("ana", "Oslo", 5));
        billing.RollOut(2);
        billing.Activate(2);
        billing.Pass(2);
        var follower = billing.Follower;
        billing.Start(follower, 3);             // it has no class for version 1
        billing.Pass(1);

        billing.Cluster.Wait(follower.Group().Client.Order(new ResetState(new(follower.Name)), Limit));
        billing.Pass(5);

        Assert.False(follower.Group().Stopped.IsCompleted);
        Assert.Equal(1, billing.Cluster.Wait(ClientOf(follower).TryRead(new V2.Count(), ReadConsistency.Stale)).Value);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Four_releases_are_rolled_out_under_load_with_killed_leaders_and_a_rollback(int seed)
    {
        using var billing = new BillingCluster(1, seed: seed, hocon: "raft.snapshot.every-entries = 200");
        var (random, acknowledged, calls) = (new Random(seed), new HashSet<string>(), new List<Task>());
        var releases = billing.Nodes.ToDictionary(node => node, _ => 1);

        Work(12);
        RollOut(2);
        RollOut(1);
        RollOut(2);
        Activate(2);
        RollOut(3);
        Activate(3);
        RollOut(4);
        billing.Cluster.Wait(Task.WhenAll(calls));
        var subs = billing.Read(new V3.All()).Subs.Values;
        Assert.All(subs, sub => billing.Send(new V3.Cancel(sub.Id)));
        billing.Pass(5);

        var books = billing.Agreed();
        var payments = billing.Provider.Calls.GroupBy(call => (call.Email, call.Period)).ToList();
        Assert.All(payments, payment => Assert.Single(payment.DistinctBy(call => call.Id)));
        Assert.Equal(payments.Count, books.Subs.Values.Sum(sub => sub.Periods));
        Assert.All(books.Subs.Values, sub => Assert.Equal(sub.Periods, sub.Charges));
        Assert.Equal(payments.Count * 2.5m, books.Income);
        Assert.Subset(books.Ids.Keys.ToHashSet(), acknowledged);
        Assert.InRange(acknowledged.Count, calls.Count * 8 / 10, calls.Count);
        Assert.Equal([1, 2, 3], billing.Provider.Calls.Select(call => call.Version).Distinct());
        Assert.All(billing.Nodes, node => Assert.Null(billing.Status(node).Divergence));

        void RollOut(int release)
        {
            foreach (var node in billing.Nodes)
            {
                billing.Start(node, releases[node] = release);
                Work(2);
            }

            billing.Cluster.Restart(billing.Leader);
            Work(2);
        }

        void Activate(int version)
        {
            var (leader, activation) = (billing.Leader, ClientOf(billing.Follower).Activate(version));
            billing.Pass(random.Next(8) / 1000.0);
            billing.Cluster.Restart(leader);
            Work(4);
            billing.Cluster.Wait(activation);
            Assert.Equal(version, billing.Versions().Oldest);
        }

        void Work(int seconds)
        {
            for (var i = 0; i < seconds; i++)
            {
                var node = billing.Nodes[random.Next(billing.Nodes.Count)];
                calls.Add(billing.Cluster.Start(() => Subscribe(ClientOf(node), releases[node], $"c{calls.Count}")));
                billing.Pass(1);
            }
        }

        async Task Subscribe(IRaftClient<RaftMachine> client, int release, string email)
        {
            try
            {
                await (release == 4 || (release == 3 && await client.IsActive(3))
                    ? client.Send(new V3.Subscribe(email, new("Oslo"), 2.5m))
                    : (Task)client.Send(new V1.Subscribe(email, "Oslo", 2.5)));
                acknowledged.Add(email);
            }
            catch (RaftRequestException lost) when (lost.Outcome is not CommandAnswer.Refused)
            {
                // Its node was killed.
            }
        }
    }

    [Fact]
    public void The_simulation_upgrades_to_a_successor_and_activates_it() => Upgrade(null, seeds: 2);

    [Theory]
    [InlineData("state")]
    [InlineData("timer")]
    public void The_simulation_finds_a_conversion_that_fails(string broken) => Assert.Matches(
        $"version 3 cannot be activated.*the {broken}.* cannot be converted",
        Assert.Throws<RaftSimulationException>(
            () => Upgrade(what => _ = what == broken ? throw new FormatException("a bug") : what)).Message);

    [Theory]
    [InlineData(1, 1, "different results")]     // a conversion that gives each node another state
    [InlineData(2, 0, "responds to Add")]       // a predecessor that is not the released class
    public void The_simulation_finds_a_successor_with_which_nodes_differ(int step, int drift, string finding)
    {
        var conversions = 0;

        var fault = Assert.Throws<RaftSimulationException>(() => RaftSimulation.Upgrade(
            () => new Counter(1), _ => new Add(),
            () => new Counter(1, new Counter(step), old => old + (drift * ++conversions)), _ => new Add(), seeds: 1));

        Assert.Contains(finding, fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_simulation_tests_the_newest_class() => RaftSimulation.Run(
        () => new V3.Billing(new(), new V2.Billing(new())), NewCommand, _ => new V3.All(),
        books => Assert.Equal(books.Ids.Count, books.Subs.Count), seeds: 2);

    private static IAnyRaftCommand NewCommand(Random random) => new V3.Subscribe($"c{random.Next(20)}", new("Oslo"), 2);

    private static void Upgrade(Action<string>? check, int seeds = 1) => RaftSimulation.Upgrade(
        () => new V2.Billing(new()),
        random => random.Next(4) > 0 ? new V2.Subscribe($"c{random.Next(20)}", "Oslo", 2) : new V2.Coupon("c1", 1),
        () => new V3.Billing(new(), new V2.Billing(new(), hasPredecessor: false), check), NewCommand, seeds);

    [RaftType("add")]
    private sealed record Add : IRaftCommand<long>;

    private sealed class Counter : RaftMachine<long>
    {
        public Counter(int step, Counter? previous = null, Func<long, long>? convert = null) : base(0)
        {
            if (previous is not null)
                Succeeds(version: 2, previous, convert!);
            Command((Add _) => State += step);
        }
    }
}
