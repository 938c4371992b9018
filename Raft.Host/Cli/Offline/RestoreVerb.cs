using System.CommandLine;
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

    private readonly PointOption _at = new("--at", "For a folder: a time with its zone, a position, or latest");
    private readonly Option<string?> _history = PointOption.History();

    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Check the file, and print what the restore would do. Change nothing",
    };

    private readonly Option<string?> _shards = new("--shards")
    {
        Description = "If --group is a set: only these of its shards, such as 1-4,7. Other hosts get the rest",
        HelpName = "NUMBERS",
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
            "raft restore /backups --at 2027-01-31T14:02Z --config appsettings.json --group bank   # from a log backup",
            "raft restore bank.raft --config appsettings.json --group bank   # a group, or all shards of a set",
            "raft restore bank.raft --config appsettings.json --group bank --shards 1-6   # this host's part of a set",
            "raft restore bank.raft --nodes shop:8101/raft --group bank-5   # one shard, while the others serve",
            "raft restore etcd.db --config hocon/node-1.conf --data data   # a file of etcdctl snapshot save")
    {
        _backup.AddTo(this);
        _offline.AddTo(this);
        foreach (var option in new Option[] { _json, _dryRun, _alone, _members, _shards, _at, _history })
            Add(option);
        _numbering.AddTo(this);
        _online.AddTo(this);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        if (_online.IsAsked(line) && (_offline.AreGiven(line) || _numbering.AreGiven(line) || line.GetValue(_alone)
            || line.GetValue(_members) is not null || line.GetValue(_shards) is not null))
            throw new UsageException(
                "--nodes is for running hosts. Only a restore on a stopped host has --config, --data, --members, "
                + "--shards, --alone, --least-revision and --force");
        var isFolder = Directory.Exists(_backup.FileOf(line));
        if (File.Exists(_backup.FileOf(line)) && line.GetValue(_at) is not null)
            throw new UsageException(
                "a single file has only one state, so --at does not apply to it. To restore another moment, name the "
                + "folder of the log backup. To restore this file, leave --at out");
        var made = isFolder ? await RollForward(line, cancel) : null;
        return isFolder && made is null ? ExitCode.Interrupted : await _backup.With(
            line, (backup, progress) => Restore(line, backup, progress),
            (set, progress) => Restore(line, set, progress), snapshot => Restore(line, snapshot), made);
    }

    private Task<FileStream?> RollForward(ParseResult line, CancellationToken cancel)
    {
        var at = _at.Of(line) ?? throw new UsageException(
            $"{_backup.FileOf(line)} is a folder, so add --at with a time, a position or latest");
        if (!_online.IsAsked(line))
            NodeOf(line);                       // a slip in the options must not show only after the long work
        return HistoryFolder.With(
            line, _backup.FileOf(line),
            folder => folder.BackupAt(folder.Choose(_offline.GroupOf(line), line.GetValue(_history)), at),
            ifStopped: null, cancel);
    }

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
        var (node, count, only) = (NodeOf(line), set.Parts.Count, line.GetValue(_shards));
        var chosen = ShardNumbers.Of(only, count);
        var parts = set.Parts.Where(one => chosen.Contains(one.Shard.Index)).ToList();
        BackupOptions.Check(line, set);
        using (var first = set.Read(set.Parts[0]))
            RefuseMisfit(line, node with { Group = set.Parts[0].Shard.Group }, first, progress);
        var report = await Write(
            line, node, parts.Select(one => (one.Shard.Group, one.Record)), needsTokens: false, (plan, image) =>
            {
                using var backup = set.Read(set.Find(plan.Group)!);
                backup.CopyImageTo(image);
            });
        WarnOfOtherMembers(line, report, set.Parts.SelectMany(one => one.Record.Snapshot.Configuration.Members.Keys));
        return Report(
            line, report, new() { ["group"] = set.Name, ["shards"] = parts.Count },
            parts.Count == count
                ? $"all {count} shards of {set.Name}"
                : ShardPlace.Names(parts.Select(one => one.Shard)));
    }

    private async Task<int> Restore(ParseResult line, Backup backup, StepProgress progress)
    {
        if (line.GetValue(_shards) is not null)
            throw new UsageException("--shards needs the backup of a set, and the set's name in --group");
        if (_online.IsAsked(line))
            return await _online.Run(
                line, _offline.GroupOf(line), backup, line.GetValue(_history), line.GetValue(_dryRun),
                line.GetValue(_json));
        var node = NodeOf(line);
        if (node.Store is null)
            RefuseMisfit(line, node, backup, progress);
        else if (BackupContents.OfStore(backup, progress) is null)
            throw new InvalidDataException($"it is a backup of {BackupContents.GroupOf(backup)}, and not of the store. "
                + "Restore it with the application's appsettings.json and --group");
        var users = node.Store is null ? null : BackupContents.UsersOf(backup);
        var report = await Write(
            line, node, [(node.Group, backup.Snapshot)], users is { NeedsTokens: true },
            (_, image) => backup.CopyImageTo(image));
        WarnOfUsers(line, users?.Count ?? 0);
        WarnOfOtherMembers(line, report, backup.Configuration.Members.Keys);
        if (report.Plan.Shard is var (set, _, count) && node.Raft.Replicas == 0
            && EmptyShardCheck.Missing(set, count, node.Raft.Node, node.StoredShards(set))
                .FindAll(group => group != node.Group) is [_, ..] missing)
            WriteError(line, $"{node.Group} is one of {count} shards, and the folder still lacks "
                + ShardPlace.Names(missing));
        return Report(line, report, new() { ["index"] = backup.Index }, $"everything up to {backup.Index}");
    }

    private StoppedNode NodeOf(ParseResult line)
    {
        try
        {
            return _offline.Plan(line);
        }
        catch (UsageException wrong) when (!_offline.AreGiven(line) && _offline.GroupOf(line) is not null)
        {
            throw new UsageException(
                "to restore on a stopped node, add --config with its settings. To restore one shard on running hosts, "
                + $"add --nodes: a restore does not use ${ClientVerb.NodesVariable} ({wrong.Message})");
        }
    }

    private void RefuseMisfit(ParseResult line, StoppedNode node, Backup backup, StepProgress progress) =>
        _numbering.RefuseUnlessForced(line, BackupFit.Problem(line, node, backup, progress), "Use the group's own");

    private static void WarnOfUsers(ParseResult line, int count)
    {
        if (count > 0)
            WriteError(line, $"users go back too: the backup has {count}, with the tokens, passwords and rights of "
                + "that time. So revoked tokens and removed users return. Revoke and remove them again before clients "
                + "can connect");
    }

    private void WarnOfOtherMembers(ParseResult line, RestoreReport report, IEnumerable<NodeId> before)
    {
        var (saved, members) = (before.ToHashSet(), report.Plan.Members);
        if (line.GetValue(_members) is null && !line.GetValue(_alone) && !report.Node.Raft.HasAutopilot
            && !saved.SetEquals(members.Members.Select(one => one.Node)))
            WriteError(line, $"the backup is of a cluster of {string.Join(", ", saved)}, and raft.members has "
                + $"{OfflineOptions.Describe(members)}. If that is not what you want, empty the data folder and "
                + "correct it");
    }

    private async Task<int> Restore(ParseResult line, EtcdSnapshot snapshot)
    {
        if (_online.IsAsked(line))
            throw new UsageException(OnlineRestore.NeedsShard(null));
        var node = NodeOf(line);
        var secret = node.Raft.Secret;
        if (node.Store is null)
            throw new InvalidDataException("it is a snapshot of etcd, which only the store can restore");
        if (snapshot.ProblemWith(node.Raft) is { } problem)
            throw new InvalidDataException(problem);
        var report = await Write(
            line, node, [(node.Group, snapshot.Record(node.Raft))], snapshot.Users.NeedsTokens,
            (plan, image) => snapshot.WriteImage(image, plan.Snapshot.Snapshot, secret));
        if (snapshot.WarningFor(node.Raft) is { } warning)
            WriteError(line, warning);
        if (secret is null && snapshot.Users.HasPasswords)
            WriteError(line, "the nodes have no raft.secret, so whoever has this snapshot can act as its users until "
                + "their passwords are set again");
        var contents = BackupContents.Of(snapshot);
        WarnOfUsers(line, contents.Users);
        return Report(line, report, new() { ["index"] = contents.Revision }, $"etcd's {contents.InWords()}");
    }

    /// <summary>Restores a group, or those shards of a set that the folder still lacks.</summary>
    private async Task<RestoreReport> Write(
        ParseResult line, StoppedNode node, IEnumerable<(string Group, LedgerSnapshot Record)> parts, bool needsTokens,
        Action<RestorePlan, Stream> writeImage)
    {
        try
        {
            var plans = parts.Select(part => PlanOf(line, node, part.Group, part.Record)).ToList();
            if (node.Store is not null)
                DataFolder.RefuseIfInUse(node.Folder);
            var isSet = plans[0].Group != node.Group;
            var found = isSet ? node.StoredShards(node.Group) : node.Own();
            // With --shards, the host keeps the other shards that it has.
            if (line.GetValue(_shards) is not null)
                found.RemoveAll(one => one.Node == node.Name && !plans.Exists(plan => plan.Id == one.Id));
            var remaining = RestorePlan.Remaining(plans, found);
            var report = new RestoreReport(node, plans[0]);
            Print(line, report);
            if (remaining.Count < plans.Count)
                WriteError(line, $"an earlier run has restored {plans.Count - remaining.Count} shards from this "
                    + "backup. They stay as they are, and this run is for "
                    + ShardPlace.Names(remaining.Select(plan => plan.Group)));
            if (line.GetValue(_dryRun))
                return report;
            await using var offline = OfflineSystem.Make(node);
            var progress = new ShardProgress(line, "restored", remaining.Count);
            foreach (var (done, plan) in remaining.Index())
            {
                await offline.NodeOf(plan.Group).Restore(plan, image => writeImage(plan, image));
                progress.Report(done + 1);
            }

            if (needsTokens)
                offline.RequireTokens();
            node.NameFile?.Keep(node.Name);
            return report;
        }
        catch (Exception refused) when (refused is InvalidDataException or IOException)
        {
            throw new UsageException($"{node.Folder}: {refused.Message}");      // and not the backup's file
        }
    }

    private RestorePlan PlanOf(ParseResult line, StoppedNode node, string group, LedgerSnapshot record)
    {
        var expected = node.VotersOf(isShard: record.Shards > 0);
        var members = OfflineOptions.Named(line.GetValue(_members), line.GetValue(_alone), node) is { } named
            ? NewMembers.Named(named, expected)
            : NewMembers.Of(node.Raft, expected, record.Snapshot.Configuration, line.GetValue(_alone));
        return RestorePlan.Of(
            group, record, OfflineNode.NewDisk(node.Raft), members, DateTimeOffset.UtcNow,
            clock => _numbering.RefuseClock(line, clock), _numbering.Of(line, node));
    }

    private void Print(ParseResult line, RestoreReport report)
    {
        // The standard output of a real restore has only its result.
        var isResult = line.GetValue(_dryRun) && !line.GetValue(_json);
        var (output, error) = (line.InvocationConfiguration.Output, line.InvocationConfiguration.Error);
        foreach (var fact in report.Lines())
            (isResult ? output : error).WriteLine(fact);
        foreach (var warning in report.Warnings(File.GetLastWriteTimeUtc(_backup.FileOf(line))))
            WriteError(line, warning);
    }

    private int Report(ParseResult line, RestoreReport report, JsonObject json, string what)
    {
        var (isDry, members) = (line.GetValue(_dryRun), report.Plan.Members);
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? report.AddTo(json).ToJsonString()
            : $"{report.Node.Name} {(isDry ? "would hold" : "holds")} {what}, for a cluster of "
                + OfflineOptions.Describe(members));
        if (isDry)
        {
            WriteError(line, "nothing was changed (--dry-run)");
            return ExitCode.Done;
        }

        WriteError(line, OnlineRestore.HoldOf(report.Node.Store is null ? report.Node.Group : null));
        OfflineOptions.PrintNextSteps(line, report.Node, members);
        return ExitCode.Done;
    }
}
