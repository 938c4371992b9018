using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Catalog;

public sealed class WideningSpecs : TableBench
{
    private const long Large = 1L << 40;

    public WideningSpecs() =>
        Load(DeployNarrow(), 3, key => new(key * 10, [key], Kind.Plain, new(key), DateOnly.MinValue));

    private enum Kind
    {
        Plain,
    }

    [Fact]
    public void A_wider_release_reads_all_rows_and_their_index_needs_no_build()
    {
        var items = DeployWide();
        Assert.Equal("ready", Engine.Summarize().Single().Indexes.Single().State);

        Do(() => items.Set(4, items[1] with { Count = Large }));
        Do(() => items.Set(5, items[1] with { Count = -Large }));
        Do(() => items.Set(6, items[1] with { Count = null }));

        Assert.Equal([5, 1, 2, 3, 4], Keys(() => items.Seek(one => one.Count)));
    }

    [Theory]
    [InlineData("Count", 0)]
    [InlineData("Count", 1)]
    [InlineData("Parts", 2)]
    [InlineData("Kind", 3)]
    [InlineData("Size", 4)]
    [InlineData("Day", 5)]
    public void The_old_release_gets_NeedsUpgrade_only_for_a_value_that_it_cannot_hold(string name, int change)
    {
        var wide = DeployWide();
        Do(() => wide.Set(1, change switch
        {
            0 => wide[1] with { Count = Large },
            1 => wide[1] with { Count = null },
            2 => wide[1] with { Parts = [1, Large] },
            3 => wide[1] with { Kind = null },
            4 => wide[1] with { Size = null },
            _ => wide[1] with { Day = null },
        }));

        var narrow = DeployNarrow();

        Assert.StartsWith($"items.{name} has a value of the type", NeedsUpgrade(() => Do(() => _ = narrow[1])));
        Do(() => narrow.Set(2, narrow[2] with { Count = 21 }));
        Assert.Equal([2, 3], Keys(() => narrow.Seek(one => one.Count).From(21).Through(30)));
    }

    [Fact]
    public void So_it_does_in_a_command()
    {
        DeployWide();
        DeployNarrow();

        Assert.Equal(7, Send(new Add<long>(7)));
        Assert.StartsWith("command:add.Amount has a value", NeedsUpgrade(() => Send(new Add<long>(Large))));
    }

    [Fact]
    public void Only_a_type_that_the_catalog_has_had_counts_as_a_rollback()
    {
        DeployBox<long>();
        DeployBox<int>();
        Assert.StartsWith("'boxes.Value' is stored as Int64, and this release has Int32.", Engine.Mismatch);

        DeployBox<long?>();
        DeployBox<int?>();
        Assert.NotNull(Engine.Mismatch);
        DeployBox<long>();
        Assert.Null(Engine.Mismatch);
    }

    [Fact]
    public void A_key_cannot_be_widened()
    {
        Deploy(release => release.Has<long, Narrow>());

        Assert.StartsWith("'items[key]' is stored as Int32, and this release has Int64.", Engine.Mismatch);
    }

    [Fact]
    public void The_wider_release_knows_more()
    {
        var narrow = KnownNames.Of(Engine.Schema.Root);
        DeployWide();
        var (wide, catalog) = (KnownNames.Of(Engine.Schema.Root), Engine.Binding.Catalog.Root);

        Assert.Equal((true, false), (wide.Includes(narrow), narrow.Includes(wide)));
        Assert.Equal(narrow.Sum, KnownNames.Read(narrow.ReportFor(catalog), catalog)?.Sum);
    }

    private void DeployBox<T>() => Deploy<Narrow>((release, _) =>
    {
        release.On((Add<int> add) => (long)add.Amount);
        release.Has<int, Box<T>>("boxes");
    });

    private RaftTable<int, Narrow> DeployNarrow() =>
        Deploy<Narrow>((release, _) => release.On((Add<int> add) => (long)add.Amount));

    private RaftTable<int, Wide> DeployWide() =>
        Deploy<Wide>((release, _) => release.On((Add<long> add) => add.Amount));

    private readonly record struct Size(int Width);

    private sealed record Narrow([RaftIndex] int Count, RaftList<int> Parts, Kind Kind, Size Size, DateOnly Day);

    private sealed record Wide([RaftIndex] long? Count, RaftList<long> Parts, Kind? Kind, Size? Size, DateOnly? Day);

    private sealed record Box<T>(T Value);

    [RaftType("add")]
    private sealed record Add<T>(T Amount) : IRaftCommand<long>;

    [RaftType("sum")]
    private sealed record Sum<T>(T From) : IRaftQuery<int>;
}
