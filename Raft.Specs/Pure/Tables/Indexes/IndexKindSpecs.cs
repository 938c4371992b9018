using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Indexes;

/// <summary>Indexes on items, words, nested properties and parts of the key, and those that ignore case.</summary>
public sealed class IndexKindSpecs : TableBench
{
    [Fact]
    public void A_row_is_found_by_each_item_that_it_has_now()
    {
        var posts = Deploy<Post>();
        Load(posts, 3, key => new(key == 3 ? [] : ["b", "a", $"{key}", "a"], Day: -key));
        Do(() => posts.Set(1, posts[1] with { Tags = ["b", "c"] }));

        Assert.Equal([2], Keys(() => posts.Seek(post => post.Tags).At("a")));
        Assert.Equal([1, 2], Keys(() => posts.Seek(post => post.Tags).At("b")));
        Assert.Equal([2, 1], Keys(() => posts.Seek(post => post.Tags, post => post.Day).Under("b")));
        Assert.Equal(
            [new("2", 1), new("a", 1), new("b", 2), new("c", 1)],
            Read(() => posts.CountBy(post => post.Tags).ToArray()));
    }

    [Fact]
    public void A_row_with_several_items_in_a_range_comes_once_also_in_counts_and_across_pages()
    {
        var posts = Deploy<Post>();
        Load(posts, 3, key => new(key == 1 ? ["a", "c", "d"] : key == 2 ? ["b", "d"] : ["d"]));

        Assert.Equal([2, 1, 3], Keys(Range));
        Assert.Equal([3, 1, 2], Keys(() => Range().Descending()));
        Assert.Equal([3], Keys(() => Range().Skip(2)));
        Assert.Equal(3, Read(() => Range().Count()));
        Assert.Equal([3], Keys(() => Range().Page(5, Range().Page(2).Next).Items));

        RaftRange<string, RaftItem<int, Post>> Range() => posts.Seek(post => post.Tags).From("b");
    }

    [Fact]
    public void A_search_by_words_finds_the_rows_that_have_all_of_them_in_any_case()
    {
        var posts = Deploy<Post>();
        Load(posts, 100, key => new([], $"Post {key}{(key % 2 == 0 ? " EVEN" : "")}{(key % 30 == 0 ? ", évén" : "")}"));

        Assert.Equal([30, 60, 90], Keys(() => Words().At("even ÉVÉN post")));
        Assert.Equal([90, 60, 30], Keys(() => Words().At("évén").At("even").Descending()));
        Assert.Equal([60, 90], Keys(() => Words().At("évén even").Page(5, Words().At("évén even").Page(1).Next).Items));
        Assert.Equal(50, Read(() => Words().At("post even").Count()));
        Assert.Equal([10, 12, 14, 16, 18, 100], Keys(() => Words().StartingWith("even 1")));
        Assert.Equal([16, 18], Keys(() => Words().StartingWith("even 1").From("15")));
        Assert.Equal([10], Keys(() => Words().StartingWith("even 10 ")));
        Assert.Equal([30], Keys(() => Words().At("évén").StartingWith("3")));
        Assert.Equal([30], Keys(() => Words().StartingWith("3").At("évén")));
        Assert.Empty(Keys(() => Words().At("?")));
        var twoOpen = Record.Exception(() => Keys(() => Words().StartingWith("e").StartingWith("p")));
        Assert.Contains("only one word", twoOpen.ToString());

        RaftRange<string, RaftItem<int, Post>> Words() => posts.SeekWords(post => post.Title);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_search_with_an_open_end_reads_few_rows_if_either_of_its_parts_is_rare()
    {
        var posts = Deploy<Post>();
        foreach (var keys in Enumerable.Range(1, 12_000).Chunk(2000))
            Do(() => Array.ForEach(keys, key => posts.Set(key, new([], key % 5000 == 0 ? "zebra chair" : "chair"))));

        Assert.Equal([5000, 10_000], Keys(() => Search("zebra c")));
        Assert.Equal([5000, 10_000], Keys(() => Search("chair z")));
        Assert.Equal([10_000, 5000], Keys(() => Search("chair z").Descending()));
        Assert.Equal(Enumerable.Range(1, 100), Keys(() => Search("chair c").Take(100)));
        Assert.InRange(Read(() => Search("zebra c").Count() == 2 ? posts.Access.Current.UsedShare : 1), 0, 0.001);

        RaftRange<string, RaftItem<int, Post>> Search(string text) =>
            posts.SeekWords(post => post.Title).StartingWith(text);
    }

    [Fact]
    public void A_row_with_several_matching_words_counts_as_read_once()
    {
        var posts = Deploy<Post>();
        foreach (var keys in Enumerable.Range(1, 6000).Chunk(2000))
            Do(() => Array.ForEach(keys, key => posts.Set(key, new([], "this time too"))));

        var page = Read(() => posts.SeekWords(post => post.Title).StartingWith("t").PageAt(1000, 5000));

        Assert.Equal(6000, page.Total);
        Assert.Equal(Enumerable.Range(1001, 5000), page.Items.Select(item => item.Key));
    }

    [Theory]
    [InlineData("東京都", "東京から京都へ行きます", "東京都の天気")]
    [InlineData("アイス", "アイドルがイスに座る", "ｱｲｽを食べる")]
    [InlineData("แมว", "แม่ดื่มนมวัว", "แมวนอน")]
    [InlineData("ははは", "はは", "あははは")]
    [InlineData("東京都 raft", "raft 東京 京都", "Raft東京都")]
    public void A_run_without_spaces_is_found_only_where_it_is_whole(string run, string apart, string whole)
    {
        var posts = Deploy<Post>((release, all) => release.Visits(
            (Purge job) => all.SeekWords(post => post.Title).At(job.Words), (_, key, _) => all.Remove(key)));
        Load(posts, 4, key => new([], key % 2 == 0 ? whole : apart));

        Assert.Equal([2, 4], Read(() => Words().At(run).Keys.ToArray()));
        Assert.Equal([4, 2], Keys(() => Words().StartingWith(run).Descending()));
        Assert.Equal([4], Keys(() => Words().At(run).Skip(1)));
        Assert.Equal(2, Read(() => Words().At(run).Count()));
        Do(() => Machine.Starts(new Purge(run)));
        FinishChores();
        Assert.Equal([1, 3], Keys(() => posts.Seek()));

        RaftRange<string, RaftItem<int, Post>> Words() => posts.SeekWords(post => post.Title);
    }

    [Fact]
    public void A_unique_index_that_ignores_case_is_added_in_one_release_and_kept_by_the_one_before()
    {
        Load(Deploy<User>(), 5, key => new($"User{key}@Straße.de"));
        Deploy<Caseless>();
        FinishChores();

        var old = Deploy<User>();
        Assert.Contains("items:Email:ignore-case:unique", Fails(() => Do(() => old.Set(6, new("user1@STRASSE.de")))));
        Do(() => old.Set(1, new("USER1@straße.de")));
        Do(() => old.Set(2, new("Bo@x")));

        var users = Deploy<Caseless>();
        Assert.Equal([2], Keys(() => users.Seek(user => user.Email).At("bO@X")));
        Assert.Equal([1, 3, 4, 5], Keys(() => users.Seek(user => user.Email).StartingWith("uSER")));
    }

    [Fact]
    public void A_compound_index_ignores_only_the_case_of_its_last_string()
    {
        var members = Deploy<Member>();
        Load(members, 2, key => new(key == 1 ? "acme" : "Acme", "Boss@x"));

        Assert.Equal([2], Keys(() => Range().Under("Acme")));
        Assert.Equal([1], Keys(() => Range().At(("acme", "BOSS@X", 0))));
        Assert.Equal([2], Keys(() => Range().Under("Acme").At(("BOSS@X", 0))));
        Assert.Equal([2], Keys(() => Range().Under("Acme").Under("BOSS@X")));
        Assert.Empty(Keys(() => Range().Under("ACME")));
        Assert.Contains("same values as 2", Fails(() => Do(() => members.Set(3, new("Acme", "boss@X")))));

        RaftRange<(string, string, int), RaftItem<int, Member>> Range() =>
            members.Seek(member => member.Tenant, member => member.Email, member => member.Year);
    }

    [Fact]
    public void A_nested_property_has_an_index_that_omits_the_rows_without_its_record()
    {
        var people = Deploy<Person>();
        Load(people, 3, key => new(key == 2 ? null : new($"{4 - key}")));

        Assert.Equal([3, 1], Keys(() => people.Seek(person => person.Home!.City)));
    }

    [Fact]
    public void Dropping_a_record_drops_the_indexes_within_it()
    {
        Load(Deploy<Person>(), 1, _ => new(new("Oslo")));
        Deploy<Nobody>((release, _) => release.Drops("items.Home"));

        Activate();
        FinishChores();

        Assert.Empty(Engine.Binding.Catalog.Indexes);
    }

    [Fact]
    public void A_part_of_the_key_is_marked_on_the_row_or_on_the_record_of_the_key()
    {
        RaftTable<(int From, int To), Link> links = null!;
        RaftTable<Pair, bool> pairs = null!;
        Deploy(release => (links, pairs) = (release.Has<(int, int), Link>(), release.Has<Pair, bool>("pairs")));
        Do(() => Enumerable.Range(1, 4).ToList().ForEach(from =>
        {
            links.Set((from, from % 2), new());
            pairs.Set(new(from, from % 2), true);
        }));

        Assert.Equal([(1, 1), (3, 1)], Read(() => links.SeekKey(key => key.To).At(1).Keys.ToArray()));
        Assert.Equal([new(2, 0), new(4, 0)], Read(() => pairs.SeekKey(key => key.To).At(0).Keys.ToArray()));
    }

    [Fact]
    public void A_release_with_such_an_index_waits_until_all_members_can_read_it()
    {
        HasSafeDefaults = false;
        Load(Deploy<User>(), 1, _ => new("a"));
        Deploy<Caseless>();

        Assert.Contains("needs RaftAkka 0.9.0 on all members", Engine.Mismatch);
        Waits(() => Commit(Engine.Declaration));
        Engine.HasSafeDefaults = true;
        Assert.Equal(TableFit.Undeclared, Engine.Fit);
    }

    [Fact]
    public void A_row_with_too_many_words_is_refused()
    {
        var posts = Deploy<Post>();

        Assert.EndsWith(
            "more than 10000 different items or words",
            Fails(() => Do(() => posts.Set(1, new([], Numbers(10_001))))));
    }

    [Fact]
    public void Edits_cannot_give_a_row_more_entries_than_one_command_can_remove()
    {
        var posts = Deploy<Post>();
        MaxCommandBytes = 40_000;
        Do(() => posts.Set(1, new([], Numbers(900))));

        Assert.Contains("too much to remove the row", Fails(() => Do(() => posts.Set(1, new([], Numbers(1800))))));
        Assert.Contains(
            "too much to remove the row",
            Fails(() => Do(() => posts.Set(1, posts[1] with { Tags = [.. Numbers(200).Split(' ')] }))));
        Do(() => posts.Remove(1));
        Assert.Empty(Keys(() => posts.SeekWords(post => post.Title)));
    }

    [Fact]
    public void A_row_whose_entries_exceed_a_lowered_limit_can_shrink()
    {
        var posts = Deploy<Post>();
        Do(() => posts.Set(1, new([], Numbers(1800))));
        MaxCommandBytes = 40_000;

        Do(() => posts.Set(1, new(["new"], Numbers(1500))));

        Assert.Equal(1500, Read(() => posts[1].Title.Split(' ').Length));
    }

    [Fact]
    public void A_new_index_names_a_row_that_it_would_give_too_many_entries_and_lets_a_command_remove_it()
    {
        Load(Deploy<User>(), 1, _ => new(Numbers(3000)));
        MaxCommandBytes = 40_000;

        var users = Deploy<Wordy>();
        FinishChores();

        var build = Assert.Single(Read(() => users.Access.Current.Jobs));
        Assert.Contains("too much to remove the row", Assert.Single(build.Problems));
        Do(() => users.Remove(1));
        Assert.Equal(0, Read(() => users.Count));
    }

    [Fact]
    public void A_migration_that_changes_the_items_of_a_shared_index_fails()
    {
        Load(Deploy<Post>(), 1, _ => new(["a"]));
        Deploy<Post>((release, posts) => release.Migrates(
            posts, (Post old) => old with { Tags = old.Tags.Add("new") }, post => post with { Tags = ["a"] }));

        Assert.Contains("its migration changes Tags", Assert.Single(Try()));
    }

    [Fact]
    public void An_index_that_cannot_be_kept_is_refused_at_the_start()
    {
        Assert.Contains("an index of words has one string", RefusalOf<UniqueWords>());
        Assert.Contains("IgnoreCase needs a string", RefusalOf<CaselessNumber>());
        Assert.Contains("name it with IgnoreCaseOf", RefusalOf<Ambiguous>());
        Assert.Contains("Put that one behind the others", RefusalOf<ScopeLast>());
        Assert.Contains("has no order", RefusalOf<ItemsLast>());
        Assert.Contains("Address has no property Town", RefusalOf<Misspelled>());

        static string RefusalOf<TRow>()
            where TRow : notnull =>
            Assert.Throws<InvalidOperationException>(() => new OpenTables(release => release.Has<int, TRow>())).Message;
    }

    private static string Numbers(int count) => string.Join(' ', Enumerable.Range(0, count));

    [RaftIndex(nameof(Tags), nameof(Day))]
    private sealed record Post(
        [RaftIndex] RaftList<string> Tags, [RaftIndex(Words = true)] string Title = "", int Day = 0);

    [RaftType("purge")]
    private sealed record Purge(string Words) : IRaftJob;

    private sealed record User(string Email);

    private sealed record Wordy([RaftIndex(Words = true)] string Email);

    private sealed record Caseless([RaftIndex(Unique = true, IgnoreCase = true)] string Email);

    [RaftIndex(nameof(Tenant), nameof(Email), nameof(Year), Unique = true, IgnoreCaseOf = nameof(Email))]
    private sealed record Member(string Tenant, string Email, int Year = 0);

    private sealed record Address(string City);

    [RaftIndex("Home.City")]
    private sealed record Person(Address? Home = null);

    private sealed record Nobody;

    [RaftIndex("key.Item2")]
    private sealed record Link;

    private sealed record Pair(int From, [RaftIndex] int To);

    private sealed record UniqueWords([RaftIndex(Words = true, Unique = true)] string Title);

    [RaftIndex(nameof(Email), nameof(Tenant), IgnoreCase = true)]
    private sealed record Ambiguous(string Email, string Tenant);

    [RaftIndex(nameof(Email), nameof(Tenant), IgnoreCaseOf = nameof(Email))]
    private sealed record ScopeLast(string Email, string Tenant);

    private sealed record CaselessNumber([RaftIndex(IgnoreCase = true)] int Day);

    [RaftIndex(nameof(Day), nameof(Tags))]
    private sealed record ItemsLast(int Day, RaftSet<string> Tags);

    [RaftIndex("Home.Town")]
    private sealed record Misspelled(Address Home);
}
