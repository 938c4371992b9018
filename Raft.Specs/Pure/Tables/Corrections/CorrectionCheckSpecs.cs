using Raft.Actors.Machines;
using static Raft.Actors.Machines.CorrectionOutcome;

namespace Raft.Specs.Pure.Tables.Corrections;

/// <summary>The lines that do not fit a shard, its catalog or its leader's release.</summary>
public sealed class CorrectionCheckSpecs : CorrectionBench
{
    private const string Old = "{'Name':'tea','Count':1,'Stage':'Open','Price':1.50}";

    private static readonly string Sound = Line(Row(2, Old, null));

    public CorrectionCheckSpecs() => Load(Deploy<Item>(), 5, _ => new("tea", 1, Stage.Open, 1.50m));

    private enum Stage
    {
        Open,
        Paid,
    }

    [Theory]
    [InlineData("'Price':1.50", "'Price':1.50,'stage':'Paid'", "items.stage")]
    [InlineData("'Count':1", "'Count':'2'", "cannot read 'after'")]
    [InlineData("'Count':1", "'Count':2.5", "cannot read 'after'")]
    [InlineData("'Count':1", "'Count':3000000000", "cannot read 'after'")]
    [InlineData("'Open'", "'paid'", "items.Stage.paid")]
    [InlineData("'Open'", "1", "$.Stage would be stored as 'Paid', and not as 1")]
    [InlineData("'tea'", "null", "Name")]
    [InlineData("1.50", "0.12345678901234567890123456789012", "$.Price would be stored as 0.123")]
    [InlineData(",'Price':1.50", "", "'after' lacks $.Price")]
    [InlineData("'Name':'tea',", "", "items.Name has no value")]
    [InlineData(Old, "'{}'", "json(_json)")]
    public void A_row_that_would_not_be_stored_as_it_is_written_refuses_the_whole_file(
        string part, string edit, string why) =>
        Assert.Contains(why, Invalid(Sound, Line(Row(1, Old, Old.Replace(part, edit)))));

    [Fact]
    public void A_table_and_a_key_must_exist_and_a_line_has_each_row_once()
    {
        Assert.Equal("there is no table Items, only items", Invalid(Line(Row(1, Old, null, "Items"))));
        Assert.Contains("no key of the type Int32", Invalid(Line(Row("'1'", Old, null))));
        Assert.Equal("it has items 1 twice", Invalid(Line(Row(1, Old, null), Row(1, null, Old))));
    }

    [Fact]
    public void The_check_of_the_file_finds_a_row_or_a_key_that_is_too_large()
    {
        Deploy<Item>((release, _) => release.Has<string, int>("counts"));

        Assert.Contains("the limit is", Invalid(Sound, Line(Row(1, Old, Old.Replace("tea", new('t', 300_000))))));
        Assert.Contains("its key has more", Invalid(Line(Row($"'{new string('k', 2000)}'", null, "5", "counts"))));
    }

    [Fact]
    public void A_time_or_a_number_as_a_spreadsheet_writes_it_gets_the_form_to_use()
    {
        Deploy<Item>((release, _) => release.Has<int, DateTime>("times"));

        Assert.Contains("a time with a T", Invalid(Line(Row(1, null, "'2027-01-31 14:05:00'", "times"))));
        Assert.All(["6.0", "'6'"], key => Assert.Contains("a whole number", Invalid(Line(Row(key, Old, null)))));
    }

    [Fact]
    public void A_key_has_only_one_spelling()
    {
        Deploy<Item>((release, _) => release.Has<Guid, int>("counts"));
        const string Id = "'0a000000-0000-0000-0000-000000000000'";

        Assert.EndsWith($"write this key as {Id}", Invalid(Line(Row(Id.ToUpperInvariant(), null, "5", "counts"))));
        Assert.Equal([Applied], Correct(Line(Row(Id, null, "5", "counts"))));
    }

    [Fact]
    public void The_check_reaches_the_end_of_a_long_file() => Assert.Contains(
        "no table", Invalid([.. Enumerable.Repeat(Sound, 600), Line(Row(1, Old, null, "other"))]));

    [Fact]
    public void An_insertion_needs_the_history_and_no_line_may_name_another_history_or_shard()
    {
        Assert.Contains("add 'history':'h1'", Invalid(LineWith("", Row(9, null, Old))));
        Assert.Contains("for shard 2", Invalid(LineWith("'shard':2,'history':'h1',", Row(9, null, Old))));
        History = "h2";
        Assert.Contains("for the history h1, and the rows here have h2", Invalid(Sound));

        Assert.Equal([Applied], Correct(LineWith("'shard':1,", Row(1, Old, null))));
    }

    [Fact]
    public void The_dry_run_shows_each_changed_value_with_all_its_digits()
    {
        var line = Line(
            Row(1, "{'A':1234567890.123456789,'B':[1,{'C':'x'}],'D':1}",
                "{'D':1,'A':1234567890.12346,'B':[1,{'C':2}]}"),
            Row(2, "1.0", "1.00"), Row(3, null, "[1]"), Row(4, "5", null));

        Assert.Equal(
            [
                "items 1: $.A 1234567890.123456789 -> 1234567890.12346", "items 1: $.B[1].C \"x\" -> 2",
                "items 2: $ 1.0 -> 1.00", "items 3: insert [1]", "items 4: delete 5",
            ],
            FileOf(line).Lines.Single().Correction.Rows.SelectMany(CorrectionJson.ChangesOf));
    }

    [Fact]
    public void A_line_from_before_a_new_property_applies_only_to_rows_with_its_default()
    {
        var items = Deploy<Noted>();
        Do(() => items.Set(1, items[1] with { Note = "kept" }));

        Assert.Contains("$.Note is 'kept', and not ''", Conflict(Line(Row(1, Old, Old.Replace("tea", "rum")))));
        Assert.Equal([Applied], Correct(Line(Row(2, Old, Old.Replace("tea", "rum")))));
    }

    [Fact]
    public void A_value_that_the_leader_does_not_know_is_kept_and_never_changed_or_lost()
    {
        var items = Deploy<Noted>();
        Do(() => items.Set(1, items[1] with { Note = "kept" }));
        Deploy<Item>();
        var noted = Old.Replace("}", ",'Note':'kept'}");

        Assert.Contains("release lacks items.Note", Invalid(Line(Row(1, noted, noted.Replace("kept", "new")))));
        Assert.Contains("release lacks items.Note", Invalid(Line(Row(1, noted, noted.Replace("kept", "")))));
        Assert.Contains("release lacks items.Note", Invalid(Line(Row(9, null, noted))));
        Assert.Contains("'after' lacks $.Note", Invalid(Line(Row(1, noted, Old))));
        Assert.Contains("would lose", Conflict(Line(Row(1, noted, null), Row(9, null, Old))));
        Assert.Equal([Applied], Correct(Line(Row(1, noted, noted.Replace("tea", "rum")))));

        items = Deploy<Noted>();
        Assert.Equal(new("rum", 1, Stage.Open, 1.50m, "kept"), Read(() => items[1]));
    }

    [Fact]
    public void A_leader_with_the_narrow_type_touches_no_wide_value()
    {
        Deploy<Wide>();
        var wide = Old.Replace("'Count':1", "'Count':3000000000");
        Assert.Equal([Applied], Correct(Line(Row(1, Old, wide))));

        Deploy<Item>();

        Assert.Contains("cannot hold", Invalid(Line(Row(1, wide, wide.Replace("tea", "rum")))));
        Assert.Equal([Applied], Correct(Sound));
    }

    /// <summary>The migration changes only the unit, so no comparison of rows could notice it.</summary>
    [Fact]
    public void A_table_refuses_lines_from_the_rollout_of_its_migration_to_the_switch_and_then_those_from_before()
    {
        Deploy<Item>((release, items) =>
        {
            release.Has<int, int>("counts");
            release.Migrates(
                items, (Item old) => old with { Count = old.Count * 12 }, one => one with { Count = one.Count / 12 });
        });
        var insertion = Row(9, null, Old);

        Assert.Contains("until version 2", Invalid(Line(insertion)));
        Try();
        Assert.Contains("until version 2", Invalid(Line(insertion)));
        Assert.Equal([Applied], Correct(Line(Row(1, null, "1", "counts"))));
        Switch();
        Deploy<Item>((release, _) =>
        {
            release.Has<int, int>("counts");
            release.Follows(2);
        });
        FinishChores();

        Assert.Contains("is for version 1", Invalid(At(1, insertion)));
        Assert.Contains("add 'version':2", Invalid(Line(insertion)));
        Assert.Contains("they have version 2", Invalid(At(3, insertion)));
        Assert.Equal([Applied, Applied], Correct(At(2, insertion), At(1, Row(2, null, "1", "counts"))));
    }

    [Fact]
    public void A_table_refuses_lines_from_before_its_fill()
    {
        Deploy<Noted>();
        Assert.Equal([Applied], Correct(Sound));
        ActivateFills(2, "items.Note");
        Deploy<Noted>((release, _) => release.Follows(2));
        FinishChores();

        Assert.Contains("is for version 1", Invalid(At(1, Row(9, null, Old))));
    }

    [Fact]
    public void No_line_brings_a_dropped_value_back()
    {
        Deploy<Noted>();
        Deploy<Item>((release, _) => release.Drops("items.Note"));
        Activate();

        Assert.Contains("or it was dropped", Invalid(At(2, Row(9, null, Old.Replace("}", ",'Note':'secret'}")))));
    }

    [Fact]
    public void A_damaged_request_fails_alone()
    {
        var order = OrderOf(Sound);

        for (var length = 2; length < order.Length; length++)
            Assert.Contains("cannot read the correction", Fails(() => Commit(order[..length])));
    }

    private static string At(int version, string row) => LineWith($"'history':'h1','version':{version},", row);

    private sealed record Item(string Name, int Count, Stage Stage, decimal Price = 0);

    private sealed record Wide(string Name, long Count, Stage Stage, decimal Price = 0);

    private sealed record Noted(string Name, int Count, Stage Stage, decimal Price = 0, string Note = "");
}
