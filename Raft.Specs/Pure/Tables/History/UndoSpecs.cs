using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>The history of rows, and the corrections that take commands back.</summary>
public sealed class UndoSpecs : UndoBench
{
    [Fact]
    public void A_command_stays_as_a_whole_if_a_later_one_has_stored_even_the_same_value_in_one_of_its_rows()
    {
        var items = Start<int>();
        DoAt(Wrong, () => items.Set(3, 30));
        DoAt(Wrong, () => Array.ForEach([1, 2], key => items.Set(key, 7)));
        DoAt(9, () => items.Set(2, 7));

        var steps = Undo();

        Assert.Matches($"^act at position {Index} .* has written items 2 since", steps[0].Step.Obstacle);
        Assert.Equal(["3: 30 -> "], Changes(steps));
    }

    [Fact]
    public void A_later_id_is_no_obstacle_and_an_id_that_is_taken_back_is_not_handed_out_again()
    {
        (RaftTable<long, int> items, RaftSequence ids) = (null!, null!);
        Deploy(release => ids = release.Numbers(items = release.Has<long, int>()));
        BackUp(0);
        Array.ForEach([Wrong, 9, Wrong], seconds => DoAt(seconds, () => items.Set(ids.Next(), 7)));

        foreach (var line in Undo().SelectMany(one => one.Lines))
        {
            History = line.History;
            Commit(new CorrectionOrder("ana", 1, new(CorrectionMode.Apply, "undo", [line])).Write());
        }

        Do(() => items.Set(ids.Next(), 7));
        Assert.Equal([2, 4], Read(() => items.Seek().Select(item => item.Key).ToArray()));
    }

    [Fact]
    public void A_command_that_has_to_stay_keeps_the_earlier_ones_on_its_rows()
    {
        var items = Start<int>();
        DoAt(Wrong, () => items.Set(1, 1));
        DoAt(Wrong, () => Array.ForEach([1, 2], key => items.Set(key, 2)));
        DoAt(9, () => items.Remove(2));

        Assert.All(Undo(), one => Assert.NotNull(one.Step.Obstacle));
    }

    [Fact]
    public void A_row_that_somebody_has_removed_again_since_does_not_come_back()
    {
        var items = Start<int>();
        DoAt(1, () => Array.ForEach([1, 2], key => items.Set(key, 7)));
        DoAt(Wrong, () => items.Remove(1));
        DoAt(Wrong, () => items.Remove(2));
        DoAt(Wrong, () => items.Remove(2));
        DoAt(9, () => items.Remove(1));

        var steps = Undo();

        Assert.Equal(["2:  -> 7"], Changes(steps));
        Assert.Matches($"^act at position {Index} .* has written items 1 since", steps[1].Step.Obstacle);
    }

    [Fact]
    public void No_command_becomes_too_large_by_removing_rows_that_do_not_exist()
    {
        var items = Start<int>();
        MaxCommandBytes = 1000;

        DoAt(1, () => Enumerable.Range(1, 2000).ToList().ForEach(key => items.Remove(key)));

        Assert.InRange(Log[^1].Payload.Length, 100, MaxCommandBytes);
    }

    [Fact]
    public void An_earlier_write_that_stays_is_what_a_row_goes_back_to()
    {
        var items = Start<int>();
        DoAt(Wrong, () => items.Set(1, 1));
        DoAt(4, () => items.Set(1, 2));
        DoAt(Wrong, () => items.Set(1, 3));
        DoAt(Wrong, () => items.Remove(1));

        Assert.Equal(["1:  -> 3", "1: 3 -> 2"], Changes(Undo()));
    }

    [Fact]
    public void The_history_has_the_properties_of_its_day_and_a_correction_has_those_of_today()
    {
        var items = Start<First>();
        DoAt(1, () => items.Set(1, new(1)));
        DoAt(Wrong, () => items.Set(1, new(2)));
        Deploy<Second>();
        var seen = new List<string>();

        var steps = Undo(command => seen.AddRange(
            command.Rows.Select(row => AppliedResult.Text(command.Before.JsonOf(row.Name, row.Before) ?? default))));

        Assert.Equal(["", """{"Size":1}"""], seen);
        Assert.Equal(["""1: {"Size":2,"Colour":"red"} -> {"Size":1,"Colour":"red"}"""], Changes(steps));
    }

    [Fact]
    public void Undo_does_not_cross_an_activation_or_a_switch_and_a_copy_is_no_change()
    {
        var items = Start<First>();
        DoAt(Wrong, () => Array.ForEach([1, 2, 3, 4], key => items.Set(key, new(key))));
        var wide = Deploy<Wide>((release, table) =>
            release.Migrates(table, (First old) => new Wide(old.Size * 10), back => new First(back.Size / 10)));
        Try();
        DoAt(Wrong, () => wide.Set(1, new(50)));
        Switch();
        FinishChores();
        DoAt(Wrong, () => wide.Set(2, new(60)));
        var changes = 0;

        var steps = Undo(command => changes += command.Rows.Count);

        Assert.Equal(6, changes);
        Assert.Equal(["""2: {"Size":60} -> {"Size":20}"""], Changes(steps));
        Assert.All(steps[1..], one => Assert.Contains("version 2 has changed items after it", one.Step.Obstacle));
        Assert.Equal(2, steps[0].Lines[0].Version);
    }

    /// <summary>Version 0.8.0 activates first, and its rows keep their old form until the copy ends.</summary>
    [Fact]
    public void Undo_does_not_cross_the_end_of_a_copy_that_has_followed_its_activation()
    {
        var items = Start<First>();
        DoAt(1, () => Array.ForEach([1, 2, 3, 4], key => items.Set(key, new(key))));
        var wide = Deploy<Wide>((release, table) =>
            release.Migrates(table, (First old) => new Wide(old.Size * 10), back => new First(back.Size / 10)));
        ActivateFirst();
        DoAt(Wrong, () => wide.Set(1, new(50)));
        BatchUtcMs = 9000;
        FinishChores();

        Assert.Contains("version 2 has changed items after it", Assert.Single(Undo()).Step.Obstacle);
    }

    [Fact]
    public void An_activation_keeps_only_the_commands_on_the_tables_that_it_has_changed()
    {
        RaftTable<int, int> other = null!;
        var items = Deploy<First>((release, _) => other = release.Has<int, int>("other"));
        BackUp(0);
        DoAt(Wrong, () => items.Set(1, new(1)));
        DoAt(Wrong, () => other.Set(7, 70));
        Deploy<Wide>((release, table) =>
        {
            release.Has<int, int>("other");
            release.Migrates(table, (First old) => new Wide(old.Size * 10), back => new First(back.Size / 10));
        });
        BatchUtcMs = 9000;
        Activate();
        FinishChores();

        var steps = Undo();

        Assert.Equal(["7: 70 -> "], Changes(steps));
        Assert.Contains("version 2 has changed items", steps[1].Step.Obstacle);
    }

    [Fact]
    public void A_command_stays_as_a_whole_if_another_row_has_taken_one_of_its_unique_values()
    {
        var users = Start<User>();
        DoAt(1, () => Array.ForEach([1, 2, 3], key => users.Set(key, new($"mail {key}"))));
        DoAt(Wrong, () => users.Remove(3));
        DoAt(Wrong, () => Array.ForEach([1, 2], key => users.Remove(key)));
        DoAt(9, () => users.Set(4, new("mail 2")));

        var steps = Undo();

        Assert.Matches("^items 2 would get the values that 4 has now in the unique index", steps[0].Step.Obstacle);
        Assert.Equal(["""3:  -> {"Mail":"mail 3"}"""], Changes(steps));
    }

    [Fact]
    public void A_unique_value_that_a_later_line_frees_or_the_same_line_swaps_is_no_collision()
    {
        var users = Start<User>();
        DoAt(1, () => Array.ForEach([1, 2], key => users.Set(key, new($"mail {key}"))));
        DoAt(Wrong, () =>
        {
            users.Remove(2);
            users.Set(1, new("mail 2"));
            users.Set(2, new("mail 1"));
        });
        DoAt(Wrong, () => users.Remove(1));
        DoAt(Wrong, () => users.Set(4, new("mail 2")));

        Assert.Equal([null, null, null], Undo().Select(one => one.Step.Obstacle));
    }

    [Fact]
    public void A_unique_value_that_a_later_line_takes_is_a_collision()
    {
        var users = Start<User>();
        DoAt(1, () => users.Set(1, new("mail")));
        DoAt(Wrong, () => users.Remove(1));
        DoAt(6, () => users.Set(2, new("mail")));
        DoAt(Wrong, () => users.Remove(2));

        Assert.Equal([false, true], Undo().Select(one => one.Step.Obstacle is not null));
    }

    [Fact]
    public void A_request_that_is_taken_back_runs_again_when_it_is_repeated_and_no_other_does()
    {
        var runs = 0;
        var items = Deploy<int>((release, table) => release.On((Pay pay) =>
        {
            table.Set(pay.Id, ++runs);
            return runs;
        }));
        BackUp(0);
        Send(new Pay(1));
        BatchUtcMs = Wrong * 1000;
        Send(new Pay(2));
        var line = Correction.Read(Assert.Single(Assert.Single(Undo()).Lines).Write().Span);
        History = line.History;
        var order = new CorrectionOrder("ana", 1, new(CorrectionMode.Apply, "undo", [line])).Write();

        Commit(order);
        Assert.Equal((1, 3), (Send(new Pay(1)), Send(new Pay(2))));
        Commit(order);

        Assert.Equal((3, 3), (Send(new Pay(2)), Read(() => items[2])));
    }

    [Fact]
    public void Undoing_that_undo_uses_the_id_up_again_and_a_freed_receipt_ends_no_later_one()
    {
        var runs = 0;
        Deploy<int>((release, table) => release.On((Pay pay) =>
        {
            table.Set(pay.Id, ++runs);
            return runs;
        }));
        BackUp(0);
        BatchUtcMs = Wrong * 1000;
        Send(new Pay(1));
        UndoTheLast();
        UndoTheLast();
        Assert.Equal(1, Send(new Pay(1)));

        UndoTheLast();
        ClockMs += TimeSpan.MillisecondsPerHour;
        Assert.Equal(2, Send(new Pay(1)));
        ClockMs += (long)(23.5 * TimeSpan.MillisecondsPerHour);
        FinishChores();

        Assert.Equal(2, Send(new Pay(1)));

        void UndoTheLast()
        {
            var line = Undo()[0].Lines[0];
            History = line.History;
            Commit(new CorrectionOrder("ana", 1, new(CorrectionMode.Apply, "undo", [line])).Write());
        }
    }

    [Fact]
    public void The_timers_of_a_command_are_listed()
    {
        var items = Start<int>();
        DoAt(Wrong, () =>
        {
            items.Set(1, 1);
            Machine.Later(new OpenTables.Act(), seconds: 60);
        });

        Assert.Equal(["started the timer later"], Assert.Single(Undo()).Step.Work.ToArray());
    }

    [Fact]
    public void A_deletion_that_no_single_correction_can_take_back_stays_with_what_it_builds_on()
    {
        var items = Start<string>();
        foreach (var key in Enumerable.Range(1, 30))
            DoAt(key == 1 ? Wrong : 1, () => items.Set(key, new('x', 100_000)));
        DoAt(Wrong, () => Enumerable.Range(1, 30).ToList().ForEach(key => items.Remove(key)));

        var steps = Undo();

        Assert.Equal("its 30 rows do not fit into one correction", steps[0].Step.Obstacle);
        Assert.EndsWith("since, and stays", steps[1].Step.Obstacle);
        Assert.Empty(Changes(steps));
    }

    [Fact]
    public void One_conflict_leaves_all_rows_of_a_large_command_as_they_are()
    {
        var items = Start<int>();
        DoAt(Wrong, () => Enumerable.Range(1, 1500).ToList().ForEach(key => items.Set(key, 10)));
        var line = Assert.Single(Assert.Single(Undo()).Lines);
        var order = new CorrectionOrder("ana", 1, new(CorrectionMode.Apply, "undo", [line])).Write();
        History = line.History;

        Do(() => items.Set(7, 11));
        Assert.Equal(CorrectionOutcome.Conflict, CorrectionAnswer.Read(Commit(order)).Outcome);
        Assert.Equal(1500, Read(() => items.Count));

        Do(() => items.Set(7, 10));
        Commit(order);
        Assert.Equal(0, Read(() => items.Count));
    }

    [Fact]
    public void The_steps_of_a_removal_come_back_with_each_parent_before_its_children()
    {
        var nodes = Start<Node>();
        DoAt(1, () => Enumerable.Range(1, 9).ToList().ForEach(key => nodes.Set(key, new(key == 1 ? null : key / 2))));
        DoAt(Wrong, () => Machine.Removes(nodes, 1));
        FinishChores();

        var lines = Undo().SelectMany(one => one.Lines).ToList();
        History = lines[0].History;
        lines.ForEach(line => Commit(new CorrectionOrder("ana", 1, new(CorrectionMode.Apply, "undo", [line])).Write()));

        Assert.Equal((3, 9), (lines.Count, Read(() => nodes.Count)));
    }

    [Fact]
    public void A_row_whose_parent_is_gone_stays_away_and_so_do_its_own_children()
    {
        var nodes = Start<Node>();
        DoAt(1, () => Array.ForEach([1, 2, 3], key => nodes.Set(key, new(key == 1 ? null : key - 1))));
        DoAt(Wrong, () => nodes.Remove(3));
        DoAt(Wrong, () => nodes.Remove(2));
        DoAt(9, () => nodes.Remove(1));

        Assert.Equal(
            ["items 2 would refer to items 1, which is gone", "items 3 would refer to items 2, which is gone"],
            Undo().Select(one => one.Step.Obstacle));
    }

    [Fact]
    public void A_parent_stays_for_a_later_child_and_for_one_that_a_later_line_brings_back()
    {
        var nodes = Start<Node>();
        DoAt(Wrong, () => nodes.Set(1, new(null)));
        DoAt(Wrong, () => nodes.Set(2, new(null)));
        DoAt(6, () => Array.ForEach([1, 2], key => nodes.Set(10 + key, new(key))));
        DoAt(Wrong, () => nodes.Remove(12));

        Assert.Equal(
            [
                null, "items 2 cannot be removed, because items 12 refers to it",
                "items 1 cannot be removed, because items 11 refers to it",
            ],
            Undo().Select(one => one.Step.Obstacle));
    }

    [Fact]
    public void A_parent_goes_if_its_children_go_in_the_same_line_or_in_a_later_one()
    {
        var nodes = Start<Node>();
        DoAt(Wrong, () => Array.ForEach([1, 2], key => nodes.Set(key, new(3 - key))));
        DoAt(Wrong, () => nodes.Set(3, new(1)));
        DoAt(Wrong, () => nodes.Set(3, new(2)));

        Assert.Equal([null, null, null], Undo().Select(one => one.Step.Obstacle));
    }

    private RaftTable<int, TRow> Start<TRow>()
        where TRow : notnull
    {
        var items = Deploy<TRow>();
        BackUp(0);
        return items;
    }

    [RaftType("pay")]
    private sealed record Pay([RaftOnce] int Id) : IRaftCommand<int>;

    private sealed record User([RaftIndex(Unique = true)] string Mail);

    private sealed record Node([RaftReferences("items", OnDelete = OnDelete.Cascade)] int? Parent);

    private sealed record First(int Size);

    private sealed record Second(int Size, string Colour = "red");

    private sealed record Wide(int Size);
}
