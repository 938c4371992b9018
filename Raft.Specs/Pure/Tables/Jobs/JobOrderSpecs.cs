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

    [Fact]
    public void Rows_that_others_add_at_the_end_of_the_index_cannot_outrun_it()
    {
        DeployOver(ByRank);
        Do(() => Array.ForEach([1, 2, 3, 4, 5, 1000], key => _items.Set(key, new(key, []))));
        var job = Send(new Visit());

        for (var key = -1; StateOf(job)!.State == RaftJobState.Running; key--)
        {
            Assert.True(key > -200, "the job does not end");
            Step();
            Do(() => Array.ForEach([0, 1, 2, 3], one => _items.Set((4 * key) + one, new(2000 - key, []))));
        }

        Assert.Equal([1, 2, 3, 4, 5, 1000], _visited.Take(6));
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
        Step();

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
