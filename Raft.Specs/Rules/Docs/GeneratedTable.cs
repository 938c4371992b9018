using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Docs;

/// <summary>A table of the manual that a spec checks, or with <c>RAFT_DOCS=write</c> writes, below its mark.</summary>
internal static class GeneratedTable
{
    public static void Expect<TSpecs>(string page, string table, string[] headings, IEnumerable<string[]> rows)
    {
        var command = $"RAFT_DOCS=write ./raft test {typeof(TSpecs).Name}";
        var (file, mark) = (Path.Combine(Repository.Root, page), $"<!-- Generated ({table}): {command} -->\n\n");
        var text = File.ReadAllText(file);
        var lines = rows.Prepend([.. headings.Select(_ => "---")]).Prepend(headings)
            .Select(cells => $"| {string.Join(" | ", cells)} |\n");
        var expected = Regex.Replace(text, $@"{Regex.Escape(mark)}(\|.*\n)*", _ => mark + string.Concat(lines));

        Assert.Contains(mark, text, StringComparison.Ordinal);
        if (Environment.GetEnvironmentVariable("RAFT_DOCS") == "write")
            File.WriteAllText(file, expected);
        else
            Assert.True(text == expected, $"{page} is outdated. Update it: {command}");
    }
}
