using System.CommandLine;
using Raft.Host.Cli;
using Raft.Host.Demo;
using Raft.Host.Output;
using Raft.Specs.InProcess.Host.Http;
using Spectre.Console;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>How a terminal shows text from other users.</summary>
public sealed class TerminalTextSpecs : HttpFixture
{
    private const string Title = "\u001b]0;pwn\u0007";

    [Theory]
    [InlineData("plain grün 😀\tand\r\nlines\n", "plain grün 😀\tand\r\nlines\n")]
    [InlineData("\u001b]0;pwn\u0007", "\\u001b]0;pwn\\u0007")]
    [InlineData("\u001b[2J", "\\u001b[2J")]
    [InlineData("\u009b2J", "\\u009b2J")]
    [InlineData("a\u202eb", "a\\u202eb")]
    [InlineData("secret\rhidden", "secret\\u000dhidden")]
    [InlineData("\u001b[1;31mLOST\u001b[0m", "\u001b[1;31mLOST\u001b[0m")]
    [InlineData("\u001b[1;31", "\\u001b[1;31")]
    public void Control_characters_are_escaped(string text, string shown) =>
        Assert.Equal(shown, TerminalText.Escape(text));

    [Fact]
    public async Task A_value_and_an_error_cannot_control_the_terminal()
    {
        await Put("/v1/kv/k", $"a{Title}b");

        Assert.Equal("a\\u001b]0;pwn\\u0007b\n", await OnTerminal("get", "k"));
        Assert.Contains("There is no key 'x\\u001b", await OnTerminal("get", "x" + Title), StringComparison.Ordinal);
    }

    [Fact]
    public void A_table_writes_no_control_characters_of_a_value()
    {
        using var output = new StringWriter();
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = AnsiSupport.Yes,
            ColorSystem = ColorSystemSupport.Standard,
            Out = new AnsiConsoleOutput(output),
        });
        console.Pipeline.Attach(new EscapedTables());

        console.Write(new Table().AddColumns("node").AddRow($"[red]{Markup.Escape(Title)}[/]"));

        Assert.DoesNotContain(Title, output.ToString(), StringComparison.Ordinal);
        Assert.Contains("\\u001b]0;pwn\\u0007", output.ToString(), StringComparison.Ordinal);
        Assert.Contains("\u001b[", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_demo_prints_each_command_as_one_line_however_narrow_the_terminal_is()
    {
        using var output = new StringWriter { NewLine = "\n" };
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(output) });
        console.Profile.Width = 40;
        var folder = $"/tmp/{new string('f', 50)}";

        new DemoScreen(console, folder).Stopped(new DemoNode(3, 3, 100, "hocon", folder), "killed by signal 9");

        Assert.Contains(
            $"demo start node-3 --data {folder}\n", output.ToString().ReplaceLineEndings("\n"),
            StringComparison.Ordinal);
    }

    private async Task<string> OnTerminal(params string[] arguments)
    {
        using var seen = new StringWriter { NewLine = "\n" };
        await using var terminal = new TerminalWriter(seen);
        await CommandLine.Run(
            [.. arguments, "--nodes", $"{Client.BaseAddress}"],
            new InvocationConfiguration { Output = terminal, Error = terminal });
        return seen.ToString();
    }
}
