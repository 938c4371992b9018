using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Docs;

/// <summary>One command of a document, and its expected result.</summary>
/// <param name="At">The file and line.</param>
/// <param name="Text">The command as a reader types it.</param>
/// <param name="Expected">The lines that it prints, or null if the document does not have them.</param>
/// <param name="ExitCode">The exit code in the document, or 0.</param>
internal sealed record Step(string At, string Text, IReadOnlyList<string>? Expected, int ExitCode);

/// <summary>A fenced block of commands.</summary>
/// <param name="At">The file and line of its fence.</param>
/// <param name="Steps">Its commands, in order.</param>
/// <param name="NeedsDemo">Whether it needs a running <c>./raft demo</c>.</param>
/// <param name="IsTerminals">Whether each of its commands runs in its own terminal until the section ends.</param>
/// <param name="NotRun">Why the specs do not run it, or null if they do.</param>
internal sealed record Block(string At, IReadOnlyList<Step> Steps, bool NeedsDemo, bool IsTerminals, string? NotRun);

/// <summary>The sections of a document (level two) with their commands.</summary>
internal sealed partial class Document
{
    private static readonly string[] Commanding = ["sh", "console"];
    private static readonly string[] Telling =
        ["csharp", "hocon", "json", "jsonl", "text", "yaml", "promql", "dockerfile", "mermaid", "diff", "sql"];

    private readonly string[] _lines;

    private Document(string path, string[] lines)
    {
        Path = path;
        _lines = lines;
    }

    /// <summary>From the root of the repository.</summary>
    public string Path { get; }

    /// <summary>The whole text.</summary>
    public string Text => string.Join('\n', _lines);

    /// <summary>The documents for users.</summary>
    public static IEnumerable<Document> All() =>
        Repository.Files("", ".md").Select(file => new Document(file.Path, file.Lines));

    /// <summary>The document at a path.</summary>
    public static Document At(string path) => All().Single(one => one.Path == path);

    /// <summary>The blocks of commands by section. An invalid fence is an error.</summary>
    public IEnumerable<IReadOnlyList<Block>> Sections()
    {
        var section = new List<Block>();
        for (var at = 0; at < _lines.Length; at++)
        {
            if (_lines[at].StartsWith("## ", StringComparison.Ordinal))
            {
                yield return section;
                section = [];
            }
            if (!_lines[at].StartsWith("```", StringComparison.Ordinal))
                continue;
            var end = Array.FindIndex(_lines, at + 1, line => line.TrimEnd() == "```");
            Assert.True(end > at, $"{Path}:{at + 1}: this fence is not closed");
            if (Read(at, _lines[(at + 1)..end]) is { } block)
                section.Add(block);
            at = end;
        }
        yield return section;
    }

    private Block? Read(int at, string[] body)
    {
        var where = $"{Path}:{at + 1}";
        var words = _lines[at][3..].Trim().Split(' ', 2, StringSplitOptions.TrimEntries);
        // The tutorial needs the packages, so TutorialSpecs runs its commands.
        if (Telling.Contains(words[0]) || words is ["sh", "tutorial"])
            return null;
        Assert.True(Commanding.Contains(words[0]),
            $"{where}: a fence is one of {string.Join(", ", Commanding)} (commands, "
                + $"which are run) or {string.Join(", ", Telling)}, not '{words[0]}'");
        var how = words.Length > 1 ? words[1] : "";
        var reason = how.StartsWith("not-run:", StringComparison.Ordinal) ? how["not-run:".Length..].Trim() : null;
        Assert.True(reason is not "", $"{where}: not-run: needs a reason");
        Assert.True(
            reason is not null || how is "" or "demo" or "terminal", $"{where}: 'demo', 'terminal' or 'not-run: why'");
        var steps = words[0] == "sh" ? Plain(at + 2, body) : Dialogue(at + 2, body);
        return new Block(where, [.. steps], how == "demo", how == "terminal", reason);
    }

    /// <summary>Each line is a command. The line that it prints follows <c># =&gt;</c>.</summary>
    private IEnumerable<Step> Plain(int first, string[] body)
    {
        foreach (var (number, text) in Whole(first, body))
        {
            var answer = Answer().Match(text);
            yield return new Step(
                $"{Path}:{number}", text, answer.Success ? [answer.Groups[1].Value] : null, ExitCodeOf(text));
        }
    }

    /// <summary>A command follows <c>$</c>. Its whole output is below it.</summary>
    private IEnumerable<Step> Dialogue(int first, string[] body)
    {
        for (var i = 0; i < body.Length;)
        {
            Assert.True(
                body[i].StartsWith("$ ", StringComparison.Ordinal), $"{Path}:{first + i}: a dialogue begins with '$ '");
            var end = Array.FindIndex(body, i + 1, line => line.StartsWith("$ ", StringComparison.Ordinal));
            end = end < 0 ? body.Length : end;
            var (command, printed) = (body[i][2..], body[(i + 1)..end]);
            yield return new Step($"{Path}:{first + i}", command, printed, ExitCodeOf(command));
            i = end;
        }
    }

    // A backslash at the end joins a line with the next one.
    private static IEnumerable<(int Number, string Text)> Whole(int first, string[] body)
    {
        var begun = "";
        for (var i = 0; i < body.Length; i++)
        {
            var line = begun + body[i].Trim();
            begun = line.EndsWith('\\') ? line[..^1] : "";
            if (begun.Length == 0 && line.Length > 0 && !line.StartsWith('#'))
                yield return (first + i, line);
        }
    }

    private static int ExitCodeOf(string text) =>
        Ending().Match(text) is { Success: true } ending ? int.Parse(ending.Groups[1].Value, null) : 0;

    [GeneratedRegex(@"\s# => (.*?)(?:\s+# .*)?$")]
    private static partial Regex Answer();

    [GeneratedRegex(@"\s# .*\bexit (?:code )?(\d+)")]
    private static partial Regex Ending();
}
