using Raft.Host.Configuration;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Configuration;

/// <summary>The keys that the scan finds, and the valid files that it must not refuse.</summary>
public class HoconScanSpecs
{
    [Theory]
    [InlineData("# }\na { b = 1 // }\n } // {", "a:2 a.b:2")]
    [InlineData("a { b = \"}\", \"c}\" = \"\\\"]\" }", "a:1 a.b:1 a.c}:1")]
    [InlineData("a = \"\"\"one \" {\n[ two\"\"\"\nb = 1", "a:1 b:3")]
    [InlineData("{ \"a\" : 1, \"b\" : { \"c\" : [2, 3] } }\n # end", "a:1 b:1 b.c:1")]
    [InlineData("include \"x.conf\"\n{\n a = 1\n}\n", "a:3")]
    [InlineData("a { include \"}.conf\" }\nb = ${a.b} { c = 1\n }\nd = 1", "a:1 b:2 d:4")]
    [InlineData("a = { b = 1 } ${c}, d = 1", "a:1 a.b:1 d:1")]
    [InlineData("a = [ 1, # not ] this \"\n { b = [\n2] } ]\nc = 1", "a:1 c:4")]
    [InlineData("a\n{\n  b c\n = # why\n 1\n}\nd =\n\n 1", "a:1 a.b c:3 d:7")]
    [InlineData("a =\r\n  1\r\nb {\r\n}\r\n", "a:1 b:3")]
    public void A_valid_text_has_its_keys_with_their_lines(string text, string keys)
    {
        Assert.Equal(keys, string.Join(' ', HoconScan.Keys(text, "x").Select(key => $"{key.Name}:{key.Line}")));
    }

    [Fact]
    public void Every_file_in_this_repository_is_accepted()
    {
        var files = Repository.Files("", ".conf").ToList();

        Assert.Contains(files, file => file.Path == "hocon/node-1.conf");
        Assert.All(files, file => Assert.NotEmpty(HoconScan.Keys(string.Join('\n', file.Lines), file.Path)));
    }

    [Fact]
    public void Every_example_in_the_documents_is_accepted()
    {
        var examples = Repository.Files("", ".md")
            .SelectMany(file => string.Join('\n', file.Lines).Split("```hocon\n").Skip(1))
            .Select(rest => rest.Split("```")[0]).ToList();

        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.NotEmpty(HoconScan.Keys(example, "x")));
    }
}
