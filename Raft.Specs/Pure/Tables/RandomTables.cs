using Raft.Actors.Machines;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables;

/// <summary>A row of the model. A null rate or extra stands for a property that a release lacks.</summary>
internal sealed record ModelRow(int Group, int Value, int? Rate = null, int? Extra = null, int? Code = null);

/// <summary>The plain model of the simulated tables.</summary>
internal sealed record TableModel(
    RaftMap<int, ModelRow> Rows, RaftSet<string> Timers, RaftMap<int, (long Reply, long EndMs)> Receipts);

/// <summary>What a handler has done. Each step checks a read against the model, or changes the model.</summary>
internal sealed class Transcript : List<Func<TableModel, TableModel>>
{
    public int? OnceKey { get; init; }

    public TableModel Play(TableModel model) => this.Aggregate(model, (before, step) => step(before));
}

/// <summary>Five releases of one machine. Their handlers are random, so no two nodes would do the same.</summary>
internal sealed class RandomTables(int seed)
{
    public const int Releases = 5, Unique = 1, WithDuplicates = 2, Dropping = 3, KeepMs = 900;

    private const int Keys = 12, Groups = 3, FirstRate = 19;

    /// <summary>The transcripts of the commands, by their entries.</summary>
    public Dictionary<(long Index, long Term), Transcript> Commands { get; } = [];

    public Transcript LastQuery { get; private set; } = [];

    public RaftTableMachine Create(int release, int salt = 0) => release switch
    {
        0 => new Machine<First>(this, salt, (_, row) => new(row.Group, row.Value, new(0)),
            row => new(row.Group, row.Value)),
        Unique => new Machine<Added>(
            this, salt, (_, row) => new(row.Group, row.Value, new(0, row.Extra!.Value), row.Rate!.Value, row.Code),
            row => new(row.Group, row.Value, row.Rate, row.Box.Extra, row.Code),
            (table, group) => table.Seek(row => row.Group).At(group)),
        WithDuplicates => new Machine<Renamed>(
            this, salt, (_, row) => new(row.Group, row.Value, new(0, row.Extra!.Value), row.Rate!.Value, row.Code),
            row => new(row.Group, row.Amount, row.Rate, row.Box.Extra, row.Code),
            (table, group) => table.Seek(row => row.Group, row => row.Amount).Under(group).OrderBy(item => item.Key)),
        Dropping => new Machine<Unrated>(
            this, salt, (key, row) => new(row.Group, row.Value, new(0, row.Extra!.Value), row.Code, key * 2),
            row => new(row.Group, row.Value, null, row.Box.Extra, row.Code),
            (table, group) => table.Seek(row => row.Group).At(group)),
        _ => new Machine<Misnamed>(this, salt, (_, row) => new(row.Group, new(0), row.Value),
            row => new(row.Group, row.Worth)),
    };

    private Random NewRandom(int salt) => new(unchecked((seed * 7919) + salt));

    /// <summary>A row that an earlier release wrote must show the first default for ever.</summary>
    private static bool Matches(ModelRow seen, ModelRow stored) =>
        (seen.Group, seen.Value) == (stored.Group, stored.Value)
        && (seen.Rate is null || seen.Rate == (stored.Rate ?? FirstRate))
        && (seen.Extra is null || (seen.Extra, seen.Code) == (stored.Extra ?? 3, stored.Code));

    [RaftType("work")]
    internal sealed record Work([RaftOnce(Hours = KeepMs / 3_600_000.0)] int? Key) : IRaftCommand<long>;

    [RaftType("look")]
    internal sealed record Look : IRaftQuery<bool>;

    private sealed record SmallBox(int Size);

    private sealed record LargeBox(int Size, int Extra = 3);

    private sealed record First(int Group, int Value, SmallBox Box);

    private sealed record Added(
        [RaftIndex] int Group, int Value, LargeBox Box, int Rate = 19, [RaftIndex(Unique = true)] int? Code = null);

    [RaftIndex(nameof(Group), nameof(Amount))]
    private sealed record Renamed(
        int Group, [RaftRenamed("Value")] int Amount, LargeBox Box, int Rate = 21, int? Code = null);

    private sealed record Unrated(
        [RaftIndex] int Group, int Value, LargeBox Box, int? Code = null, int? Twice = null);

    private sealed record Misnamed(int Group, SmallBox Box, int Worth = 0);

    private sealed class Machine<TRow> : RaftTableMachine
        where TRow : notnull
    {
        private readonly Random _random;
        private readonly RaftTable<int, TRow> _items;
        private readonly Func<int, ModelRow, TRow> _write;
        private readonly Func<TRow, ModelRow> _read;
        private readonly Func<RaftTable<int, TRow>, int, IEnumerable<RaftItem<int, TRow>>>? _byGroup;

        public Machine(
            RandomTables all, int salt, Func<int, ModelRow, TRow> write, Func<TRow, ModelRow> read,
            Func<RaftTable<int, TRow>, int, IEnumerable<RaftItem<int, TRow>>>? byGroup = null)
        {
            (_random, _write, _read, _byGroup) = (all.NewRandom(salt), write, read, byGroup);
            _items = Table<int, TRow>("items");
            if (typeof(TRow) == typeof(Unrated))
                Drop(2, "items.Rate");
            else if (typeof(TRow) != typeof(First))
                Unrelated("items.Twice");
            if (typeof(TRow) == typeof(Renamed))
                FirstDefault("items.Rate", FirstRate);
            Command((Work work) =>
            {
                var done = all.Commands[(Context.Index, Context.Term)] = new() { OnceKey = work.Key };
                for (var left = _random.Next(4); left >= 0; left--)
                    Step(done, _random.Next(9), _random.Next(Keys));
                return _random.Next(8) == 0 ? throw new CommandFailedException("no") : Context.Index;
            });
            Query((Look _) =>
            {
                var done = all.LastQuery = [];
                Expect(done, _items.Seek(), rows => rows);
                Step(done, _random.Next(3), _random.Next(Keys));
                return true;
            });
        }

        private static void Check(Transcript done, string what, Func<TableModel, bool> holds) =>
            done.Add(model => holds(model) ? model : throw new CheckFailed($"{what} differs from the model"));

        private void Step(Transcript done, int kind, int key)
        {
            switch (kind)
            {
                case 0 when _byGroup is not null:
                    Expect(done, _byGroup(_items, key % Groups),
                        rows => rows.Where(one => one.Value.Group == key % Groups));
                    break;
                case 0 or 1:
                    Expect(done, _items.TryGetValue(key, out var row) ? [new(key, row)] : [], rows => rows.At(key));
                    break;
                case 2:
                    Expect(done, _items.Seek().Before(key).Descending().Take(5),
                        rows => rows.Before(key).Descending().Take(5));
                    break;
                case 3:
                    var (count, wasThere) = (_items.Count, _items.Remove(key));
                    Check(done, "a removal",
                        model => (model.Rows.Count, model.Rows.ContainsKey(key)) == (count, wasThere));
                    done.Add(model => model with { Rows = model.Rows.Remove(key) });
                    break;
                case 4:
                    StartTimer($"{key}", TimeSpan.FromMilliseconds(key * 20), new Work(null));
                    done.Add(model => model with { Timers = model.Timers.Add($"{key}") });
                    break;
                default:
                    Set(done, key);
                    break;
            }
        }

        private void Set(Transcript done, int key)
        {
            var row = _write(key, new(
                _random.Next(Groups), _random.Next(100), 18 + _random.Next(4), 2 + _random.Next(2),
                _random.Next(2) == 0 ? null : _random.Next(Keys)));
            var own = _read(row);
            try
            {
                // As a correction does, so that a new record keeps the values that its release lacks.
                _items.Access.Set(key, row, isExact: true);
            }
            catch (CommandFailedException refused) when (!refused.IsTemporary)
            {
                Check(done, "a duplicate",
                    model => model.Rows.Remove(key).Values.Any(one => one.Code == (own.Code ?? -1)));
                throw;
            }

            if (own.Code is { } code && _items.Access.Current.Catalog.Indexes.Any(index => index.IsUnique))
                Check(done, "an accepted value", model => model.Rows.GetValueOrDefault(key)?.Code == code
                    || model.Rows.Values.All(one => one.Code != code));
            done.Add(model => model with { Rows = model.Rows.SetItem(key, Over(model.Rows.GetValueOrDefault(key))) });

            ModelRow Over(ModelRow? old)
            {
                var row = own.Extra is null ? own with { Extra = old?.Extra, Code = old?.Code } : own;
                return row with { Rate = own.Rate ?? old?.Rate };
            }
        }

        private void Expect(
            Transcript done, IEnumerable<RaftItem<int, TRow>> found,
            Func<RaftRange<int, RaftItem<int, ModelRow>>, IEnumerable<RaftItem<int, ModelRow>>> select)
        {
            var seen = found.Select(item => new RaftItem<int, ModelRow>(item.Key, _read(item.Value))).ToList();
            Check(done, "a read",
               model => select(model.Rows.Seek()).ToList() is var stored && stored.Count == seen.Count
                && seen.Zip(stored)
                    .All(two => two.First.Key == two.Second.Key && Matches(two.First.Value, two.Second.Value)));
        }
    }
}
