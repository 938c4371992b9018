using Raft.Actors.Machines;

namespace Warehouse;

// The rows of the two tables.
public enum Stage { Reserved, Shipped, Expired }
public sealed record Product([RaftIndex] long Free, long Reserved);
public sealed record Order(string Sku, int Amount, Stage Stage);

// The commands. A caller can safely repeat one with the same [RaftOnce] value, and gets the first reply again.
[RaftType("add-stock")]
public sealed record AddStock([RaftOnce] string Delivery, string Sku, int Amount) : IRaftCommand<long>;

[RaftType("reserve")]
public sealed record Reserve([RaftOnce] string Order, string Sku, int Amount) : IRaftCommand<long>;

[RaftType("ship")] public sealed record Ship([RaftOnce] string Order) : IRaftCommand<long>;
[RaftType("expire")] public sealed record Expire(string Order) : IRaftCommand;

// The queries.
[RaftType("stock-of")] public sealed record StockOf(string Sku) : IRaftQuery<Product>;
[RaftType("sold-out")] public sealed record ListSoldOut(string? Next) : IRaftQuery<RaftPage<string>>;
[RaftType("is-balanced")] public sealed record IsBalanced : IRaftQuery<bool>;

[RaftType("list-products")]
public sealed record ListProducts(string? Next) : IRaftQuery<RaftPage<RaftItem<string, Product>>>;

// An effect is a call to another service, which the leader makes after the commit.
[RaftType("pick-up")] public sealed record PickUp(string Order) : IRaftEffect;

/// <summary>
/// The stock of a shop. The reply to a command is the number of free items of the product. Each command is a
/// transaction: if its handler throws, nothing changes.
/// </summary>
public sealed class Inventory : RaftTableMachine
{
    private const int PageSize = 50;

    private readonly RaftTable<string, Product> _products;
    private readonly RaftTable<string, Order> _orders;

    public Inventory(ICarrier carrier)
    {
        _products = Table<string, Product>("products");
        _orders = Table<string, Order>("orders");

        Command((AddStock add) => Add(add.Sku, free: Positive(add.Amount)));
        Command((Reserve reserve) =>
        {
            if (_orders.ContainsKey(reserve.Order))
                throw new CommandFailedException($"the order {reserve.Order} exists already");
            _orders.Set(reserve.Order, new(reserve.Sku, Positive(reserve.Amount), Stage.Reserved));
            StartTimer(reserve.Order, TimeSpan.FromMinutes(1), new Expire(reserve.Order));
            return Add(reserve.Sku, free: -reserve.Amount, reserved: reserve.Amount);
        });
        Command((Ship ship) =>
        {
            var order = Close(ship.Order, Stage.Shipped);
            CancelTimer(ship.Order);
            Emit(new PickUp(ship.Order));
            return Add(order.Sku, reserved: -order.Amount);
        });
        Command((Expire expire) =>
        {
            var order = Close(expire.Order, Stage.Expired);
            Add(order.Sku, free: order.Amount, reserved: -order.Amount);
        });

        Query((StockOf query) => ProductOf(query.Sku));
        Query((ListProducts query) => _products.Seek().Page(PageSize, query.Next));
        Query((ListSoldOut query) =>
            _products.Seek(product => product.Free).At(0).Page(PageSize, query.Next).Select(item => item.Key));
        // The specs check this invariant. It reads all rows, so it must not hold up the commands.
        Query(
            (IsBalanced _) => _products.Seek().Sum(product => product.Value.Reserved)
                == _orders.Seek().Sum(order => order.Value.Stage == Stage.Reserved ? order.Value.Amount : 0L),
            inBackground: true);

        Effect((PickUp parcel, RaftEffectRun run) => carrier.Book(run.Id, parcel.Order, run.Cancel));
    }

    private static int Positive(int amount) =>
        amount > 0 ? amount : throw new CommandFailedException("the amount is not positive");

    private Product ProductOf(string sku) => _products.GetValueOrDefault(sku) ?? new(0, 0);

    private long Add(string sku, long free = 0, long reserved = 0)
    {
        var before = ProductOf(sku);
        var after = before with { Free = checked(before.Free + free), Reserved = checked(before.Reserved + reserved) };
        if (after.Free < 0)
            throw new CommandFailedException($"not enough {sku}");
        _products.Set(sku, after);
        return after.Free;
    }

    private Order Close(string id, Stage stage)
    {
        if (_orders.GetValueOrDefault(id) is not { Stage: Stage.Reserved } order)
            throw new CommandFailedException($"the order {id} is not reserved");
        _orders.Set(id, order with { Stage = stage });
        return order;
    }
}
