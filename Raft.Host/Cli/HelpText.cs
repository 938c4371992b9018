using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Text.RegularExpressions;
using Raft.Host.Api;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary>
/// The output of <c>--help</c>. For a verb: the library's help and examples. For the program: the verbs in groups, and
/// the exit codes, which are the same for all verbs. If that is longer than the user's window, only the names.
/// </summary>
/// <param name="help">The library's help.</param>
internal sealed partial class HelpText(HelpAction help) : SynchronousCommandLineAction
{
    private const string ExitCodes =
        """
        Exit codes:
            0  done
            1  no such key, the condition does not hold, or the change was refused
            2  wrong usage: nothing was changed
            3  no node could serve the request: nothing was committed
            4  outcome unknown: the write may or may not be committed
           70  a bug in this program
          130  stopped by Ctrl-C before it was done
        """;

    private const int Width = 80;
    private const int NameWidth = 15;
    private const string Remark = " # ";

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        var command = parseResult.CommandResult.Command;
        if (command is Verb verb)
        {
            OfVerb(parseResult, verb, output);
            return ExitCode.Done;
        }
        var all = OfProgram(command);
        var isShort = output is TerminalWriter && all.Count >= Console.WindowHeight;
        foreach (var line in isShort ? Names(command) : all)
            output.WriteLine(line);
        return ExitCode.Done;
    }

    private void OfVerb(ParseResult line, Verb verb, TextWriter output)
    {
        verb.Description = verb.WholeDescription;
        help.MaxWidth = Width;
        help.Invoke(line);
        output.WriteLine("Examples:");
        foreach (var example in verb.Examples.SelectMany(Example))
            output.WriteLine("  " + example);
        output.WriteLine();
        output.WriteLine($"Exit codes: {CommandLine.ProgramName} help");
    }

    // A remark that has no room beside its command is above it.
    private static IEnumerable<string> Example(string example)
    {
        var text = NameOfProgram().Replace(example, CommandLine.ProgramName);
        var at = text.LastIndexOf(Remark, StringComparison.Ordinal);
        if (text.Length + 2 <= Width)
            return [text];
        if (at < 0)
            return Continued(text);
        var (command, remark) = (text[..at].TrimEnd(), text[(at + 1)..]);
        return command.Length + remark.Length + 4 <= Width
            ? [$"{command}  {remark}"]
            : Continued(command).Prepend(remark);
    }

    /// <summary>A long command on several lines, as a shell reads it.</summary>
    private static IEnumerable<string> Continued(string command)
    {
        const string next = " --", sign = " \\";
        while (command.Length + 2 > Width
            && command.LastIndexOf(next, Width - sign.Length - 2, StringComparison.Ordinal) is > 0 and var at)
        {
            yield return command[..at] + sign;
            command = "   " + command[at..];
        }
        yield return command;
    }

    [GeneratedRegex("(?<![^ ])raft(?= )")]
    private static partial Regex NameOfProgram();

    private static List<string> OfProgram(Command program)
    {
        var lines = Usage(program);
        foreach (var group in Groups(program))
        {
            lines.AddRange(["", $"{group.Key}:"]);
            foreach (var verb in group)
                lines.AddRange(Wrapped($"  {verb.Name}".PadRight(NameWidth + 2), verb.Description!.Split(' ')));
        }
        lines.Add("");
        lines.AddRange(ExitCodes.Split('\n'));
        return lines;
    }

    private static List<string> Names(Command program)
    {
        var lines = Usage(program);
        lines.Add("");
        var groups = Groups(program).ToList();
        var width = groups.Max(group => group.Key.Length) + 4;
        foreach (var group in groups)
            lines.AddRange(Wrapped($"  {group.Key}".PadRight(width), group.Select(verb => verb.Name)));
        lines.AddRange(["", $"What each command does, and the exit codes: {CommandLine.ProgramName} help | more"]);
        return lines;
    }

    private static List<string> Usage(Command program) =>
    [
        program.Description!,
        "",
        $"Usage: {CommandLine.ProgramName} COMMAND [options]",
        $"       {CommandLine.ProgramName} COMMAND --help  options and examples",
        $"       {CommandLine.ProgramName} help settings   what a node's file can have",
    ];

    private static IEnumerable<IGrouping<string, Verb>> Groups(Command program) =>
        program.Subcommands.OfType<Verb>().GroupBy(verb => verb.Group);

    /// <summary>Words after a heading. Further lines begin below the first word.</summary>
    private static IEnumerable<string> Wrapped(string heading, IEnumerable<string> words)
    {
        var line = heading;
        foreach (var word in words)
        {
            if (line.Length + word.Length > Width)
            {
                yield return line.TrimEnd();
                line = new string(' ', heading.Length);
            }
            line += word + " ";
        }
        yield return line.TrimEnd();
    }
}
