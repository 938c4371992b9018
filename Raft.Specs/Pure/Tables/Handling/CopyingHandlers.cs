using System.Text.Json;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Handling;

/// <summary>
/// Small handlers that update, copy and create records. None of them mentions the property <c>Mark</c>, so it shows
/// where the language takes a property that the handler's release would lack.
/// </summary>
/// <typeparam name="T">The type of that property.</typeparam>
/// <param name="orders">The table. The rows <c>A</c> and <c>B</c> of a command exist, and <c>C</c> does not.</param>
internal sealed class CopyingHandlers<T>(RaftTable<int, CopyingHandlers<T>.Order> orders)
    where T : struct
{
    private static readonly Address Depot = new("depot");

    private readonly IRenamer[] _renamers = [new Renamer()];
    private readonly Func<Order, string, Order> _rename = (order, name) => order with { Name = name };
    private readonly Func<Order, Order> _rebuild = Rebuilt;
    private readonly Lazy<Line> _line = new(new Line(1));

    private interface IRenamer
    {
        Order Rename(Order order, string name);
    }

    /// <summary>Those that an old release must run, if a text tells the rows apart.</summary>
    public Dictionary<string, Action<Edit>> Ordinary => new()
    {
        ["an update"] = e => orders.Set(e.A, orders[e.A] with { Price = e.Number }),
        ["an update of the only text"] = e => orders.Set(e.A, orders[e.A] with { Name = e.Text }),
        ["a row as it is"] = e => orders.Set(e.A, orders[e.A]),
        ["a nested update"] = e => Update(e.A, x => x with { Billing = x.Billing with { Number = e.Number } }),
        ["an update of a struct"] = e => Update(e.A, x => x with { Spot = x.Spot with { Y = e.Number } }),
        ["an update by a stored delegate"] = e => orders.Set(e.A, _rename(orders[e.A], e.Text)),
        ["an update in an iterator"] = e => orders.Set(e.A, Renamed(orders[e.A], e.Text).First()),
        ["the same items"] = e => Update(e.A, x => x with { Lines = [.. x.Lines] }),
        ["an upsert"] = e => orders.Set(e.A, (orders.GetValueOrDefault(e.A) ?? Fresh(e)) with { Price = e.Number }),
        ["an upsert with TryGetValue"] = e =>
            orders.Set(e.A, (orders.TryGetValue(e.A, out var x) ? x : Fresh(e)) with { Price = e.Number }),
        ["a transfer"] = e =>
        {
            var (payer, payee) = (orders[e.A], orders[e.B]);
            orders.Set(e.A, payer with { Price = payer.Price - e.Number });
            orders.Set(e.B, payee with { Price = payee.Price + e.Number });
        },
        ["a loop"] = e =>
        {
            foreach (var (key, order) in orders.Seek().From(e.A).Before(e.C))
                orders.Set(key, order with { Price = order.Price + 1 });
        },
        ["a new row"] = e => orders.Set(e.C, new(e.Text, orders[e.A].Price, e.Address, Depot, [new(1)], new(1, 1))),
    };

    /// <summary>Those that it may refuse.</summary>
    public Dictionary<string, Action<Edit>> Others => new()
    {
        ["a copy"] = e => orders.Set(e.C, orders[e.A]),
        ["a new row after a miss"] = e =>
        {
            orders.Set(e.A, orders[e.A] with { Price = e.Number });
            orders.Set(e.A, orders.GetValueOrDefault(e.C) ?? Rebuilt(orders[e.A]));
        },
        ["a new row for either of two reasons"] = e => orders.Set(
            e.A, e.A >= 0 || !orders.TryGetValue(e.A, out var x) ? Rebuilt(orders[e.A]) : x with { Price = 1 }),
        ["a changed copy"] = e => orders.Set(e.C, orders[e.A] with { Name = e.Text }),
        ["a copy over a row"] = e => orders.Set(e.B, orders[e.A]),
        ["a copy with that row's text"] = e => orders.Set(e.B, orders[e.A] with { Name = orders[e.B].Name }),
        ["a copy with all its objects"] = e => Update(e.B, x => orders[e.A] with
        {
            Name = x.Name,
            Billing = x.Billing,
            Shipping = x.Shipping,
            Lines = x.Lines,
            Spot = x.Spot,
        }),
        ["a swap of rows"] = e =>
        {
            var (one, other) = (orders[e.A], orders[e.B]);
            orders.Set(e.A, other);
            orders.Set(e.B, one);
        },
        ["a move"] = e => orders.Set(e.C, orders.Remove(e.A, out var moved) ? moved : orders[e.B]),
        ["a row that is removed and set"] = e => orders.Set(e.A, orders.Remove(e.A, out var x) ? x : orders[e.B]),
        ["a new row over another"] = e => orders.Set(e.A, new(e.Text, 1, e.Address, Depot, [], new(1, 1))),
        ["a rebuilt row"] = e => orders.Set(e.A, Rebuilt(orders[e.A])),
        ["the same by a stored delegate"] = e => orders.Set(e.A, _rebuild(orders[e.A]) with { Price = e.Number }),
        ["an update or a new row"] = e => Update(e.A, x => e.Number == 1 ? Rebuilt(x) : x with { Price = 2 }),
        ["a copy within a row"] = e => Update(e.A, x => x with { Shipping = x.Billing }),
        ["a changed one"] = e => Update(e.A, x => x with { Shipping = x.Billing with { Street = e.Text } }),
        ["a swap within a row"] = e => Update(e.A, x => x with { Shipping = x.Billing, Billing = x.Shipping }),
        ["a nested copy"] = e => Update(e.B, x => x with { Billing = orders[e.A].Billing }),
        ["a new nested record"] = e => Update(e.A, x => x with { Billing = new(x.Billing.Street, e.Number) }),
        ["one from the command"] = e => Update(e.A, x => x with { Billing = e.Address }),
        ["its copy"] = e => Update(e.A, x => x with { Billing = e.Address with { Street = x.Billing.Street } }),
        ["a constant's copy"] = e => Update(e.A, x => x with { Billing = Depot with { Street = x.Billing.Street } }),
        ["a copy of a struct"] = e => Update(e.B, x => x with { Spot = orders[e.A].Spot with { X = e.Number } }),
        ["a new struct"] = e => Update(e.A, x => x with { Spot = new(x.Spot.X, e.Number) }),
        ["a default struct"] = e => Update(e.A, x => x with { Spot = Array.Empty<Point>().FirstOrDefault() }),
        ["a copy of a list"] = e => Update(e.B, x => x with { Lines = orders[e.A].Lines }),
        ["a reversed list"] = e => Update(e.A, x => x with { Lines = [.. x.Lines.Reverse()] }),
        ["a repeated item"] = e => Update(e.A, x => x with { Lines = [.. x.Lines.Select(_ => x.Lines[0])] }),
        ["changed items"] = e => Update(e.A, x => x with { Lines = [.. x.Lines.Select(l => l with { Count = 1 })] }),
        ["rebuilt items"] = e => Update(e.A, x => x with { Lines = [.. x.Lines.Select(l => new Line(l.Count))] }),
        ["items from a field"] = e =>
            Update(e.A, x => x with { Lines = [.. x.Lines.Select(l => _line.Value with { Count = l.Count })] }),
        ["items of another row"] = e => Update(e.B, x => x with { Lines = [.. x.Lines, .. orders[e.A].Lines] }),
        ["an update behind an interface"] = e => orders.Set(e.A, _renamers[0].Rename(orders[e.A], e.Text)),
        ["a copy behind an interface"] = e => orders.Set(e.C, _renamers[0].Rename(orders[e.A], e.Text)),
        ["a copy by a stored delegate"] = e => orders.Set(e.C, _rename(orders[e.A], e.Text)),
        ["a copy in an iterator"] = e => orders.Set(e.C, Renamed(orders[e.A], e.Text).First()),
        ["a copy through JSON"] = e => Update(e.B, x => x with
        {
            Billing = JsonSerializer.Deserialize<Address>(JsonSerializer.Serialize(orders[e.A].Billing))!,
        }),
    };

    private static Order Fresh(Edit e) => new(e.Text, 0, e.Address, e.Address, [], new(1, 1));

    private static Order Rebuilt(Order x) => new(x.Name, x.Price, x.Billing, x.Shipping, x.Lines, x.Spot);

    private static IEnumerable<Order> Renamed(Order order, string name)
    {
        yield return order with { Name = name };
    }

    private void Update(int key, Func<Order, Order> change) => orders.Set(key, change(orders[key]));

    public sealed record Order(
        string Name, int Price, Address Billing, Address Shipping, RaftList<Line> Lines, Point Spot, T Mark = default);

    public sealed record Address(string Street, int Number = 1, T Mark = default);

    public sealed record Line(int Count, T Mark = default);

    public readonly record struct Point(int X, int Y, T Mark = default);

    [RaftType("edit")]
    public sealed record Edit(int A, int B, int C, string Text, int Number, Address Address) : IRaftCommand;

    private sealed class Renamer : IRenamer
    {
        public Order Rename(Order order, string name) => order with { Name = name };
    }
}
