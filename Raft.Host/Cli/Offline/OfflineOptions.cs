using System.CommandLine;
using System.Globalization;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary>The options that select a stopped node. They are the same as those of <c>raft node</c>.</summary>
internal sealed class OfflineOptions
{
    private readonly Option<string[]> _config = new("--config")
    {
        Description = "The node's HOCON file, as for raft node; may be repeated",
        HelpName = "FILE",
        DefaultValueFactory = _ => [],
    };

    private readonly Option<string[]> _set = new("--set")
    {
        Description = "One setting, which overrides the files; may be repeated",
        HelpName = "KEY=VALUE",
        DefaultValueFactory = _ => [],
    };

    private readonly Option<string?> _data = new("--data")
    {
        Description = "The folder that holds the nodes' folders, as for raft node",
        HelpName = "DIR",
    };

    public void AddTo(Verb verb)
    {
        foreach (var option in new Option[] { _config, _set, _data })
            verb.Add(option);
    }

    /// <summary>Whether the command line selects a stopped node.</summary>
    public bool AreGiven(ParseResult line) => line.GetValue(_data) is not null || line.GetValue(_config)!.Length > 0;

    /// <summary>The node's configuration.</summary>
    /// <exception cref="UsageException">It is not given, or wrong.</exception>
    public NodePlan Plan(ParseResult line) => line.GetValue(_config) is { Length: > 0 } files
        ? NodePlan.MakeOffline(files, line.GetValue(_set)!, line.GetValue(_data))
        : throw new UsageException("--config is missing: add the node's configuration file");

    /// <summary>Reads members from the command line: node=address,node=address…</summary>
    /// <exception cref="UsageException">The text does not have this format.</exception>
    public static IReadOnlyList<Member> Members(string text)
    {
        var bodies = new List<MemberBody>();
        foreach (var part in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            bodies.Add(part.Split('=', 2) is [var node, var address]
                ? new MemberBody(node, address)
                : throw new UsageException($"--members {part}: must be NODE=HOST:PORT"));
        }

        return Membership.Problem(bodies) is { } problem
            ? throw new UsageException($"--members {text}: {problem}")
            : [.. bodies.Select(member => new Member(new NodeId(member.Node), member.Address))];
    }

    /// <summary>What the journal stores with a change: the verb, the user, the time and the reason.</summary>
    public static string Note(string verb, string? why)
    {
        var now = DateTime.UtcNow.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        return $"raft {verb} by {Environment.UserName} on {Environment.MachineName} "
            + $"at {now}{(why is null ? "" : ": " + why)}";
    }
}
