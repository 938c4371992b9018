using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>A backup from before some properties, under a release that has edited their defaults.</summary>
public sealed class FirstDefaultSpecs : TableBench
{
    private readonly byte[] _backup;

    public FirstDefaultSpecs()
    {
        Load(Deploy<Plain>(), 1, _ => new(5));
        _backup = Image();
        Deploy<Taxed>();
    }

    [Fact]
    public void The_rows_of_the_backup_get_the_stated_defaults_and_new_rows_the_edited_ones()
    {
        var items = DeployWith(vat: 19);

        Restore();
        Do(() => items.Set(2, new(6)));

        Assert.Equal([new(5, 19, null), new(6, 21, "new")], Read<Retaxed[]>(() => [items[1], items[2]]));
    }

    [Fact]
    public void A_release_is_refused_until_it_states_the_right_default_of_each_added_property()
    {
        Deploy<Retaxed>();
        Assert.Contains("Write FirstDefault(\"items.Vat\", 19)", Engine.Mismatch);
        Assert.Contains("Write FirstDefault(\"items.Note\", null)", Engine.Mismatch);
        Assert.DoesNotContain("items.Net", Engine.Mismatch);

        DeployWith(vat: 18);
        Assert.Contains("added with the default 19, and this release would give it 18", Engine.Mismatch);

        var items = DeployWith(vat: 19);
        Assert.Equal(19, Read(() => items[1].Vat));
    }

    [Fact]
    public void A_leader_refuses_the_edited_default_of_a_host_without_a_replica()
    {
        using var other = new OpenTables(release => release.Has<int, Retaxed>());

        Assert.Contains("FirstDefault", Fails(() => Commit(other.Engine.Declaration)));
    }

    [Fact]
    public void A_wrong_line_does_not_override_the_shards()
    {
        DeployWith(vat: 18);

        Assert.Contains(
            "default 19", Engine.Inspect(new MemoryStream(_backup), [new("s-1", Engine.Catalog)]).Mismatch);
        Assert.Contains("Vat = 18", Engine.Inspect(new MemoryStream(_backup), [ShardCatalog.Release]).Note);
    }

    [Theory]
    [InlineData("Monday")]
    [InlineData(DayOfWeek.Monday)]
    public void A_value_can_be_written_as_the_refusal_shows_it(object day)
    {
        var items = Deploy<Priced>((release, _) =>
        {
            release.Began("items.Fee", 19.5);
            release.Began("items.Day", day);
            release.Began("items.Size", null);
        });

        Restore();

        Assert.Equal(new(5, 19.5m, DayOfWeek.Monday, null), Read(() => items[1]));
    }

    [Fact]
    public void A_line_with_a_wrong_path_or_type_is_refused()
    {
        Assert.Contains("names no stored property", Refusal("items.Tax", 19));
        Assert.Contains("names no stored property", Refusal("items", 19));
        Assert.Contains("of the type Int32", Refusal("items.Vat", 19.5));
        Assert.Contains("of the type Int32", Refusal("items.Vat", null));

        static string Refusal(string path, object? value) => Assert.Throws<InvalidOperationException>(() =>
        {
            using var machine = new OpenTables(release =>
            {
                release.Has<int, Retaxed>();
                release.Began(path, value);
            });
            return machine.Engine;
        }).Message;
    }

    private RaftTable<int, Retaxed> DeployWith(int vat) => Deploy<Retaxed>((release, _) =>
    {
        release.Began("items.Vat", vat);
        release.Began("items.Note", null);
    });

    private void Restore()
    {
        ((IStateMachine)Machine).Restore(new MemoryStream(_backup));
        Commit(Engine.Declaration);
    }

    private sealed record Plain(int Net = 0);

    private sealed record Priced(int Net = 0, decimal Fee = 1, DayOfWeek Day = DayOfWeek.Friday, long? Size = 3);

    private sealed record Taxed(int Net = 0, int Vat = 19, string? Note = null);

    private sealed record Retaxed(int Net = 1, int Vat = 21, string? Note = "new");
}
