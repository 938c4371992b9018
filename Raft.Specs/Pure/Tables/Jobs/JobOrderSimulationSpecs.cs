using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>
/// Each visit moves some row, while releases change the range. Wherever the steps end, the job must take the same rows
/// as a loop over a list that is sorted before the first visit in each order.
/// </summary>
[LargeData]
public sealed class JobOrderSimulationSpecs : JobBench
{
    private const int Rows = 12, Ranks = 30;

    private readonly Dictionary<int, int> _ranks = [];
    private readonly HashSet<int> _visited = [];
    private readonly List<(int Key, int Moved, int Rank)> _visits = [];
    private RaftTable<int, Item> _items = null!;
    private Order _order;

    /// <summary>The rows that are left, as they were sorted; or null before the first visit in this order.</summary>
    private Queue<int>? _sorted;

    private enum Order
    {
        Keys,
        KeysDown,
        Ranks,
        RanksDown,
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, SpecRun.Size(40, 400))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_job_takes_its_rows_in_the_order_that_they_had_before_the_first_visit(int seed)
    {
        var random = new Random(seed);
        DeployIn((Order)random.Next(4), random);
        Load(_items, Rows, key => new(_ranks[key] = random.Next(Ranks)));
        var job = Send(new Visit());

        while (StateOf(job)!.State == RaftJobState.Running)
        {
            Engine.RowsOfAChore = random.Next(1, 8);
            Step();
            _visits.ForEach(Check);
            _visits.Clear();
            if (random.Next(5) == 0)
                DeployIn((Order)random.Next(4), random);
        }

        Assert.Equal((RaftJobState.Done, Rows), Finish(job));
    }

    private void Check((int Key, int Moved, int Rank) visit)
    {
        _sorted ??= new(_ranks.Keys.Except(_visited).OrderBy(PlaceOf));
        Assert.Equal(_sorted.Dequeue(), visit.Key);
        _visited.Add(visit.Key);
        _ranks[visit.Moved] = visit.Rank;
    }

    private (int Rank, int Key) PlaceOf(int key) => _order switch
    {
        Order.Keys => (0, key),
        Order.KeysDown => (0, -key),
        Order.Ranks => (_ranks[key], key),
        _ => (-_ranks[key], -key),
    };

    private void DeployIn(Order order, Random random)
    {
        if (order != _order)
            (_order, _sorted) = (order, null);
        Deploy<Item>((release, items) =>
        {
            _items = items;
            release.Visits((Visit _) => RangeIn(order), (_, key, _) =>
            {
                _visits.Add((key, random.Next(1, Rows + 1), random.Next(Ranks)));
                items.Set(_visits[^1].Moved, new(_visits[^1].Rank));
            });
        });
    }

    private RaftRange<int, RaftItem<int, Item>> RangeIn(Order order)
    {
        var range = order is Order.Keys or Order.KeysDown ? _items.Seek() : _items.Seek(item => item.Rank);
        return order is Order.KeysDown or Order.RanksDown ? range.Descending() : range;
    }

    private sealed record Item([RaftIndex] int Rank);

    [RaftType("visit")]
    private sealed record Visit : IRaftJob;
}
