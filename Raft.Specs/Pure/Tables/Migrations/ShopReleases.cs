using Raft.Actors.Machines;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>An order in the plain model. Only the first release sees its note.</summary>
internal sealed record ModelOrder(int Group, decimal Amount, int Note);

/// <summary>The plain model. It has one form, whatever is stored.</summary>
internal sealed record ShopModel(RaftMap<int, ModelOrder> Orders, RaftMap<int, int> Sizes);

internal enum ShopRelease
{
    First,

    /// <summary>Changes the unit of orders with <c>back</c>, and gives parts a new key and twice their size.</summary>
    Migrating,

    /// <summary>The same, but both functions throw for some rows.</summary>
    Failing,

    /// <summary>The same, but it makes the parts three times as large.</summary>
    Tripling,

    /// <summary>Has only the new forms.</summary>
    Last,
}

/// <summary>The releases of one shop. Their handlers are random, and record what they read and write.</summary>
/// <param name="seed">The seed.</param>
/// <param name="partsVersion">The version that migrates the parts. That of the orders is 2.</param>
internal sealed class ShopReleases(int seed, int partsVersion)
{
    private const int Keys = 10, Groups = 3;

    /// <summary>What the handler of each entry has done. Each step checks a read, or changes the model.</summary>
    public Dictionary<(long Index, long Term), List<Func<ShopModel, ShopModel>>> Commands { get; } = [];

    public List<Func<ShopModel, ShopModel>> LastQuery { get; private set; } = [];

    public static int FactorOf(ShopRelease release) => release == ShopRelease.Tripling ? 3 : 2;

    public RaftTableMachine Create(ShopRelease release, int salt)
    {
        var machine = new Machine(this, release, partsVersion, new(unchecked((seed * 7919) + salt)));
        machine.FoundsAtOldest = true;
        machine.Engine.Migrations.Build = (int)release;
        machine.Engine.RowsOfAChore = 1;
        return machine;
    }

    /// <param name="Repairs">Whether it removes the orders whose amounts collide.</param>
    [RaftType("work")]
    internal sealed record Work(bool Repairs) : IRaftCommand;

    [RaftType("look")]
    internal sealed record Look(bool AtParts) : IRaftQuery<bool>;

    private sealed record OrderV1([RaftIndex] int Group, int Cents, int Note);

    private sealed record Order([RaftIndex] int Group, [RaftIndex(Unique = true)] decimal Amount);

    private sealed class Machine : RaftTableMachine
    {
        private readonly Random _random;
        private readonly RaftTable<int, OrderV1>? _oldOrders;
        private readonly RaftTable<int, int>? _oldParts;
        private readonly RaftTable<int, Order> _orders = null!;
        private readonly RaftTable<(int Shelf, int Part), int> _parts = null!;

        public Machine(ShopReleases all, ShopRelease release, int partsVersion, Random random)
        {
            _random = random;
            if (release == ShopRelease.First)
                (_oldOrders, _oldParts) = (Table<int, OrderV1>("orders"), Table<int, int>("parts"));
            else
                (_orders, _parts) = (Table<int, Order>("orders"), Table<(int, int), int>("parts"));
            if (release == ShopRelease.Last)
                Succeeds(partsVersion);
            else if (release != ShopRelease.First)
            {
                Migrate(
                    2, _orders, (OrderV1 old) => new Order(old.Group, Checked(old.Cents) / 100m),
                    back: order => new OrderV1(order.Group, (int)(order.Amount * 100), 0), discards: ["orders.Note"]);
                Migrate(partsVersion, Former<int, int>("parts"), into: [_parts], (key, size) =>
                    _parts.Set((key % 2, key), Checked(size) * FactorOf(release)));
            }

            Command((Work work) =>
            {
                var done = all.Commands[(Context.Index, Context.Term)] = [];
                if (work.Repairs && _oldOrders is null)
                    RemoveDuplicates(done);
                var isOfParts = _random.Next(4) == 0;
                for (var left = work.Repairs ? 0 : 1 + _random.Next(3); left > 0; left--)
                    Step(done, isOfParts ? 8 + _random.Next(4) : _random.Next(8), _random.Next(Keys));
            });
            Query((Look look) =>
            {
                Step(all.LastQuery = [], look.AtParts ? 8 : 0, 0);
                return true;
            });

            int Checked(int value) =>
                release == ShopRelease.Failing && value % 7 == 0 ? throw new FormatException() : value;
        }

        private static void Expect<T>(
            List<Func<ShopModel, ShopModel>> done, IEnumerable<T> read, Func<ShopModel, IEnumerable<T>> expected)
        {
            var seen = read.ToList();
            done.Add(model => expected(model).SequenceEqual(seen) ? model : throw new CheckFailed(
                $"a handler has read {string.Join(' ', seen)}, and the model has {string.Join(' ', expected(model))}"));
        }

        private void Step(List<Func<ShopModel, ShopModel>> done, int kind, int key)
        {
            switch (kind)
            {
                case 0:
                    ExpectOrders(done, _oldOrders?.Seek(), () => _orders.Seek(), all => all);
                    break;
                case 1:
                    ExpectOrders(
                        done, _oldOrders?.Seek(one => one.Group).At(key % Groups),
                        () => _orders.Seek(one => one.Group).At(key % Groups),
                        all => all.Where(one => one.Value.Group == key % Groups));
                    break;
                case 2 when _oldOrders is null && key < 3:
                    ExpectOrders(
                        done, null, () => _orders.Seek(one => one.Amount), all => all.OrderBy(one => one.Value.Amount));
                    break;
                case 2 or 3:
                    RemoveOrder(done, key);
                    break;
                case < 8:
                    SetOrder(done, key, _random.Next(200) / (_oldOrders is null && key == 0 ? 1000m : 100m));
                    break;
                case 8:
                    Expect(
                        done,
                        _oldParts?.Seek().Select(one => (one.Key, one.Value))
                            ?? _parts.Seek().Select(one => (one.Key.Part, one.Value)).Order(),
                        model => model.Sizes.Seek().Select(one => (one.Key, one.Value)));
                    break;
                default:
                    var size = _random.Next(100);
                    if (_oldParts is null)
                        _parts.Set((key % 2, key), size);
                    _oldParts?.Set(key, size);
                    done.Add(model => model with { Sizes = model.Sizes.SetItem(key, size) });
                    break;
            }
        }

        private void RemoveDuplicates(List<Func<ShopModel, ShopModel>> done)
        {
            foreach (var later in _orders.Seek().GroupBy(one => one.Value.Amount).SelectMany(same => same.Skip(1)))
                RemoveOrder(done, later.Key);
        }

        private void RemoveOrder(List<Func<ShopModel, ShopModel>> done, int key)
        {
            var wasThere = _oldOrders?.Remove(key) ?? _orders.Remove(key);
            Expect(done, [wasThere], model => [model.Orders.ContainsKey(key)]);
            done.Add(model => model with { Orders = model.Orders.Remove(key) });
        }

        private void SetOrder(List<Func<ShopModel, ShopModel>> done, int key, decimal amount)
        {
            var (group, note) = (_random.Next(Groups), _oldOrders is null ? default(int?) : _random.Next(100));
            if (_oldOrders is null)
                _orders.Set(key, new(group, amount));
            _oldOrders?.Set(key, new(group, (int)(amount * 100), note!.Value));
            done.Add(model => model with
            {
                Orders = model.Orders.SetItem(
                    key, new(group, amount, note ?? model.Orders.GetValueOrDefault(key)?.Note ?? 0)),
            });
        }

        private static void ExpectOrders(
            List<Func<ShopModel, ShopModel>> done, IEnumerable<RaftItem<int, OrderV1>>? old,
            Func<IEnumerable<RaftItem<int, Order>>> next,
            Func<IEnumerable<RaftItem<int, ModelOrder>>, IEnumerable<RaftItem<int, ModelOrder>>> select) => Expect(
            done,
            old?.Select(one => (one.Key, new ModelOrder(one.Value.Group, one.Value.Cents / 100m, one.Value.Note)))
                ?? next().Select(one => (one.Key, new ModelOrder(one.Value.Group, one.Value.Amount, 0))),
            model => select(model.Orders.Seek())
                .Select(one => (one.Key, old is null ? one.Value with { Note = 0 } : one.Value)));
    }
}
