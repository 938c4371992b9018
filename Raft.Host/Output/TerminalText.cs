using System.Text;
using System.Text.RegularExpressions;
using Raft.Actors.Protocol;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Raft.Host.Output;

/// <summary>
/// Makes text safe for a terminal. Keys, values, addresses and reasons can contain control characters that rename the
/// window, hide lines or type commands for the user. Unicode's marks for the direction of text can reverse the rest of
/// a line.
/// </summary>
internal static partial class TerminalText
{
    /// <summary>Escapes these characters. Line ends, tabs and the colours of an alarm stay.</summary>
    public static string Escape(string text) => ControlCharacters().Replace(text, found => Plain(found.Value));

    /// <summary>Escapes all control characters, for a part of a line.</summary>
    public static string Plain(string text) => PlainText.Of(text);

    [GeneratedRegex(@"(?!\x1b\[(?:1;31|0)m)[\p{Cc}\u202a-\u202e\u2066-\u2069-[\t\r\n]]|\r(?!\n)")]
    private static partial Regex ControlCharacters();
}

/// <summary>Writes text to a terminal, with its control characters escaped.</summary>
/// <param name="terminal">The terminal.</param>
internal sealed class TerminalWriter(TextWriter terminal) : TextWriter
{
    public override Encoding Encoding => terminal.Encoding;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => terminal.Write(TerminalText.Escape(value ?? ""));

    public override void WriteLine(string? value) => terminal.WriteLine(TerminalText.Escape(value ?? ""));

    public override void Flush() => terminal.Flush();
}

/// <summary>Escapes the control characters in tables, which have their own colours.</summary>
internal sealed class EscapedTables : IRenderHook
{
    public IEnumerable<IRenderable> Process(RenderOptions options, IEnumerable<IRenderable> renderables) =>
        renderables.Select(inner => new EscapedTable(inner));

    private sealed class EscapedTable(IRenderable inner) : IRenderable
    {
        public Measurement Measure(RenderOptions options, int maxWidth) => inner.Measure(options, maxWidth);

        public IEnumerable<Segment> Render(RenderOptions options, int maxWidth) =>
            inner.Render(options, maxWidth).Select(segment => segment.IsControlCode || segment.IsLineBreak
                ? segment
                : new Segment(TerminalText.Escape(segment.Text), segment.Style));
    }
}
