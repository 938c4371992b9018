using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>A job visits its rows in the order in which a query would return them.</summary>
public sealed class JobOrderSpecs : JobBench
{
    private readonly List<int> _visited = [];
    private RaftTable<int, Item> _items = null!;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void In_an_index(bool isDescending) =>
        Check(() => isDescending ? ByRank().From(2).Descending() : ByRank().From(2));

    [Fact]
    public void In_descending_keys() => Check(() => _items.Seek().Before(15).Descending());

    [Fact]
    public void In_one_value_of_an_index() => Check(() => ByRank().At(3).Descending());

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void In_the_items_of_a_collection(bool isDescending) =>
        Check(() => _items.Seek(item => item.Tags).From("1") is var all && isDescending ? all.Descending() : all);

    /// <summary>Their keys lie between those of the first rows, as random ones do.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Rows_that_others_add_are_visited_in_order_or_not_at_all(bool isDescending)
    {
        DeployOver(() => isDescending ? ByRank().Descending() : ByRank());
        Do(() => Array.ForEach([1, 2, 3, 4, 5, 6, 7], rank => _items.Set(rank * 100, new(rank, []))));
        var job = Send(new Visit());

        for (var key = 699; StateOf(job)!.State == RaftJobState.Running; key--)
        {
            Assert.True(key > 600, "the job does not end");
            Step();
            Do(() => _items.Set(key, new(1000 - key, [])));
        }

        var ranks = Read(() => _visited.ConvertAll(key => _items[key].Rank));
        Assert.Equal(isDescending ? ranks.OrderDescending() : ranks.Order(), ranks);
        Assert.Equal([1, 2, 3, 4, 5, 6, 7], ranks.Where(rank => rank < 100).Order());
    }

    [Fact]
    public void A_row_that_is_added_after_the_first_visit_is_left_out()
    {
        DeployOver(ByRank);
        Do(() => Array.ForEach([1, 2, 3, 4, 5, 6, 7], key => _items.Set(key, new(-key, []))));
        Do(() => _items.Set(100, new(0, [])));
        var job = Send(new Visit());
        Step();
        Do(() => _items.Remove(100));
        Begin(job);

        Do(() => _items.Set(50, new(50, [])));

        Assert.Equal((RaftJobState.Done, 7), Finish(job));
        Assert.Equal([7, 6, 5, 4, 3, 2, 1], _visited);
    }

    [Fact]
    public void Also_if_a_bound_moves_with_a_clock()
    {
        var now = 100;

        Check(() => ByRank().Before(now++));
    }

    [Fact]
    public void Also_after_a_migration_of_the_indexed_values()
    {
        DeployOver(() => ByRank().Descending());
        Load(_items, 8, key => new(key, []));
        var job = Send(new Visit());
        Begin(job);

        Deploy<Scaled>((release, items) =>
        {
            release.Migrates(
                items, (Unscaled old) => new Scaled(old.Rank * 100, old.Tags), row => new(row.Cents / 100, row.Tags));
            release.Visits((Visit _) => items.Seek(row => row.Cents).Descending(), (_, key, _) => _visited.Add(key));
        });
        Activate(2);

        Assert.Equal((RaftJobState.Done, 8), Finish(job));
        Assert.Equal([8, 7, 6, 5, 4, 3, 2, 1], _visited);
    }

    [Fact]
    public void It_leaves_no_work_for_later_when_it_is_done()
    {
        DeployOver(ByRank);
        Load(_items, 10, key => new(-key, []));
        var job = Send(new Visit());

        while (StateOf(job)!.State == RaftJobState.Running)
            Step();

        Assert.False(Engine.HasChore(ClockMs));
    }

    [Fact]
    public void Its_notes_do_not_count_towards_the_size_of_the_state()
    {
        DeployOver(ByRank);
        Load(_items, 300, key => new(-key, []));
        var job = Send(new Visit());
        var (before, most) = (Engine.StateBytes, 0L);

        for (; StateOf(job)!.State == RaftJobState.Running; Step())
        {
            // Only the job's cursor grows.
            Assert.InRange(Engine.StateBytes - before, 0, 100);
            most = Math.Max(most, Engine.Disk.Rows.Head.Rows.Bytes - before);
        }

        Assert.InRange(most, 10_000, 20_000);
    }

    private RaftRange<int, RaftItem<int, Item>> ByRank() => _items.Seek(item => item.Rank);

    private void Check<TBound>(Func<RaftRange<TBound, RaftItem<int, Item>>> range)
    {
        DeployOver(range);
        Load(_items, 20, key => new(key * 3 % 7, [$"{key % 4}", $"{key % 5}"]));
        var expected = Read(() => range().Select(item => item.Key).ToList());

        Assert.Equal((RaftJobState.Done, expected.Count), Finish(Send(new Visit())));
        Assert.Equal(expected, _visited);
        Assert.NotEqual(expected.Order(), expected);
    }

    private void DeployOver<TBound>(Func<RaftRange<TBound, RaftItem<int, Item>>> range) =>
        Deploy<Item>((release, items) =>
        {
            _items = items;
            release.Visits((Visit _) => range(), (_, key, _) => _visited.Add(key));
        });

    private sealed record Item([RaftIndex] int Rank, [RaftIndex] RaftSet<string> Tags);

    private sealed record Unscaled(int Rank, [RaftIndex] RaftSet<string> Tags);

    private sealed record Scaled([RaftIndex] int Cents, [RaftIndex] RaftSet<string> Tags);

    [RaftType("visit")]
    private sealed record Visit : IRaftJob;
}
