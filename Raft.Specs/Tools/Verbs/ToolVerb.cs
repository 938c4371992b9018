using System.CommandLine;
using System.Globalization;
using System.Numerics;
using Raft.Host.Cli;

namespace Raft.Specs.Tools.Verbs;

/// <summary>A command of a clone. It has the parser, the help and the usage errors of the program's commands.</summary>
internal sealed class ToolVerb(string name, string description, params string[] examples)
    : Verb(name, description, examples)
{
    private Func<ParseResult, Task<int>> _run = null!;

    /// <summary>A command that <c>raft help</c> lists, with the description that it has there.</summary>
    public static ToolVerb Listed(string name, params string[] examples) =>
        new(name, CloneVerb.All().Single(verb => verb.Name == name).WholeDescription, examples);

    /// <summary>Parses a command line for some commands, and runs it. Returns the exit code.</summary>
    public static Task<int> Run(Verb[] verbs, string[] arguments, InvocationConfiguration? io = null) =>
        CommandLine.Run(CommandLine.Root([("Commands", verbs)]), arguments, io ?? new InvocationConfiguration());

    /// <summary>Sets what the command does. The function returns the exit code.</summary>
    public ToolVerb Runs(Func<ParseResult, Task<int>> run)
    {
        _run = run;
        return this;
    }

    /// <inheritdoc cref="Runs(Func{ParseResult, Task{int}})"/>
    public ToolVerb Runs(Func<ParseResult, int> run) => Runs(line => Task.FromResult(run(line)));

    /// <summary>Adds an option without a value. Like the methods below, it returns the reader of the option.</summary>
    public Func<ParseResult, bool> Flag(string option, string what) =>
        Added(new Option<bool>(option) { Description = what, Arity = ArgumentArity.Zero });

    public Func<ParseResult, string?> Text(string option, string value, string what) =>
        Added(new Option<string?>(option) { Description = what, HelpName = value });

    public Func<ParseResult, T?> Number<T>(string option, string value, string what, T least, T most)
        where T : struct, INumber<T> => Parsed<T>(
        option, value, what, $"a number from {least} to {most}",
        text => T.TryParse(text, CultureInfo.InvariantCulture, out var n) && n >= least && n <= most ? n : null);

    public Func<ParseResult, T> Number<T>(string option, string value, string what, T least, T most, T usual)
        where T : struct, INumber<T>
    {
        var given = Number(option, value, $"{what} (default: {usual})", least, most);
        return line => given(line) ?? usual;
    }

    /// <summary>Adds <c>--seed</c>, which is random unless it is given.</summary>
    public Func<ParseResult, int> RandomSeed(string what)
    {
        var given = Number("--seed", "S", what, 0, int.MaxValue);
        return line => given(line) ?? Random.Shared.Next(1, 1_000_000);
    }

    /// <summary>Adds an option whose parser returns null for a value that is not as expected.</summary>
    public Func<ParseResult, T?> Parsed<T>(
        string option, string value, string what, string expected, Func<string, T?> parse)
        where T : struct => Added(new Option<T?>(option)
        {
            Description = what,
            HelpName = value,
            CustomParser = result =>
            {
                var parsed = parse(result.Tokens[0].Value);
                if (parsed is null)
                    result.AddError($"{option} {result.Tokens[0].Value}: must be {expected}");
                return parsed;
            },
        });

    /// <summary>Adds a required argument. If there are choices, it must be one of them.</summary>
    public Func<ParseResult, T> Word<T>(string argument, string what, params string[] choices)
    {
        var added = new Argument<T>(argument)
        {
            Description = choices.Length > 0 ? $"{what}: {string.Join(", ", choices)}" : what,
            HelpName = argument,
        };
        if (choices.Length > 0)
            added.AcceptOnlyFromAmong(choices);
        Add(added);
        return line => line.GetValue(added)!;
    }

    /// <summary>Adds any number of arguments.</summary>
    public Func<ParseResult, string[]> Words(string argument, string what, params string[] choices) =>
        Word<string[]>(argument, what, choices);

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) => _run(line);

    private Func<ParseResult, T> Added<T>(Option<T> option)
    {
        Add(option);
        return line => line.GetValue(option)!;
    }
}
