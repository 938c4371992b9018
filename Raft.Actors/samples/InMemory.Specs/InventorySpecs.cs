using Akka.TestKit.Xunit2;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Testing;

namespace Warehouse.Specs;

public sealed class InventorySpecs : TestKit
{
    private readonly FlakyCarrier _carrier = new();

    [Fact]
    public void A_reservation_expires_also_if_the_leader_crashes()
    {
        using var cluster = new RaftTestCluster(Start);
        Send(cluster, new AddStock("delivery-1", "tea", 5));
        Assert.Equal(3, Send(cluster, new Reserve("order-1", "tea", 2)));

        cluster.Crash(cluster.WaitForLeader());
        cluster.Advance(TimeSpan.FromSeconds(70));

        Assert.Equal(6, Send(cluster, new AddStock("delivery-2", "tea", 1)));
    }

    [Fact]
    public void A_repeated_command_changes_nothing_also_after_the_shipment()
    {
        using var cluster = new RaftTestCluster(Start);
        var delivery = new AddStock("delivery-1", "tea", 5);
        var order = new Reserve("order-1", "tea", 2);
        var shipment = new Ship("order-1");
        IRaftCommand<long>[] commands = [delivery, delivery, order, order, shipment, shipment, order, delivery];

        var replies = commands.Select(command => Send(cluster, command)).ToList();
        cluster.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal([5, 5, 3, 3, 3, 3, 3, 3], replies);
        Assert.Single(_carrier.Ids.Distinct());
        Assert.Throws<CommandFailedException>(() => Send(cluster, delivery with { Amount = 6 }));
        Assert.Throws<CommandFailedException>(() => Send(cluster, order with { Amount = 1 }));
    }

    [Fact]
    public void A_booking_that_fails_is_tried_again_with_the_same_id()
    {
        using var cluster = new RaftTestCluster(Start);
        Send(cluster, new AddStock("delivery-1", "tea", 5));
        Send(cluster, new Reserve("order-1", "tea", 2));

        Send(cluster, new Ship("order-1"));
        cluster.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal([_carrier.Ids[0], _carrier.Ids[0]], _carrier.Ids);
    }

    [Fact]
    public void Each_node_hears_that_a_product_is_sold_out()
    {
        using var cluster = new RaftTestCluster(Start);
        using var watcher = new StockWatcher(cluster.Nodes[2].Group().Client.For<Inventory>());
        _ = cluster.Start(() => watcher.Follow(CancellationToken.None));

        Send(cluster, new AddStock("delivery-1", "tea", 1, PackSize: 2));
        cluster.Nodes[1].Group().Node.Tell(new Reserve("order-1", "tea", 2), TestActor);
        cluster.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(0, ExpectMsg<TypedAnswer<long>>().Value);
        Assert.Equal(["tea"], watcher.SoldOut);
    }

    [Fact]
    public void All_replicas_agree_after_every_fault() => RaftSimulation.Run(
        () => new Inventory(_carrier), AnyCommand, _ => new StockOf("tea"),
        state => Assert.Equal(
            state.Orders.Values.Sum(order => order.Amount), state.Products.GetValueOrDefault("tea").Reserved),
        seeds: 10);

#if (!FirstVersion)
    [Fact]
    public void A_cluster_of_version_1_can_be_upgraded() => RaftSimulation.Upgrade(
        () => new Version1.Inventory(_carrier), random => new Version1.AddStock(AnyId(random), "tea", random.Next(9)),
        () => new Version2.Inventory(_carrier), AnyCommandOfVersion2, seeds: 2);

    [Fact]
    public void Version_3_succeeds_version_2() => RaftSimulation.Upgrade(
        () => new Version2.Inventory(_carrier), AnyCommandOfVersion2,
        () => new Inventory(_carrier), AnyCommand, seeds: 2);

    [Fact]
    public void The_activation_counts_the_reserved_items()
    {
        using var cluster = new RaftTestCluster(
            node => node.Start("test", () => new Version2.Inventory(_carrier)));
        Send(cluster, new Version2.AddStock("delivery-1", "tea", 5));
        Send(cluster, new Version2.Reserve("order-1", "tea", 2));
        foreach (var node in cluster.Nodes)
            cluster.Restart(node, Start);
        var inventory = cluster.WaitForLeader().Group().Client.For<Inventory>();

        cluster.Wait(inventory.Activate(3));

        Assert.Equal(new Product(Free: 3, Reserved: 2), cluster.Wait(inventory.Read(new StockOf("tea"))));
        cluster.Advance(TimeSpan.FromSeconds(70));
        Assert.Equal(new Product(Free: 5, Reserved: 0), cluster.Wait(inventory.Read(new StockOf("tea"))));
    }

    private static IAnyRaftCommand AnyCommandOfVersion2(Random random) => random.Next(3) switch
    {
        0 => new Version2.AddStock(AnyId(random), "tea", random.Next(9), random.Next(1, 3)),
        1 => new Version2.Reserve($"order-{random.Next(5)}", "tea", random.Next(9)),
        _ => new Version2.Ship($"order-{random.Next(5)}"),
    };

#endif
    private static IAnyRaftCommand AnyCommand(Random random) => random.Next(5) switch
    {
        0 => new AddStock(AnyId(random), "tea", random.Next(9), random.Next(1, 3)),
        1 => new Reserve($"order-{random.Next(5)}", "tea", random.Next(9)),
        2 => new Ship($"order-{random.Next(5)}"),
        3 => new Forget($"shipment/order-{random.Next(5)}"),
        _ => new Expire($"order-{random.Next(5)}"),
    };

    private static string AnyId(Random random) => $"delivery-{random.Next(100)}";

    private static long Send(RaftTestCluster cluster, IRaftCommand<long> command) =>
        cluster.Wait(cluster.WaitForLeader().Group().Client.For<Inventory>().Send(command));

    // What Program.cs starts in each process.
    private void Start(TestNode node) => node.Start("test", () => new Inventory(_carrier));

    private sealed class FlakyCarrier : ICarrier
    {
        public List<string> Ids { get; } = [];

        public Task Book(string id, string order, CancellationToken cancel)
        {
            Ids.Add(id);
            return Ids.Count > 1 ? Task.CompletedTask : throw new IOException("the carrier does not respond");
        }
    }
}
