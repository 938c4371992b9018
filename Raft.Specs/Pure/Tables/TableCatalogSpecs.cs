using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.Actors.Storage.State;

namespace Raft.Specs.Pure.Tables;

/// <summary>Releases that would misread the data, and the lines that make them fit.</summary>
public sealed class TableCatalogSpecs : TableBench
{
    private enum Stage { Open, Paid }

    [Flags]
    private enum Rights { None = 0, Read = 1, Write = 2, Both = Read | Write }

    [Flags]
    private enum WiderRights { None = 0, Read = 1, Write = 2, Delete = 4, Both = Read | Write | Delete }

    [Flags]
    private enum MoreRights { None = 0, Delete = 1, Read = 2, Write = 4, Both = Read | Write }

    private enum Misnamed { Open, Settled }

    private enum Renamed { [JsonStringEnumMemberName("Paid")] Settled, Open }

    [Fact]
    public void A_release_that_would_misread_the_data_is_told_the_member_and_the_line()
    {
        Load(Deploy<Order>(), 1, _ => new(5, "note"));

        Refuses<Commented>("'items.Note'", "[RaftRenamed(\"Note\")]", "Unrelated(\"items.Note\")");
        Refuses<Retyped>("'items.Due' is stored as Int32, and this release has Decimal");
        Refuses<Derived>("'items.Last' is new", "Migrate(2, table, old =>");
        Refuses<Undue>("Drop(2, \"items.Due\", meanwhile:");
        Refuses(release => release.Has<long, Order>(), "for another key, write Migrate(2, Former");
        Refuses(release => release.Has<int, Order>("orders"), "Table<…>(\"items\")", "Unrelated(\"items\")");
    }

    [Fact]
    public void A_renamed_enum_member_needs_its_stored_name()
    {
        Load(Deploy<Stage>(), 1, _ => Stage.Paid);
        Refuses<Misnamed>("[JsonStringEnumMemberName(\"Paid\")]");

        var renamed = Deploy<Renamed>();

        Assert.Equal(Renamed.Settled, Read(() => renamed[1]));
    }

    [Fact]
    public void Stored_flags_never_gain_one_through_a_combination()
    {
        Load(Deploy<Rights>(), 1, _ => Rights.Read | Rights.Write);

        Refuses<WiderRights>("'items.Both'", "(Delete | Read | Write)");
        var items = Deploy<MoreRights>();

        Assert.Equal(MoreRights.Read | MoreRights.Write, Read(() => items[1]));
    }

    [Fact]
    public void A_release_that_lacks_a_filled_property_is_no_rollback()
    {
        Deploy<Bare>();
        Deploy<Order>();
        ActivateFills(2, "items.Note");

        Refuses(release => Without(release), "was filled in version 2", "[RaftRenamed(\"Note\")]");
        Deploy(release => Without(release, "items.Note"));

        Assert.Equal(TableFit.Fits, Engine.Fit);

        static void Without(OpenTables release, params string[] unrelated)
        {
            release.Has<int, Bare>();
            release.Follows(2);
            Array.ForEach(unrelated, release.Lacks);
        }
    }

    [Fact]
    public void A_key_cannot_grow_and_a_tuple_cannot_be_reordered()
    {
        Deploy(release => release.Has<Bare, Pair>());

        Refuses(release => release.Has<Order, Pair>(), "is sorted by (Due), and this release has (Due, Note)");
        Refuses(release => release.Has<Bare, Swapped>(), "Move Gross back");
    }

    [Fact]
    public void A_rename_can_be_rolled_back_and_an_unrelated_property_leaves_the_old_values()
    {
        Load(Deploy<Order>(), 1, _ => new(5, "note"));

        var renamed = Deploy<Marked>();
        Do(() => renamed.Set(1, renamed[1] with { Comment = renamed[1].Comment + "!" }));
        var unrelated = Deploy<Commented>((release, _) => release.Lacks("items.Note"));
        Do(() => unrelated.Set(1, new(unrelated[1].Comment is null ? 6 : 0, "other")));

        var old = Deploy<Order>();
        Assert.Equal(new(6, "note!"), Read(() => old[1]));
    }

    [Fact]
    public void An_added_property_may_have_its_default_in_an_initializer()
    {
        Load(Deploy<Bare>(), 1, _ => new(5));

        var items = Deploy<Initialized>();

        Assert.Equal(new(5), Read(() => items[1]));
    }

    [Fact]
    public void A_drop_keeps_the_values_until_its_activation_and_then_erases_them_and_locks_out_old_releases()
    {
        Load(Deploy<Order>(), 10, _ => new(5, "secret"));
        Load(Deploy<Bare>((release, _) => release.Drops("items.Note")), 1, _ => new(6));
        var old = Deploy<Order>();
        Assert.Equal(new(6, "secret"), Read(() => old[1]));

        Deploy<Bare>((release, _) => release.Drops("items.Note"));
        Activate();
        FinishChores();

        Assert.False(Stores("secret"));
        Refuses<Order>("Version 2 is active");
        Refuses(release => release.Drops("items"), "was activated with Drop(2, \"items.Note\")");
    }

    [Fact]
    public void A_dropped_property_without_a_default_needs_a_value_for_old_releases()
    {
        Deploy<Order>();

        Load(Deploy<Undue>((release, _) => release.DropsWith("items.Due", 99)), 1, _ => new("new"));

        var old = Deploy<Order>();
        Assert.Equal(new(99, "new"), Read(() => old[1]));
    }

    [Fact]
    public void A_name_that_is_used_again_shows_no_dropped_value_of_a_row_or_a_timer()
    {
        var fired = "not yet";
        Load(Deploy<Order>((release, _) => release.On((Remind _) => 0)), 1, _ => new(5, "secret"));
        Do(() => Machine.Later(new Remind("secret")));
        Deploy<Bare>((release, _) =>
        {
            release.On((BareRemind _) => 0);
            release.Drops("items.Note");
            release.Drops("command:remind.Note");
        });
        Activate();

        var again = Deploy<Order>((release, _) =>
        {
            release.On((Remind remind) => (fired = remind.Note)?.Length ?? 0);
            release.Follows(2);
        });
        Tick();

        Assert.Equal((true, new Order(5), null), (Stores("secret"), Read(() => again[1]), fired));
    }

    [Fact]
    public void A_table_that_is_declared_again_is_empty_and_its_old_rows_are_erased()
    {
        Load(Deploy<Order>(), 10, _ => new(5, "secret"));
        Refuses(release => release.Drops("itmes"), "names nothing that is stored");
        Deploy(release => release.Drops("items"));
        Activate();

        var again = Deploy<string>((release, _) => release.Follows(2));
        Load(again, 1, _ => "new");
        Assert.Equal([1], Keys(again.Seek));
        FinishChores();

        Assert.Equal((false, 1, "new"), Read(() => (Stores("secret"), again.Count, again[1])));
    }

    [Fact]
    public void A_command_cannot_be_dropped_while_a_timer_has_it()
    {
        Deploy(release => release.On((Remind _) => 0));
        Do(() => Machine.Later(new Remind()));
        Deploy(release => release.Drops("command:remind"));

        Assert.Contains("pending", Fails(() => Activate()));
    }

    [Fact]
    public void The_constructor_refuses_what_no_catalog_could_keep()
    {
        Action<OpenTables>[] mistakes =
        [
            release => release.Has<int, int>("a.b"),
            release => release.Has<FileShare, int>(),
            release => release.Has<int, List<int>>(),
            release => release.Has<int, Versioned>(),
            release => _ = (release.Has<int, int>("a"), release.Has<int, int>("A")),
            release => release.Drops("command:act"),
            release => release.Drops("items", version: 3),
        ];

        Assert.All(mistakes, one => Assert.Throws<InvalidOperationException>(() => new OpenTables(one).Engine));
    }

    private void Refuses<TRow>(params string[] parts)
        where TRow : notnull => Refuses(release => release.Has<int, TRow>(), parts);

    private void Refuses(Action<OpenTables> release, params string[] parts)
    {
        var before = Contents();
        Deploy(release);

        Assert.All(parts, part => Assert.Contains(part, Engine.Mismatch));
        Fails(() => Commit(Engine.Declaration));
        Waits(() => Do(() => { }));
        Waits(() => Read(() => 0));
        Waits(Tick);
        Assert.Equal(before, Contents());

        // Even a refusal confirms the catalog's facts.
        RowSum Contents() => Engine.Disk.Rows.Head.Rows
            - (Engine.Disk.Rows.View.Find(MetaRows.Key(MetaKind.FactsConfirmed))?.Sum ?? default);
    }

    private sealed record Bare(int Due);

    private sealed record Order(int Due, string? Note = null);

    private sealed record Commented(int Due, string? Comment = null);

    private sealed record Marked(int Due, [RaftRenamed("Note")] string? Comment = null);

    private sealed record Retyped(decimal Due, string? Note = null);

    private sealed record Undue(string? Note = null);

    private sealed record Versioned([Since(2)] int Due = 0);

    private sealed record Pair((int Net, int Gross) Sum);

    private sealed record Swapped((int Gross, int Net) Sum);

    private sealed record Derived(int Due, string? Note = null)
    {
        public int Last { get; } = Due + 7;
    }

    private sealed record Initialized(int Due)
    {
        public string? Note { get; init; }

        public int Count { get; init; }

        public RaftList<string> Tags { get; init; } = [];

        public Order Inner { get; init; } = new(1, "ü<");
    }

    [RaftType("remind")]
    private sealed record Remind(string? Note = null) : IRaftCommand<int>;

    [RaftType("remind")]
    private sealed record BareRemind : IRaftCommand<int>;
}
