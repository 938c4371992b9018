using System.Text;
using Akka.TestKit.Xunit2;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>Each kind of member that stored data lacks, with no edit, a harmless one and a real one.</summary>
public sealed class MemberKindSpecs : TestKit
{
    private const string Tea = """
        "Lines":["tea"]
        """;

    private const string Meal = """
        "Lines":["soup","bread"]
        """;

    private interface IRelease
    {
        static virtual int Vat => 19;

        /// <summary>Whether the classes of the defaults have one more property.</summary>
        static virtual bool IsWider => false;
    }

    private interface IPlan;

    public static TheoryData<Type, string> Kinds => new()
    {
        { typeof(Plain<>), "Vat was 19, and is now 21" },
        { typeof(Optional<>), "Vat was 19, and is now 21" },
        { typeof(Polymorphic<>), "Tax was {Flat," },
        { typeof(Subclass<>), "and is now {Fixed," },
        { typeof(BehindInterface<>), "Plan was {Free}, and is now {Paid}" },
        { typeof(Listed<>), "Taxes was {List," },
        { typeof(PrivateSetter<>), "Fee was {Money," },
        { typeof(Guarded<>), "Vat was 19, and is now 21" },
        { typeof(Computed<>), "Vat was 19, and is now 21" },
        { typeof(SetByAnother<>), "Vat was 19, and is now 21" },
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
    public void A_value_that_differs_from_object_to_object_is_no_edit(Type kind)
    {
        Assert.Null(EditsOf<Rev1>(kind, [Tea, Meal], [Meal]));
        Assert.Null(EditsOf<Rev1>(kind, [Tea], [Tea, Meal]));
    }

    [Fact]
    public void A_constant_in_different_objects_cannot_be_edited() =>
        Assert.Contains("Vat was 19, and is now 21", EditsOf<Rev3>(typeof(Guarded<>), [Tea, Meal], [Meal]));

    [Fact]
    public void A_part_that_cannot_be_read_alone_hides_no_edit()
    {
        const string shared = """
            "Part":{"Lines":null}
            """;

        Assert.Contains("Vat was 19, and is now 21", EditsOf<Rev3>(typeof(WithPart<>), [shared], [shared]));
    }

    [Fact]
    public void An_unsteady_initializer_is_refused_with_its_remedy_until_that_is_complete()
    {
        const string remedy = "another value at each start: replace the initializer by a constant and raise "
            + "raft.replay.generation";

        Assert.Contains(remedy, EditsOf<Rev1>(typeof(Traced<>), [Tea, Meal], [Tea, Meal]));
        Assert.Contains(remedy, EditsOf<Rev3>(typeof(Traced<>), [Tea], [Tea]));
        Assert.Null(EditsOf(typeof(Traced<Rev3>), typeof(Traced<Rev3>), [Tea], [Tea]));
    }

    [Fact]
    public void It_is_not_refused_if_no_data_lacks_its_member() =>
        Assert.Null(EditsOf<Rev1>(typeof(Traced<>), [Tea], []));

    private string? EditsOf<TRelease>(Type kind, string[] before, string[] after) =>
        EditsOf(kind.MakeGenericType(typeof(Rev1)), kind.MakeGenericType(typeof(TRelease)), before, after);

    /// <summary>Akka stores the name of a class, so the description gets the name of the second release.</summary>
    private string? EditsOf(Type first, Type second, string[] before, string[] after)
    {
        var name = (second.GenericTypeArguments.FirstOrDefault() ?? second).Name;
        var described = Encoding.Latin1.GetString(AfterReading(first, before).DescribeTypes()!);
        var renamed = Encoding.Latin1.GetBytes(described.Replace("Rev1", name));
        return AfterReading(second, after).ChangesSince(renamed).Edits;
    }

    private SinceDefaults AfterReading(Type type, string[] objects)
    {
        var missing = new MissingMembers(AkkaFormat.Of(Sys));
        foreach (var members in objects)
            missing.FindIn(Encoding.UTF8.GetBytes($$"""{"$type":"{{type.AssemblyQualifiedName}}",{{members}}}"""));
        return SinceDefaults.Of(TypedBytes.For(typeof(Free), Sys, null), type, typeof(Free), missing)!;
    }

    private sealed class Rev1 : IRelease;

    private sealed class Rev2 : IRelease
    {
        public static bool IsWider => true;
    }

    private sealed class Rev3 : IRelease
    {
        public static int Vat => 21;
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

    private sealed class WithPart<T>
        where T : IRelease
    {
        public Guarded<Rev2>? Part { get; set; }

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

    private sealed record Traced<T>(List<string> Lines)
        where T : IRelease
    {
        [Since(2)]
        public Guid Trace { get; init; } = T.Vat == 19 ? Guid.NewGuid() : Guid.Empty;
    }

    private static class Parameter
    {
        public sealed record Rev1(List<string> Lines, int Vat = 19);

        public sealed record Rev2(List<string> Lines, long Vat = 19, string Note = "usual");

        public sealed record Rev3(List<string> Lines, int Vat = 21);
    }
}
