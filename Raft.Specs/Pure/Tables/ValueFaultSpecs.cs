using System.Collections.Immutable;
using System.Text;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Local times, undeclared null items and stale index values: new ones are refused, old ones stay.</summary>
public sealed class ValueFaultSpecs : Corrections.CorrectionBench
{
    private static readonly DateTime Local = new(2027, 1, 5, 9, 30, 0, DateTimeKind.Local);
    private static readonly DateTime Utc = new(2027, 1, 5, 9, 30, 0, DateTimeKind.Utc);

    [Fact]
    public void A_local_time_is_refused_wherever_a_row_has_it()
    {
        var items = Deploy<Visit>();

        Assert.Contains("Visit.At has a local DateTime", Refusal(items, new(Local)));
        Assert.Contains("Step.Due", Refusal(items, new(Utc, Step: new(Utc, new(Local, null)))));
        Assert.Contains("Visit.Days", Refusal(items, new(Utc, Days: [new(Local, 1)])));
        Do(() => items.Set(1, new(default, "2027-01-05T09:30:00.0000000 local")));
    }

    [Fact]
    public void Keys_timers_and_effects_count_too_even_if_the_handler_catches_all()
    {
        RaftTable<DateTime, int> days = null!;
        Deploy(release =>
        {
            days = release.Has<DateTime, int>("days");
            release.On((Remind _) => 0);
            release.Runs((Mail _) => { });
        });

        Assert.All<Action>(
            [() => days.Set(Local, 1), () => Machine.Later(new Remind(Local)), () => Machine.Emits(new Mail(Local))],
            write => Assert.Contains("local DateTime", Fails(() => Do(() => Record.Exception(write)))));
    }

    [Fact]
    public void A_stored_local_time_can_be_read_kept_moved_and_passed_on_but_not_replaced_by_another()
    {
        var items = Deploy<Visit>((release, _) => release.Runs((Mail _) => { }));
        Plant("""{"At":"2027-01-05T09:30:00.0000000 local","Note":"","Step":null,"Days":null}""");

        Do(() => items.Set(1, new(Local, "blind")));
        Do(() => items.Set(2, items[1] with { Note = "moved" }));
        Do(() => Machine.Emits(new Mail(items[1].At)));

        Assert.Equal(DateTimeKind.Local, Read(() => items[2].At.Kind));
        Fails(() => Do(() => items.Set(1, items[1] with { At = Local.AddDays(1) })));
    }

    [Fact]
    public void A_null_is_refused_only_in_a_collection_that_declares_none()
    {
        var items = Deploy<Post>();

        Assert.Contains("Post.Tags has a null", Refusal(items, new(["tea", null!])));
        Assert.Contains("Post.Links has a null", Refusal(items, new([], Links: [new("a", [null!])])));
        Assert.Contains("Post.Links has a null", Refusal(items, new([], Links: [new("a", null!)])));
        Assert.Contains("Post.Short has a null", Refusal(items, new([], Short: [null!])));
        Do(() => items.Set(1, new([], Gaps: [null])));
    }

    [Fact]
    public void A_row_with_a_null_item_can_be_updated_but_gets_none_elsewhere()
    {
        var items = Deploy<Post>();
        Plant("""{"Tags":[null],"Gaps":null,"Links":null,"Short":null}""");

        Do(() => items.Set(1, items[1] with { Tags = items[1].Tags.Add("tea") }));

        Assert.Equal(2, Read(() => items[1].Tags.Count));
        Fails(() => Do(() => items.Set(1, items[1] with { Short = [null!] })));
    }

    [Fact]
    public void A_release_cannot_remove_a_question_mark_but_can_roll_back_one_that_was_added()
    {
        Deploy<Memo>();
        Deploy<LooseMemo>();
        Deploy<Memo>();
        Assert.Null(Engine.Mismatch);

        Deploy<StrictMemo>();
        Assert.Contains("'items.Note' can be null in stored data", Engine.Mismatch);
        Assert.Contains("'items.Tags' can be null in stored data", Engine.Mismatch);

        Deploy<StrictMemo>((release, table) => release.Migrates(
            table, (Memo old) => new StrictMemo(old.Title, old.Note ?? "", []), row => new(row.Title, row.Note, [])));
        Assert.Null(Engine.Mismatch);
    }

    [Fact]
    public void An_indexed_value_that_with_leaves_stale_is_refused()
    {
        var items = Deploy<User>();
        Do(() => items.Set(1, new("old@x")));

        Assert.Contains("set Key there too", Fails(() => Do(() => items.Set(1, items[1] with { Email = "ana@x" }))));
        Fails(() => Do(() => items.Set(2, new User("bob@x") with { Email = "eve@x" })));
        Do(() => items.Set(1, items[1] with { Email = "OLD@x", Logins = 1 }));
        Do(() => items.Set(1, items[1] with { Email = "ana@x", Key = "ANA@X" }));
    }

    [Fact]
    public void A_row_that_is_stale_already_can_be_updated_and_corrected()
    {
        var loose = Deploy<LooseUser>();
        Do(() => loose.Set(1, new("ana@x", 0, "OLD@X")));
        var items = Deploy<User>();

        Do(() => items.Set(1, items[1] with { Logins = 1 }));
        Fails(() => Do(() => items.Set(1, items[1] with { Key = "OTHER@X" })));
        Do(() => items.Set(1, new("ana@x")));
    }

    [Fact]
    public void An_indexed_value_from_the_clock_or_a_subclass_may_have_any_value()
    {
        var items = Deploy<Payment>();

        Do(() => items.Set(1, new Card("4242") with { Stage = 7, At = Utc, Slug = "own" }));

        Assert.Equal(7, Read(() => items[1].Stage));
    }

    [Fact]
    public void Undo_brings_back_a_row_with_a_local_time()
    {
        var items = Deploy<Visit>();

        TakeBackDeletionOf("{'At':'2027-01-05T09:30:00.0000000 local','Note':'','Step':null,'Days':null}");

        Assert.Equal(DateTimeKind.Local, Read(() => items[1].At.Kind));
    }

    [Theory]
    [InlineData("[null]")]
    [InlineData("null")]
    public void Undo_brings_back_a_row_with_a_null(string tags)
    {
        Deploy<Post>();

        TakeBackDeletionOf($"{{'Tags':{tags},'Gaps':null,'Links':null,'Short':null}}");
    }

    [Fact]
    public void Undo_brings_back_a_row_with_a_stale_value_and_its_index_entry()
    {
        var items = Deploy<User>();

        TakeBackDeletionOf("{'Email':'ana@x','Logins':0,'Key':'OLD@X'}");

        Assert.Equal([1], Keys(() => items.Seek(user => user.Key).At("OLD@X")));
    }

    /// <summary>The same line from an operator's hand is a new value.</summary>
    private void TakeBackDeletionOf(string row)
    {
        var note = Correction.NoteOf($"{new UndoStep(7, 1000, "delete", [], [])}");
        FinishChores();

        Assert.DoesNotContain(CorrectionOutcome.Applied, Correct(Line(Row(1, null, row))));
        Assert.Equal(
            [CorrectionOutcome.Applied], Correct(LineWith($"'history':'h1','note':'{note}',", Row(1, null, row))));
    }

    private string Refusal<TRow>(RaftTable<int, TRow> items, TRow row)
        where TRow : notnull => Fails(() => Do(() => items.Set(1, row)));

    /// <summary>Stores the row 1 as an earlier version did.</summary>
    private void Plant(string json) => Do(() =>
    {
        var (tables, table) = (TableScope.TablesOf(Machine.Handlers)!, Engine.Binding["items"]);
        var name = new CompactWriter().Raw(table.Stored.Prefix).UsualKey(1, table.Key.Stored)!.Written;
        TableRow row = new(tables.Catalog.Revision, "1"u8.ToArray(), Encoding.UTF8.GetBytes(json));
        tables.Replace(table, Actors.Storage.State.Row.Key(TableHead.Data, name), null, row);
    });

    private sealed record Visit(DateTime At, string Note = "", Step? Step = null, RaftMap<DateTime, int>? Days = null);

    private sealed record Step(DateTime? Due, Step? Next);

    private sealed record Post(
        RaftList<string> Tags, RaftList<string?>? Gaps = null, RaftMap<string, RaftList<string>>? Links = null,
        ImmutableArray<string>? Short = null);

    private sealed record Memo(string Title, string? Note, RaftList<string?> Tags);

    private sealed record LooseMemo(string? Title, string? Note, RaftList<string?> Tags);

    private sealed record StrictMemo(string Title, string Note, RaftList<string> Tags);

    private sealed record LooseUser(string Email, int Logins, [RaftIndex(Unique = true)] string Key);

    private sealed record User(string Email, int Logins = 0)
    {
        [RaftIndex(Unique = true)]
        public string Key { get; init; } = Email.ToUpperInvariant();
    }

    private abstract record Payment([RaftIndex] int Stage, [RaftIndex] string Slug)
    {
        [RaftIndex]
        public DateTime At { get; init; } = DateTime.UtcNow;
    }

    [RaftType("card")]
    private sealed record Card(string Number) : Payment(1, $"{Number}-{Guid.NewGuid()}");

    [RaftType("remind")]
    private sealed record Remind(DateTime At) : IRaftCommand<int>;

    [RaftType("mail")]
    private sealed record Mail(DateTime At) : IRaftEffect;
}
