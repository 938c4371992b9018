using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>The stored description of a machine's types.</summary>
public sealed class MachineShapesSpecs
{
    private static readonly byte[] Stored = Invoices.Old().Versions.DescribeTypes()!;

    [Fact]
    public void It_is_small_and_fits_its_own_release()
    {
        Assert.InRange(Stored.Length, 1, 400);
        Assert.Null(Invoices.Old().Versions.ChangesSince(Stored));
    }

    [Fact]
    public void One_that_is_damaged_never_fails_a_start_and_one_that_is_cut_off_is_ignored()
    {
        var (random, edited) = (new Random(1), Invoices.EditedBoth().Versions);

        for (var round = 0; round < 500; round++)
        {
            var (damaged, at) = (Stored.ToArray(), random.Next(Stored.Length));
            damaged[at] ^= (byte)random.Next(1, 256);
            Assert.Null(Record.Exception(() => edited.ChangesSince(damaged)));
            Assert.Null(edited.ChangesSince(Stored[..at]));
        }
    }

    [Fact]
    public void A_default_is_not_edited_by_an_added_or_moved_member_of_its_type_or_by_their_rollback()
    {
        var stored = Invoices.Of(new Boxed<Size>()).Versions.DescribeTypes()!;

        var changes = Invoices.Of(new Boxed<ScaledSize>()).Versions.ChangesSince(stored)!;

        Assert.Equal((null, "ScaledSize.Scale"), (changes.Edits, changes.Additions));
        Assert.Null(Invoices.Of(new Boxed<Size>()).Versions.ChangesSince(
            Invoices.Of(new Boxed<ScaledSize>()).Versions.DescribeTypes()!));
    }

    [Fact]
    public void Other_JSON_from_a_converter_is_named_but_proves_no_changed_value()
    {
        var stored = Invoices.Of(new Member()).Versions.DescribeTypes()!;

        var changes = Invoices.Of(new MemberInAnotherProcess()).Versions.ChangesSince(stored)!;

        Assert.Contains("a converter writes it", changes.Edits);
        Assert.False(changes.Capture([])());
    }

    [Fact]
    public void A_renamed_member_hides_no_edit_of_a_default()
    {
        var stored = Invoices.Of(new Boxed<Size>()).Versions.DescribeTypes()!;

        Assert.Contains("the default of", Invoices.Of(new Boxed<RenamedSize>()).Versions.ChangesSince(stored)!.Edits);
    }

    [Fact]
    public void An_edit_is_certain_in_a_quoted_number_and_deep_in_a_recursive_default()
    {
        Assert.True(IsMisread(new Quoted19(), new Quoted21()));
        Assert.True(IsMisread(new Chained19(), new Chained21()));

        static bool IsMisread<TOld, TNew>(TOld old, TNew next)
            where TOld : notnull
            where TNew : notnull =>
            Invoices.Of(next).Versions.ChangesSince(Invoices.Of(old).Versions.DescribeTypes()!)!.Capture([])();
    }

    [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
    private sealed record Quoted19([Since(2)] int Vat = 19);

    [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
    private sealed record Quoted21([Since(2)] int Vat = 21);

    private sealed record Link(int Vat, Link? Next);

    private sealed record Chained19
    {
        [Since(2)] public Link Rates { get; init; } = new(7, new(19, null));
    }

    private sealed record Chained21
    {
        [Since(2)] public Link Rates { get; init; } = new(7, new(21, null));
    }

    private readonly record struct RenamedSize(int Width, int Depth = 2);

    private readonly record struct Size(int Width, int Height);

    private readonly record struct ScaledSize(int Height, int Width, [Since(3)] int Scale = 1);

    private sealed record Boxed<T>([Since(2)] T Size = default)
        where T : struct;

    private sealed record Member
    {
        [Since(2)] public Roles Roles { get; init; } = new(["read write"]);
    }

    private sealed record MemberInAnotherProcess
    {
        [Since(2)] public Roles Roles { get; init; } = new(["write read"]);
    }

    [JsonConverter(typeof(RolesConverter))]
    private sealed record Roles(ImmutableHashSet<string> All);

    private sealed class RolesConverter : JsonConverter<Roles>
    {
        public override Roles Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new([reader.GetString()!]);

        public override void Write(Utf8JsonWriter writer, Roles value, JsonSerializerOptions options) =>
            writer.WriteStringValue(string.Join(' ', value.All));
    }
}
