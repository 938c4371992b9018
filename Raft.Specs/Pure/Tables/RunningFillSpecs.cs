using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Commands that arrive while a fill or a build is under way.</summary>
public sealed class RunningFillSpecs : TableBench
{
    private RaftTable<int, Invoice> _items = null!, _others = null!;

    public RunningFillSpecs() => Load(Deploy<Invoice>(), 9, key => new(key));

    [Fact]
    public void A_fill_sees_all_writes_of_the_command()
    {
        Begin(steps: 4, release => release.Fills(
            _items, row => row.Total, (key, _) => _others.GetValueOrDefault(key)?.Net ?? 0, overwrite: true));

        Do(() =>
        {
            _items.Set(0, new(1, Total: 30));
            _others.Set(0, new(30));
        });
        FinishChores();

        Assert.Equal(30, Read(() => _items[0].Total));
    }

    [Theory]
    [InlineData(null, 2)]
    [InlineData(null, 3)]
    [InlineData(70, 2)]
    public void A_row_that_moves_to_a_table_whose_fill_is_complete_is_filled(int? outdated, int version)
    {
        Begin(steps: 2, release =>
        {
            release.Fills(_others, row => row.Total, (_, row) => row.Net, overwrite: outdated is not null);
            release.Fills(_items, row => row.Total, (_, row) => row.Net, overwrite: outdated is not null, version);
        });
        Do(() => _items.Set(9, new(9, outdated)));

        Do(() => _others.Set(9, _items[9] with { Total = outdated + 1 }));

        Assert.Equal(9, Read(() => _others[9].Total));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_fill_returns_to_an_existing_row_and_a_copy_onto_one_waits(bool overwrite)
    {
        Begin(steps: overwrite ? 3 : 2, release =>
        {
            release.Fills(_others, row => row.Total, (_, row) => row.Net, overwrite);
            release.Fills(_items, row => row.Total, (_, row) => row.Net);
        });
        Load(_others, 2, key => new(key));

        Do(() => _items.Set(1, _items[1] with { Total = null }));
        Do(() => _others.Set(2, new(_items[9].Net, Total: 9)));
        Waits(() => Do(() => _items.Set(1, _items[9])));
        Waits(() => Do(() => _items.Set(2, _items[9])));
        Waits(() => Do(() => _others.Set(1, _items[9])));
        FinishChores();

        Assert.Equal([new(1), new(1), new(9, 9)], Read<Invoice[]>(() => [_items[1], _others[1], _others[2]]));
    }

    [Fact]
    public void A_copy_to_another_record_waits_until_its_source_is_filled()
    {
        RaftTable<int, Archived> archive = null!;
        Begin(steps: 2, release =>
        {
            release.Fills(archive = release.Has<int, Archived>("archive"), row => row.Sum, (_, _) => -1);
            release.Fills(_items, row => row.Total, (_, row) => row.Net);
        });
        Load(archive, 2, key => new(key, Sum: key == 1 ? 5 : null));

        Waits(() => Copy(from: 9, to: 9));
        Waits(() => Copy(from: 9, to: 1));
        Copy(from: 3, to: 3);
        Do(() => archive.Set(2, archive[2] with { Net = _items[9].Net }));
        FinishChores();
        Copy(from: 9, to: 9);

        Assert.Equal(
            [new(1, 5), new(9), new(3, 3), new(9, 9)], Read(() => archive.Seek().Select(one => one.Value).ToList()));

        void Copy(int from, int to) => Do(() => archive.Set(to, new(_items[from].Net, _items[from].Total)));
    }

    [Fact]
    public void A_row_that_one_command_removes_and_sets_again_is_no_new_row()
    {
        Begin(steps: 1, release => release.Fills(_items, row => row.Total, (_, row) => row.Net));

        Do(() =>
        {
            _items.Remove(1);
            _items.Set(1, new(7, Total: null));
        });
        FinishChores();

        Assert.Equal(new(7), Read(() => _items[1]));
    }

    [Fact]
    public void A_timer_whose_row_cannot_be_filled_waits_for_the_end_of_the_fill()
    {
        Begin(steps: 1, release => release.Fills(_items, row => row.Total, (_, row) => 90 / row.Net));
        Do(() => Machine.Later(new OpenTables.Act()));

        Assert.Contains("DivideByZero", Waits(() => Do(() => _items.Set(0, new(0)))));
        Fails(Tick);
        FinishChores();
        ClockMs += 10_000;
        Tick();

        Assert.Equal((new Invoice(0), 0), (Read(() => _items[0]), Pending.Failures.Count));
    }

    [Fact]
    public void A_fill_that_has_stopped_blocks_no_row_that_it_has_yet_to_reach()
    {
        Begin(steps: 2, release => release.Fills(_items, row => row.Total, (_, row) => 90 / (row.Net - 4)));

        Do(() => _items.Set(10, new(4)));

        Assert.Equal(new(4), Read(() => _items[10]));
    }

    [Fact]
    public void A_fill_ends_although_new_rows_arrive_faster()
    {
        Begin(steps: 0, release => release.Fills(_items, row => row.Total, (_, row) => row.Net));

        Outrun(_items, key => new(key));

        Assert.All(Read(() => _items.Seek().ToList()), item => Assert.Equal(item.Key, item.Value.Total));
    }

    [Fact]
    public void A_build_ends_although_new_rows_arrive_faster()
    {
        var items = Deploy<Searched>();

        Outrun(items, key => new(key));

        Assert.Equal(Enumerable.Range(1, 29), Keys(() => items.Seek(row => row.Net)));
    }

    private void Outrun<TRow>(RaftTable<int, TRow> items, Func<int, TRow> row)
        where TRow : notnull
    {
        foreach (var keys in Enumerable.Range(10, 20).Chunk(10))
        {
            Request(TableRequestKind.Chore);
            Do(() => Array.ForEach(keys, key => items.Set(key, row(key))));
        }

        Request(TableRequestKind.Chore);
        Assert.False(Engine.HasChore(ClockMs));
    }

    private void Begin(int steps, Action<OpenTables> fills)
    {
        Deploy<Invoice>((release, items) =>
        {
            (_items, _others) = (items, release.Has<int, Invoice>("others"));
            fills(release);
        });
        Activate(Engine.Schema.Newest);
        for (var step = 0; step < steps; step++)
            Request(TableRequestKind.Chore);
    }

    private sealed record Invoice(int Net, int? Total = null);

    private sealed record Archived(int Net, int? Sum = null);

    private sealed record Searched([RaftIndex] int Net, int? Total = null);
}
