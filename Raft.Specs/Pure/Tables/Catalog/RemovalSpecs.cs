using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Catalog;

/// <summary>A name that was given up brings its values back only to a rollback, or to a release that asks.</summary>
public sealed class RemovalSpecs : TableBench
{
    public RemovalSpecs() => Load(Deploy<First>(), 1, _ => new("Ana", Bonus: 40));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_later_release_with_that_name_is_refused_and_a_rollback_is_not(bool addsName)
    {
        if (addsName)
            Deploy<Second>((release, _) => release.Lacks("items.Bonus"));
        else
            Deploy<Bare>((release, _) => release.Lacks("items.Bonus"));
        FinishChores();

        Deploy<Third>();
        Assert.StartsWith("'items.Bonus' was removed, and this release has it again", Engine.Mismatch);
        var first = Deploy<First>();
        Assert.Equal(40, Read(() => first[1].Bonus));
        var third = Deploy<Third>((release, _) => release.Revives("items.Bonus"));
        Assert.Equal(40, Read(() => third[1].Bonus));
    }

    [Fact]
    public void A_new_release_that_lacks_a_name_has_removed_it_without_a_line()
    {
        Deploy<Bare>();
        FinishChores();

        Deploy<Third>();

        Assert.StartsWith("'items.Bonus' was removed", Engine.Mismatch);
    }

    [Fact]
    public void After_the_rollback_of_a_removal_the_name_is_in_use_again()
    {
        Deploy<Second>((release, _) => release.Lacks("items.Bonus"));
        FinishChores();
        Deploy<First>();
        FinishChores();

        var next = Deploy<First>((release, _) => release.Has<int, int>("later"));

        Assert.Equal(40, Read(() => next[1].Bonus));
    }

    [Fact]
    public void A_line_that_revives_a_name_goes_with_that_name() => Assert.Contains(
        "has no items.Bonus, so delete its line Revive",
        Assert.Throws<InvalidOperationException>(() => Deploy<Bare>((release, _) => release.Revives("items.Bonus")))
            .Message);

    [Fact]
    public void A_rollback_gives_up_nothing()
    {
        Deploy<Third>();
        Deploy<First>();
        FinishChores();

        Deploy<Third>((release, _) => release.Has<int, int>("later"));

        Assert.Null(Engine.Mismatch);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_removal_can_be_rolled_back_around_a_switch_that_both_releases_have(bool switchesFirst)
    {
        Deploy<First>((release, _) => release.Has<int, int>("counts"));
        Deploy<First>(Migrating);
        FinishChores();
        Deploy<Bare>((release, items) =>
        {
            Migrating(release, items);
            release.Lacks("items.Bonus");
        });
        FinishChores();
        if (switchesFirst)
            Activate();

        var first = Deploy<First>(Migrating);
        if (!switchesFirst)
            Activate();

        Assert.Null(Engine.Mismatch);
        Assert.Equal(40, Read(() => first[1].Bonus));

        static void Migrating(OpenTables release, RaftTable _) =>
            release.Migrates(release.Has<int, long>("counts"), (int old) => old, count => (int)count);
    }

    [Fact]
    public void After_a_drop_the_name_is_free_and_has_no_values()
    {
        Deploy<Bare>((release, _) => release.Lacks("items.Bonus"));
        FinishChores();
        Deploy<Bare>((release, _) => release.Drops("items.Bonus"));
        Activate();

        var third = Deploy<Third>((release, _) => release.Follows(2));

        Assert.Equal(0, Read(() => third[1].Bonus));
    }

    [Fact]
    public void The_catalog_and_a_declaration_keep_what_they_say_of_it()
    {
        Deploy<Second>((release, _) => release.Lacks("items.Bonus"));
        FinishChores();
        Deploy<Third>((release, _) => release.Revives("items.Bonus"));

        Assert.Equal(["items.Bonus"], TableCatalog.Read(Engine.Catalog).Removals.Paths.ToList());
        Assert.Equal(["items.Bonus"], TableSchema.Read(Engine.Schema.Write())!.Revived.ToList());
    }

    [Fact]
    public void The_catalog_keeps_only_the_latest_releases()
    {
        foreach (var number in Enumerable.Range(0, Removals.MaxReleases))
        {
            Deploy<Bare>((release, _) => release.Lacks($"unused{number}"));
            FinishChores();
        }

        Deploy<First>();

        Assert.Equal(Removals.MaxReleases, TableCatalog.Read(Engine.Catalog).Removals.Releases.Length);
        Assert.Contains("Revive(\"items.Bonus\")", Engine.Mismatch);
    }

    private sealed record First(string Name, int Bonus = 0);

    private sealed record Bare(string Name);

    private sealed record Second(string Name, int Level = 0);

    private sealed record Third(string Name, int Level = 0, int Bonus = 0);
}
