using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Raft.Host.Api;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Docs;

/// <summary>
/// Runs the commands of a document as a reader does: in a folder with <c>./raft</c> and <c>hocon/</c>, with one shell
/// and more terminals if the document needs them. Ports such as 8001 and 9001 are replaced by free ports, and
/// replaced back in the output. <c>4711</c> means the process id of the leader.
/// </summary>
internal sealed partial class DocsSandbox : IAsyncDisposable
{
    private const string Leader = "4711";
    private const int MostTries = 10;

    private readonly TempFolder _folder = TempFolder.Create("docs");
    private readonly int _offset = FreePort.Rows() - 8001;      // nodes take the ports behind 8000 and 9000
    private readonly List<Terminal> _terminals = [];
    private Terminal? _typing;

    public DocsSandbox()
    {
        var hocon = Directory.CreateDirectory(Path.Combine(_folder, "hocon")).FullName;
        foreach (var file in Repository.Files("hocon", ".conf"))
        {
            var copy = Path.Combine(hocon, Path.GetRelativePath("hocon", file.Path));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.WriteAllLines(copy, file.Lines.Select(Moved));
        }
        // A <c>./raft</c> script that does not build.
        File.WriteAllText(FrontDoor, $$"""
            #!/bin/sh
            case ${1:-help} in
                help) [ $# -eq 0 ] || shift; set -- "$@" --help ;;
                demo) shift; set -- demo --port-offset {{_offset}} "$@" ;;
                simulate | chaos | check-history) exec dotnet '{{typeof(Tools.Program).Assembly.Location}}' "$@" ;;
            esac
            exec {{TestedProgram.Quoted}} "$@"

            """);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(FrontDoor, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    /// <summary>Runs the commands of a block and compares their output.</summary>
    public async Task Try(Block block)
    {
        if (block.NeedsDemo && _terminals.Count == 0)
        {
            await Open(new Step(block.At, "./raft demo", null, 0));
            await EveryNodeServes(block);
        }
        foreach (var command in block.Steps)
        {
            if (block.IsTerminals)
                await Open(command);
            else
                await Type(command);
        }
        if (block.IsTerminals && block.Steps.Any(c => NodeOrDemo().IsMatch(c.Text)))
            await EveryNodeServes(block);
    }

    public async ValueTask DisposeAsync()
    {
        // Ends all terminals at the same time, as a reader who closes the windows.
        await Task.WhenAll(_terminals.Select(terminal => terminal.Close()));
        if (_typing is not null)
            await _typing.Close();
        _folder.Dispose();
    }

    private string FrontDoor => Path.Combine(_folder, "raft");

    private IEnumerable<string> Nodes => Enumerable.Range(8001 + _offset, 3).Select(port => $"http://127.0.0.1:{port}");

    private async Task Open(Step command)
    {
        var text = NodeOrDemo().Replace(Moved(command.Text), $"$0 {HostProcess.StopWithParent}");
        var terminal = Start("-c", $"exec {text}");
        _terminals.Add(terminal);
        // The output that shows that the process is ready: the address of a node, the hints of the demo, or any output.
        var word = command.Text switch
        {
            _ when command.Text.StartsWith("./raft node", StringComparison.Ordinal) => "listens:",
            _ when command.Text.StartsWith("./raft demo", StringComparison.Ordinal) => "Ctrl-C stops",
            _ => "\n",
        };
        await Until(command.At, $"'{command.Text}' prints '{word}'", terminal,
            () => terminal.Output.Contains(word, StringComparison.Ordinal));
    }

    // A reader types more slowly than the nodes elect a leader.
    private async Task EveryNodeServes(Block block)
    {
        using var http = new HttpClient();
        await Until(block.At, "every node is ready", _terminals[^1], () => Nodes.All(IsReady));

        bool IsReady(string node)
        {
            try
            {
                using var answer = http.Send(new HttpRequestMessage(HttpMethod.Get, $"{node}/health/ready"));
                return answer.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }

    private async Task Type(Step command)
    {
        _typing ??= StartTyping();
        var (printed, code) = await Run(command);
        // On a busy machine a request may time out. Nothing was committed, so a reader would try again.
        for (var tries = 1; code == ExitCode.Unavailable && command.ExitCode != code && tries < MostTries; tries++)
            (printed, code) = await Run(command);
        Assert.True(code == command.ExitCode,
            $"{command.At}: '{command.Text}' ended with {code}, not {command.ExitCode}:\n{printed}");
        if (command.Expected is { } expected)
            Assert.True(Fits(expected, printed),
                $"{command.At}: '{command.Text}' should print\n{string.Join('\n', expected)}\nand printed\n{printed}");
    }

    private async Task<(string Printed, int Code)> Run(Step command)
    {
        var begun = _typing!.Output.Length;
        var mark = $"-- {begun} --";
        // In braces, so that exports remain and the commands have no other input.
        _typing.Type($"{{ {Moved(command.Text)}\n}} </dev/null 2>&1; printf '\\n{mark} %d\\n' $?");
        await Until(command.At, $"'{command.Text}' is done", _typing, () => Ended(mark) is not null);
        return Ended(mark)!.Value;

        (string, int)? Ended(string marker)
        {
            var output = _typing.Output[begun..];
            var at = output.IndexOf($"\n{marker} ", StringComparison.Ordinal);
            var rest = at < 0 ? "" : output[(at + marker.Length + 2)..];
            return rest.Contains('\n', StringComparison.Ordinal)
                ? (MovedBack(output[..at]).Trim('\n'), int.Parse(
                    rest[..rest.IndexOf('\n', StringComparison.Ordinal)], CultureInfo.InvariantCulture))
                : null;
        }
    }

    /// <summary>
    /// Whether a text matches the expected one. <c>…</c> matches any text. On a line of its own it matches any lines.
    /// </summary>
    private static bool Fits(IReadOnlyList<string> expected, string printed)
    {
        var pattern = new StringBuilder("^");
        foreach (var line in expected)
        {
            var text = Regex.Escape(line.TrimEnd()).Replace("…", ".*", StringComparison.Ordinal);
            pattern.Append(line.Trim() == "…" ? @"(.*\n)*" : $@"{text} *\n");
        }
        return Regex.IsMatch(printed.Length == 0 ? "" : printed + "\n", pattern.Append('$').ToString());
    }

    private Terminal StartTyping()
    {
        var shell = Start();
        // In a terminal curl shows no progress. Here there is no terminal.
        shell.Type("curl() { command curl -sS \"$@\"; }");
        return shell;
    }

    private Terminal Start(params string[] arguments) => new(_folder, arguments, new Dictionary<string, string>
    {
        ["RAFT_COMMAND"] = "./raft",
        ["RAFT_NODES"] = string.Join(',', Nodes),
        ["NO_COLOR"] = "1",
    });

    // In real time: a start and an election take two seconds, and the rest is for busy machines.
    private Task Until(string at, string what, Terminal terminal, Func<bool> holds) => Wait.Until(what, () =>
    {
        Assert.False(terminal.HasExited && !holds(), $"{at}: ended before {what}:\n{terminal.Output}");
        return holds();
    }, () => $"{at}:\n{terminal.Output}");

    // The ports first, because a process id can look like one.
    private string Moved(string text) => PortsInDocuments()
        .Replace(text, match =>
            (int.Parse(match.Value, CultureInfo.InvariantCulture) + _offset).ToString(CultureInfo.InvariantCulture))
        .Replace(Leader, LeadingProcess() ?? Leader, StringComparison.Ordinal);

    private string MovedBack(string text) => PortsInUse().Replace(text, match =>
    {
        var port = int.Parse(match.Value, CultureInfo.InvariantCulture) - _offset;
        return port is (> 8000 and < 8100) or (> 9000 and < 9100)
            ? port.ToString(CultureInfo.InvariantCulture)
            : match.Value;
    });

    private string? LeadingProcess() => _terminals
        .SelectMany(terminal => LeaderLine().Matches(terminal.Output))
        .LastOrDefault()?.Groups[1].Value;

    [GeneratedRegex(@"(?<=[:= ])[89]0[0-9]{2}(?![0-9])")]
    private static partial Regex PortsInDocuments();

    [GeneratedRegex(@"(?<=[:= ])[0-9]{5}(?![0-9])")]
    private static partial Regex PortsInUse();

    [GeneratedRegex(@"\./raft (node|demo)\b")]
    private static partial Regex NodeOrDemo();

    [GeneratedRegex(@"leads \(process (\d+)\)")]
    private static partial Regex LeaderLine();
}
