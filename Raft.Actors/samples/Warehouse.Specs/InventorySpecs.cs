using Akka.Actor;
using Akka.TestKit.Xunit2;
using Raft.Actors.Client;
using Raft.Testing;

namespace Warehouse.Specs;

public sealed class InventorySpecs : TestKit
{
    [Fact]
    public void A_reservation_expires_also_if_the_leader_crashes()
    {
        using var cluster = new RaftTestCluster(Start);
        var first = cluster.WaitForLeader();
        Ask(cluster, first, new AddStock("tea", 5));
        Assert.Equal(3, Ask(cluster, first, new Reserve("order-1", "tea", 2)).Value!.Value);

        cluster.Crash(first);
        cluster.Advance(TimeSpan.FromSeconds(70));

        Assert.Equal(6, Ask(cluster, cluster.WaitForLeader(), new AddStock("tea", 1)).Value!.Value);
    }

    [Fact]
    public void Each_node_hears_that_a_product_is_sold_out()
    {
        using var cluster = new RaftTestCluster(Start);
        cluster.Nodes[2].System.EventStream.Subscribe(TestActor, typeof(SoldOut));

        Ask(cluster, cluster.Nodes[0], new AddStock("tea", 1, PackSize: 2));
        Ask(cluster, cluster.Nodes[1], new Reserve("order-1", "tea", 2));
        cluster.Advance(TimeSpan.FromSeconds(1));

        ExpectMsg(new SoldOut("tea"));
    }

    [Fact]
    public void All_replicas_agree_after_every_fault() => RaftSimulation.Run(
        () => new Inventory(), AnyCommand, _ => new StockOf("tea"),
        state => Assert.All(state.Free.Values, free => Assert.True(free >= 0)), seeds: 10);

    [Fact]
    public void A_cluster_of_version_1_can_be_upgraded() => RaftSimulation.Upgrade(
        () => new Version1.Inventory(), random => new Version1.AddStock("tea", random.Next(9)),
        () => new Inventory(), AnyCommand, seeds: 2);

    private static Command AnyCommand(Random random) => random.Next(4) switch
    {
        0 => new AddStock("tea", random.Next(9), random.Next(1, 3)),
        1 => new Reserve($"order-{random.Next(5)}", "tea", random.Next(9)),
        2 => new Ship($"order-{random.Next(5)}"),
        _ => new ExpireReservations(),
    };

    // What Program.cs starts in each process.
    private static void Start(TestNode node)
    {
        var group = node.Start("inventory", () => new Inventory());
        node.System.ActorOf(Props.Create<StockWatcher>(group.Node));
        _ = Sweeper.Run(group, CancellationToken.None);
    }

    private static TypedAnswer<Count> Ask(RaftTestCluster cluster, TestNode node, Command command) =>
        cluster.Wait(node.Group().Node.Ask<TypedAnswer<Count>>(command));
}
