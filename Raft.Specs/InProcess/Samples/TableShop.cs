using Raft.Actors.Machines;

namespace TableShop;

public enum Stage { Open, Paid }

[RaftIndex(nameof(Stage), nameof(Due))]
public sealed record Order([RaftIndex] string Customer, decimal Net, DateOnly Due, Stage Stage = Stage.Open);

[RaftType("place")]
public sealed record Place([RaftOnce] string Request, string Customer, decimal Net) : IRaftCommand<Guid>;

[RaftType("pay")]
public sealed record Pay(Guid Order) : IRaftCommand;

[RaftType("overdue")]
public sealed record Overdue(DateOnly Today, string? Next = null) : IRaftQuery<RaftPage<Guid>>;

public sealed class Orders : RaftTableMachine
{
    public Orders()
    {
        var orders = Table<Guid, Order>("orders");

        Command((Place place) =>
        {
            var id = Guid.CreateVersion7();
            orders.Set(id, new(place.Customer, place.Net, DateOnly.FromDateTime(DateTime.UtcNow).AddDays(14)));
            return id;
        });
        Command((Pay pay) =>
        {
            var order = orders.GetValueOrDefault(pay.Order) ?? throw new CommandFailedException("no such order");
            orders.Set(pay.Order, order with { Stage = Stage.Paid });
        });
        Query((Overdue query) => orders.Seek(order => order.Stage, order => order.Due)
            .Under(Stage.Open).Before(query.Today).Page(50, query.Next).Select(item => item.Key));
    }
}

public sealed class NextOrders : RaftTableMachine
{
    public NextOrders()
    {
        Table<Guid, Order>("orders");
        Drop(2, "orders.Net", meanwhile: 0m);
        Command((Place _) => Guid.Empty);
    }

    public sealed record Order(
        [RaftRenamed("Customer")] string Buyer, DateOnly Due, Stage Stage = Stage.Open, DateOnly? LastDay = null);
}
