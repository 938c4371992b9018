using System.CommandLine;
using System.Text.Json.Nodes;
using Raft.Actors.Client;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Migration;

namespace Raft.Host.Cli;

/// <summary><c>raft verify FILE</c>.</summary>
internal sealed class VerifyVerb : Verb
{
    private const string OnlyChecksums = "all checksums are correct. Only the application can check that it can read "
        + "this state: restore it with --alone for a drill";

    private readonly BackupOptions _backup = new() { IsStrict = true };
    private readonly Option<bool> _json = new("--json") { Description = "Print the result in JSON" };

    private readonly Option<string?> _group = new("--group")
    {
        Description = "For a folder: only this group, set or shard",
        HelpName = "NAME",
    };

    public VerifyVerb()
        : base(
            "verify",
            "Check a backup or a snapshot of etcd, without restoring it. It reads the whole file, and needs no node. "
                + "For a folder with a log backup, it lists the times that can be restored, and proves that each "
                + "backup with its log gives the next one. The exit code is 2 if a file is damaged.",
            "raft verify monday.raft   # prints: monday.raft is a valid backup: 3 keys of 12 bytes …",
            "raft verify /backups", "raft verify etcd.db --json")
    {
        _backup.AddTo(this);
        Add(_json);
        Add(_group);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) =>
        !Directory.Exists(_backup.FileOf(line)) ? VerifyFile(line) : HistoryFolder.With(
            line, _backup.FileOf(line),
            folder => Task.FromResult(new FolderReport(line, folder, line.GetValue(_json)).Run(line.GetValue(_group))),
            ExitCode.Interrupted, cancel);

    private Task<int> VerifyFile(ParseResult line) => _backup.With(
        line,
        (backup, progress) => BackupContents.OfStore(backup, progress) is { } store
            ? Print(line, "raft", "backup", store, backup.Snapshot)
            : PrintEmbedded(line, backup),
        (set, _) => PrintSet(line, set),
        snapshot => Print(line, "etcd", "snapshot of etcd", BackupContents.Of(snapshot), record: null));

    /// <summary>The backup of a set, with the list of its parts.</summary>
    internal static JsonObject JsonOf(string file, SetBackup set) => new()
    {
        ["file"] = file,
        ["format"] = "set",
        ["group"] = set.Name,
        ["shards"] = set.Parts.Count,
        ["parts"] = new JsonArray(
        [
            .. set.Parts.Select(part => WithOrigin(part.Record, new()
            {
                ["group"] = part.Shard.Group,
                ["term"] = part.Record.Snapshot.Term,
                ["index"] = part.Record.Snapshot.Index,
                ["bytes"] = part.Record.Snapshot.SizeBytes,
            })),
        ]),
    };

    /// <summary>Adds the history and the time of a backup to a JSON object. What is not known is null.</summary>
    internal static JsonObject WithOrigin(LedgerSnapshot? record, JsonObject json)
    {
        var origin = record is null ? null : BackupOrigin.Of(record);
        json["history"] = origin?.History;
        json["taken"] = origin?.Taken?.UtcDateTime;
        return json;
    }

    private Task<int> PrintSet(ParseResult line, SetBackup set)
    {
        BackupOptions.Check(line, set);
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? JsonOf(_backup.FileOf(line), set).ToJsonString()
            : $"{_backup.FileOf(line)} is a valid backup of all {set.Parts.Count} shards of {set.Name}: "
                + $"{set.Parts.Sum(part => part.Record.Snapshot.SizeBytes)} bytes");
        foreach (var part in line.GetValue(_json) ? [] : set.Parts)
            WriteError(line, $"{part.Shard.Group} is {BackupOrigin.Of(part.Record)}");
        WriteError(line, OnlyChecksums);
        return Task.FromResult(ExitCode.Done);
    }

    private Task<int> PrintEmbedded(ParseResult line, Backup backup)
    {
        var text = $"backup of {BackupContents.GroupOf(backup)}: {backup.Image.Length} bytes up to {backup.Index}";
        Print(line, backup.Snapshot, text, new()
        {
            ["format"] = "embedded",
            ["group"] = backup.Group,
            ["index"] = backup.Index,
            ["bytes"] = backup.Image.Length,
        });
        WriteError(line, OnlyChecksums);
        return Task.FromResult(ExitCode.Done);
    }

    private Task<int> Print(ParseResult line, string format, string kind, BackupContents has, LedgerSnapshot? record)
    {
        Print(line, record, $"{kind}: {has.InWords()}", new()
        {
            ["format"] = format,
            ["revision"] = has.Revision,
            ["keys"] = has.Keys,
            ["bytes"] = has.Bytes,
            ["leases"] = has.Leases,
            ["users"] = has.Users,
            ["roles"] = has.Roles,
        });
        return Task.FromResult(ExitCode.Done);
    }

    private void Print(ParseResult line, LedgerSnapshot? record, string text, JsonObject json)
    {
        json.Insert(0, "file", _backup.FileOf(line));
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? WithOrigin(record, json).ToJsonString()
            : $"{_backup.FileOf(line)} is a valid {text}");
        if (record is not null && !line.GetValue(_json))
            WriteError(line, $"the backup is {BackupOrigin.Of(record)}");
    }
}
