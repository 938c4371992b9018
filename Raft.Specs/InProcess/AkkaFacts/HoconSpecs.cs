using Akka.Configuration;
using static Akka.Configuration.ConfigurationFactory;

namespace Raft.Specs.InProcess.AkkaFacts;

/// <summary>The parts of HOCON that Akka.NET reads in its own way. <c>HoconScan</c> reports them to the user.</summary>
public sealed class HoconSpecs
{
    [Fact]
    public void Plus_equals_does_not_append_but_sets_a_key_that_ends_in_a_plus()
    {
        var config = ParseString("a = [1]\na += 2");

        Assert.Equal([1], config.GetIntList("a"));
        Assert.Equal(["a", "a +"], Keys(config));
    }

    [Fact]
    public void An_extra_closing_brace_ends_the_text() =>
        Assert.Equal(["a"], Keys(ParseString("a { b = 1 } }\nc = 2")));

    [Fact]
    public void Braces_and_quotes_that_are_not_closed_are_closed_by_the_end_of_the_text() =>
        Assert.Equal("text", ParseString("a { b { c = \"text").GetString("a.b.c"));

    [Theory]
    [InlineData("a = ${b.c}", "b.c")]
    [InlineData("a = ${PATH}", "PATH")]
    public void A_substitution_finds_only_values_of_its_own_text(string text, string missing) =>
        Assert.Contains(missing, Assert.Throws<FormatException>(() => ParseString(text)).Message);

    private static IEnumerable<string> Keys(Config config) => config.AsEnumerable().Select(item => item.Key);
}
