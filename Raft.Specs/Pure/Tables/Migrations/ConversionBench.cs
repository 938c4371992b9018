using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>Ten orders, and a release that migrates them with <c>back</c>.</summary>
public abstract class ConversionBench : TableBench
{
    protected ConversionBench() => Load(Deploy<OrderV1>(), 10, key => new($"c{key % 3}", key * 150, $"note {key}"));

    private protected static Order Convert(OrderV1 old) => new(old.Customer, old.Cents / 100m);

    private protected static OrderV1 Back(Order order) => new(order.Customer, (int)(order.Amount * 100), "");

    private protected RaftTable<int, Order> DeployNew(
        Func<OrderV1, Order>? convert = null, Action<OpenTables>? more = null, string[]? discards = null) =>
        Deploy<Order>((release, orders) =>
        {
            release.Migrates(orders, convert ?? Convert, Back, discards: discards ?? ["items.Note"]);
            more?.Invoke(release);
        });

    private protected sealed record OrderV1([RaftIndex] string Customer, int Cents, string Note);

    private protected sealed record Order([RaftIndex] string Customer, [RaftIndex] decimal Amount);
}
