using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json.Nodes;
using Raft.Actors.Client;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Migration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary><c>raft restore FILE</c>.</summary>
internal sealed class RestoreVerb : Verb
{
    private readonly BackupOptions _backup = new();
    private readonly OfflineOptions _offline = new();

    private readonly Option<string?> _members = new("--members")
    {
        Description = "The new cluster's members, the same for all its nodes (default: raft.members, but not with "
            + "autopilot or raft.join)",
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
            "Restore a backup or a snapshot of etcd on a stopped node. The node's data folder must be empty. "
                + "Restore the same file on every node of the new cluster before you start one.",
            "raft restore monday.raft --config hocon/node-1.conf --data data --at 2026-02-02T11:30:00",
            "raft restore monday.raft --config hocon/node-1.conf --data data --members node-1=127.0.0.1:9001",
            "raft restore etcd.db --config hocon/node-1.conf --data data   # a file of etcdctl snapshot save")
    {
        _backup.AddTo(this);
        _offline.AddTo(this);
        Add(_json);
        Add(_members);
        Add(_at);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) =>
        _backup.With(line, (backup, _) => Restore(line, backup), snapshot => Restore(line, snapshot));

    private async Task<int> Restore(ParseResult line, Backup backup)
    {
        var (plan, members) = Target(line, backup.Configuration);
        await Write(plan, BackupContents.UsersOf(backup).NeedsTokens, node => line.GetValue(_at) is { } time
            ? node.Restore(backup, members, time)
            : node.Restore(backup, members));
        var saved = backup.Configuration.Members.Values;
        if (line.GetValue(_members) is null && !members.Select(one => one.Node).ToHashSet().SetEquals(
            saved.Select(one => one.Node)))
            WriteError(line, $"the backup is of a cluster of {Names(saved)}, and raft.members has {Names(members)}. "
                + "If that is not what you want, empty the data folder and restore with --members");
        return Report(line, plan, members, backup.Index, $"everything up to {backup.Index}");
    }

    private async Task<int> Restore(ParseResult line, EtcdSnapshot snapshot)
    {
        var (plan, members) = Target(line, null);
        var secret = plan.Raft.Secret;
        if (snapshot.ProblemWith(plan.Raft) is { } problem)
            throw new InvalidDataException(problem);
        await Write(plan, snapshot.Users.NeedsTokens, node => node.Restore(
            snapshot.Record(plan.Raft), (image, header) => snapshot.WriteImage(image, header, secret), members,
            line.GetValue(_at)));
        if (snapshot.WarningFor(plan.Raft) is { } warning)
            WriteError(line, warning);
        if (secret is null && snapshot.Users.HasPasswords)
            WriteError(line, "the nodes have no raft.secret, so whoever has this snapshot can act as its users until "
                + "their passwords are set again");
        return Report(line, plan, members, snapshot.Keys.Revision, $"etcd's {BackupContents.Of(snapshot).InWords()}");
    }

    private (NodePlan Plan, IReadOnlyList<Member> Members) Target(ParseResult line, ClusterConfiguration? saved)
    {
        var plan = _offline.Plan(line);
        var members = line.GetValue(_members) is { } named ? OfflineOptions.Members(named) : Listed(plan, saved);
        return members.Any(member => member.Node == plan.Raft.Node)
            ? (plan, members)
            : throw new UsageException(
                $"{plan.Host.Node} is not one of the new members: add it to raft.members or --members");
    }

    /// <summary>The members in the settings, unless each node is likely to have other ones there.</summary>
    private static List<Member> Listed(NodePlan plan, ClusterConfiguration? saved)
    {
        var listed = plan.Raft.InitialConfiguration.Members;
        if (listed.Count >= (plan.Autopilot?.BootstrapExpect ?? 1))
            return [.. listed.Values];
        throw new UsageException(
            $"with {(plan.Autopilot is null ? "raft.join = on" : "autopilot")}, raft.members need not list the whole "
            + "cluster. Give the restore on each node the same --members NODE=ADDRESS,…"
            + (saved is null ? "" : " The backup has "
                + string.Join(',', saved.Members.Values.Select(member => $"{member.Node}={member.Address}"))));
    }

    private static async Task Write(NodePlan plan, bool needsTokens, Func<OfflineNode, Task> restore)
    {
        await using var offline = OfflineSystem.Make(plan);
        try
        {
            await restore(offline.Node);
            if (needsTokens)
                offline.RequireTokens();
        }
        catch (Exception refused) when (refused is InvalidDataException or IOException)
        {
            throw new UsageException($"{plan.Host.DataFolder}: {refused.Message}");
        }
    }

    private int Report(ParseResult line, NodePlan plan, IReadOnlyList<Member> members, long index, string what)
    {
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? new JsonObject
            {
                ["node"] = plan.Host.Node,
                ["index"] = index,
                ["members"] = new JsonArray([.. members.Select(member => JsonValue.Create(member.Node.Value))]),
            }.ToJsonString()
            : $"{plan.Host.Node} holds {what}, for a cluster of {Names(members)}");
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

    private static string Names(IEnumerable<Member> members) =>
        string.Join(", ", members.Select(member => member.Node));
}
