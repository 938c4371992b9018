using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json.Nodes;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary><c>raft restore FILE</c>.</summary>
internal sealed class RestoreVerb : Verb
{
    private readonly Argument<string> _file = new("FILE") { Description = "A file that raft backup wrote" };
    private readonly OfflineOptions _offline = new();

    private readonly Option<string?> _members = new("--members")
    {
        Description = "The new cluster's members, the same for all its nodes (default: raft.members)",
        HelpName = "NODE=ADDRESS,…",
    };

    private readonly Option<DateTimeOffset?> _at = new("--at")
    {
        Description = "The time of the restore, in UTC and the same for all its nodes. It keeps nodes, sessions and "
            + "locks of an earlier restore of this backup apart",
        HelpName = "TIME",
        CustomParser = TimeOf,
    };

    private readonly Option<bool> _json = new("--json") { Description = "Print the result in JSON" };

    public RestoreVerb()
        : base(
            "restore",
            "Restore a backup on a stopped node. The node's data folder must be empty. "
                + "Restore the same file on every node of the new cluster before you start one.",
            "raft restore monday.raft --config hocon/node-1.conf --data data --at 2026-02-02T11:30:00",
            "raft restore monday.raft --config hocon/node-1.conf --data data --members node-1=127.0.0.1:9001")
    {
        Add(_file);
        _offline.AddTo(this);
        Add(_json);
        Add(_members);
        Add(_at);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var backup = Read(line.GetValue(_file)!);
        var plan = _offline.Plan(line);
        var members = line.GetValue(_members) is { } named
            ? OfflineOptions.Members(named)
            : [.. plan.Raft.InitialConfiguration.Members.Values];
        if (members.All(member => member.Node != plan.Raft.Node))
            throw new UsageException(
                $"{plan.Host.Node} is not one of the new members: add it to raft.members or --members");

        await using var offline = OfflineSystem.Make(plan);
        try
        {
            await (line.GetValue(_at) is { } time
                ? offline.Node.Restore(backup, members, time)
                : offline.Node.Restore(backup, members));
        }
        catch (InvalidDataException refused)
        {
            throw new UsageException($"{plan.Host.DataFolder}: {refused.Message}");
        }

        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? new JsonObject
            {
                ["node"] = plan.Host.Node,
                ["index"] = backup.Index,
                ["members"] = new JsonArray([.. members.Select(member => JsonValue.Create(member.Node.Value))]),
            }.ToJsonString()
            : $"{plan.Host.Node} holds everything up to {backup.Index}, for a cluster of {Names(members)}");
        if (members.Count > 1)
            WriteError(line, "restore this file on all of them before you start one: "
                + "nodes that start empty form a cluster without the data");
        return ExitCode.Done;
    }

    private static DateTimeOffset? TimeOf(ArgumentResult argument)
    {
        var text = argument.Tokens[0].Value;
        const DateTimeStyles utc = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, utc, out var time))
            argument.AddError($"--at {text}: must be a time in UTC, such as 2026-02-02T11:30:00");
        else if (time.Year < 2026 || time > DateTimeOffset.UtcNow.AddDays(1))
            argument.AddError($"--at {text}: must be the time of this restore");
        return time;
    }

    private static Backup Read(string file)
    {
        try
        {
            return Backup.Open(File.OpenRead(file));
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new UsageException($"{file}: {broken.Message}");
        }
    }

    private static string Names(IEnumerable<Member> members) =>
        string.Join(", ", members.Select(member => member.Node));
}
