using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary>All verbs, and the parser of the command line. An error is one line and exit code 2.</summary>
internal static class CommandLine
{
    /// <summary>The command that the user typed; the script <c>raft</c> sets it.</summary>
    public static string ProgramName => Output.ProgramName.Typed;

    /// <summary>Reads and runs one command line.</summary>
    public static async Task<int> Run(IReadOnlyList<string> arguments, InvocationConfiguration? io = null)
    {
        io ??= new InvocationConfiguration
        {
            Output = Terminal.Writer(Console.Out, Console.IsOutputRedirected),
            Error = Terminal.Writer(Console.Error, Console.IsErrorRedirected),
        };
        if (arguments is ["help", "settings"])
        {
            io.Output.Write(SettingsText.Whole());
            return ExitCode.Done;
        }

        // To create all verbs takes longer than a request. Scripts run these two most often.
        var root = arguments is ["get", ..] ? Root([("", [new GetVerb()])])
            : arguments is ["set", ..] ? Root([("", [new SetVerb()])])
            : Root();
        return await Run(root, arguments, io);
    }

    /// <summary>The same for other commands, such as the tools of a clone.</summary>
    internal static async Task<int> Run(RootCommand root, IReadOnlyList<string> arguments, InvocationConfiguration io)
    {
        if (arguments is [] or ["help", ..])
            arguments = [.. arguments.Skip(1), "--help"];
        // A value such as @home is a value. By default the library reads a file of that name for more arguments.
        var line = root.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = null });
        io.EnableDefaultExceptionHandler = false;
        // Long-running verbs handle signals themselves: a node must stop more than one task.
        io.ProcessTerminationTimeout = null;
        if (line.CommandResult.Command is NodeVerb node && line.Action == node.Action)
            return await RunQueued(line, io);
        if (line.Errors.Count == 0)
            return await line.InvokeAsync(io);
        io.Error.WriteLine($"raft: {Explain(line)}");
        io.Error.WriteLine($"Try: {string.Join(' ', [ProgramName, .. Path(line), "--help"])}");
        return ExitCode.Usage;
    }

    internal static RootCommand Root() => Root(Groups());

    /// <summary>Runs a command that must never wait for the reader of its output.</summary>
    private static async Task<int> RunQueued(ParseResult line, InvocationConfiguration io)
    {
        using QueuedWriter output = new(io.Output), error = new(io.Error);
        (io.Output, io.Error) = (output, error);
        return await line.InvokeAsync(io);
    }

    internal static RootCommand Root(IEnumerable<(string Group, Verb[] Verbs)> groups)
    {
        var root = new RootCommand("Raft: a replicated key-value store, and the tools around it.")
        {
            HelpName = ProgramName,
        };
        foreach (var (group, verbs) in groups)
        {
            foreach (var verb in verbs)
            {
                verb.Group = group;
                // The help of a verb lists its own options first.
                (verb as ClientVerb)?.MoveCommonOptionsToEnd();
                root.Add(verb);
            }
        }

        var help = root.Options.OfType<HelpOption>().Single();
        // Completion would offer these aliases from Windows too.
        help.Aliases.Remove("/h");
        help.Aliases.Remove("/?");
        help.Action = new HelpText((HelpAction)help.Action!);
        return root;
    }

    private static IEnumerable<(string Group, Verb[] Verbs)> Groups() =>
    [
        ("Try it", [new DemoVerb(), new ShellVerb()]),
        ("Read and write", [
            new SetVerb(), new GetVerb(), new DeleteVerb(), new TxnVerb(), new ShowVerb(), new WatchVerb(),
        ]),
        ("Look at the cluster", [new StatusVerb(), new TopVerb(), new MembersVerb(), new LogVerb(), new HashVerb()]),
        ("Change the cluster",
            [new AddVerb(), new PromoteVerb(), new RemoveVerb(), new TransferVerb(), new ActivateVerb()]),
        ("Run nodes", [new InitVerb(), new NodeVerb(), new BootstrapVerb(), new SnapshotVerb()]),
        ("Operate your state machine", [
            new FailuresVerb(), new ClockVerb(), new TablesVerb(), new ExportVerb(), new CorrectVerb(),
        ]),
        ("Manage users", [new UserVerb(), new QuotaVerb()]),
        ("Save and repair", [
            new BackupVerb(), new VerifyVerb(), new RestoreVerb(), new ResetVerb(), new MoveVerb(), new RecoverVerb(),
            new UndoVerb(), new HoldVerb(),
        ]),
        ("Tools", [new BenchVerb(), new LabVerb(), new ControllerVerb(), new CompletionVerb()]),
        ("In a clone of the source", CloneVerb.All()),
    ];

    private static string Explain(ParseResult line)
    {
        var command = line.CommandResult.Command;
        if (line.UnmatchedTokens is [var word, ..] && word.StartsWith('-'))
        {
            var name = word.Split('=')[0];
            if (command.Options.Any(option => option.Name == name))
                return $"options come after the command: {string.Join(' ', [ProgramName, .. Path(line), name])} …";
            return $"there is no option '{name}'{Meant(name, command.Options.Select(option => option.Name))}";
        }

        if (line.UnmatchedTokens is not [var verb, ..] || command.Subcommands.Count == 0)
            return InWords(line.Errors[0].Message);
        var meant = command is RootCommand && NameHere(verb) is { } here
            ? $"; did you mean {here}?"
            : Meant(verb, command.Subcommands.Select(known => known.Name));
        return $"there is no command '{string.Join(' ', [.. Path(line), verb])}'{meant}";
    }

    /// <summary>A message of the library in one line, without the names of .NET types.</summary>
    private static string InWords(string message)
    {
        var text = string.Join(' ', message.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return text.Split(" as expected type ") is [var what, var type]
            ? $"{what} as {(type.Contains("Int", StringComparison.Ordinal) ? "a whole number" : "true or false")}"
            : text;
    }

    /// <summary>The verb for a word of other stores and of shells.</summary>
    private static string? NameHere(string word) => word switch
    {
        "put" or "write" or "store" => "set",
        "read" or "cat" => "get",
        "del" or "rm" or "unset" => "delete",
        "ls" or "list" or "keys" or "scan" => "show",
        "ps" or "info" or "leader" => "status",
        "peers" => "members",
        "tail" or "subscribe" => "watch",
        "save" or "dump" => "backup",
        "start" or "run" or "server" => "node",
        _ => null,
    };

    private static string Meant(string word, IEnumerable<string> known) =>
        Actors.Configuration.Spelling.Nearest(word, known) is { } meant ? $"; did you mean {meant}?" : "";

    /// <summary>The names of the verb and of the verb above it, such as lab and election.</summary>
    private static Stack<string> Path(ParseResult line)
    {
        var names = new Stack<string>();
        for (SymbolResult? at = line.CommandResult; at is CommandResult { Command: Verb verb }; at = at.Parent)
            names.Push(verb.Name);
        return names;
    }
}
