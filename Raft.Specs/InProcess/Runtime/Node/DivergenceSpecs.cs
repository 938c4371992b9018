using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>The nodes of a group compare themselves, and report a difference within ten seconds.</summary>
public sealed class DivergenceSpecs
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, IStateMachine> _machines = [];

    [Theory]
    [InlineData("")]
    [InlineData("raft.idle-pause = 2s")]
    public void With_the_setting_all_nodes_report_other_results_and_keep_serving(string hocon)
    {
        using var cluster = Start(() => new Sum(), $"raft.on-divergence = report\n{hocon}");
        var (leader, odd) = (cluster.WaitForLeader(), Follower(cluster));
        ((Sum)_machines[odd.Name]).Total = 100;

        Add(cluster, leader);
        cluster.Advance(Limit);

        Assert.All(cluster.Nodes, node =>
        {
            Assert.Equal([new NodeId(odd.Name)], Status(cluster, node).Divergence!.Nodes);
            Assert.Equal(HealthStatus.Degraded, NodeChecks.Ready(node.Group()).Status);
            Assert.Contains(cluster.Log, line => line.Contains($"//{node.Name}/", StringComparison.Ordinal)
                && line.Contains($"the state of {odd.Name} differs from the majority", StringComparison.Ordinal));
            Add(cluster, node);
        });
    }

    [Fact]
    public void A_difference_that_only_the_hash_shows_is_found_under_load()
    {
        using var cluster = Start(() => new HashedSum());
        var (leader, odd) = (cluster.WaitForLeader(), Follower(cluster));
        ((HashedSum)_machines[odd.Name]).Hidden = 1;

        for (var until = cluster.Now + Limit; cluster.Now < until; cluster.Advance(TimeSpan.FromMilliseconds(90)))
            Add(cluster, leader);

        Assert.All(cluster.Nodes, node => Assert.True(Status(cluster, node).Divergence!.HasMajority));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_idle_store_that_differs_stops_serving_and_does_not_lead(bool leads)
    {
        using var cluster = Start(() => new KeyValueMachine());
        var odd = leads ? cluster.WaitForLeader() : Follower(cluster);
        cluster.Advance(Limit);

        _machines[odd.Name].Apply(new CommandContext(1, 1), KeyValues.Put("balance", "9000"));
        cluster.Advance(Limit);

        var leader = cluster.WaitForLeader();
        Assert.NotSame(odd, leader);
        Assert.All(cluster.Nodes, node => Assert.Equal(node == odd, Status(cluster, node).Divergence!.StopsServing));
        Assert.Equal(HealthStatus.Unhealthy, NodeChecks.Ready(odd.Group()).Status);
        var read = cluster.Wait(odd.Group().Client.Read(KeyValues.Get("balance").Query, ReadConsistency.Stale, Limit));
        Assert.Contains("differs from the majority", Assert.IsType<ReadAnswer.Unavailable>(read).Reason);
        Assert.IsType<CommandAnswer.Refused>(
            cluster.Wait(leader.Group().Client.Order(new TransferLeadership(new NodeId(odd.Name)), Limit)));
        cluster.Crash(leader);
        Assert.NotSame(odd, cluster.WaitForLeader());           // with the vote of the odd one
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void After_a_restart_a_store_that_differed_serves_only_if_a_majority_agrees(bool isInSnapshot)
    {
        using var cluster = Start(() => new KeyValueMachine());
        var (leader, odd) = (cluster.WaitForLeader(), Follower(cluster));
        _machines[odd.Name].Apply(new CommandContext(1, 1), KeyValues.Put("balance", "9000"));
        cluster.Advance(Limit);
        if (isInSnapshot)
            cluster.Wait(odd.Group().Client.Order(TakeSnapshot.Instance, Limit));
        cluster.Crash(leader);
        cluster.Crash(odd);

        cluster.Isolate(odd);
        cluster.Restart(odd);
        Assert.Contains("differs from the majority", Assert.IsType<ReadAnswer.Unavailable>(Balance()).Reason);
        cluster.Heal();
        cluster.Advance(Limit);

        Assert.Equal(isInSnapshot, Status(cluster, odd).Divergence is { StopsServing: true });
        Assert.Equal(isInSnapshot, Balance() is ReadAnswer.Unavailable);
        Assert.NotSame(odd, cluster.WaitForLeader());

        ReadAnswer Balance() =>
            cluster.Wait(odd.Group().Client.Read(KeyValues.Get("balance").Query, ReadConsistency.Stale, Limit));
    }

    [Fact]
    public void A_store_that_differs_passes_on_the_entries_that_only_it_has()
    {
        using var cluster = Start(() => new KeyValueMachine());
        var (leader, odd) = (cluster.WaitForLeader(), Follower(cluster));
        var sound = cluster.Nodes.Single(node => node != leader && node != odd);
        cluster.Advance(Limit);
        _machines[odd.Name].Apply(new CommandContext(1, 1), KeyValues.Put("balance", "9000"));
        cluster.Advance(Limit);
        cluster.Isolate(sound);
        Assert.IsType<CommandAnswer.Committed>(
            cluster.Wait(leader.Group().Client.Execute(KeyValues.Put("last", "1"), Limit)));

        cluster.Crash(leader);
        cluster.Heal();
        cluster.Advance(Limit);

        Assert.Same(sound, cluster.WaitForLeader());
        var read = sound.Group().Client.Read(KeyValues.Get("last").Query, ReadConsistency.Linearizable, Limit);
        Assert.Equal("1", KeyValues.ValueOf(Assert.IsType<ReadAnswer.Value>(cluster.Wait(read))));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(2, false)]
    public void With_the_setting_your_machine_stops_serving_if_a_majority_has_other_results(int nodes, bool stops)
    {
        using var cluster = Start(() => new Sum(), "", nodes);
        var (leader, odd) = (cluster.WaitForLeader(), Follower(cluster));
        ((Sum)_machines[odd.Name]).Total = 100;

        Add(cluster, leader);
        cluster.Advance(Limit);

        Assert.Equal(stops, Status(cluster, odd).Divergence!.StopsServing);
        Assert.Equal(stops, cluster.Wait(odd.Group().Local.Execute(new byte[1], Limit)) is CommandAnswer.NotCommitted);
        Assert.IsType<CommandAnswer.Committed>(cluster.Wait(odd.Group().Client.Execute(new byte[1], Limit)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_reset_gives_a_node_the_state_of_the_others_and_ends_the_alarm(bool leads)
    {
        using var cluster = Start(() => new Sum());
        var odd = leads ? cluster.WaitForLeader() : Follower(cluster);
        ((Sum)_machines[odd.Name]).Total = 100;
        Add(cluster, odd);
        cluster.Advance(Limit);

        Assert.IsType<CommandAnswer.Committed>(Reset(cluster, odd, odd));
        cluster.Advance(Limit);

        Assert.All(_machines.Values, machine => Assert.Equal(1, ((Sum)machine).Total));
        Assert.All(cluster.Nodes, node => Assert.Equal(HealthStatus.Healthy, NodeChecks.Ready(node.Group()).Status));
    }

    [Fact]
    public void A_reset_is_refused_by_another_node_and_if_the_source_of_the_state_is_not_known()
    {
        using var cluster = Start(() => new Sum());
        var (leader, follower) = (cluster.WaitForLeader(), Follower(cluster));

        Assert.IsType<CommandAnswer.Refused>(Reset(cluster, leader, leader));
        Assert.IsType<CommandAnswer.Refused>(Reset(cluster, follower, leader));
        cluster.Isolate(follower);
        cluster.Advance(Limit);
        Assert.IsType<CommandAnswer.NotCommitted>(Reset(cluster, follower, follower));
    }

    [Fact]
    public void The_alarm_ends_with_an_upgrade_that_changes_the_results()
    {
        using var cluster = Start(() => new Sum());
        foreach (var node in cluster.Nodes)
        {
            Add(cluster, cluster.WaitForLeader());
            cluster.Wait(node.Group().Client.Order(TakeSnapshot.Instance, Limit));
            cluster.Crash(node);
            cluster.Restart(node, upgraded => upgraded.Start("sum", () => new Sum { Unit = " EUR" }));
            cluster.Advance(Limit);
            Add(cluster, cluster.WaitForLeader());
            cluster.Advance(Limit);

            Assert.All(cluster.Nodes, one =>
                Assert.Equal(node == cluster.Nodes[^1], Status(cluster, one).Divergence is null));
        }
    }

    private static TestNode Follower(RaftTestCluster cluster)
    {
        var leader = cluster.WaitForLeader();
        return cluster.Nodes.First(node => node != leader);
    }

    private static CommandAnswer Reset(RaftTestCluster cluster, TestNode asked, TestNode named) =>
        cluster.Wait(asked.Group().Client.Order(new ResetState(new NodeId(named.Name)), Limit));

    private static NodeStatus Status(RaftTestCluster cluster, TestNode node) =>
        cluster.Wait(node.Group().Client.Status(Limit));

    private static void Add(RaftTestCluster cluster, TestNode node) =>
        Assert.IsType<CommandAnswer.Committed>(cluster.Wait(node.Group().Client.Execute(new byte[1], Limit)));

    private RaftTestCluster Start(Func<IStateMachine> machine, string hocon = "", int nodes = 3) =>
        new(node => node.Start("sum", () => _machines[node.Name] = machine()), nodes, hocon: hocon);

    private class Sum : IStateMachine
    {
        public long Total { get; set; }

        public string Unit { get; init; } = "";

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
            System.Text.Encoding.UTF8.GetBytes($"{++Total}{Unit}");

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => BitConverter.GetBytes(Total);

        public IMachineImage Capture() => new Image(Total);

        public void Restore(Stream image)
        {
            var bytes = new byte[sizeof(long)];
            image.ReadExactly(bytes);
            Total = BitConverter.ToInt64(bytes);
        }
    }

    private sealed class HashedSum : Sum, IHashedState
    {
        public long Hidden { get; set; }

        public ulong StateHash => (ulong)(Total + (Hidden << 32));
    }

    private sealed class Image(long total) : IMachineImage
    {
        public void WriteTo(Stream target) => target.Write(BitConverter.GetBytes(total));
    }
}
