using System.CommandLine;
using Raft.Host.Api;
using Raft.Host.Configuration;

namespace Raft.Host.Cli;

/// <summary>One verb of the command line, in one file, with examples that its help shows.</summary>
internal abstract class Verb : Command
{
    protected Verb(string name, string description, params string[] examples)
        : base(name, FirstSentence(description))
    {
        WholeDescription = description;
        Examples = examples;
        SetAction(Guarded);
    }

    /// <summary>Whole command lines, each with an explanation after a <c>#</c>.</summary>
    public IReadOnlyList<string> Examples { get; }

    /// <summary>The description in the verb's own help; the list of all verbs has only its first sentence.</summary>
    public string WholeDescription { get; }

    /// <summary>The heading below which the list of all verbs shows it.</summary>
    public string Group { get; set; } = "";

    protected abstract Task<int> Run(ParseResult line, CancellationToken cancel);

    /// <summary>Runs before the verb. Returns an exit code to end with, or null.</summary>
    protected virtual Task<int?> Prepare(ParseResult line, CancellationToken cancel) => Task.FromResult<int?>(null);

    private async Task<int> Guarded(ParseResult line, CancellationToken cancel)
    {
        try
        {
            return await Prepare(line, cancel) ?? await Run(line, cancel);
        }
        catch (UsageException wrong)
        {
            WriteError(line, wrong.Message);
            return ExitCode.Usage;
        }
        catch (System.Data.Common.DbException disk)
        {
            WriteError(line, $"the disk has failed, so the change may or may not be stored: {disk.Message} "
                + "Repair the disk, and look at the node with raft log --config");
            return ExitCode.Unknown;
        }
        catch (Exception bug)
        {
            WriteError(line, $"this is a bug. Please report it: {bug}");
            return ExitCode.Bug;
        }
    }

    private static string FirstSentence(string text) =>
        text.IndexOf(". ", StringComparison.Ordinal) is > 0 and var end ? text[..(end + 1)] : text;

    /// <summary>Prints a line for the user on standard error, which is separate from the output.</summary>
    public static void WriteError(ParseResult line, string message) =>
        line.InvocationConfiguration.Error.WriteLine($"raft: {message}");
}
