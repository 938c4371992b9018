using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>The builds of indexes, and uniqueness.</summary>
public sealed class TableIndexSpecs : TableBench
{
    private const string Emails = "items:Email:unique";

    [Fact]
    public void A_new_index_is_unavailable_until_it_has_all_rows_with_their_defaults_and_an_old_leaders_writes()
    {
        Load(Deploy<User>(), 9, key => new($"{key}"));
        var items = Deploy<Ranked>();
        Request(TableRequestKind.Chore);
        Assert.EndsWith("3 of 9 rows are done", Waits(() => Keys(Ranks)));

        var old = Deploy<User>();
        Do(() =>
        {
            old.Set(0, new("z"));
            old.Set(1, new("y"));
            _ = old.Remove(2) && old.Remove(8);
        });
        FinishChores();
        Do(() => old.Set(3, new(null)));

        items = Deploy<Ranked>();
        Assert.Equal([3, 4, 5, 6, 7, 9, 1, 0], Keys(Ranks));

        IEnumerable<RaftItem<int, Ranked>> Ranks() => items.Seek(user => user.Rank, user => user.Email).Under(5);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_timer_that_needs_a_new_index_stays_also_if_only_the_handler_of_its_failure_does(bool isInFailure)
    {
        Load(Deploy<User>(), 1, _ => new("a"));
        var items = Deploy<Unique>((release, table) => release.Recovers(
            () => table.Seek(user => user.Email).Any() ? null : new OpenTables.Act()));
        Do(() => Machine.Later(new OpenTables.Act()));
        Machine.Code.Value = isInFailure
            ? () => throw new CommandFailedException("no")
            : () => Record.Exception(() => items.Seek(user => user.Email));

        Fails(Tick);

        Assert.Equal((1, 0), (Pending.TimerCount, Pending.Failures.Count));
    }

    [Fact]
    public void A_duplicate_fails_its_command_and_names_the_index_also_in_an_old_release()
    {
        Load(Deploy<Unique>(), 3, key => new(key == 1 ? "a" : null));
        var old = Deploy<User>();

        Assert.Equal(
            $"the index {Emails} refuses the row: 2 has the same values as 1",
            Fails(() => Do(() => Record.Exception(() => old.Set(2, new("a"))))));
        Load(old, 2, key => new(key == 1 ? "b" : "a"));
    }

    [Fact]
    public void A_null_never_collides_in_a_compound_index_and_the_scale_of_a_decimal_does_not_count()
    {
        var items = Deploy<Seat>();
        Load(items, 3, key => new(1.0m, key == 3 ? 7 : null));

        Fails(() => Do(() => items.Set(4, new(1.00m, 7))));
    }

    [Fact]
    public void A_unique_index_on_an_added_property_needs_the_default_null()
    {
        Deploy<User>();

        Deploy<Coded>();

        Assert.Contains("needs the default null for Code", Engine.Mismatch);
    }

    [Fact]
    public void A_new_value_waits_until_the_build_of_a_unique_index_has_passed_all_rows()
    {
        Load(Deploy<User>(), 9, key => new($"{key}"));
        var items = Deploy<Unique>();
        Request(TableRequestKind.Chore);

        Assert.EndsWith("is being built", Waits(() => Do(() => items.Set(10, new("9")))));
        Load(items, 2, key => new(key == 1 ? "1" : null));
        FinishChores();

        Assert.EndsWith("10 has the same values as 9", Fails(() => Do(() => items.Set(10, new("9")))));
    }

    [Fact]
    public void An_index_that_becomes_unique_refuses_duplicates_at_once_and_delays_nothing()
    {
        Load(Deploy<Searched>(), 9, key => new($"{key}"));
        var items = Deploy<Unique>();

        Assert.EndsWith("10 has the same values as 9", Fails(() => Do(() => items.Set(10, new("9")))));
        Do(() => items.Set(10, new("10")));
    }

    [Fact]
    public void A_build_that_rows_violate_names_them_refuses_new_duplicates_and_ends_after_their_correction()
    {
        Load(Deploy<User>(), 9, key => new(key == 9 ? new string('x', 2000) : $"{key % 7}"));
        var items = Deploy<Unique>();
        FinishChores();

        Assert.Equal(
            "8 has the same values as 1; the values of 9 have more than 1024 bytes",
            Assert.Single(Engine.Symptoms).Detail);
        Waits(() => Keys(() => items.Seek(user => user.Email)));
        Fails(() => Do(() => items.Set(10, new("2"))));
        Do(() => items.Set(8, items[8]));
        Do(() => items.Set(1, new("a")));
        Assert.EndsWith("10 has the same values as 8", Fails(() => Do(() => items.Set(10, new("1")))));
        Do(() => items.Set(9, new("b")));
        Fails(() => Do(() => items.Set(10, new("b"))));

        Request(TableRequestKind.RebuildIndex, Emails);
        FinishChores();
        Assert.Equal([7, 8, 2, 3, 4, 5, 6, 1, 9], Keys(() => items.Seek(user => user.Email)));
        Assert.Empty(Engine.Symptoms);
    }

    [Fact]
    public void A_build_goes_on_to_the_last_row_after_it_has_named_enough_duplicates()
    {
        Load(Deploy<User>(), 20, key => new(key < 20 ? "same" : "last"));
        var items = Deploy<Unique>();
        FinishChores();

        Assert.Equal(8, Assert.Single(Engine.Symptoms).Detail!.Split("; ").Length);
        Fails(() => Do(() => items.Set(21, new("last"))));
    }

    [Fact]
    public void A_build_that_has_failed_beside_older_leaders_admits_no_new_value_and_restarts_after_the_upgrade()
    {
        HasSafeDefaults = false;
        Load(Deploy<User>(), 3, key => new($"{key % 2}"));
        var items = Deploy<Unique>();
        FinishChores();
        Assert.EndsWith("see raft status", Waits(() => Do(() => items.Set(4, new("new")))));
        Do(() => items.Remove(2));

        Engine.HasSafeDefaults = true;
        FinishChores();

        Do(() => items.Set(4, new("0")));
        Fails(() => Do(() => items.Set(5, new("1"))));
    }

    [Fact]
    public void An_operator_can_drop_only_an_index_that_the_release_does_not_declare()
    {
        Load(Deploy<Unique>(), 9, key => new($"{key}"));
        Assert.Contains("declares", Fails(() => Request(TableRequestKind.DropIndex, Emails)));

        var old = Deploy<User>();
        Request(TableRequestKind.DropIndex, Emails);
        Load(old, 2, _ => new("same"));
        FinishChores();

        Assert.DoesNotContain(Engine.Disk.Rows.View.All(), row => row.Table == TableHead.Entries);
    }

    [Fact]
    public void A_page_token_does_not_fit_another_table_with_the_same_types()
    {
        RaftTable<int, User> others = null!;
        var items = Deploy<User>((release, _) => others = release.Has<int, User>("others"));
        Load(items, 3, _ => new("a"));
        Load(others, 3, _ => new("a"));
        var token = Read(() => items.Seek().Page(1).Next);

        Assert.Equal([2, 3], Keys(() => items.Seek().Page(5, token).Items));
        Assert.Throws<InvalidPageTokenException>(() => Read(() => others.Seek().Page(5, token)));
    }

    [Fact]
    public void A_page_token_fits_only_its_own_list()
    {
        var items = Deploy<Unique>();
        Load(items, 3, key => new($"ab{key}"));
        var token = Read(() => ByEmail().StartingWith("ab").Page(1).Next);

        Assert.Equal([2, 3], Keys(() => ByEmail().StartingWith("ab").Page(5, token).Items));
        Assert.Throws<InvalidPageTokenException>(() => Read(() => ByEmail().StartingWith("a").Page(1, token)));
        Assert.Throws<InvalidPageTokenException>(() =>
            Read(() => ByEmail().StartingWith("ab").Descending().Page(1, token)));
        Assert.Throws<InvalidPageTokenException>(() => Read(() => items.Seek().Page(1, token)));
        Assert.Throws<InvalidPageTokenException>(() => Read(() => items.Seek().Page(1, "?")));

        RaftRange<string, RaftItem<int, Unique>> ByEmail() => items.Seek(user => user.Email);
    }

    [Fact]
    public void A_build_ends_although_new_rows_arrive_faster()
    {
        RaftTable<int, Unsorted> old = null!;
        Deploy(release => old = release.Has<int, Unsorted>("nets"));
        Load(old, 9, key => new(key));
        RaftTable<int, Sorted> nets = null!;
        Deploy(release => nets = release.Has<int, Sorted>("nets"));

        foreach (var keys in Enumerable.Range(10, 20).Chunk(10))
        {
            Request(TableRequestKind.Chore);
            Do(() => Array.ForEach(keys, key => nets.Set(key, new(key))));
        }

        Request(TableRequestKind.Chore);
        Assert.False(Engine.HasChore(ClockMs));
        Assert.Equal(Enumerable.Range(1, 29), Keys(() => nets.Seek(row => row.Net)));
    }

    [Fact]
    public void A_map_follows_a_changed_property_of_a_compound_index_and_cannot_store_a_unique_one()
    {
        RaftMap<int, Ranked> map = [new(1, new("b")), new(2, new("a")), new(3, new("c"))];

        map = map.SetItem(3, map[3] with { Rank = 6 });

        Assert.Equal([2, 1], map.Seek(user => user.Rank, user => user.Email).Under(5).Select(item => item.Key));
        Assert.Throws<ArgumentException>(() => map.Seek(user => user.Email, user => user.Rank));
        Assert.Throws<InvalidOperationException>(() => Deploy<RaftMap<int, Unique>>());
    }

    private sealed record User(string? Email);

    private sealed record Unique([RaftIndex(Unique = true)] string? Email);

    private sealed record Searched([RaftIndex] string? Email);

    private sealed record Coded(string? Email, [RaftIndex(Unique = true)] string Code = "");

    [RaftIndex(nameof(Rank), nameof(Email))]
    private sealed record Ranked(string? Email, int Rank = 5);

    [RaftIndex(nameof(Line), nameof(Number), Unique = true)]
    private readonly record struct Seat(decimal Line, int? Number);

    private sealed record Unsorted(int Net);

    private sealed record Sorted([RaftIndex] int Net);
}
