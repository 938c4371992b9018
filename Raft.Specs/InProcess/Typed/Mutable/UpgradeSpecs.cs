using Akka.TestKit.Xunit2;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>Rolling upgrades of a typed machine.</summary>
public sealed class UpgradeSpecs : TestKit
{
    [Fact]
    public void A_new_cluster_accepts_commands_before_its_last_node_has_ever_started()
    {
        using var cluster = new RaftTestCluster(StartFirst);
        cluster.Crash(cluster.Nodes[2]);

        Assert.Equal(4, cluster.Add(cluster.Nodes[0], new First(4)).Value);
    }

    [Fact]
    public void A_new_member_is_refused_until_all_nodes_know_it()
    {
        using var cluster = new RaftTestCluster(StartFirst);
        var (upgraded, last) = (cluster.Nodes[0], cluster.Nodes[2]);
        cluster.Add(last, new First(4));
        cluster.Restart(upgraded, StartSecond);
        cluster.Restart(cluster.Nodes[1], StartSecond);

        foreach (var leader in (TestNode[])[last, upgraded])
        {
            cluster.Lead(leader);
            Assert.True(cluster.Add(upgraded, new Second(1)).IsCommitted);
            var refused = Assert.IsType<CommandAnswer.NeedsUpgrade>(cluster.Add(upgraded, new Second(1, 12)).Outcome);
            Assert.Equal([new NodeId(last.Name)], refused.Nodes);
        }

        cluster.Restart(last, StartSecond);
        cluster.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(18, cluster.Add(upgraded, new Second(1, 12)).Value);
        Assert.All(cluster.Nodes, node => Assert.Equal(18, cluster.SumAt<Second>(node)));
    }

    [Fact]
    public void A_node_that_cannot_read_its_log_stops_and_does_not_advise_to_skip_the_entry()
    {
        using var cluster = new RaftTestCluster(StartFirst, nodes: 1);
        var node = cluster.Nodes[0];
        cluster.Add(node, new First(4));

        cluster.Restart(node, one => one.Start("sum", () => new Sum<Renamed>(deposit => deposit.Cents)));

        var reason = Assert.ThrowsAny<Exception>(() => cluster.Wait(node.Group().Stopped)).Message;
        Assert.Matches("'Amount'.*start a version that can read it", reason);
        Assert.DoesNotContain("skip", reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cluster_moves_from_the_JSON_of_Akka_when_its_last_node_is_upgraded()
    {
        using var cluster = new RaftTestCluster(
            node => node.Start("sum", () => new OnlyAkka(new Sum<Moving>(one => one.Amount, node.System))));
        foreach (var node in cluster.Nodes)
        {
            cluster.Restart(node, one => one.Start("sum", () => new Sum<Moving>(add => add.Amount, one.System)));
            Assert.True(cluster.Add(node, new Moving(1)).IsCommitted);
            Assert.True(cluster.Add(cluster.Lead(node), new Moving(1)).IsCommitted);
            cluster.Snapshot(node);
        }

        // After a snapshot in the new format, a node needs Akka's serialization no more.
        foreach (var node in cluster.Nodes)
        {
            Assert.Equal(6, cluster.SumAt<Moving>(node));
            cluster.Snapshot(node);
            cluster.Restart(node, one => one.Start("sum", () => new Sum<Moving>(add => add.Amount)));
            Assert.Equal(6, cluster.SumAt<Moving>(node));
        }
    }

    [Fact]
    public void A_machine_with_an_actor_system_must_say_which_commands_Akka_has_stored() => Assert.Contains(
        "FromAkka = true", Assert.Throws<InvalidOperationException>(() => new Sum<First>(_ => 0, Sys)).Message);

    [Fact]
    public void The_simulation_accepts_a_marked_member() =>
        Upgrade(() => new Sum<Second>(one => one.Amount * one.Times), random => new Second(1, random.Next(1, 3)));

    [Fact]
    public void The_simulation_finds_a_member_without_its_mark() => Assert.Matches(
        "old version stops.*'Times'", Fault(() => Upgrade(() => new Sum<Unmarked>(one => one.Amount), _ => new(1))));

    [Fact]
    public void The_simulation_finds_an_old_command_with_a_new_meaning() => Assert.Contains(
        "A stored command must do the same for ever",
        Fault(() => Upgrade(() => new Sum<Second>(one => one.Amount * 2), _ => new Second(1))));

    private static string Fault(Action run) => Assert.Throws<RaftSimulationException>(run).Message;

    private static void Upgrade<T>(Func<Sum<T>> next, Func<Random, T> command)
        where T : notnull =>
        RaftSimulation.Upgrade(() => new Sum<First>(one => one.Amount), _ => new First(1), next, command, seeds: 1);

    private static void StartFirst(TestNode node) => node.Start("sum", () => new Sum<First>(one => one.Amount));

    private static void StartSecond(TestNode node) =>
        node.Start("sum", () => new Sum<Second>(one => one.Amount * one.Times));

    [RaftType("deposit")]
    private sealed record First(long Amount);

    [RaftType("deposit")]
    private sealed record Second(long Amount, [Since(2)] long Times = 1);

    [RaftType("deposit")]
    private sealed record Unmarked(long Amount, long Times = 1);

    [RaftType("deposit")]
    private sealed record Renamed(long Cents);

    [RaftType("deposit", FromAkka = true)]
    private sealed record Moving(long Amount);

    /// <summary>The version before the move. Akka's JSON has the name of a class, so both have the same one.</summary>
    private sealed class OnlyAkka(IStateMachine machine) : IStateMachine
    {
        public int LevelOf(ReadOnlyMemory<byte> command) => machine.LevelOf(command) > 0 ? int.MaxValue : 0;

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
            LevelOf(command) == 0 ? machine.Apply(context, command) : throw new InvalidDataException("it is JSON");

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => machine.Query(query);

        public IMachineImage Capture() => machine.Capture();

        public void Restore(Stream image) => machine.Restore(image);
    }
}
