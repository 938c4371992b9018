using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.Typed.Immutable;
using static Raft.Specs.InProcess.Typed.Immutable.Keeper;

namespace Raft.Specs.InProcess.Typed.Values.Storable;

/// <summary>A RaftMachine refuses a type at its start, or keeps each of its values exactly.</summary>
public sealed class StorableSpecs
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Random_values_of_all_types_come_back_exactly(bool isGenerated)
    {
        var json = isGenerated ? RandomValues.Generated.Default.Options : null;
        for (var seed = 0; seed < 200; seed++)
        {
            // The first ones are much larger than the buffer of the reader.
            var value = new RandomValues(new Random(seed)).Next(seed < 2 ? 8000 : 4);

            var read = RoundTrip(value, json);

            Assert.True(ValueComparer.AreIdentical(value, read), $"{seed}: {ValueComparer.OfAllFields(value, read)}");
            Assert.Equal(value.Map.Keys.Order(StringComparer.Ordinal), read.Map.Keys);
        }
    }

    [Theory]
    [InlineData(typeof(Dictionary<string, int>), "State.Value cannot", "Use RaftMap")]
    [InlineData(typeof(ImmutableDictionary<string, int>), "between processes", "Use RaftMap")]
    [InlineData(typeof(ImmutableSortedSet<string>), "culture", "Use RaftSet")]
    [InlineData(typeof(IReadOnlyList<int>), "changes", "Use RaftList")]
    [InlineData(typeof(int[]), "changes", "Use RaftList")]
    [InlineData(typeof(byte[]), "change", "Use RaftBytes")]
    [InlineData(typeof(RaftMap<int, Settable>), "State.Value[].Count", "Use init")]
    [InlineData(typeof(RaftSet<RaftSet<int>>), "cannot be a key", "a tuple")]
    [InlineData(typeof(Hidden), "State.Value.Count", "public")]
    [InlineData(typeof(Ignored), "State.Value.Count", "Remove the attribute")]
    [InlineData(typeof(Animal), nameof(Cat), "[RaftType")]
    [InlineData(typeof(Shape), "is generic", "a subclass for each type")]
    [InlineData(typeof(IRaftCommand), "State.Value", "in its assembly")]
    [InlineData(typeof(object), "is no record", "JsonConverter")]
    [InlineData(typeof(Uri), "is no record", "JsonConverter")]
    [InlineData(typeof(PriorityQueue<int, int>), "is no record", "JsonConverter")]
    [InlineData(typeof(Rights), "Rights.Both would rename", "constant")]
    [InlineData(typeof(LateZero), "LateZero.None would rename", "constant")]
    [InlineData(typeof(Widened), "Widened.All would add a new flag", "Keep its old flags")]
    public void Any_other_type_is_refused_with_its_path_and_the_remedy(Type type, string problem, string remedy)
    {
        var refused = Assert.Throws<InvalidOperationException>(
            () => new Handlers(TypedBytes.ForStorable(null)).AddState(typeof(Box<>).MakeGenericType(type)));

        Assert.Contains(problem, refused.Message);
        Assert.Contains(remedy, refused.Message);
    }

    [Fact]
    public void A_converter_lets_another_type_in() => Assert.Equal(new Version(1, 2), RoundTrip(
        new Version(1, 2),
        new() { Converters = { System.Text.Json.Serialization.Metadata.JsonMetadataServices.VersionConverter } }));

    [Fact]
    public void A_constructor_neither_changes_nor_refuses_a_stored_value() => Assert.Equal(
        [2, -1], RoundTrip<ImmutableList<Doubled>>([new(1), new(1) { Count = -1 }]).Select(one => one.Count));

    [Fact]
    public void A_text_can_be_larger_than_the_buffer() =>
        Assert.Equal(1 << 20, RoundTrip(new Box<RaftSet<string>>([new('x', 1 << 20)])).Value.Single().Length);

    [Fact]
    public void A_record_with_a_RaftList_equals_its_restored_copy() =>
        Assert.True(new Box<RaftList<int>>([2, 1, 2]) == RoundTrip(new Box<RaftList<int>>([2, 1, 2])));

    [Fact]
    public void Bytes_are_keys_and_read_what_a_TypedMachine_has_stored_as_an_array()
    {
        var image = TypedBytes.ForJson(null).WriteJson(new byte[][] { [2], [1, 9], [] }, typeof(byte[][]), default);
        IMemoryMachine machine = new Keeper<RaftSet<RaftBytes>>([]);

        machine.Restore(new MemoryStream(image.ToArray()));

        Assert.Equal(["", "0109", "02"], ((RaftSet<RaftBytes>)machine.State).Select(one => $"{one}"));
    }

    [Fact]
    public void A_renamed_enum_value_keeps_its_place() =>
        Assert.Equal([Plan.Standard, Plan.Gold], ((RaftSet<Plan>)[Plan.Gold, Plan.Standard]).ToList());

    [Fact]
    public void A_value_with_two_names_is_sorted_by_the_first_in_the_alphabet() => Assert.Equal(
        [Aliased.A, Aliased.B, Aliased.M], ((RaftSet<Aliased>)[Aliased.M, Aliased.Y, Aliased.Z]).ToList());

    [Fact]
    public void A_mask_of_all_bits_allows_a_new_flag() =>
        Assert.Equal(Masked.All, RoundTrip(new Box<Masked>(Masked.All)).Value);

    [Fact]
    public void Enums_are_sorted_by_their_stored_names() =>
        Assert.Equal(DayOfWeek.Friday, new RaftSet<DayOfWeek>([DayOfWeek.Monday, DayOfWeek.Friday]).First());

    [Fact]
    public void A_map_takes_a_value_that_equals_the_old_one() =>
        Assert.Equal(2, new RaftMap<int, decimal>([]).SetItem(1, 1m).SetItem(1, 1.00m)[1].Scale);

    [Fact]
    public void A_new_collection_is_empty_in_an_old_snapshot()
    {
        IMemoryMachine next = new Keeper<Grown>(new(0));

        next.Restore(ImageOf(new Keeper<Box<int>>(new(7))));

        Assert.Equal(new Grown(7), next.State);
        Assert.Equal(ImageOf(new Keeper<Box<int>>(new(7))).ToArray(), ImageOf(next).ToArray());
    }

    [Fact]
    public void A_snapshot_whose_keys_ignore_their_case_is_not_read_as_a_map()
    {
        var old = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        var image = TypedBytes.ForJson(null).WriteJson(old, old.GetType(), Purpose.Other).ToArray();

        var refused = Assert.Throws<InvalidDataException>(
            () => new Keeper<RaftMap<string, int>>([]).Core.Restore(new MemoryStream(image)));

        Assert.Contains("OrdinalIgnoreCase", refused.Message);
    }

    [Fact]
    public void Data_beside_the_state_and_an_async_handler_are_refused()
    {
        Assert.Contains("Move it into the state", Assert.Throws<InvalidOperationException>(() => new Beside()).Message);
        Assert.Contains("Emit an effect", Assert.Throws<InvalidOperationException>(() => new Waiting()).Message);
    }

    private sealed class Beside() : RaftMachine<int>(0) { public IList<int> Seen { get; } = []; }

    private sealed class Waiting : RaftMachine<int>
    {
        public Waiting() : base(0) => Command(async (Shop.Seats.Paid _) => await Task.Yield());
    }

    private sealed record Box<T>(T Value);
    private sealed record Settable { public int Count { get; set; } }
    private sealed record Hidden { internal int Count { get; init; } }
    private sealed record Ignored([property: JsonIgnore] int Count);
    private abstract record Shape;
    [RaftType("any")] private sealed record AnyShape<T> : Shape;
    private abstract record Animal;
    private sealed record Cat : Animal;

    private sealed record Grown(int Value)
    {
        [Since(2)] public RaftSet<string> Names { get; init; } = [];
    }

    private sealed record Doubled(int Count)
    {
        public int Count { get; init; } = Count > 0 ? 2 * Count : throw new ArgumentException("not positive");
    }

    [Flags]
    private enum Rights { None, Read, Write, [Since(2)] Delete = 4, [Since(2)] All = 7, [Since(2)] Both = 3 }

    [Flags]
    private enum LateZero { Read = 1, [Since(2)] None = 0 }

    [Flags]
    private enum Widened { None, Read, [Since(2)] Write, All }

    [Flags]
    private enum Masked { None, Read, [Since(2)] Write, All = int.MaxValue }

    private enum Aliased { Z, B, M, A = Z, Y = B }

    private enum Plan { Gold, [JsonStringEnumMemberName("Basic")] Standard }
}
