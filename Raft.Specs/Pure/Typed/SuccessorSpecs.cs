using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Typed;

/// <summary>A class must fit its predecessor, so that no message can be read in the wrong shape.</summary>
public sealed class SuccessorSpecs
{
    private static readonly JsonSerializerOptions Other = new();

    private enum Size { Small, Large }

    private enum SameSize { Small, [JsonStringEnumMemberName("Large")] Big, [Since(2)] Huge }

    private enum OtherSize { Small, Medium }

    public static TheoryData<Type, Type, string?> Shapes => new()
    {
        { typeof(Line), typeof(SameLine), null },
        { typeof(RaftMap<string, Line>), typeof(RaftMap<string, SameLine>), null },
        { typeof((Line, Size?)), typeof((SameLine, SameSize?)), null },
        { typeof(Line[]), typeof(SameLine[]), null },
        { typeof(Shape), typeof(SameShape), null },
        { typeof(double), typeof(decimal), "was a Double, and is a Decimal" },
        { typeof(int), typeof(Line), "was a Int32" },
        { typeof(Size), typeof(OtherSize), "has other values" },
        { typeof(Line), typeof(LongerLine), "LongerLine.Note is new" },
        { typeof(LongerLine), typeof(Line), "Line.Note is gone" },
        { typeof(RaftList<Line>), typeof(RaftList<LongerLine>), "Note is new" },
        { typeof(RaftList<int>), typeof(ImmutableStack<int>), "was a RaftList<Int32>" },
        { typeof(Shape), typeof(OtherShape), "(Disc).Radius was a Int32" },
        { typeof(Pay), typeof(PayCents), "different stored names" },
        { typeof(Memo), typeof(StrictMemo), "Text could be null" },
        { typeof(StrictMemo), typeof(Memo), null },
        { typeof(Euros), typeof(SameEuros), null },
        { typeof(Euros), typeof(Dollars), "Currency has another default" },
        { typeof(Euros), typeof(AnyMoney), "Currency has another default, or none" },
        { typeof(Euros), typeof(UnmarkedEuros), "Currency has lost its [Since]" },
        { typeof(Circle), typeof(QuotedCircle), "Radius has another JsonNumberHandling" },
        { typeof(Shape), typeof(ListedShape), null },
        { typeof(Shape), typeof(KindOfShape), "has another TypeDiscriminatorPropertyName" },
        { typeof(ListedShape), typeof(OtherListedShape), "(Wheel).Radius was a Int32" },
        { typeof(ListedShape), typeof(LaterListedShape), "(Ball) has a higher Version" },
        { typeof(Trip), typeof(RenamedTrip), null },
        { typeof(Trip), typeof(ReturnTrip), "To has another position in the tuple of ReturnTrip.Legs" },
    };

    [Theory]
    [MemberData(nameof(Shapes))]
    public void Types_have_one_shape_if_they_differ_only_by_additions(Type old, Type next, string? difference)
    {
        var found = new StoredShape(JsonFormat.OfStorable(null), known: 1).Difference(old, next);

        Assert.True(difference is null ? found is null : found?.Contains(difference, StringComparison.Ordinal), found);
    }

    [Fact]
    public void A_stored_name_cannot_change_its_shape_or_that_of_its_reply()
    {
        Assert.Matches("Amount was a Double.*Set Version = 2", Refusal(new Next<PayExactly, int>()));
        Assert.Matches("'pay' has another shape.*was a Int32, and is a Int64", Refusal(new Next<PayForLong, long>()));
    }

    [Fact]
    public void A_conversion_must_lead_from_an_old_handler_to_a_new_one()
    {
        Assert.Contains("but also a handler", Refusal(new Next<Pay, int>(all => all.Convert((Pay pay) => pay))));
        Assert.Contains(
            "version 1 has no handler",
            Refusal(new Next<PayCents, long>(all => all.Convert((Line _) => new PayCents(1)))));
        Assert.Contains("no such handler", Refusal(new Next<PayCents, long>(all => all.Convert((Pay pay) => pay))));
        Assert.Contains(
            "converts the reply from Int64 back to the Int32",
            Refusal(new Next<PayCents, long>(all => all.Convert((Pay _) => new PayCents(1)))));
    }

    [Fact]
    public void A_successor_needs_a_higher_version_the_same_options_and_its_own_predecessor()
    {
        var (second, shared) = (new Next<PayCents, long>(), new First());
        _ = new Next<Pay, int>(previous: shared);

        Assert.Contains("needs a version above 2", Refusal(new Next<PayCents, long>(previous: second)));
        Assert.Contains("the same JsonSerializerOptions", Refusal(new Next<Pay, int>(json: Other)));
        Assert.Throws<InvalidOperationException>(() => new Next<Pay, int>(previous: shared));
    }

    [Fact]
    public void A_state_that_a_snapshot_cannot_store_fails_the_rehearsal()
    {
        var versions = new Next<Pay, int>(state: _ => new Lossy(1)).Versions;
        versions.Current.Core.Adopt(new MachineStep(new Ledger(5), PendingWork.Empty));

        versions.Prepare(2, isRehearsal: false)();
        Assert.Throws<UnrestorableStateException>(() => versions.Prepare(2, isRehearsal: true)());
    }

    [Fact]
    public void A_pending_timer_that_the_successor_cannot_read_fails_the_rehearsal()
    {
        var versions = new Next<Pay, int>().Versions;
        var bytes = versions.Current.Core.Handlers.Bytes;

        Start(bytes.WriteJson(new Pay(1), typeof(Pay), Purpose.Command));
        versions.Prepare(2, isRehearsal: true)();
        Start(bytes.WriteJson(new PayInWords("ten"), typeof(PayInWords), Purpose.Command));

        var refused = Assert.Throws<InvalidOperationException>(() => versions.Prepare(2, isRehearsal: true)());
        Assert.Contains("version 2 cannot read the timer 'rent'", refused.Message, StringComparison.Ordinal);

        void Start(ReadOnlyMemory<byte> command) => versions.Current.Core.Adopt(
            new MachineStep(new Ledger(5), PendingWork.Empty.With(new PendingTimer("rent", 1000, command))));
    }

    [Fact]
    public void A_used_state_that_equals_the_initial_one_is_not_replaced_in_silence()
    {
        var versions = new Next<Pay, int>(state: old => new Ledger(old.Sum + 1)).Versions;
        versions.Prepare(2, isRehearsal: true)();

        versions.Current.Core.Adopt(new MachineStep(new Ledger(0), PendingWork.Empty));

        var refused = Assert.Throws<InvalidOperationException>(() => versions.Prepare(2, isRehearsal: true)());
        Assert.Contains("the conversion gives another", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_image_names_its_version_and_that_of_a_first_class_is_as_without_a_successor()
    {
        var next = new Next<Pay, int>();
        Assert.Equal(ImageOf(new First()), ImageOf(next));

        next.Versions.Reach(1002);

        var refused = Assert.Throws<InvalidDataException>(
            () => new First().Versions.Restore(new MemoryStream(ImageOf(next))));
        Assert.Contains("calls Succeeds(version: 2)", refused.Message, StringComparison.Ordinal);
        var copy = new Next<Pay, int>();
        copy.Versions.Restore(new MemoryStream(ImageOf(next)));
        Assert.Equal(2, copy.Versions.Active);
    }

    [Fact]
    public void A_conversion_needs_the_record_of_its_class_but_a_later_entry_may_have_lost_it()
    {
        var (versions, level) = (new Next<Pay, int>().Versions, new FeatureLevel(1002, FeatureLevel.Successors));

        Assert.Throws<InvalidDataException>(() => versions.Configure(ClusterConfiguration.Empty.At(level)));
        versions.Configure(ClusterConfiguration.Empty.At(level with { Class = 1002 }));
        versions.Configure(ClusterConfiguration.Empty.At(level));

        Assert.Equal(2, versions.Active);
        Assert.Throws<InvalidDataException>(() => new Lone().Versions.Configure(ClusterConfiguration.Empty.At(level)));
    }

    [Fact]
    public void An_image_that_is_ahead_of_its_log_is_given_up_only_if_it_has_the_initial_state()
    {
        Assert.Equal(1, ActiveAfter(sum: 0));
        Assert.Throws<InvalidDataException>(() => ActiveAfter(sum: 5));

        static int ActiveAfter(long sum)
        {
            var (writer, reader) = (new Next<Pay, int>(), new Next<Pay, int>().Versions);
            writer.Versions.Reach(1002);
            writer.Versions.Current.Core.Adopt(new(new Ledger(sum), PendingWork.Empty));
            reader.Restore(new MemoryStream(ImageOf(writer)));
            reader.Configure(ClusterConfiguration.Empty);
            return reader.Active;
        }
    }

    [Fact]
    public void The_parsers_read_what_was_written_and_never_throw()
    {
        var random = new Random(79);
        for (var i = 0; i < 2000; i++)
        {
            var order = new ActivationRequest(random.Next(1, ActivationRequest.MaxVersion + 1), random.Next(2) == 0);
            var versions = new RaftVersions(order.Version, 9, 1, [new NodeId($"n{i}"), new NodeId("b")], []);
            var entry = new ConvertedEntry(Bytes(), (ReadOnlyMemory<byte>)Bytes());
            Assert.Equal(order, ActivationRequest.Read(order.Write()));
            Assert.Equal(versions.Write().ToArray(), RaftVersions.Read(versions.Write())!.Write().ToArray());
            Assert.Equal(entry.Reply!.Value.ToArray(), ConvertedEntry.Read(entry.Write()).Reply!.Value.ToArray());

            byte[] noise = [(byte)(0xE1 + (i % 3)), .. Bytes()];
            Assert.InRange(ActivationRequest.Read(noise)?.Version ?? 1, 1, ActivationRequest.MaxVersion);
            Assert.InRange(RaftVersions.Read(noise)?.Active ?? 1, 0, ActivationRequest.MaxVersion);
            Assert.InRange(ConvertedEntry.Read(noise).Payload.Length, 0, noise.Length);
        }

        byte[] Bytes() =>
            [.. Enumerable.Range(0, random.Next(8)).Select(_ => (byte)(random.Next(256) >> random.Next(8)))];
    }

    private static string Refusal(IImmutableMachine machine) =>
        Assert.Throws<InvalidOperationException>(() => machine.Versions).Message;

    private static byte[] ImageOf(IStateMachine machine)
    {
        using var image = new MemoryStream();
        machine.Capture().WriteTo(image);
        return image.ToArray();
    }

    private sealed record Line(string Text, Size Size, Line? Next);

    private sealed record SameLine(
        SameSize Size, [property: JsonPropertyName("Text")] string Words, SameLine? Next, [Since(2)] int Count = 1);

    private sealed record LongerLine(string Text, Size Size, Line? Next, string Note);

    private sealed record Memo(string? Text);

    private sealed record StrictMemo(string Text);

    private sealed record Euros(long Amount, [Since(2)] string Currency = "EUR", [Since(2)] Line? Note = null);

    private sealed record SameEuros(long Amount, [Since(2)] string Currency = "EUR", [Since(2)] SameLine? Note = null);

    private sealed record Dollars(long Amount, [Since(2)] string Currency = "USD", [Since(2)] Line? Note = null);

    private sealed record AnyMoney(long Amount, string Currency, [Since(2)] Line? Note = null);

    private sealed record UnmarkedEuros(long Amount, string Currency = "EUR", [Since(2)] Line? Note = null);

    [RaftType("circle")]
    [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
    private sealed record QuotedCircle(int Radius);

    [JsonDerivedType(typeof(Round), "circle")] private abstract record ListedShape;

    private sealed record Round(int Radius) : ListedShape;

    [JsonDerivedType(typeof(Wheel), "circle")] private abstract record OtherListedShape;

    private sealed record Wheel(long Radius) : OtherListedShape;

    [JsonDerivedType(typeof(Ball), "circle")] private abstract record LaterListedShape;

    [RaftType("circle", Version = 2)] private sealed record Ball(int Radius) : LaterListedShape;

    private sealed record Trip(RaftList<(string From, string To)> Legs);

    private sealed record RenamedTrip(RaftList<(string Start, string To)> Legs);

    private sealed record ReturnTrip(RaftList<(string To, string From)> Legs);

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")] private abstract record KindOfShape;

    [RaftType("circle")] private sealed record Hoop(int Radius) : KindOfShape;

    private abstract record Shape;

    [RaftType("circle")] private sealed record Circle(int Radius) : Shape;

    private abstract record SameShape;

    [RaftType("circle")] private sealed record Ring(int Radius) : SameShape;

    [RaftType("square", Version = 2)] private sealed record Square(int Side) : SameShape;

    private abstract record OtherShape;

    [RaftType("circle")] private sealed record Disc(long Radius) : OtherShape;

    [RaftType("pay")] private sealed record Pay(double Amount) : IRaftCommand<int>;

    [RaftType("pay")] private sealed record PayExactly(decimal Amount) : IRaftCommand<int>;

    [RaftType("pay")] private sealed record PayInWords(string Amount) : IRaftCommand<int>;

    [RaftType("pay")] private sealed record PayForLong(double Amount) : IRaftCommand<long>;

    [RaftType("pay", Version = 2)] private sealed record PayCents(long Cents) : IRaftCommand<long>;

    private record Ledger(long Sum);

    /// <summary>Its converter loses the sum.</summary>
    [RaftType("lossy")]
    private sealed record Lossy(long Sum) : Ledger(Sum)
    {
        [JsonConverter(typeof(Forgetful))]
        public long Lost { get; init; } = Sum;
    }

    private sealed class Forgetful : JsonConverter<long>
    {
        public override long Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => -1;

        public override void Write(Utf8JsonWriter writer, long value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value);
    }

    private sealed class First : RaftMachine<Ledger>
    {
        public First() : base(new(0)) => Command((Pay _) => 0);
    }

    private sealed class Next<TCommand, TReply> : RaftMachine<Ledger>
        where TCommand : IRaftCommand<TReply>
    {
        public Next(
            Action<RaftSuccession>? convert = null, RaftMachine<Ledger>? previous = null,
            JsonSerializerOptions? json = null, Func<Ledger, Ledger>? state = null)
            : base(new(0), json)
        {
            var succession = Succeeds(version: 2, previous ?? new First(), state ?? (old => old));
            convert?.Invoke(succession);
            Command((TCommand _) => default(TReply)!);
        }
    }

    private sealed class Lone : RaftMachine<int>
    {
        public Lone() : base(0) => Succeeds(version: 2);
    }
}
