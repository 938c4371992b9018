using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>A wrong clock makes only those times ambiguous that have occurred twice. A file is due every 10 s.</summary>
public sealed class WrongClockSpecs : HistoryBench
{
    private const long Day = 86_400, Begin = 10 * Day;

    private readonly RaftTable<int, int> _items;

    public WrongClockSpecs()
    {
        _items = Deploy<int>();
        BackUp(Begin);
        Idle(Begin, Begin + 100);
    }

    [Theory]
    [InlineData(Day, false)]
    [InlineData(Day, true)]
    [InlineData(-Day, false)]
    [InlineData(-Day, true)]
    public void The_times_before_and_after_a_short_error_can_be_restored(long error, bool hasCommand)
    {
        var early = Write(Begin + 101);
        Idle(Begin + 110, Begin + 120);
        if (hasCommand)
            Write(Begin + 125 + error);
        Idle(Begin + 130 + error, Begin + 140 + error);
        var quiet = Index;
        Idle(Begin + 150, Begin + 200);
        var late = Write(Begin + 205);
        Idle(Begin + 210, Begin + 300);

        Assert.Equal([early, quiet, late], [IndexAt(Begin + 115), IndexAt(Begin + 204), IndexAt(Begin + 250)]);
        Assert.Equal(quiet, IndexAt(Begin + 135 + error));
        Assert.All([Begin + (error / 2), Begin + 301], time => Assert.False(IsRestorable(time)));
    }

    [Fact]
    public void A_jump_ahead_proves_no_time_that_has_not_come_yet()
    {
        Write(Begin + 101);
        Idle(Begin + 110, Begin + 120);
        Idle(Begin + Day, Begin + Day + 10);
        Idle(Begin + 150, Begin + 200);

        Assert.True(IsRestorable(Begin + 200));
        Assert.False(IsRestorable(Begin + 1000));
    }

    [Fact]
    public void Nothing_tells_whether_a_time_came_before_or_after_a_command_of_a_clock_that_was_ahead()
    {
        Write(Begin + 101);
        Write(Begin + 102 + Day);
        var corrected = Write(Begin + 105);
        Idle(Begin + 110, Begin + 200);

        Assert.False(IsRestorable(Begin + 104));
        Assert.Equal(corrected, IndexAt(Begin + 106));
    }

    [Fact]
    public void A_step_back_proves_none_of_the_times_that_it_passes()
    {
        Write(Begin + Day);
        Write(Begin + Day - 20);
        Write(Begin + 105);
        Idle(Begin + 110, Begin + 200);

        Assert.False(IsRestorable(Begin + Day - 10));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(25)]
    public void Nor_does_a_small_jump_ahead_that_the_clock_has_taken_back(long jump)
    {
        Write(Begin + 101);
        Write(Begin + 101 + jump);
        Write(Begin + 103);
        Copy(Begin + 103);

        Assert.All([Begin + 102, Begin + 104], time => Assert.False(IsRestorable(time)));
        Assert.True(IsRestorable(Begin + 95));
    }

    [Fact]
    public void A_file_that_overlaps_others_does_not_move_a_time_to_a_later_state()
    {
        var before = Index;
        Write(Begin + 101);
        Copy(Begin + 102);
        var quiet = Write(Begin + 103);
        Copy(Begin + 104);
        Copy(Begin - Day);
        Write(Begin + 105);
        Write(Begin + 106);
        Copy(Begin + 107, after: before - 1);

        Assert.Equal(quiet, IndexAt(Begin - Day));
    }

    [Fact]
    public void A_time_that_has_come_twice_needs_a_position()
    {
        var first = Write(Begin + 101);
        Idle(Begin + 110, Begin + 200);
        var second = Write(Begin + 150);
        Idle(Begin + 160, Begin + 300);

        Assert.Contains($"from {first} to {second}", Refusal(() => IndexAt(Begin + 175)));
        Assert.Equal([first, second], [IndexAt(Begin + 140), IndexAt(Begin + 201)]);
        Assert.False(IsRestorable(Begin + 175));
    }

    [Fact]
    public void So_does_one_in_a_silence_whose_length_the_clock_of_the_cluster_confirms()
    {
        Write(Begin + 101);
        ClockMs += 1_000_000;
        Write(Begin + 1101);
        Write(Begin + 500);
        Idle(Begin + 510, Begin + 700);

        Assert.Contains("ambiguous", Refusal(() => IndexAt(Begin + 600)));
    }

    [Fact]
    public void The_time_in_which_the_cluster_was_stopped_has_the_state_from_before()
    {
        Write(Begin + 101);
        Copy(Begin + 110);
        var last = Restart();
        Write(Begin + Day);
        Idle(Begin + Day + 10, Begin + Day + 20);

        Assert.Equal(last, IndexAt(Begin + 5000));
        Assert.Single(Stored.Times);
    }

    [Fact]
    public void Without_a_new_leader_it_was_not_stopped_and_its_clock_has_jumped()
    {
        Write(Begin + 101);
        Copy(Begin + 110);
        Write(Begin + Day);
        Idle(Begin + Day + 10, Begin + Day + 20);

        Assert.False(IsRestorable(Begin + 5000));
    }

    [Fact]
    public void A_proof_between_commands_without_a_time_shows_that_the_clock_has_come_back()
    {
        Write(Begin + 101);
        Restart();
        Copy(Begin + Day);
        DoAt(null, () => _items.Set(0, 1));
        Copy(Begin + 150);

        Assert.False(IsRestorable(Begin + 140));
    }

    /// <summary>Also checks that the list of times, a restore and the beginning of a range agree.</summary>
    private bool IsRestorable(long seconds)
    {
        var (at, history) = (new RestorePoint(seconds * 1000), Stored);
        var isListed = history.Times.Exists(range => range.FromMs <= at.UtcMs && at.UtcMs <= range.ToMs);
        Assert.All(
            [at, at.Before()], point => Assert.Equal(isListed, Record.Exception(() => history.IndexesAt(point)) is null));
        return isListed;
    }

    private long Write(long seconds)
    {
        DoAt(seconds, () => _items.Set((int)Index, 1));
        return Index;
    }

    /// <summary>Appends the first entry of a new leader.</summary>
    private long Restart()
    {
        var (index, term, clockMs) = NextContext();
        Log.Add(new() { Index = index, Term = term, Kind = EntryKind.NoOp, ClockMs = clockMs });
        return index;
    }

    private void Idle(long from, long to)
    {
        for (var time = from; time <= to; time += 10)
            Copy(time);
    }
}
