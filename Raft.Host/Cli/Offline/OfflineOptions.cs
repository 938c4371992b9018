using System.CommandLine;
using System.Globalization;
using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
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

    private readonly Option<string> _section = new("--section")
    {
        Description = "With --group: the section of the JSON files that has the group's settings",
        HelpName = "PATH",
        DefaultValueFactory = _ => "raft",
    };

    private readonly Option<bool> _journal = new("--journal")
    {
        Description = "With --group: it is a journal for persistent actors, with another name than journal",
    };

    private readonly Option<string?> _environment = new("--environment")
    {
        Description = "With --group: the environment whose file is read after a lone appsettings.json "
            + "(default: DOTNET_ENVIRONMENT, ASPNETCORE_ENVIRONMENT or Production)",
        HelpName = "NAME",
    };

    private Option<string?> _group = new("--group")
    {
        Description = "A group of an application, or its set of shards. --config is then its appsettings.json, and "
            + "--data the node's folder",
        HelpName = "NAME",
    };

    /// <summary>Adds the options to a verb, which may have one for the group already.</summary>
    public void AddTo(Verb verb, Option<string?>? group = null)
    {
        foreach (var option in new Option[] { _config, _set, _data })
            verb.Add(option);
        if (group is null)
            verb.Add(_group);
        _group = group ?? _group;
        verb.Add(_section);
        verb.Add(_journal);
        verb.Add(_environment);
    }

    /// <summary>The value of <c>--group</c>, or null.</summary>
    public string? GroupOf(ParseResult line) => line.GetValue(_group);

    /// <summary>Whether the command line selects a stopped node.</summary>
    public bool AreGiven(ParseResult line) => line.GetValue(_data) is not null || line.GetValue(_config)!.Length > 0;

    /// <summary>
    /// The node's configuration. The node derives its folder on its own, perhaps from other files or in another working
    /// directory, so this prints where the command has got it.
    /// </summary>
    /// <exception cref="UsageException">It is not given, or wrong.</exception>
    public StoppedNode Plan(ParseResult line)
    {
        var (given, settings, data) = (line.GetValue(_config)!, line.GetValue(_set)!, line.GetValue(_data));
        var group = line.GetValue(_group);
        var files = group is null ? new(given, []) : SettingsFiles.Of(given, line.GetValue(_environment));
        var plan = group is null
            ? OfStore(given, settings, data)
            : StoppedNode.OfApplication(
                group, line.GetValue(_journal), line.GetValue(_section)!, files.Read, settings, data);
        if (files.Read.Count > 0)
            Verb.WriteError(line, $"read {string.Join(" and ", files.Read.Select(Path.GetFullPath))}");
        if (files.Unread.Count > 0)
            Verb.WriteError(line, $"did not read {string.Join(" and ", files.Unread.Select(Path.GetFileName))}. If "
                + "the application does, name its environment with --environment");
        if (data is null && plan.RelativeFolder is { } relative)
            Verb.WriteError(line, $"the data folder {relative} is relative, and means {plan.Folder} here. If the node "
                + "runs in another working directory, run this command there");
        return plan;
    }

    private static StoppedNode OfStore(string[] files, string[] settings, string? data)
    {
        if (files.Length == 0)
            throw new UsageException("--config is missing: add the node's configuration file");
        try
        {
            return StoppedNode.Of(NodePlan.MakeOffline(files, settings, data));
        }
        catch (UsageException wrong) when (files.Any(file => file.EndsWith(".json", StringComparison.Ordinal)))
        {
            throw new UsageException(
                $"for the settings of an application, add --group NAME. As the store's: {wrong.Message}");
        }
    }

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

    /// <summary>The option of a restore and of a recovery that waits for no other node.</summary>
    public static Option<bool> Alone() =>
        new("--alone") { Description = "Make the node a cluster of one, which serves without the others" };

    /// <summary>The members of <c>--members</c>, or null without that option.</summary>
    /// <exception cref="UsageException">The node could not start with them.</exception>
    public static IReadOnlyList<Member>? Named(string? text, bool alone, StoppedNode plan) => text switch
    {
        null => null,
        _ when alone => throw new UsageException("use either --members or --alone"),
        _ => Members(text) is var members && members.Any(member => member.Node == plan.Raft.Node)
            ? members
            : throw new UsageException($"--members: {plan.Name} must be one of them, because it has the data"),
    };

    /// <summary>The members of a restored or recovered cluster, as text.</summary>
    public static string Describe(NewMembers next) => string.Join(", ", next.Members.Select(member => member.Node))
        + (next.AwaitedVoters > next.Members.Count ? $" and {next.AwaitedVoters - 1} that autopilot adds" : "");

    /// <summary>Prints what the operator does after a restore or a recovery.</summary>
    public static void PrintNextSteps(ParseResult line, StoppedNode plan, NewMembers next)
    {
        var (founders, hasAutopilot) = (plan.Raft.Consensus.Founders, plan.Raft.HasAutopilot);
        // Nodes join an Akka.Cluster in any order, however they were started.
        if (hasAutopilot && founders != Founders.None)
            Verb.WriteError(line, "before you start any node with an empty data folder, give all nodes "
                + (plan.Store is null ? "\"founders\": \"none\" in the group's section" : "raft.founders = none")
                + ". Otherwise autopilot's founder may create an empty group beside this one, whichever node you "
                + "start first");
        if (next is { Members.Count: 1, AwaitedVoters: 0 })
            return;
        if (plan.IsPlaced())
        {
            Verb.WriteError(line, $"start {plan.Name}, and the other hosts. Placement adds the other replicas, once "
                + "every host has reported or is given up. Follow it with raft status");
            return;
        }

        var join = plan.Store is null ? " and join = true" : " and --join";
        Verb.WriteError(line, $"start {plan.Name}, and then the others with empty data folders"
            + (hasAutopilot || founders != Founders.Majority ? "" : join));
    }

    /// <summary>Asks a question on standard error, and returns what the operator types.</summary>
    public static string? Ask(ParseResult line, string question)
    {
        line.InvocationConfiguration.Error.Write($"{question}: ");
        return Console.In.ReadLine()?.Trim();
    }

    /// <summary>What the journal stores with a change: the verb, the user, the time and the reason.</summary>
    public static string Note(string verb, string? why)
    {
        var now = DateTime.UtcNow.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        return $"raft {verb} by {Environment.UserName} on {Environment.MachineName} "
            + $"at {now}{(why is null ? "" : ": " + why)}";
    }
}
