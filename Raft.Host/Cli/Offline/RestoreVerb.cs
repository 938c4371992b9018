using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json.Nodes;
using Raft.Actors.Client;
using Raft.Actors.Driver;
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
    private readonly NumberingOptions _numbering = new();
    private readonly OnlineRestore _online = new();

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

    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Check the file, and print what the restore would do. Change nothing",
    };

    private readonly Option<bool> _alone = OfflineOptions.Alone();
    private readonly Option<bool> _json = new("--json") { Description = "Print the result in JSON" };

    public RestoreVerb()
        : base(
            "restore",
            "Restore a backup or a snapshot of etcd on a stopped node. The node's data folder must be empty. "
                + "Restore one node, and start the others with empty folders.",
            "raft restore monday.raft --config hocon/node-1.conf --data data",
            "raft restore monday.raft --config hocon/node-1.conf --data data --dry-run   # only says what it would do",
            "raft restore monday.raft --config hocon/node-1.conf --data data --alone   # a cluster of one",
            "raft restore bank.raft --config appsettings.json --group bank   # a group, or all shards of a set",
            "raft restore bank.raft --nodes shop:8101/raft --group bank-5   # one shard, while the others serve",
            "raft restore etcd.db --config hocon/node-1.conf --data data   # a file of etcdctl snapshot save")
    {
        _backup.AddTo(this);
        _offline.AddTo(this);
        foreach (var option in new Option[] { _json, _dryRun, _alone, _members, _at })
            Add(option);
        _numbering.AddTo(this);
        _online.AddTo(this);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) =>
        _online.IsAsked(line) && (_offline.AreGiven(line) || _numbering.AreGiven(line) || line.GetValue(_alone)
            || line.GetValue(_members) is not null)
            ? throw new UsageException(
                "--nodes is for running hosts. Only a restore on a stopped host has --config, --data, --members, "
                + "--alone, --least-revision and --force")
            : _backup.With(
                line, (backup, progress) => Restore(line, backup, progress),
                (set, progress) => Restore(line, set, progress), snapshot => Restore(line, snapshot));

    private async Task<int> Restore(ParseResult line, SetBackup set, StepProgress progress)
    {
        var group = _offline.GroupOf(line);
        if (set.Find(group) is { } part)
        {
            using var backup = set.Read(part);
            return await Restore(line, backup, progress);
        }

        if (group != set.Name)
            throw new InvalidDataException(
                $"it is a backup of the {set.Parts.Count} shards of {set.Name}. Use --group {set.Name}, or name one");
        if (_online.IsAsked(line))
            throw new UsageException(OnlineRestore.NeedsShard(set.Name));
        var node = _offline.Plan(line);
        BackupOptions.Check(line, set);
        using (var first = set.Read(set.Parts[0]))
            RefuseMisfit(line, node with { Group = set.Parts[0].Shard.Group }, first, progress);
        var plan = await InFolder(node, () => Write(line, node, set));
        WarnOfOtherMembers(line, plan, set.Parts.SelectMany(one => one.Record.Snapshot.Configuration.Members.Values));
        return Report(line, plan, plan.ToJson(set), $"all {set.Parts.Count} shards of {set.Name}");
    }

    /// <summary>Restores the shards that the folder still lacks. Returns the plan of the first shard.</summary>
    private async Task<RestorePlan> Write(ParseResult line, StoppedNode node, SetBackup set)
    {
        var plans = set.Parts.Select(one => PlanOf(line, node with { Group = one.Shard.Group }, one.Record)).ToList();
        var remaining = SetRestore.Remaining(
            [.. plans.Select(plan => (plan.Node.Group, plan.Snapshot))], node.StoredShards(set.Name));
        Print(line, plans[0] with { Node = node });
        if (remaining.Count < plans.Count)
            WriteError(line, $"an earlier run has restored {plans.Count - remaining.Count} shards from this backup. "
                + $"They stay as they are, and this run is for {ShardPlace.Names(remaining)}");
        if (line.GetValue(_dryRun))
            return plans[0];
        await using var offline = OfflineSystem.Make(node);
        var progress = new ShardProgress(line, "restored", remaining.Count);
        foreach (var (done, part) in remaining.Select(group => set.Find(group)!).Index())
        {
            using var backup = set.Read(part);
            await offline.NodeOf(part.Shard.Group)
                .Restore(plans[part.Shard.Index].Snapshot, RestoredImage.CopyOf(backup), plans.Count);
            progress.Report(done + 1);
        }

        return plans[0];
    }

    private async Task<int> Restore(ParseResult line, Backup backup, StepProgress progress)
    {
        if (_online.IsAsked(line))
            return await _online.Run(
                line, _offline.GroupOf(line), backup, line.GetValue(_dryRun), line.GetValue(_json));
        var node = _offline.Plan(line);
        if (node.Store is null)
            RefuseMisfit(line, node, backup, progress);
        else if (BackupContents.OfStore(backup, progress) is null)
            throw new InvalidDataException($"it is a backup of {BackupContents.GroupOf(backup)}, and not of the store. "
                + "Restore it with the application's appsettings.json and --group");
        var needsTokens = node.Store is not null && BackupContents.UsersOf(backup).NeedsTokens;
        var plan = await Write(line, node, backup.Snapshot, RestoredImage.CopyOf(backup), needsTokens);
        WarnOfOtherMembers(line, plan, backup.Configuration.Members.Values);
        if (backup.Snapshot.Shards > 0 && ShardPlace.Of(node.Group) is { Name: var set }
            && ShardDoubt.Missing(set, backup.Snapshot.Shards, node.Raft.Node, node.StoredShards(set))
                .FindAll(group => group != node.Group) is [_, ..] missing)
            WriteError(line, $"{node.Group} is one of {backup.Snapshot.Shards} shards, and the folder still lacks "
                + ShardPlace.Names(missing));
        return Report(line, plan, plan.ToJson(backup.Index), $"everything up to {backup.Index}");
    }

    private void RefuseMisfit(ParseResult line, StoppedNode node, Backup backup, StepProgress progress) =>
        _numbering.RefuseUnlessForced(line, BackupFit.Problem(line, node, backup, progress), "Use the group's own");

    private void WarnOfOtherMembers(ParseResult line, RestorePlan plan, IEnumerable<Member> before)
    {
        var (saved, members) = (before.DistinctBy(one => one.Node).ToList(), plan.Members.Members);
        if (line.GetValue(_members) is null && !line.GetValue(_alone) && !plan.Node.Raft.HasAutopilot
            && !members.Select(one => one.Node).ToHashSet().SetEquals(saved.Select(one => one.Node)))
            WriteError(line, $"the backup is of a cluster of {Names(saved)}, and raft.members has "
                + $"{Names(members)}. If that is not what you want, empty the data folder and correct it");
    }

    private async Task<int> Restore(ParseResult line, EtcdSnapshot snapshot)
    {
        if (_online.IsAsked(line))
            throw new UsageException(OnlineRestore.NeedsShard(null));
        var node = _offline.Plan(line);
        var secret = node.Raft.Secret;
        if (node.Store is null)
            throw new InvalidDataException("it is a snapshot of etcd, which only the store can restore");
        if (snapshot.ProblemWith(node.Raft) is { } problem)
            throw new InvalidDataException(problem);
        var plan = await Write(
            line, node, snapshot.Record(node.Raft), (image, header) => snapshot.WriteImage(image, header, secret),
            snapshot.Users.NeedsTokens);
        if (snapshot.WarningFor(node.Raft) is { } warning)
            WriteError(line, warning);
        if (secret is null && snapshot.Users.HasPasswords)
            WriteError(line, "the nodes have no raft.secret, so whoever has this snapshot can act as its users until "
                + "their passwords are set again");
        return Report(
            line, plan, plan.ToJson(snapshot.Keys.Revision), $"etcd's {BackupContents.Of(snapshot).InWords()}");
    }

    private Task<RestorePlan> Write(
        ParseResult line, StoppedNode node, LedgerSnapshot record, Action<Stream, SnapshotHeader> image,
        bool needsTokens) => InFolder(node, async () =>
    {
        var plan = PlanOf(line, node, record);
        RefuseUsedFolder(node);
        Print(line, plan);
        if (line.GetValue(_dryRun))
            return plan;
        await using var offline = OfflineSystem.Make(node);
        await offline.Node.Restore(plan.Snapshot, image, record.Shards);
        if (needsTokens)
            offline.RequireTokens();
        node.NameFile?.Keep(node.Name);
        return plan;
    });

    /// <summary>Reports a failure as one of the folder, and not of the backup's file.</summary>
    private static async Task<RestorePlan> InFolder(StoppedNode node, Func<Task<RestorePlan>> write)
    {
        try
        {
            return await write();
        }
        catch (Exception refused) when (refused is InvalidDataException or IOException)
        {
            throw new UsageException($"{node.Folder}: {refused.Message}");
        }
    }

    private RestorePlan PlanOf(ParseResult line, StoppedNode node, LedgerSnapshot record)
    {
        var members = OfflineOptions.Named(line.GetValue(_members), line.GetValue(_alone), node) is { } named
            ? NewMembers.Named(named, node.Autopilot)
            : NewMembers.Of(node.Raft, node.Autopilot, record.Snapshot.Configuration, line.GetValue(_alone));
        var now = DateTimeOffset.UtcNow;
        var numbering = _numbering.Of(line, node, record.Snapshot.Configuration, now);
        members = members.Spread(node.Group, record.Snapshot.Configuration, record.Shards);
        return new RestorePlan(node, members, record, now, numbering, line.GetValue(_at));
    }

    private static void RefuseUsedFolder(StoppedNode node)
    {
        if (node.Store is not null)
            DataFolder.RefuseIfInUse(node.Folder);
        if (node.HasData())
            throw new InvalidDataException(OfflineNode.NotEmpty);
        if (node.Stored().Find(one => one.Kind == StoredKind.Unreadable) is { } damaged)
            throw new InvalidDataException(
                $"{node.Folder} has a database that cannot be read ({damaged.Id}). Move the folder aside first");
    }

    private void Print(ParseResult line, RestorePlan plan)
    {
        // The standard output of a real restore has only its result.
        var isResult = line.GetValue(_dryRun) && !line.GetValue(_json);
        var (output, error) = (line.InvocationConfiguration.Output, line.InvocationConfiguration.Error);
        foreach (var fact in plan.Lines())
            (isResult ? output : error).WriteLine(fact);
        foreach (var warning in plan.Warnings(File.GetLastWriteTimeUtc(_backup.FileOf(line))))
            WriteError(line, warning);
    }

    private int Report(ParseResult line, RestorePlan plan, JsonObject json, string what)
    {
        var isDry = line.GetValue(_dryRun);
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? json.ToJsonString()
            : $"{plan.Node.Name} {(isDry ? "would hold" : "holds")} {what}, for a cluster of "
                + OfflineOptions.Describe(plan.Members));
        if ((isDry ? "nothing was changed (--dry-run)" : OfflineOptions.NextStep(plan.Node, plan.Members)) is { } step)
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
