using Raft.Actors.Machines;

namespace Warehouse;

#if (!FirstVersion)
// Version 2 has added PackSize. Version 3 has changed the reply of StockOf, and recognizes repeated commands.
#endif
[RaftType("add-stock")]
public sealed record AddStock(string Delivery, string Sku, int Amount, [Since(2)] int PackSize = 1)
    : IRaftCommand<long>;

[RaftType("reserve")] public sealed record Reserve(string Order, string Sku, int Amount) : IRaftCommand<long>;
[RaftType("ship")] public sealed record Ship(string Order) : IRaftCommand<long>;
[RaftType("expire")] public sealed record Expire(string Order) : IRaftCommand;
[RaftType("forget", Version = 3)] public sealed record Forget(string Receipt) : IRaftCommand;
[RaftType("stock-of", Version = 3)] public sealed record StockOf(string Sku) : IRaftQuery<Product>;
[RaftType("pick-up")] public sealed record PickUp(string Order) : IRaftEffect;

[RaftType("list-products", Version = 3)]
public sealed record ListProducts(string? Next) : IRaftQuery<RaftPage<RaftItem<string, Product>>>;

public sealed record Receipt(string Sku, long Amount);
public sealed record Reservation(string Sku, int Amount);
public readonly record struct Product(long Free, long Reserved);
public sealed record Stock(
    RaftMap<string, Product> Products, RaftMap<string, Reservation> Orders, RaftMap<string, Receipt> Receipts);

/// <summary>
/// The stock of a shop. The reply to a command is the number of free items of the product. A caller that gets no reply
/// sends its request again, so each delivery and shipment leaves a receipt, by which a repetition is recognized.
/// </summary>
public sealed class Inventory : RaftMachine<Stock>
{
    private const int LongestName = 64, PageSize = 50;

    /// <summary>It must be longer than any caller goes on retrying.</summary>
    private static readonly TimeSpan KeepReceipts = TimeSpan.FromHours(1);

    public Inventory(ICarrier carrier) : base(new([], [], []))
    {
#if (!FirstVersion)
        Succeeds(version: 3, new Version2.Inventory(carrier), Convert)
            .Convert((Version2.StockOf old) => new StockOf(old.Sku), (Product product) => product.Free)
            .ActivateAutomatically(after: TimeSpan.FromMinutes(10));

#endif
        Command((AddStock add) =>
        {
            var name = $"delivery/{Name(add.Delivery)}";
            var receipt = new Receipt(Short(add.Sku), Positive(add.Amount) * Positive(add.PackSize));
            if (State.Receipts.TryGetValue(name, out var first))
                return Repeat(first, receipt);
            Keep(name, receipt);
            return Add(add.Sku, free: receipt.Amount);
        });
        Command((Reserve reserve) =>
        {
            var first = State.Orders.TryGetValue(Name(reserve.Order), out var held)
                ? new Receipt(held.Sku, held.Amount)
                : State.Receipts.GetValueOrDefault(ShipmentOf(reserve.Order));
            if (first is not null)
                return Repeat(first, new(reserve.Sku, reserve.Amount));
            State = State with { Orders = State.Orders.SetItem(reserve.Order, new(reserve.Sku, reserve.Amount)) };
            StartTimer(reserve.Order, TimeSpan.FromMinutes(1), new Expire(reserve.Order));
            var amount = Positive(reserve.Amount);                  // if this throws, nothing has changed
            return Add(reserve.Sku, free: -amount, reserved: amount);
        });
        Command((Ship ship) =>
        {
            if (State.Receipts.TryGetValue(ShipmentOf(ship.Order), out var first))
                return State.Products[first.Sku].Free;
            var shipped = Remove(ship.Order);
            Keep(ShipmentOf(ship.Order), new(shipped.Sku, shipped.Amount));
            CancelTimer(ship.Order);
            Emit(new PickUp(ship.Order));
            return Add(shipped.Sku, reserved: -shipped.Amount);
        });
        Command((Expire expire) =>
        {
            var (sku, amount) = Remove(expire.Order);
            Add(sku, free: amount, reserved: -amount);
        });
        Command((Forget forget) => { State = State with { Receipts = State.Receipts.Remove(forget.Receipt) }; });
        Query((StockOf query) => State.Products.GetValueOrDefault(query.Sku));
        Query((ListProducts query) => State.Products.Seek().Page(PageSize, query.Next));
        Effect((PickUp parcel, RaftEffectRun run) => carrier.Book(run.Id, parcel.Order, run.Cancel));
    }

    // With a size, the leader refuses growth at raft:maxStateSize. An item with two long names takes about 400 bytes.
    protected override long? EstimatedBytes =>
        400L * (State.Products.Count + State.Orders.Count + State.Receipts.Count);

    protected override bool MayGrow(IAnyRaftCommand command) => command is not (Ship or Expire or Forget);

#if (!FirstVersion)
    // Version 2 had only the free items of a product. The reserved ones follow from its orders.
    private static Stock Convert(Version2.Stock old)
    {
        var reserved = old.Orders.Values.ToLookup(order => order.Sku, order => (long)order.Amount);
        return new(
            [.. old.Free.Select(one => KeyValuePair.Create(one.Key, new Product(one.Value, reserved[one.Key].Sum())))],
            [.. old.Orders.Select(one =>
                KeyValuePair.Create(one.Key, new Reservation(one.Value.Sku, one.Value.Amount)))],
            Receipts: []);
    }

#endif
    private static long Positive(int number) =>
        number > 0 ? number : throw new CommandFailedException("a number is not positive");

    // Only the names of receipts have a slash, so their timers cannot replace that of an order.
    private static string Name(string text) => !Short(text).Contains('/')
        ? text
        : throw new CommandFailedException("the name of a delivery or an order has a slash");

    private static string Short(string text) => text is { Length: > 0 and <= LongestName }
        ? text
        : throw new CommandFailedException("a name is empty or too long");

    private static string ShipmentOf(string order) => $"shipment/{order}";

    private void Keep(string name, Receipt receipt)
    {
        State = State with { Receipts = State.Receipts.SetItem(name, receipt) };
        StartTimer(name, KeepReceipts, new Forget(name));
    }

    private long Repeat(Receipt first, Receipt again) => first == again
        ? State.Products[first.Sku].Free
        : throw new CommandFailedException("this id has been used for another product or amount");

    private long Add(string sku, long free = 0, long reserved = 0)
    {
        var before = State.Products.GetValueOrDefault(sku);
        var after = new Product(checked(before.Free + free), checked(before.Reserved + reserved));
        State = State with { Products = State.Products.SetItem(sku, after) };
        return after.Free >= 0 ? after.Free : throw new CommandFailedException($"not enough {sku}");
    }

    private Reservation Remove(string order)
    {
        var held = State.Orders.GetValueOrDefault(order) ?? throw new CommandFailedException($"no order {order}");
        State = State with { Orders = State.Orders.Remove(order) };
        return held;
    }
}
