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

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_release_that_lacks_a_name_and_has_a_later_one_has_given_it_up_without_a_line(bool leads)
    {
        Deploy<Bare>((release, _) => release.Has<int, int>("later"));
        if (leads)
            FinishChores();

        Deploy<Third>((release, _) => release.Has<int, int>("later"));

        Assert.StartsWith("'items.Bonus' was removed", Engine.Mismatch);
        var first = Deploy<First>();
        Assert.Equal(40, Read(() => first[1].Bonus));
    }

    [Fact]
    public void A_rollback_gives_up_nothing()
    {
        Deploy<Third>();
        Deploy<First>();
        FinishChores();

        Deploy<Third>((release, _) => release.Has<int, int>("later"));

        Assert.Null(Engine.Mismatch);
    }

    // In these three, the catalog has missed the release Third, as one from a backup can.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_release_that_the_catalog_has_missed_comes_back_if_it_precedes_the_removal(bool hasLowerVersion)
    {
        Deploy<Second>(hasLowerVersion ? RemovesWithStep : RemovesWithTable);
        FinishChores();

        var third = Deploy<Third>();

        Assert.Null(Engine.Mismatch);
        Assert.Equal(40, Read(() => third[1].Bonus));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void It_precedes_nothing_once_a_release_has_kept_the_removal_and_withdrawn_the_rest(bool hasLowerVersion)
    {
        Deploy<Second>(hasLowerVersion ? RemovesWithStep : RemovesWithTable);
        Deploy<Second>((release, _) => Array.ForEach(["items.Bonus", "later"], release.Lacks));
        FinishChores();

        Deploy<Third>();

        Assert.StartsWith("'items.Bonus' was removed", Engine.Mismatch);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nor_does_it_with_a_name_that_the_removing_release_did_not_have(bool hasLowerVersion)
    {
        Deploy<Second>(hasLowerVersion ? RemovesWithStep : RemovesWithTable);

        Deploy<Fourth>();

        Assert.StartsWith("'items.Bonus' was removed", Engine.Mismatch);
    }

    [Fact]
    public void A_release_that_has_come_back_goes_on_after_the_switch_of_its_migration()
    {
        Deploy<First>((release, _) => release.Has<int, int>("counts"));
        Deploy<First>(Migrating);
        Deploy<Bare>((release, items) =>
        {
            Migrating(release, items);
            release.Lacks("items.Bonus");
        });
        FinishChores();
        var first = Deploy<First>(Migrating);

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
        Deploy<Third>((release, _) => release.Revives("items.Bonus"));

        Assert.Equal([new Removal("items.Bonus", 3, Version: 1)], TableCatalog.Read(Engine.Catalog).Removals.ToList());
        Assert.Equal(["items.Bonus"], TableSchema.Read(Engine.Schema.Write())!.Revived.ToList());
    }

    private static void RemovesWithStep(OpenTables release, RaftTable items)
    {
        release.Lacks("items.Bonus");
        release.Drops("unused");
    }

    private static void RemovesWithTable(OpenTables release, RaftTable items)
    {
        release.Lacks("items.Bonus");
        release.Has<int, int>("later");
    }

    private sealed record First(string Name, int Bonus = 0);

    private sealed record Bare(string Name);

    private sealed record Second(string Name, int Level = 0);

    private sealed record Third(string Name, int Level = 0, int Bonus = 0);

    private sealed record Fourth(string Name, int Level = 0, int Bonus = 0, int Rank = 0);
}
