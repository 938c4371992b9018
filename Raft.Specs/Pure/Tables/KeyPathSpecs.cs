using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>A key and its row can have parts of the same name.</summary>
public sealed class KeyPathSpecs : TableBench
{
    private enum Stage { Open, Paid }

    private enum Other { Open, Void }

    [Fact]
    public void A_drop_erases_the_property_of_the_row_and_leaves_that_of_the_key()
    {
        var before = DeployTable<Key, Visit>(_ => { });
        Do(() => before.Set(new("north", 1), new("Ana", "secret")));

        var items = DeployTable<Key, Bare>(release => release.Drops("items.Clinic"));
        Activate();
        FinishChores();

        Assert.Equal(new(new("north", 1), new("Ana")), Read(() => items.Seek().Single()));
        Assert.Equal((new("Ana"), false), (Read(() => items[new("north", 1)]), Stores("secret")));
    }

    [Fact]
    public void The_property_of_the_row_can_be_unrelated()
    {
        DeployTable<Key, Visit>(_ => { });

        DeployTable<Key, Roomed>(release => release.Lacks("items.Clinic"));

        Assert.Equal(TableFit.Fits, Engine.Fit);
    }

    [Fact]
    public void An_enum_member_of_the_key_has_its_own_path_and_also_the_one_without_the_mark()
    {
        DeployTable<Stage, Stage>(_ => { });
        DeployTable<Other, Stage>(_ => { });
        Assert.Contains("Unrelated(\"items[key].Paid\")", Engine.Mismatch);

        DeployTable<Other, Stage>(release => release.Lacks("items[key].Paid"));
        Assert.Equal(TableFit.Fits, Engine.Fit);
        DeployTable<Other, Other>(release => release.Lacks("items.Paid"));
        Assert.Equal(TableFit.Fits, Engine.Fit);
    }

    private RaftTable<TKey, TRow> DeployTable<TKey, TRow>(Action<OpenTables> lines)
        where TKey : notnull
        where TRow : notnull
    {
        RaftTable<TKey, TRow> items = null!;
        Deploy(release =>
        {
            items = release.Has<TKey, TRow>();
            lines(release);
        });
        return items;
    }

    private sealed record Key(string Clinic, int Number);

    private sealed record Visit(string Name, string Clinic = "");

    private sealed record Bare(string Name);

    private sealed record Roomed(string Name, string? Room = null);
}
