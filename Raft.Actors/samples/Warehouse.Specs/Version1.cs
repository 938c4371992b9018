using System.Collections.Immutable;
using Raft.Actors.Machines;

// Inventory.cs as it was released first. The specs upgrade a cluster from it.
namespace Warehouse.Version1;

public abstract record Command;

[RaftType("add-stock")]
public sealed record AddStock(string Sku, int Amount) : Command;

[RaftType("reserve")]
public sealed record Reserve(string Order, string Sku, int Amount) : Command;

[RaftType("ship")]
public sealed record Ship(string Order) : Command;

[RaftType("expire")]
public sealed record ExpireReservations : Command;

public sealed record StockOf(string Sku);

/// <summary>The free items of a product; after <see cref="ExpireReservations"/>, the expired reservations.</summary>
public sealed record Count(long Value);

public sealed record Reservation(string Sku, int Amount, long UntilMs);

public sealed record State(ImmutableDictionary<string, long> Free, ImmutableDictionary<string, Reservation> Orders);

/// <summary>The stock of a shop. A reservation that is not shipped within a minute expires.</summary>
public sealed class Inventory : TypedMachine<Command, StockOf, Count, State>
{
    private State _state = new([], []);

    // A command is checked before it changes anything. Any other exception would stop all nodes.
    protected override Count Apply(CommandContext context, Command command) => command switch
    {
        AddStock { Sku: not null, Amount: > 0 and <= 1_000_000 } add => Add(add.Sku, add.Amount),
        Reserve { Order: not null, Sku: not null, Amount: > 0 } reserve => Hold(reserve, context.ClockMs + 60_000),
        Ship { Order: not null } ship => Query(new StockOf(Remove(ship.Order).Sku)),
        ExpireReservations => Expire(context.ClockMs),
        _ => throw new CommandFailedException("the command has a missing or invalid value"),
    };

    protected override Count Query(StockOf query) => new(_state.Free.GetValueOrDefault(query.Sku));

    protected override State Capture() => _state;

    protected override void Restore(State state) => _state = state;

    private Count Add(string sku, long amount)
    {
        _state = _state with { Free = _state.Free.SetItem(sku, _state.Free.GetValueOrDefault(sku) + amount) };
        return new Count(_state.Free[sku]);
    }

    private Count Hold(Reserve reserve, long untilMs)
    {
        if (_state.Orders.ContainsKey(reserve.Order))
            throw new CommandFailedException($"{reserve.Order} is reserved already");
        if (_state.Free.GetValueOrDefault(reserve.Sku) < reserve.Amount)
            throw new CommandFailedException($"not enough {reserve.Sku}");
        _state = _state with { Orders = _state.Orders.Add(reserve.Order, new(reserve.Sku, reserve.Amount, untilMs)) };
        return Add(reserve.Sku, -reserve.Amount);
    }

    private Reservation Remove(string order)
    {
        var held = _state.Orders.GetValueOrDefault(order) ?? throw new CommandFailedException($"no order {order}");
        _state = _state with { Orders = _state.Orders.Remove(order) };
        return held;
    }

    private Count Expire(long nowMs)
    {
        var expired = _state.Orders.Where(order => order.Value.UntilMs <= nowMs).ToList();
        foreach (var (order, held) in expired)
            Add(Remove(order).Sku, held.Amount);
        return new Count(expired.Count);
    }
}
