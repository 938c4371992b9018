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
        Description = "Other members than the settings expect, the same wherever you restore",
        HelpName = "NODE=ADDRESS,…",
    };

    private readonly Option<DateTimeOffset?> _at = new("--at")
    {
        Description = "No longer needed. Restored nodes with different times ignore each other",
        HelpName = "TIME",
        CustomParser = TimeOf,
    };

    private readonly Option<bool> _alone = OfflineOptions.Alone();
    private readonly Option<bool> _json = new("--json") { Description = "Print the result in JSON" };

    public RestoreVerb()
        : base(
            "restore",
            "Restore a backup or a snapshot of etcd on a stopped node. The node's data folder must be empty. "
                + "Restore one node, and start the others with empty folders.",
            "raft restore monday.raft --config hocon/node-1.conf --data data",
            "raft restore monday.raft --config hocon/node-1.conf --data data --alone   # a cluster of one",
            "raft restore bank.raft --config appsettings.json --group bank   # a group of an application",
            "raft restore etcd.db --config hocon/node-1.conf --data data   # a file of etcdctl snapshot save")
    {
        _backup.AddTo(this);
        _offline.AddTo(this);
        Add(_json);
        Add(_alone);
        Add(_members);
        Add(_at);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) =>
        _backup.With(line, (backup, progress) => Restore(line, backup, progress), snapshot => Restore(line, snapshot));

    private async Task<int> Restore(ParseResult line, Backup backup, StepProgress progress)
    {
        var plan = _offline.Plan(line);
        if (plan.Store is null)
            CheckGroup(line, plan, backup, progress);
        else if (BackupContents.OfStore(backup, progress) is null)
            throw new InvalidDataException($"it is a backup of {BackupContents.GroupOf(backup)}, and not of the store. "
                + "Restore it with the application's appsettings.json and --group");
        var needsTokens = plan.Store is not null && BackupContents.UsersOf(backup).NeedsTokens;
        var members = await Write(line, plan, backup.Snapshot, RestoredImage.CopyOf(backup), needsTokens);
        var saved = backup.Configuration.Members.Values;
        if (line.GetValue(_members) is null && !line.GetValue(_alone) && !plan.Raft.HasAutopilot
            && !members.Members.Select(one => one.Node).ToHashSet().SetEquals(saved.Select(one => one.Node)))
            WriteError(line, $"the backup is of a cluster of {Names(saved)}, and raft.members has "
                + $"{Names(members.Members)}. If that is not what you want, empty the data folder and correct it");
        return Report(line, plan, members, backup.Index, $"everything up to {backup.Index}");
    }

    /// <summary>An application would start empty beside a misspelt group, or with another shard's keys.</summary>
    private static void CheckGroup(ParseResult line, StoppedNode plan, Backup backup, StepProgress progress)
    {
        if (backup.Group is { } group && group != plan.Group)
            throw new InvalidDataException($"it is a backup of the group {group}, and not of {plan.Group}");
        if (backup.Group is null)
            WriteError(line, BackupContents.OfStore(backup, progress) is null
                ? $"the backup does not name its group, so make sure that it is one of {plan.Group}"
                : "the backup has a key-value store. Only a KeyValueMachine can read it");
        if (backup.ClusterId != plan.Raft.ClusterId)
            WriteError(line, $"the backup has the cluster id {backup.ClusterId}, and the node gets "
                + $"{plan.Raft.ClusterId}. If the application sets the id in its code, empty the folder, and repeat "
                + "this with --set");
        WriteError(line, "only the application can check that it can read this state: watch the node's first start");
    }

    private async Task<int> Restore(ParseResult line, EtcdSnapshot snapshot)
    {
        var plan = _offline.Plan(line);
        var secret = plan.Raft.Secret;
        if (plan.Store is null)
            throw new InvalidDataException("it is a snapshot of etcd, which only the store can restore");
        if (snapshot.ProblemWith(plan.Raft) is { } problem)
            throw new InvalidDataException(problem);
        var members = await Write(
            line, plan, snapshot.Record(plan.Raft), (image, header) => snapshot.WriteImage(image, header, secret),
            snapshot.Users.NeedsTokens);
        if (snapshot.WarningFor(plan.Raft) is { } warning)
            WriteError(line, warning);
        if (secret is null && snapshot.Users.HasPasswords)
            WriteError(line, "the nodes have no raft.secret, so whoever has this snapshot can act as its users until "
                + "their passwords are set again");
        return Report(line, plan, members, snapshot.Keys.Revision, $"etcd's {BackupContents.Of(snapshot).InWords()}");
    }

    private async Task<NewMembers> Write(
        ParseResult line, StoppedNode plan, LedgerSnapshot record, Action<Stream, SnapshotHeader> image,
        bool needsTokens)
    {
        var named = OfflineOptions.Named(line.GetValue(_members), line.GetValue(_alone), plan);
        await using var offline = OfflineSystem.Make(plan);
        try
        {
            var members = named is null
                ? offline.Node.Expected(record.Snapshot.Configuration, line.GetValue(_alone))
                : offline.Node.Named(named);
            await offline.Node.Restore(record, image, members, line.GetValue(_at));
            if (needsTokens)
                offline.RequireTokens();
            plan.NameFile?.Keep(plan.Name);
            return members;
        }
        catch (Exception refused) when (refused is InvalidDataException or IOException)
        {
            throw new UsageException($"{plan.Folder}: {refused.Message}");
        }
    }

    private int Report(ParseResult line, StoppedNode plan, NewMembers next, long index, string what)
    {
        var members = next.Members;
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? new JsonObject
            {
                ["node"] = plan.Name,
                ["index"] = index,
                ["members"] = new JsonArray([.. members.Select(member => JsonValue.Create(member.Node.Value))]),
            }.ToJsonString()
            : $"{plan.Name} holds {what}, for a cluster of {OfflineOptions.Describe(next)}");
        if (OfflineOptions.NextStep(plan, next) is { } step)
            WriteError(line, step);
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
