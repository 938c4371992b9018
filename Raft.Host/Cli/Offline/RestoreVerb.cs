using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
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
            "raft restore bank.raft --config appsettings.json --group bank   # a group of an application",
            "raft restore etcd.db --config hocon/node-1.conf --data data   # a file of etcdctl snapshot save")
    {
        _backup.AddTo(this);
        _offline.AddTo(this);
        foreach (var option in new Option[] { _json, _dryRun, _alone, _members, _at })
            Add(option);
        _numbering.AddTo(this);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) =>
        _backup.With(line, (backup, progress) => Restore(line, backup, progress), snapshot => Restore(line, snapshot));

    private async Task<int> Restore(ParseResult line, Backup backup, StepProgress progress)
    {
        var node = _offline.Plan(line);
        if (node.Store is null)
            _numbering.RefuseUnlessForced(line, BackupFit.Problem(line, node, backup, progress), "Use the group's own");
        else if (BackupContents.OfStore(backup, progress) is null)
            throw new InvalidDataException($"it is a backup of {BackupContents.GroupOf(backup)}, and not of the store. "
                + "Restore it with the application's appsettings.json and --group");
        var needsTokens = node.Store is not null && BackupContents.UsersOf(backup).NeedsTokens;
        var plan = await Write(line, node, backup.Snapshot, RestoredImage.CopyOf(backup), needsTokens);
        var (saved, members) = (backup.Configuration.Members.Values, plan.Members.Members);
        if (line.GetValue(_members) is null && !line.GetValue(_alone) && !node.Raft.HasAutopilot
            && !members.Select(one => one.Node).ToHashSet().SetEquals(saved.Select(one => one.Node)))
            WriteError(line, $"the backup is of a cluster of {Names(saved)}, and raft.members has "
                + $"{Names(members)}. If that is not what you want, empty the data folder and correct it");
        return Report(line, plan, backup.Index, $"everything up to {backup.Index}");
    }

    private async Task<int> Restore(ParseResult line, EtcdSnapshot snapshot)
    {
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
        return Report(line, plan, snapshot.Keys.Revision, $"etcd's {BackupContents.Of(snapshot).InWords()}");
    }

    private async Task<RestorePlan> Write(
        ParseResult line, StoppedNode node, LedgerSnapshot record, Action<Stream, SnapshotHeader> image,
        bool needsTokens)
    {
        try
        {
            var plan = Prepare(line, node, record);
            if (line.GetValue(_dryRun))
                return plan;
            await using var offline = OfflineSystem.Make(node);
            await offline.Node.Restore(plan.Snapshot, image);
            if (needsTokens)
                offline.RequireTokens();
            node.NameFile?.Keep(node.Name);
            return plan;
        }
        catch (Exception refused) when (refused is InvalidDataException or IOException)
        {
            throw new UsageException($"{node.Folder}: {refused.Message}");
        }
    }

    /// <summary>Checks all that it can without a change, and prints the plan.</summary>
    private RestorePlan Prepare(ParseResult line, StoppedNode node, LedgerSnapshot record)
    {
        var members = OfflineOptions.Named(line.GetValue(_members), line.GetValue(_alone), node) is { } named
            ? NewMembers.Named(named, node.Autopilot)
            : NewMembers.Of(node.Raft, node.Autopilot, record.Snapshot.Configuration, line.GetValue(_alone));
        var now = DateTimeOffset.UtcNow;
        var numbering = _numbering.Of(line, node, record.Snapshot.Configuration, now);
        var plan = new RestorePlan(node, members, record, now, numbering, line.GetValue(_at));
        if (node.Store is not null)
            DataFolder.RefuseIfInUse(node.Folder);
        if (node.HasData())
            throw new InvalidDataException(OfflineNode.NotEmpty);
        if (node.Stored().Find(one => one.Kind == StoredKind.Unreadable) is { } damaged)
            throw new InvalidDataException(
                $"{node.Folder} has a database that cannot be read ({damaged.Id}). Move the folder aside first");
        // The standard output of a real restore has only its result.
        var isResult = line.GetValue(_dryRun) && !line.GetValue(_json);
        var (output, error) = (line.InvocationConfiguration.Output, line.InvocationConfiguration.Error);
        foreach (var fact in plan.Lines())
            (isResult ? output : error).WriteLine(fact);
        foreach (var warning in plan.Warnings(File.GetLastWriteTimeUtc(_backup.FileOf(line))))
            WriteError(line, warning);
        return plan;
    }

    private int Report(ParseResult line, RestorePlan plan, long index, string what)
    {
        var isDry = line.GetValue(_dryRun);
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? plan.ToJson(index).ToJsonString()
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
