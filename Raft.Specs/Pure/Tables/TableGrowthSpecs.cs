using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Which commands a leader of tables refuses while the disks are almost full.</summary>
public sealed class TableGrowthSpecs : TableBench
{
    private readonly RaftTable<int, string> _items;

    public TableGrowthSpecs()
    {
        _items = Deploy<string>((release, items) => release.On((Once once) => items.Remove(once.Key)));
        Load(_items, 3, _ => "some text");
        WhyFull = "no room";
    }

    [Fact]
    public void A_command_that_adds_a_row_a_longer_value_or_a_timer_is_refused_as_a_whole()
    {
        Assert.Equal("no room", Waits(() => Do(() => _items.Set(4, ""))));
        Waits(() => Do(() => _items.Set(1, "some longer text")));
        Waits(() => Do(() => Machine.Later(new OpenTables.Act())));
        Waits(() => Do(() => _items.Set(_items.Remove(1) ? 4 : 5, new string('x', 100))));

        Assert.Equal([1, 2, 3], Keys(_items.Seek));
        Assert.Equal(0, Pending.TimerCount);
    }

    [Fact]
    public void A_command_that_shrinks_the_tables_or_keeps_their_size_passes()
    {
        Do(() => _items.Set(1, "same size"));
        Do(() => _items.Set(_items.Remove(2) ? 4 : 5, "less"));
        Do(() =>
        {
            _items.Remove(3);
            Machine.Later(new OpenTables.Act());
        });

        Assert.Equal([1, 4], Keys(_items.Seek));
    }

    [Fact]
    public void A_receipt_counts_unless_its_command_shrinks_the_tables()
    {
        Waits(() => Send(new Once(9)));

        Assert.Equal((true, true), (Send(new Once(1)), Send(new Once(1))));
    }

    [Fact]
    public void A_timer_that_adds_a_row_waits_until_there_is_room()
    {
        WhyFull = null;
        Do(() => Machine.Later(new OpenTables.Act()));
        (WhyFull, Machine.Code.Value) = ("no room", () => _items.Set(4, ""));

        Append(new MachineEntry(EntryCause.Tick).Write());
        Record.Exception(() => ApplyNext());
        Assert.Equal((1, 3), (Pending.TimerCount, Read(() => _items.Count)));

        (WhyFull, Machine.Code.Value, ClockMs) = (null, () => _items.Set(4, ""), ClockMs + 60_000);
        Tick();
        Assert.Equal((0, 4), (Pending.TimerCount, Read(() => _items.Count)));
    }

    [RaftType("once")]
    private sealed record Once([RaftOnce] int Key) : IRaftCommand<bool>;
}
