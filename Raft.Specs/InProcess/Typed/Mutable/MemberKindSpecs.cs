using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>Each kind of member that stored data lacks, with no edit, a harmless one and a real one.</summary>
public sealed class MemberKindSpecs : MemberBench
{
    private const string Nothing = """
        "Lines":[]
        """;

    private interface IPlan;

    public static TheoryData<Type, string> Kinds => new()
    {
        { typeof(Plain<>), "Vat was 19, and is now 21" },
        { typeof(Optional<>), "Vat was 19, and is now 21" },
        { typeof(Polymorphic<>), "Tax was {Flat," },
        { typeof(Subclass<>), "Rule was {Flat}, and is now {Fixed}" },
        { typeof(BehindInterface<>), "Plan was {Free}, and is now {Paid}" },
        { typeof(Listed<>), "Taxes[].Percent was 19, and is now 21" },
        { typeof(PrivateSetter<>), "Fee was {Money," },
        { typeof(Guarded<>), "Vat was 19, and is now 21" },
        { typeof(Computed<>), "Vat was 19, and is now 21" },
        { typeof(SetByAnother<>), "Vat was 19, and is now 21" },
        { typeof(WithoutSetter<>), "Vat was 19, and is now 21" },
        { typeof(WithField<>), "Vat was 19, and is now 21" },
        { typeof(OwnList<>), "Rates[] was 19, and is now 21" },
        { typeof(Reordered<>), "Rates[], which now gets other values" },
        { typeof(Mapped<>), "Rates[].value, which now gets other values" },
    };

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Only_a_real_edit_is_refused(Type kind, string refusal)
    {
        Assert.Null(EditsOf<Rev1>(kind, [Tea], [Tea]));
        Assert.Null(EditsOf<Rev2>(kind, [Tea], [Tea]));
        Assert.Contains(refusal, EditsOf<Rev3>(kind, [Tea], [Tea]));
    }

    [Fact]
    public void The_same_holds_for_a_parameter()
    {
        Assert.Null(EditsOf(typeof(Parameter.Rev1), typeof(Parameter.Rev1), [Tea], [Tea]));
        Assert.Null(EditsOf(typeof(Parameter.Rev1), typeof(Parameter.Rev2), [Tea], [Tea]));
        Assert.Contains("19, and is now 21", EditsOf(typeof(Parameter.Rev1), typeof(Parameter.Rev3), [Tea], [Tea]));
    }

    [Theory]
    [InlineData(typeof(Computed<>))]
    [InlineData(typeof(SetByAnother<>))]
    public void A_value_that_differs_from_object_to_object_cannot_be_edited_either(Type kind)
    {
        Assert.Null(EditsOf<Rev2>(kind, [Tea, Meal], [Tea, Meal]));
        Assert.Contains("Vat, which now gets other values", EditsOf<Rev3>(kind, [Tea, Meal], [Tea, Meal]));
    }

    [Fact]
    public void A_stored_object_as_a_default_cannot_be_replaced_by_one_that_equals_only_the_first()
    {
        string[] stored = [.. ((string[])["DE", "FR"]).Select(country => $$"""{{Tea}},"To":{"Name":"{{country}}"}""")];

        Assert.Null(EditsOf<Rev1>(typeof(Shipped<>), stored, stored));
        Assert.Contains("Billing was the stored object", EditsOf<Rev3>(typeof(Shipped<>), stored, stored));
    }

    [Fact]
    public void A_setter_can_be_added_but_not_removed_while_data_has_a_value_for_it()
    {
        var (settable, getOnly) = (typeof(Setter.Rev1), typeof(Setter.Rev2));

        Assert.Contains("Lines, which would be lost", EditsOf(settable, getOnly, [Tea], [Tea]));
        Assert.Null(EditsOf(typeof(Added.Rev1), typeof(Added.Rev2), [Tea], [Tea]));
    }

    [Fact]
    public void Two_equal_values_do_not_cancel_each_other() =>
        Assert.NotNull(EditsOf<Rev3>(typeof(Computed<>), [Tea, Tea, Nothing], [Tea, Tea, Nothing]));

    [Fact]
    public void Only_readings_of_the_same_data_are_compared()
    {
        Assert.Null(EditsOf<Rev1>(typeof(Computed<>), [Tea], [Meal]));
        Assert.Null(EditsOf<Rev1>(typeof(Computed<>), [Tea], [Tea, Meal]));
    }

    [Fact]
    public void A_constant_in_different_objects_is_named_with_its_value() =>
        Assert.Contains("Vat was 19, and is now 21", EditsOf<Rev3>(typeof(Guarded<>), [Tea, Meal], [Tea, Meal]));

    [Fact]
    public void A_new_GUID_is_refused_only_if_data_lacks_its_member()
    {
        Assert.Contains("made a GUID", EditsOf(typeof(Traced), typeof(Traced), [Tea, Meal], [Tea, Meal]));
        Assert.Null(EditsOf(typeof(Traced), typeof(Traced), [], []));
    }

    private record Rule<T>
        where T : IRelease
    {
        public string Note { get; init; } = "usual";

        public bool ShouldSerializeNote() => T.IsWider || Note != "usual";
    }

    private abstract record Tax<T> : Rule<T>
        where T : IRelease;

    private sealed record Flat<T>(int Percent) : Tax<T>
        where T : IRelease;

    private sealed record Fixed<T>(int Percent) : Tax<T>
        where T : IRelease;

    private sealed record Money<T> : Rule<T>
        where T : IRelease
    {
        public long Cents { get; private set; }

        public Money<T> Plus(long cents) => this with { Cents = Cents + cents };
    }

    private sealed record Free : IPlan;

    private sealed record Paid : IPlan;

    private sealed class Plain<T>
        where T : IRelease
    {
        public int Vat { get; set; } = T.Vat;
    }

    private sealed class Optional<T>
        where T : IRelease
    {
        public int? Vat { get; set; } = T.Vat;
    }

    private sealed class Polymorphic<T>
        where T : IRelease
    {
        [Since(2)]
        public Tax<T> Tax { get; set; } = new Flat<T>(T.Vat);
    }

    private sealed class Subclass<T>
        where T : IRelease
    {
        public Rule<T> Rule { get; set; } = T.Vat == 19 ? new Flat<T>(5) : new Fixed<T>(5);
    }

    private sealed class BehindInterface<T>
        where T : IRelease
    {
        public IPlan Plan { get; set; } = T.Vat == 19 ? new Free() : new Paid();
    }

    private sealed class Listed<T>
        where T : IRelease
    {
        public List<Tax<T>> Taxes { get; set; } = [new Flat<T>(T.Vat)];
    }

    private sealed class PrivateSetter<T>
        where T : IRelease
    {
        [Since(2)]
        public Money<T> Fee { get; set; } = new Money<T>().Plus(T.Vat);
    }

    private sealed class Guarded<T>(List<string> lines)
        where T : IRelease
    {
        public List<string> Lines { get; } = lines ?? throw new ArgumentNullException(nameof(lines));

        [Since(2)]
        public int Vat { get; set; } = T.Vat;
    }

    private sealed record Computed<T>(List<string> Lines)
        where T : IRelease
    {
        public int Vat { get; init; } = Lines.Count * T.Vat;
    }

    private sealed class SetByAnother<T>
        where T : IRelease
    {
        public List<string> Lines
        {
            get;
            set => (field, Vat) = (value, value.Count * T.Vat);
        } = [];

        public int Vat { get; set; }
    }

    private sealed class WithoutSetter<T>(List<string> lines)
        where T : IRelease
    {
        public List<string> Lines { get; } = lines;

        public int Vat { get; } = T.Vat;
    }

    private sealed class WithField<T>
        where T : IRelease
    {
        private int _vat = T.Vat;

        public int Vat { get => _vat; set => _vat = Math.Abs(value); }
    }

    private sealed class Rates : List<int>;

    private sealed class OwnList<T>
        where T : IRelease
    {
        public Rates Rates { get; set; } = [T.Vat];
    }

    private sealed class Reordered<T>
        where T : IRelease
    {
        public List<int> Rates { get; set; } = [T.Vat, 40 - T.Vat];
    }

    private sealed class Mapped<T>
        where T : IRelease
    {
        public Dictionary<string, int> Rates { get; set; } = new() { ["DE"] = T.Vat, ["FR"] = 40 - T.Vat };
    }

    private sealed record Shipped<T>(List<string> Lines, Tag To)
        where T : IRelease
    {
        public Tag Billing { get; init; } =
            T.Vat == 19 ? To ?? throw new ArgumentNullException(nameof(To)) : new("DE");
    }

    private sealed record Traced(List<string> Lines)
    {
        [Since(2)]
        public Guid Trace { get; init; } = Guid.NewGuid();
    }

    private static class Setter
    {
        public sealed class Rev1
        {
            public List<string> Lines { get; set; } = [];
        }

        public sealed class Rev2
        {
            public List<string> Lines { get; } = [];
        }
    }

    private static class Added
    {
        public sealed class Rev1
        {
            public List<string> Lines { get; } = ["tea"];
        }

        public sealed class Rev2
        {
            public List<string> Lines { get; set; } = [];
        }
    }

    private static class Parameter
    {
        public sealed record Rev1(List<string> Lines, int Vat = 19);

        public sealed record Rev2(List<string> Lines, long Vat = 19, string Note = "usual");

        public sealed record Rev3(List<string> Lines, int Vat = 21);
    }
}
