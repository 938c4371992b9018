using Akka.TestKit.Xunit2;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Testing;

namespace Warehouse.Specs;

public sealed class InventorySpecs : TestKit
{
    private readonly FlakyCarrier _carrier = new();

    // Fails for an edit that would misread the stored data. To accept a sound one: RAFT_SCHEMA=accept dotnet test
    [Fact]
    public void The_code_fits_what_earlier_releases_have_stored() =>
        RaftCatalog.VerifySchema("inventory.schema", () => new Inventory(_carrier));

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
    public void A_repeated_command_changes_nothing_and_gets_its_first_reply()
    {
        using var cluster = new RaftTestCluster(Start);
        var delivery = new AddStock("delivery-1", "tea", 5);
        var order = new Reserve("order-1", "tea", 2);
        var shipment = new Ship("order-1");
        IRaftCommand<long>[] commands = [delivery, delivery, order, order, shipment, shipment, order, delivery];

        var replies = commands.Select(command => Send(cluster, command)).ToList();
        cluster.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal([5, 5, 3, 3, 3, 3, 3, 5], replies);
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
    public void An_actor_reserves_the_last_items_and_another_node_lists_the_product_as_sold_out()
    {
        using var cluster = new RaftTestCluster(Start);
        var inventory = cluster.Nodes[2].Group().Client.For<Inventory>();

        Send(cluster, new AddStock("delivery-1", "tea", 2));
        Send(cluster, new AddStock("delivery-2", "milk", 2));
        cluster.Nodes[1].Group().Node.Tell(new Reserve("order-1", "tea", 2), TestActor);
        cluster.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(0, ExpectMsg<TypedAnswer<long>>().Value);
        Assert.Equal(["tea"], cluster.Wait(inventory.Read(new ListSoldOut(null))).Items);
    }

    [Fact]
    public void All_replicas_agree_after_every_fault() => RaftSimulation.Run(
        () => new Inventory(_carrier), AnyCommand, _ => new StockOf("tea"), invariant: new IsBalanced(), seeds: 10);

    private static IAnyRaftCommand AnyCommand(Random random) => random.Next(4) switch
    {
        0 => new AddStock(AnyId(random), "tea", random.Next(9)),
        1 => new Reserve($"order-{random.Next(20)}", "tea", random.Next(9)),
        2 => new Ship($"order-{random.Next(20)}"),
        _ => new Expire($"order-{random.Next(20)}"),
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
