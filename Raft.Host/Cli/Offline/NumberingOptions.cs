using System.CommandLine;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary>The options of a restore and of a recovery for the position at which the new history continues.</summary>
internal sealed class NumberingOptions
{
    // Larger numbers lose digits in JavaScript.
    private const long MostLeast = 1L << 53;

    private readonly Option<long?> _least = new("--least-revision")
    {
        Description = "Continue at this revision or index, or above. Needed if an earlier version has restored the "
            + "store since this data was written",
        HelpName = "N",
    };

    private readonly Option<bool> _force = new("--force")
    {
        Description = "Go on although the clock seems wrong, or the group seems unable to read the data",
    };

    public void AddTo(Verb verb)
    {
        verb.Add(_least);
        verb.Add(_force);
    }

    /// <summary>Whether the command line has one of the options.</summary>
    public bool AreGiven(ParseResult line) => line.GetValue(_least) is not null || line.GetValue(_force);

    /// <summary>How the positions of a node continue.</summary>
    public Numbering Of(ParseResult line, StoppedNode node) => line.GetValue(_least) is < 1 or > MostLeast
        ? throw new UsageException($"--least-revision must be between 1 and {MostLeast}")
        : new Numbering(IsShort: node.Store is not null, line.GetValue(_least) ?? 0);

    /// <summary>Reacts to a <see cref="Numbering.ClockProblem"/>. One that needs no data has only one remedy.</summary>
    public void RefuseClock(ParseResult line, string? problem) => RefuseUnlessForced(
        line, problem, default(Numbering).ClockProblem(ClusterConfiguration.Empty, DateTimeOffset.UtcNow) is null
            ? "Correct the clock. If it is right, name the last revision that clients have seen with --least-revision"
            : "Correct the clock");

    /// <summary>What the command cannot know about the first position, or what that means for clients.</summary>
    public static IEnumerable<string> Warnings(Numbering numbering, long first, DateTimeOffset now)
    {
        if (numbering.IsAheadOfClock(first, now))
            yield return $"{first} is ahead of the clock, so a later restore cannot know which numbers this cluster "
                + "has handed out. Give that restore --least-revision";
        if (!numbering.IsShort)
            yield break;
        if (first >= Numbering.ShortLimit)
            yield return "the revisions have 15 digits or more, which clients in Lua round. older-data.md, \"Large "
                + "revisions\", says how to bring them down";
        else if (numbering.Least == 0)
            yield return "if an earlier version of this program has restored or recovered the cluster since this data "
                + "was written, clients have seen higher revisions. Then name the last of them with --least-revision";
    }

    /// <summary>Refuses to go on if there is a problem, or only prints it with <c>--force</c>.</summary>
    /// <exception cref="UsageException">There is a problem.</exception>
    public void RefuseUnlessForced(ParseResult line, string? problem, string remedy)
    {
        if (problem is not null)
            Verb.WriteError(line, line.GetValue(_force)
                ? $"{problem}. --force overrides that"
                : throw new UsageException($"nothing was changed: {problem}. {remedy}, or add --force"));
    }
}
