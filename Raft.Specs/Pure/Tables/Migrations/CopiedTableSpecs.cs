using Raft.Actors.Machines;
using Raft.Testing.Schema;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>Migrations without <c>back</c>, and dry runs.</summary>
public sealed class CopiedTableSpecs : TableBench
{
    private RaftTable<int, string> _others = null!;

    public CopiedTableSpecs()
    {
        var items = DeployOld();
        Load(items, 10, key => new($"m{key}", [key, -key]));
        Load(_others, 2, key => $"other {key}");
    }

    [Fact]
    public void A_table_with_a_new_key_refuses_requests_until_the_switch_and_the_others_go_on()
    {
        var items = DeployRekeyed((_, old) => old.Mail);

        Assert.Contains("run raft activate", Waits(() => Read(() => items.Count)));
        Do(() => _others.Set(3, "served"));
        Assert.EndsWith("requests for items are refused.", $"{Engine.Versions}");
        Assert.Contains("run raft activate 2", Assert.Single(Engine.Symptoms).Advice);
        BeginCopy();
        Request(TableRequestKind.Chore);
        Waits(() => Do(() => items.Set("x", 1)));
        Assert.Equal(
            [("migration of items to version 2", "running", 3L)],
            Engine.Summarize().SelectMany(table => table.Work).Select(one => (one.Name, one.State, one.RowsDone ?? 0)));
        FinishChores();
        Waits(() => Read(() => items.Count));
        Switch();

        Assert.Empty(Engine.Symptoms);
        Assert.Equal((7, 10L, 3L), Read(() => (items["m7"], items.Count, _others.Count)));
        Assert.EndsWith("Succeeds(2).", $"{Engine.Versions}");
    }

    [Fact]
    public void What_the_old_release_writes_after_a_rollback_is_migrated_too()
    {
        DeployRekeyed((_, old) => old.Mail);
        Try();
        var old = DeployOld();
        Do(() => old.Set(11, new("late", [])));

        var items = DeployRekeyed((_, one) => one.Mail);
        Activate();
        FinishChores();

        Assert.Equal(11, Read(() => items["late"]));
    }

    [Fact]
    public void Two_old_keys_that_give_one_new_key_stop_the_copy_and_a_corrected_release_begins_again()
    {
        DeployRekeyed((key, _) => $"k{key % 8}");
        Assert.Contains("at 9, its migration gives the key k1 to a", Try()[0]);

        var items = DeployRekeyed((_, old) => old.Mail);
        Engine.Migrations.Build++;
        Activate();
        FinishChores();

        Assert.Equal((10L, false), (Read(() => items.Count), Stores("k1")));
    }

    [Fact]
    public void Tables_can_be_split_and_merged_with_lookups_and_the_former_ones_are_erased()
    {
        (RaftTable<int, string> Names, RaftTable<(int, int), int> Lines) next = (null!, null!);
        Deploy(release =>
        {
            next = (release.Has<int, string>("names"), release.Has<(int, int), int>("lines"));
            var others = release.Had<int, string>("others");
            release.Copies(release.Had<int, Item>(), [next.Names, next.Lines], (key, old) =>
            {
                next.Names.Set(key, $"{old.Mail} of {others.Count}");
                foreach (var (at, line) in old.Lines.Index())
                    next.Lines.Set((key, at), line);
            });
            release.Copies(others, [next.Names], (key, old) => next.Names.Set(key, $"{next.Names[key]}, {old[..5]}"));
        });
        Activate();
        FinishChores();

        Assert.Equal(("m2 of 2, other", -4, 20L), Read(() => (next.Names[2], next.Lines[(4, 1)], next.Lines.Count)));
        Assert.Equal(["names", "lines"], Engine.Summarize().Select(table => table.Name));
        Assert.False(Stores("other 1") || Stores("Mail"));
    }

    [Fact]
    public void A_migration_neither_replaces_a_stored_table_that_it_does_not_copy_nor_changes_another()
    {
        Deploy(release =>
            release.Copies(release.Had<int, Item>(), [release.Has<int, string>("others")], (_, _) => { }));
        Assert.Contains("the table others is stored already", Fails(() => Activate()));

        DeployRekeyed((key, old) =>
        {
            _others.Remove(key);
            return old.Mail;
        });

        Assert.Contains("This code changes others", Try()[0]);
        Assert.Equal(2, Read(() => _others.Count));
    }

    [Fact]
    public void A_page_token_does_not_cross_a_change_of_key()
    {
        var old = DeployOld();
        var token = Read(() => old.Seek().Page(2).Next);
        RaftTable<int, string> items = null!;
        Deploy(release => release.Copies(
            release.Had<int, Item>(), [items = release.Has<int, string>()], (key, one) => items.Set(-key, one.Mail),
            discards: ["items.Lines"]));
        Activate();
        FinishChores();

        Assert.Throws<InvalidPageTokenException>(() => Read(() => items.Seek().Page(2, token)));
    }

    [Theory]
    [InlineData("needs a Migrate")]
    [InlineData("list the new one")]
    [InlineData("has two migrations")]
    [InlineData("change the same table")]
    [InlineData("copies from a table of Former")]
    public void A_constructor_with_contradicting_lines_is_refused(string problem) => Assert.Contains(
        problem, Assert.Throws<InvalidOperationException>(() => new OpenTables(release =>
        {
            var (items, former) = (release.Has<string, int>(), release.Had<int, Item>());
            if (problem == "copies from a table of Former")
                release.Copies(items, [items], (_, _) => { });
            if (problem != "needs a Migrate")
                release.Copies(former, problem == "list the new one" ? [] : [items], (_, _) => { });
            if (problem == "has two migrations")
                release.Copies(former, [items], (_, _) => { });
            if (problem == "change the same table")
                release.Drops("items.Gone", version: 3);
        }).Engine).Message);

    [Fact]
    public void The_trial_of_a_backup_names_each_row_that_fails()
    {
        DeployRekeyed((key, old) => key == 2 ? throw new FormatException("odd") : key == 7 ? "m1" : old.Mail);

        var failures = TryBackup().Failures;

        Assert.Equal(Try(), failures);
        Assert.Collection(
            failures, row => Assert.EndsWith("fails at 2, its migration threw FormatException: odd", row),
            row => Assert.Contains("fails at 7, its migration gives the key m1 to a second row", row));
    }

    [Fact]
    public void Two_versions_are_one_copy_so_neither_switches_if_the_later_fails()
    {
        var fails = true;
        (RaftTable<string, Item> Items, RaftTable<string, string> Others) next = (null!, null!);
        Deploy(release =>
        {
            next = (release.Has<string, Item>(), release.Has<string, string>("others"));
            release.Copies(release.Had<int, Item>(), [next.Items], (_, old) => next.Items.Set(old.Mail, old));
            release.Copies(
                release.Had<int, string>("others"), [next.Others],
                (key, old) => next.Others.Set(next.Items[fails ? "" : $"m{key}"].Mail, old), version: 3);
        });

        Fails(() => Activate(3));
        Assert.Equal(1, Engine.Versions.Active);
        fails = false;
        Activate(3);

        Assert.Equal((3, "other 2"), (Engine.Versions.Oldest, Read(() => next.Others["m2"])));
    }

    [Fact]
    public void It_names_the_rows_that_the_release_cannot_read_or_that_have_an_undeclared_null()
    {
        var loose = Deploy<Loose>();
        Do(() => loose.Set(3, new(null, [])));
        Do(() => loose.Set(4, new("m", [], Color.Green)));
        Deploy<Strict>();

        var report = TryBackup();

        Assert.Empty(report.Failures);
        Assert.Collection(
            report.Unfit, row => Assert.Matches("^In items at 3, .*null", row),
            row => Assert.Matches("^In items at 4, .*does not know items.Color.Green", row));
    }

    private OfflineTrial TryBackup()
    {
        var trial = new OfflineTrial(Engine, MaxCommandBytes, _ => { });
        trial.Run(new MemoryStream(Image()), null);
        return trial;
    }

    private RaftTable<int, Item> DeployOld() =>
        Deploy<Item>((release, _) => _others = release.Has<int, string>("others"));

    private RaftTable<string, int> DeployRekeyed(Func<int, Item, string> keyOf)
    {
        RaftTable<string, int> items = null!;
        Deploy(release =>
        {
            (items, _others) = (release.Has<string, int>(), release.Has<int, string>("others"));
            release.Copies(
                release.Had<int, Item>(), [items], (key, old) => items.Set(keyOf(key, old), key),
                discards: ["items.Mail", "items.Lines"]);
        });
        return items;
    }

    private enum Color
    {
        Red,
        Green,
    }

    private enum OnlyRed
    {
        Red,
    }

    private sealed record Item(string Mail, RaftList<int> Lines);

    private sealed record Loose(string? Mail, RaftList<int> Lines, Color Color = Color.Red);

    private sealed record Strict(string Mail, RaftList<int> Lines, OnlyRed Color = OnlyRed.Red);
}
