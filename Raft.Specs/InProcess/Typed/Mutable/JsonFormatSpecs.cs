using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>
/// What a typed machine stores with System.Text.Json comes back, or is an error that names the cause.
/// </summary>
public sealed partial class JsonFormatSpecs
{
    [Fact]
    public void Single_values_come_back()
    {
        Assert.Equal(DayOfWeek.Friday, Back(DayOfWeek.Friday));
        Assert.Equal((DayOfWeek)42, Back((DayOfWeek)42));
        Assert.Equal(Guid.AllBitsSet, Back(Guid.AllBitsSet));
        Assert.Equal(TimeSpan.MinValue, Back(TimeSpan.MinValue));
        Assert.Equal(TimeSpan.FromHours(2), Back(DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(2))).Offset);
        Assert.All(Enum.GetValues<DateTimeKind>(), kind => Assert.Equal(kind, Back(new DateTime(12345, kind)).Kind));
        Assert.Equal((DateOnly.MaxValue, double.NaN, 1.50m), Back((DateOnly.MaxValue, double.NaN, 1.50m)));
        Assert.Equal(BigInteger.Pow(7, 70), Back(BigInteger.Pow(7, 70)));
        Assert.Equal([1, 2], Back(new ReadOnlyMemory<byte>([1, 2])).ToArray());
    }

    [Fact]
    public void Any_string_comes_back_as_a_value_and_as_a_key()
    {
        string[] all = ["", "$ref", "$id", "$type", "2026-01-01T00:00:00Z", "\0\"\\\n", "😀", "a\uD800\\u0041"];

        Assert.Equal(all, all.Select(Back));
        Assert.Equal(all, Back(all.ToDictionary(text => text)).Keys);
    }

    [Fact]
    public void Collections_keep_their_keys_their_order_and_their_comparer()
    {
        var byRecord = new Dictionary<Account, (string, int)> { [new("ana")] = ("a", 1) };
        var names = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["Ana"] = 1 };

        Assert.Equal(byRecord, Back(byRecord));
        Assert.Equal(byRecord, Back(byRecord.ToImmutableDictionary()));
        Assert.Equal(byRecord, Back(byRecord.ToFrozenDictionary()));
        Assert.Equal(byRecord, Back<IReadOnlyDictionary<Account, (string, int)>>(byRecord));
        Assert.Equal(1, Back(names)["ANA"]);
        Assert.Equal(1, Back(new ConcurrentDictionary<string, int>(names, names.Comparer))["ANA"]);
        Assert.Equal(["B", "a"], Back(ImmutableSortedSet.Create(StringComparer.Ordinal, "a", "B")).ToArray());
        Assert.Equal([3, 2, 1], Back(new Stack<int>([1, 2, 3])).ToArray());
        Assert.Equal([3, 2, 1], Back(ImmutableStack.Create(1, 2, 3)).ToArray());
        Assert.Equal([1, 2], Back(ImmutableQueue.Create(1, 2)));
        Assert.Equal([1, 2], Back(ImmutableArray.Create(1, 2)).ToArray());
        Assert.Equal([1], Back<IReadOnlyList<int>>([1]));
        Assert.IsType<SortedDictionary<int, int>>(Back<IDictionary<int, int>>(new SortedDictionary<int, int>()));
        Assert.IsType<ImmutableSortedSet<int>>(Back<IImmutableSet<int>>(ImmutableSortedSet.Create(1)));
    }

    [Fact]
    public void Members_without_a_public_setter_and_subclasses_come_back()
    {
        var drawing = new Drawing();
        drawing.Add(new Circle(2));

        var back = Back(drawing);

        Assert.Equal((1, new Circle(2)), (back.Changes, Assert.Single(back.Shapes)));
    }

    [Fact]
    public void The_bytes_have_the_stable_names_and_never_change()
    {
        var drawing = new Drawing();
        drawing.Add(new Circle(2));

        Assert.Equal(
            "0104DC020000076465706F7369740E000C7B22416D6F756E74223A347D",
            Convert.ToHexString(new Sum<Deposit>(_ => 0).Write(new Deposit(4)).Span));
        Assert.EndsWith("""{"Shapes":[{"$type":"circle","Radius":2}],"Changes":1}""", TextOf(drawing));
        Assert.EndsWith(
            """{"Ordinal":[["a","Monday"],["b","Monday"],["c","Monday"]]}""",
            TextOf("cab".ToImmutableDictionary(key => $"{key}", _ => DayOfWeek.Monday, StringComparer.Ordinal)));
    }

    [Fact]
    public void A_state_that_would_not_come_back_is_not_written()
    {
        Assert.Contains("Hidden._secret is not stored", ProblemOf(new Hidden(7)), StringComparison.Ordinal);
        Assert.Contains("Titled.Title is lost", ProblemOf(new Titled { Title = "a" }), StringComparison.Ordinal);
        Assert.Contains("Derived is a Plain without a name", ProblemOf<Plain>(new Derived()), StringComparison.Ordinal);
        Assert.Contains(
            "comparer", ProblemOf(new SortedSet<int>(Comparer<int>.Create((a, b) => b - a))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_type_that_cannot_be_stored_is_reported_when_the_machine_is_created()
    {
        Refused("The command Account has no name", () => new Sum<Account>(_ => 0));
        Refused("An item of List<Object> is an object", () => new Holder<List<object>>([]));
        Refused("Anonymous is a HalfNamed without a name", () => new Sum<HalfNamed>(_ => 0));
        Refused("have the same [RaftType(\"twin\")]", () => new Sum<Twins>(_ => 0));
        Refused("NoDefault.Times has [Since], so it needs a default", () => new Sum<NoDefault>(_ => 0));

        static void Refused(string reason, Func<object> create) => Assert.Contains(
            reason, Assert.Throws<InvalidOperationException>(create).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_member_gets_its_declared_default_and_a_renamed_class_is_harmless()
    {
        var old = new Sum<Deposit>(_ => 0).Write(new Deposit(4));

        Assert.Equal(12, new Sum<WithTimes>(one => one.Amount * one.Times).Apply(old));
        Assert.Equal(12, new Sum<WithProperty>(one => one.Amount * one.Times).Apply(old));
        Assert.Equal(12, new Sum<AsStruct>(one => one.Amount * one.Times).Apply(old));
    }

    [Fact]
    public void An_unknown_member_and_a_missing_one_without_a_default_are_errors()
    {
        IStateMachine renamed = new Sum<WithCents>(one => one.Cents), longer = new Sum<WithFee>(one => one.Fee);
        var old = new Sum<Deposit>(_ => 0).Write(new Deposit(4));

        Assert.Equal((int.MaxValue, int.MaxValue), (renamed.LevelOf(old), longer.LevelOf(old)));
        Assert.Contains("'Amount'", Assert.Throws<InvalidDataException>(() => renamed.Apply(old)).Message);
        Assert.Contains("'Fee'", Assert.Throws<InvalidDataException>(() => longer.Apply(old)).Message);
    }

    [Fact]
    public void A_command_needs_the_highest_version_that_it_uses()
    {
        IStateMachine machine = new Sum<Versioned>(_ => 0), old = new Sum<Deposit>(_ => 0);
        Versioned[] commands =
        [
            new First(1), new First(1, Times: 0), new First(1, Speed: Speed.Fast), new First(1) { Tags = ["a"] },
            new First(1) { Marks = [] }, new Next(),
        ];

        Assert.Equal((1005, 1001), (machine.Level, old.Level));
        Assert.Equal([0, 1002, 1003, 1004, 1004, 1005], commands.Select(one => machine.LevelOf(machine.Write(one))));
        Assert.Equal(1002, old.LevelOf(machine.Write(commands[1])));
    }

    [Fact]
    public void A_machine_can_use_a_generated_context()
    {
        IStateMachine machine = new Generated(), copy = new Generated();

        machine.Apply(machine.Write(new WithTimes(4)));
        copy.Restore(machine.Image());

        Assert.Equal(20, copy.Apply(copy.Write(new WithTimes(4, 2))));
        Assert.Equal(1002, copy.LevelOf(copy.Write(new WithTimes(4, 2))));
    }

    private static T Back<T>(T value)
        where T : notnull
    {
        var copy = new Holder<T>(default!);
        ((IStateMachine)copy).Restore(new Holder<T>(value).Image());
        return copy.Value;
    }

    private static string TextOf<T>(T value)
        where T : notnull => Encoding.UTF8.GetString(new Holder<T>(value).Image().ToArray());

    private static string ProblemOf<T>(T value)
        where T : notnull => Assert.Throws<UnrestorableStateException>(() => new Holder<T>(value).Image()).Message;

    private enum Speed
    {
        Slow,
        [Since(3)]
        Fast,
    }

    private sealed record Account(string Name);

    private abstract record Shape;

    [RaftType("circle")]
    private sealed record Circle(int Radius) : Shape;

    private sealed class Drawing
    {
        public List<Shape> Shapes { get; } = [];

        public int Changes { get; private set; }

        public int Computed => Shapes.Count;

        public void Add(Shape shape)
        {
            Shapes.Add(shape);
            Changes++;
        }
    }

    private sealed class Hidden()
    {
        private readonly int _secret;

        public Hidden(int secret)
            : this() => _secret = secret;

        public int Twice => _secret * 2;
    }

    private sealed class Titled : List<int>
    {
        public string? Title { get; init; }
    }

    private record Plain;

    private sealed record Derived : Plain;

    private abstract record HalfNamed
    {
        [RaftType("named")]
        public sealed record Named : HalfNamed;

        public sealed record Anonymous : HalfNamed;
    }

    private abstract record Twins
    {
        [RaftType("twin")]
        public sealed record One : Twins;

        [RaftType("twin")]
        public sealed record Other : Twins;
    }

    [RaftType("deposit")]
    private sealed record Deposit(long Amount);

    [RaftType("deposit")]
    private sealed record NoDefault(long Amount, [Since(2)] long Times);

    [RaftType("deposit")]
    internal sealed record WithTimes(long Amount, [Since(2)] long Times = 3);

    [RaftType("deposit")]
    private sealed record WithProperty(long Amount)
    {
        public long Times { get; init; } = 3;
    }

    [RaftType("deposit")]
    private readonly record struct AsStruct(long Amount, long Times = 3);

    [RaftType("deposit")]
    private sealed record WithCents(long Cents);

    [RaftType("deposit")]
    private sealed record WithFee(long Amount, long Fee);

    private abstract record Versioned;

    [RaftType("deposit")]
    private sealed record First(long Amount, [Since(2)] long Times = 1, Speed Speed = Speed.Slow) : Versioned
    {
        [Since(4)]
        public IReadOnlyList<string> Tags { get; init; } = [];

        [Since(4)]
        public ImmutableArray<int> Marks { get; init; }
    }

    [RaftType("deposit", Version = 5)]
    private sealed record Next : Versioned;

    [JsonSerializable(typeof(WithTimes))]
    [JsonSerializable(typeof(Dictionary<string, long>))]
    internal sealed partial class Types : JsonSerializerContext;

    private sealed class Generated() : TypedMachine<WithTimes, string, long, Dictionary<string, long>>(Json)
    {
        private static readonly JsonSerializerOptions Json = Types.Default.Options;

        private Dictionary<string, long> _sums = new() { ["all"] = 0 };

        protected override long Apply(CommandContext context, WithTimes command) =>
            _sums["all"] += command.Amount * command.Times;

        protected override long Query(string query) => _sums[query];

        protected override Dictionary<string, long> Capture() => new(_sums);

        protected override void Restore(Dictionary<string, long> state) => _sums = state;
    }
}
