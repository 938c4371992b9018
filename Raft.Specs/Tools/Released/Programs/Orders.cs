using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>
/// A user's table, and three ways to change it. Frozen data has their rows and commands, so they must stay as they are.
/// </summary>
internal static class Orders
{
    /// <summary>Enough rows for two steps of a copy.</summary>
    public const int Rows = 300;

    public sealed record InCents([RaftIndex] string Customer, int Cents);

    public sealed record InLongCents([RaftIndex] string Customer, long Cents);

    public sealed record InEuros(string Customer, [RaftIndex] decimal Amount);

    /// <summary>Sets a range of rows.</summary>
    [RaftType("put")] public sealed record Put(int First, int Count, long Cents) : IRaftCommand;

    /// <summary>All rows, in the order of their keys.</summary>
    [RaftType("all")] public sealed record All : IRaftQuery<string>;

    /// <summary>All keys, in the order of the release's index.</summary>
    [RaftType("search")] public sealed record Search : IRaftQuery<string>;

    public class First : RaftTableMachine
    {
        public First()
        {
            var orders = Table<int, InCents>("orders");
            Command((Put put) => Each(put, (id, customer, cents) => orders.Set(id, new(customer, (int)cents))));
            Query((All _) => Text(orders.Seek().Select(row => (row.Key, row.Value.Customer, row.Value.Cents))));
            Query((Search _) => Text(orders.Seek(order => order.Customer).Select(row => row.Key)));
        }
    }

    /// <summary>Its flags make a leader store facts beside the catalog.</summary>
    public sealed class WithFacts : First
    {
        public WithFacts() => Table<long, FileAccess>("rights");
    }

    public sealed class Widened : RaftTableMachine
    {
        public Widened()
        {
            var orders = Table<int, InLongCents>("orders");
            Command((Put put) => Each(put, (id, customer, cents) => orders.Set(id, new(customer, cents))));
            Query((All _) => Text(orders.Seek().Select(row => (row.Key, row.Value.Customer, row.Value.Cents))));
            Query((Search _) => Text(orders.Seek(order => order.Customer).Select(row => row.Key)));
        }
    }

    /// <summary>Version 2 has another record. Its index can be searched only after the switch.</summary>
    public sealed class Repriced : RaftTableMachine
    {
        public Repriced(Brake brake)
        {
            var orders = Table<int, InEuros>("orders");
            Migrate(2, orders, (InCents old) => new InEuros(old.Customer, brake.Pass(old).Cents / 100m),
                back: order => new InCents(order.Customer, (int)(order.Amount * 100)));
            Command((Put put) => Each(put, (id, customer, cents) => orders.Set(id, new(customer, cents / 100m))));
            Query((All _) => Text(orders.Seek().Select(row => (row.Key, row.Value.Customer, row.Value.Amount))));
            Query((Search _) => Text(orders.Seek(order => order.Amount).Select(row => row.Key)));
            brake.Fit(this);
        }
    }

    /// <summary>Version 2 has another key, so the table refuses requests until the switch.</summary>
    public sealed class Rekeyed : RaftTableMachine
    {
        public Rekeyed(Brake brake)
        {
            var orders = Table<(string Customer, int Id), InCents>("orders");
            Migrate(2, Former<int, InCents>("orders"), into: [orders],
                (id, order) => orders.Set((order.Customer, id), brake.Pass(order)));
            Command((Put put) =>
                Each(put, (id, customer, cents) => orders.Set((customer, id), new(customer, (int)cents))));
            Query((All _) => Text(orders.Seek().Select(row => (row.Key, row.Value.Cents))));
            Query((Search _) => Text(orders.Seek(order => order.Customer).Select(row => row.Key.Id)));
            brake.Fit(this);
        }
    }

    /// <summary>Keeps a copy behind its first step, or a job at one row.</summary>
    public sealed class Brake(bool isOn)
    {
        private RaftTableMachine? _machine;

        public bool IsOn => isOn;

        public bool HasHeld { get; private set; }

        public void Fit(RaftTableMachine machine) => _machine = isOn ? StepSize.Limit(machine, Rows / 2) : null;

        public InCents Pass(InCents order)
        {
            // The library also calls a migration with rows of its own.
            if (_machine is not null && order.Customer == "c1")
            {
                StepSize.Limit(_machine, rows: 0);
                HasHeld = true;
            }

            return order;
        }
    }

    private static void Each(Put put, Action<int, string, long> set)
    {
        foreach (var id in Enumerable.Range(put.First, put.Count))
            set(id, $"c{id % 7}", put.Cents - id);
    }

    private static string Text<T>(IEnumerable<T> rows) => string.Join(' ', rows);
}
