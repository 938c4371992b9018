using Raft.Actors.Machines;

namespace Warehouse;

#if (!FirstVersion)
// Version 2 has added PackSize, and version 3 has changed the reply of StockOf.
#endif
[RaftType("add-stock")]
public sealed record AddStock(string Sku, int Amount, [Since(2)] int PackSize = 1) : IRaftCommand<long>;

[RaftType("reserve")] public sealed record Reserve(string Order, string Sku, int Amount) : IRaftCommand<long>;
[RaftType("ship")] public sealed record Ship(string Order) : IRaftCommand<long>;
[RaftType("expire")] public sealed record Expire(string Order) : IRaftCommand;
[RaftType("stock-of", Version = 3)] public sealed record StockOf(string Sku) : IRaftQuery<Product>;
[RaftType("pick-up")] public sealed record PickUp(string Order) : IRaftEffect;

public sealed record Reservation(string Sku, int Amount);
public readonly record struct Product(long Free, long Reserved);
public sealed record Stock(RaftMap<string, Product> Products, RaftMap<string, Reservation> Orders);

/// <summary>The stock of a shop. The reply to a command is the number of free items of the product.</summary>
public sealed class Inventory : RaftMachine<Stock>
{
    public Inventory(ICarrier carrier) : base(new([], []))
    {
#if (!FirstVersion)
        Succeeds(version: 3, new Version2.Inventory(carrier), Convert)
            .Convert((Version2.StockOf old) => new StockOf(old.Sku), (Product product) => product.Free)
            .ActivateAutomatically(after: TimeSpan.FromMinutes(10));

#endif
        Command((AddStock add) => Add(add.Sku, free: Positive(add.Amount) * Positive(add.PackSize)));
        Command((Reserve reserve) =>
        {
            if (State.Orders.ContainsKey(reserve.Order))
                throw new CommandFailedException($"{reserve.Order} is reserved already");
            State = State with { Orders = State.Orders.SetItem(reserve.Order, new(reserve.Sku, reserve.Amount)) };
            StartTimer(reserve.Order, TimeSpan.FromMinutes(1), new Expire(reserve.Order));
            var amount = Positive(reserve.Amount);                  // if this throws, nothing has changed
            return Add(reserve.Sku, free: -amount, reserved: amount);
        });
        Command((Ship ship) =>
        {
            var shipped = Remove(ship.Order);
            CancelTimer(ship.Order);
            Emit(new PickUp(ship.Order));
            return Add(shipped.Sku, reserved: -shipped.Amount);
        });
        Command((Expire expire) =>
        {
            var (sku, amount) = Remove(expire.Order);
            Add(sku, free: amount, reserved: -amount);
        });
        Query((StockOf query) => State.Products.GetValueOrDefault(query.Sku));
        Effect(async (PickUp parcel, RaftEffectRun run) =>
        {
            await carrier.Book(run.Id, parcel.Order, run.Cancel);
            return null;
        });
    }

#if (!FirstVersion)
    // Version 2 had only the free items of a product. The reserved ones follow from its orders.
    private static Stock Convert(Version2.Stock old)
    {
        var reserved = old.Orders.Values.ToLookup(order => order.Sku, order => (long)order.Amount);
        return new(
            [.. old.Free.Select(one => KeyValuePair.Create(one.Key, new Product(one.Value, reserved[one.Key].Sum())))],
            [.. old.Orders.Select(one =>
                KeyValuePair.Create(one.Key, new Reservation(one.Value.Sku, one.Value.Amount)))]);
    }

#endif
    private static long Positive(int number) =>
        number > 0 ? number : throw new CommandFailedException("a number is not positive");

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
