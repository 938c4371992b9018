using Raft.Actors.Machines;

// Inventory.cs as it was released first. The specs upgrade a cluster from it to version 2.
namespace Warehouse.Version1;

[RaftType("add-stock")] public sealed record AddStock(string Delivery, string Sku, int Amount) : IRaftCommand<long>;
[RaftType("reserve")] public sealed record Reserve(string Order, string Sku, int Amount) : IRaftCommand<long>;
[RaftType("ship")] public sealed record Ship(string Order) : IRaftCommand<long>;
[RaftType("expire")] public sealed record Expire(string Order) : IRaftCommand;
[RaftType("stock-of")] public sealed record StockOf(string Sku) : IRaftQuery<long>;
[RaftType("pick-up")] public sealed record PickUp(string Order) : IRaftEffect;

public sealed record Reservation(string Sku, int Amount);
public sealed record Stock(RaftMap<string, long> Free, RaftMap<string, Reservation> Orders);

/// <summary>The stock of a shop. Each reply is the number of free items of the product.</summary>
public sealed class Inventory : RaftMachine<Stock>
{
    public Inventory(ICarrier carrier) : base(new([], []))
    {
        Command((AddStock add) => Add(add.Sku, Positive(add.Amount)));
        Command((Reserve reserve) =>
        {
            if (State.Orders.ContainsKey(reserve.Order))
                throw new CommandFailedException($"{reserve.Order} is reserved already");
            State = State with { Orders = State.Orders.SetItem(reserve.Order, new(reserve.Sku, reserve.Amount)) };
            StartTimer(reserve.Order, TimeSpan.FromMinutes(1), new Expire(reserve.Order));
            return Add(reserve.Sku, -Positive(reserve.Amount));     // if this throws, nothing has changed
        });
        Command((Ship ship) =>
        {
            var shipped = Remove(ship.Order);
            CancelTimer(ship.Order);
            Emit(new PickUp(ship.Order));
            return State.Free[shipped.Sku];
        });
        Command((Expire expire) =>
        {
            var (sku, amount) = Remove(expire.Order);
            Add(sku, amount);
        });
        Query((StockOf query) => State.Free.GetValueOrDefault(query.Sku));
        Effect((PickUp parcel, RaftEffectRun run) => carrier.Book(run.Id, parcel.Order, run.Cancel));
    }

    private static long Positive(int number) =>
        number > 0 ? number : throw new CommandFailedException("a number is not positive");

    private long Add(string sku, long amount)
    {
        var free = checked(State.Free.GetValueOrDefault(sku) + amount);
        State = State with { Free = State.Free.SetItem(sku, free) };
        return free >= 0 ? free : throw new CommandFailedException($"not enough {sku}");
    }

    private Reservation Remove(string order)
    {
        var held = State.Orders.GetValueOrDefault(order) ?? throw new CommandFailedException($"no order {order}");
        State = State with { Orders = State.Orders.Remove(order) };
        return held;
    }
}
