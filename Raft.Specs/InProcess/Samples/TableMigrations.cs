using Raft.Actors.Machines;

namespace TableMigrations;

public sealed record OrderV1([RaftIndex] string Customer, int Cents);

public sealed record Order([RaftIndex] string Customer, decimal Amount);

[RaftType("place")]
public sealed record Place(Guid Id, string Customer, decimal Amount) : IRaftCommand;

[RaftType("amount-of")]
public sealed record AmountOf(string Customer, Guid Id) : IRaftQuery<decimal>;

public sealed class FirstOrders : RaftTableMachine
{
    public FirstOrders()
    {
        var orders = Table<Guid, OrderV1>("orders");
        Command((Place place) => orders.Set(place.Id, new(place.Customer, (int)(place.Amount * 100))));
    }
}

public sealed class SecondOrders : RaftTableMachine
{
    public SecondOrders()
    {
        var orders = Table<Guid, Order>("orders");
        Migrate(2, orders, (OrderV1 old) => new Order(old.Customer, old.Cents / 100m),
            back: order => new OrderV1(order.Customer, (int)(order.Amount * 100)));
        Command((Place place) => orders.Set(place.Id, new(place.Customer, place.Amount)));
    }
}

public sealed class ThirdOrders : RaftTableMachine
{
    public ThirdOrders()
    {
        Succeeds(2);
        var orders = Table<(string Customer, Guid Id), Order>("orders");
        Migrate(3, Former<Guid, Order>("orders"), into: [orders],
            (id, order) => orders.Set((order.Customer, id), order));
        Command((Place place) => orders.Set((place.Customer, place.Id), new(place.Customer, place.Amount)));
        Query((AmountOf order) => orders[(order.Customer, order.Id)].Amount);
    }
}
