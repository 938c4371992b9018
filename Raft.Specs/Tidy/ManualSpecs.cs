using System.Text.RegularExpressions;

namespace Raft.Specs.Tidy;

/// <summary>The documents describe today's product, in the words that a reader searches for.</summary>
public sealed partial class ManualSpecs
{
    private static readonly List<Source> Pages =
        [.. Repository.Files("", ".md"), .. Repository.Files(".github", ".md")];

    [Fact]
    public void Only_the_table_of_versions_names_commits()
    {
        var lines = Pages.SelectMany(page => page.Lines.Where(line => Commit().IsMatch(line))
            .Select(line => $"{page.Path} {line}")).ToList();

        Assert.NotEmpty(lines);
        Assert.All(lines, line => Assert.Matches(@"^Raft\.Host/docs/upgrade\.md \| \d+\.\d+\.\d+ \|", line));
    }

    [Theory]
    [InlineData("Corrected:", "a description of what it does now")]
    [InlineData("this version|the first version|the versions between", "the number of the version")]
    [InlineData("verbs?", "command")]
    [InlineData("answer(s|ed|ing)?", "response, result, respond")]
    [InlineData("(?<!certificate )authorit(y|ies)", "CA")]
    [InlineData("(keys?|leases?) (that )?ends? (by itself|together|after)|keys? that ends?", "expire, TTL")]
    [InlineData("machine code", "ReadyToRun")]
    [InlineData("(that|reason|cause) can pass", "temporary")]
    [InlineData("rests? on (the )?disk", "is stored on disk")]
    [InlineData("request's head|head of a request", "headers")]
    [InlineData("an? (eighth|tenth|sixteenth)", "1/8, 10 %, 1/16")]
    [InlineData("bounds", "limits, range")]
    [InlineData("front door", "entry point")]
    public void No_document_has_an_unusual_word(string words, string usual)
    {
        var unusual = new Regex($@"\b({words})(?!\w)", RegexOptions.IgnoreCase);

        var found = Pages.SelectMany(page => unusual.Matches(ProseOf(page)).Select(word => $"{page.Path}: {word}"));

        Assert.True(!found.Any(), $"Write instead: {usual}\n{string.Join('\n', found)}");
    }

    // Code, quotations and the targets of links have the words of their source.
    private static string ProseOf(Source page) =>
        Spaces().Replace(Quoted().Replace(string.Join('\n', page.Lines), "…"), " ");

    [GeneratedRegex(@"(?ms)^ *```[^`\n]*$.*?^ *```$|(`+).+?\1|""[^""\n]*""|\]\([^)]*\)")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    // Hexadecimal, with a digit and a letter.
    [GeneratedRegex(@"\b(?=\w*\d)(?=\w*[a-f])[0-9a-f]{7,40}\b")]
    private static partial Regex Commit();
}
