using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>What the catalog records beside names and types, and how that survives a leader with 0.7.0.</summary>
public sealed class CatalogFactSpecs : TableBench
{
    [Flags]
    private enum Mask { None = 0, Read = 1, Delete = 2, All = ~0 }

    [Flags]
    private enum Shifted { None = 0, Read = 1, Comment = 2, Delete = 4, All = ~0 }

    [Flags]
    private enum Extended { None = 0, Read = 1, Delete = 2, Comment = 4, All = ~0 }

    [Flags]
    private enum Days { Mon = 1, Sat = 2, Sun = 4 }

    [Flags]
    private enum MoreDays
    {
        None = 0, Mon = 1, Sat = 2, Sun = 4, Weekend = Sat | Sun, Eve = 8, Feast = Eve | Sun, Early = Mon | 64,
    }

    private CatalogDifference Difference =>
        Assert.Single(CatalogMerge.Of(Engine.Binding.Catalog, Engine.Schema).Differences);

    [Fact]
    public void An_enum_that_is_stored_as_a_number_keeps_its_numbers()
    {
        Load(Deploy<First.Stage>(), 1, _ => First.Stage.Paid);

        Deploy<Inserted.Stage>();
        Assert.Equal(new CatalogDifference.OtherNumber("items", "Open", "0", "1"), Difference);
        Assert.Contains("changes Open from 0 to 1", Engine.Mismatch);

        var items = Deploy<Appended.Stage>();
        Assert.Equal(Appended.Stage.Settled, Read(() => items[1]));
    }

    [Fact]
    public void Flags_with_a_mask_keep_their_numbers()
    {
        Load(Deploy<Mask>(), 1, _ => Mask.All & ~Mask.Delete);

        Deploy<Shifted>();
        Assert.Equal(new CatalogDifference.OtherNumber("items", "Delete", "2", "4"), Difference);

        var items = Deploy<Extended>();
        Assert.Equal(Extended.All & ~Extended.Delete, Read(() => items[1]));
    }

    [Fact]
    public void The_elements_of_a_tuple_keep_the_positions_of_names_that_they_got_later()
    {
        Load(Deploy<Unnamed>(), 1, _ => new((1, 2)));
        Deploy<Named>();
        FinishChores();                         // an idle leader records its facts too

        Deploy<Swapped>();
        Assert.Equal(new CatalogDifference.MovedElement("items.Stock", "Left"), Difference);

        Deploy<Unnamed>();
        Assert.Equal(TableFit.Fits, Engine.Fit);
    }

    [Fact]
    public void A_property_that_is_pushed_into_a_new_subclass_is_noticed()
    {
        Deploy<Patient>();

        Deploy<Pushed>();

        Assert.Equal(new CatalogDifference.MayBeMoved("items.Note", "items(noted).Note"), Difference);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(6)]
    [InlineData(7)]
    public void An_earlier_release_reads_and_rewrites_a_new_combination_of_its_flags(int days)
    {
        Deploy<RaftList<Days>>();
        Load(Deploy<RaftList<MoreDays>>(), 1, _ => [(MoreDays)days]);

        var old = Deploy<RaftList<Days>>();
        Load(old, 1, key => old[key]);

        Assert.Equal((Days)days, Read(() => old[1][0]));
    }

    [Theory]
    [InlineData("Feast")]
    [InlineData("Early")]
    public void It_reads_no_combination_with_a_flag_or_a_bit_that_it_lacks(string name)
    {
        Load(Deploy<MoreDays>(), 1, _ => Enum.Parse<MoreDays>(name));

        var old = Deploy<Days>();

        Assert.Contains(name, NeedsUpgrade(() => Load(old, 1, key => old[key])));
    }

    [Fact]
    public void Facts_survive_failed_commands_and_changes_of_the_catalog()
    {
        Load(Deploy<First.Stage>(), 1, _ => First.Stage.Paid);
        Deploy<First.Stage>((release, _) => release.Has<int, Patient>("patients"));
        Fails(() => Request(TableRequestKind.DropIndex, "none"));
        Tick();
        Assert.False(Engine.HasChore(ClockMs));

        Deploy<Inserted.Stage>();

        Assert.Equal(TableFit.Incompatible, Engine.Fit);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Facts_lapse_when_the_previous_version_leads_and_so_never_lock_out_what_it_has_run(bool restarts)
    {
        Load(Deploy<First.Stage>(), 1, _ => First.Stage.Paid);
        Deploy<Inserted.Stage>();

        CommitWithoutFacts();
        if (restarts)
            Deploy<Inserted.Stage>();
        Assert.Equal(TableFit.Fits, Engine.Fit);

        FinishChores();
        Deploy<First.Stage>();
        Assert.Equal(TableFit.Incompatible, Engine.Fit);
    }

    [Fact]
    public void Facts_change_neither_the_bytes_of_the_catalog_nor_those_of_a_declaration()
    {
        Deploy<Mask>();
        var before = CatalogReplies.Learn(Engine.Binding.Catalog, Engine.Schema.Replies).Write().ToArray();

        FinishChores();

        Assert.True(Engine.Binding.HasFacts);
        Assert.Equal(before, Engine.Catalog.ToArray());
        Assert.DoesNotContain(TableSchema.Read(Engine.Schema.Write())!.Root.Flatten(), part => !part.Numbers.IsEmpty);
    }

    [Fact]
    public void A_backup_is_checked_against_its_facts_and_keeps_them_when_a_shard_adds_names()
    {
        Load(Deploy<First.Stage>(), 1, _ => First.Stage.Paid);
        var (backup, restored) = (Image(), new MemoryStream());
        Deploy<First.Stage>((release, _) => release.Has<int, Patient>("patients"));
        Engine.Inspect(new MemoryStream(backup), new ShardCatalog("other", Engine.Catalog))
            .Copy(new MemoryStream(backup), restored);

        Deploy<Inserted.Stage>();

        Assert.Contains("changes Open", Engine.Inspect(new MemoryStream(backup)).Mismatch);
        Assert.Contains("changes Open", Engine.Inspect(new MemoryStream(restored.ToArray())).Mismatch);
    }

    [Fact]
    public void The_hash_of_the_steps_is_that_of_the_previous_version()
    {
        Deploy<Patient>((release, _) => release.DropsWith("items.Net", 0));
        var steps = Engine.Schema.Steps.Insert(0, new(2, StepKind.Fill, "items.Note"));

        Assert.Equal(9193975, (Engine.Schema with { Steps = steps }).HashOfSteps());
    }

    /// <summary>Applies a result as a leader with 0.7.0 writes it.</summary>
    private void CommitWithoutFacts()
    {
        var result = new TableResult(new(EntryCause.Tick), Index, ResultOutcome.Committed, default, []);
        Engine.Apply(NextContext(), result.Write());
    }

    private static class First
    {
        [JsonConverter(typeof(JsonNumberEnumConverter<Stage>))]
        public enum Stage { Open, Paid }
    }

    private static class Inserted
    {
        [JsonConverter(typeof(JsonNumberEnumConverter<Stage>))]
        public enum Stage { Draft, Open, Paid }
    }

    private static class Appended
    {
        [JsonConverter(typeof(JsonNumberEnumConverter<Stage>))]
        public enum Stage { Open, Settled, Draft }
    }

    private sealed record Unnamed((int, int) Stock);

    private sealed record Named((int Sold, int Left) Stock);

    private sealed record Swapped((int Left, int Sold) Stock);

    private sealed record Patient([RaftIndex] string Name, string? Note = null);

    private record Pushed(string Name);

    [RaftType("noted")]
    private sealed record Noted(string Name, string? Note) : Pushed(Name);
}
