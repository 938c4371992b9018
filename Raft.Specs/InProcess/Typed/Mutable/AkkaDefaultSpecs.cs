using System.ComponentModel;
using System.Text;
using Akka.Actor;
using Akka.TestKit.Xunit2;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>Akka's JSON lacks later members and all zeros, so an edit of their defaults changes old data.</summary>
public sealed class AkkaDefaultSpecs : TestKit
{
    [Fact]
    public void The_default_of_a_later_member_cannot_be_edited()
    {
        Assert.Equal("the default of Rev1.Vat was 19, and is now 21", EditsOf<Added.Rev1, Added.Rev2>());
        Assert.Contains("Rate was 19, and is now 21", EditsOf<Added.Rev3, Added.Rev4>());
    }

    [Fact]
    public void Nor_can_a_member_whose_zero_was_left_out_get_a_default()
    {
        Assert.Contains("Count was 0, and is now 1", EditsOf<Plain.Rev1, Plain.Rev2>());
        Assert.Contains("Note was null, and is now \"none\"", EditsOf<Plain.Rev1, Plain.Rev3>());
    }

    [Fact]
    public void Nor_can_that_of_any_parameter_because_it_may_have_been_added_without_a_mark() =>
        Assert.Contains("Count was 1, and is now 2", EditsOf<Plain.Rev2, Plain.Rev4>());

    [Fact]
    public void A_value_that_an_attribute_makes_Akka_leave_out_cannot_be_edited() =>
        Assert.Contains("Vat was 19, and is now 21", EditsOf<Marked.Rev1, Marked.Rev2>());

    [Fact]
    public void An_initializer_without_a_mark_may_give_another_value_at_the_next_start() =>
        Assert.Null(EditsOf<Stamped.Rev1, Stamped.Rev2>());

    [Fact]
    public void A_member_can_be_added() => Assert.Null(EditsOf<Plain.Rev1, Plain.Rev5>());

    [Fact]
    public void Two_forms_of_a_generic_type_have_their_own_defaults()
    {
        Assert.Null(EditsOf<Boxed.Rev1, Boxed.Rev2>());
        Assert.Null(EditsOf<Boxed.Rev1, Boxed.Rev3>());
    }

    [Fact]
    public void A_default_that_varies_is_no_edit() => Assert.Null(EditsOf<Plain.Rev4, Plain.Rev4>());

    /// <summary>Akka stores the name of a class, so the second stands in for the first with the first's name.</summary>
    private string? EditsOf<TBefore, TAfter>()
    {
        var before = SinceDefaults.Unpack(TypesOf<TBefore>().DescribeTypes()!)!;
        var renamed = Encoding.Latin1.GetString(before).Replace(typeof(TBefore).Name, typeof(TAfter).Name);
        return TypesOf<TAfter>().ChangesSince(SinceDefaults.Pack(Encoding.Latin1.GetBytes(renamed))!)?.Edits
            ?.Replace(typeof(TAfter).Name, typeof(TBefore).Name);
    }

    private IDescribedTypes TypesOf<T>() => ((IStateMachine)new Till<T>(Sys)).Abilities.Types!;

    private sealed record Sell(int Count);

    private static class Added
    {
        public sealed record Rev1([Since(2)] int Vat = 19);

        public sealed record Rev2([Since(2)] int Vat = 21);

        public sealed class Rev3
        {
            [Since(2)]
            public int Rate { get; set; } = 19;
        }

        public sealed class Rev4
        {
            [Since(2)]
            public int Rate { get; set; } = 21;
        }
    }

    /// <summary>They stand for one class whose initializer reads the seconds of a clock.</summary>
    private static class Stamped
    {
        public sealed record Rev1(int Count)
        {
            public long Seconds { get; init; } = 1000;
        }

        public sealed record Rev2(int Count)
        {
            public long Seconds { get; init; } = 2000;
        }
    }

    private static class Marked
    {
        public sealed record Rev1([property: DefaultValue(19)] int Vat = 19);

        public sealed record Rev2([property: DefaultValue(21)] int Vat = 21);
    }

    private static class Boxed
    {
        public sealed record Box<T>(T Value);

        public sealed record Rev1(Box<int> Count);

        public sealed record Rev2(Box<string>? Title, Box<int> Count);

        public sealed record Rev3(Box<int> Count, Box<string>? Title);
    }

    private static class Plain
    {
        public sealed record Rev1(int Count)
        {
            public string? Note { get; init; }
        }

        public sealed record Rev2(int Count = 1);

        public sealed record Rev3(int Count)
        {
            public string? Note { get; init; } = "none";
        }

        public sealed record Rev5(int Count, int Vat = 19);

        public sealed record Rev4(int Count = 2, [Since(2)] int Vat = 19)
        {
            [Since(2)]
            public Guid Id { get; init; } = Guid.NewGuid();
        }
    }

    private sealed class Till<TSale>(ActorSystem system)
        : TypedMachine<Sell, Sell, long, Dictionary<int, TSale[]>>(system)
    {
        protected override long Apply(CommandContext context, Sell command) => 0;

        protected override long Query(Sell query) => 0;

        protected override Dictionary<int, TSale[]> Capture() => [];

        protected override void Restore(Dictionary<int, TSale[]> state)
        {
        }
    }
}
