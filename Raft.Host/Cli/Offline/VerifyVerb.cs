using System.CommandLine;
using System.Text.Json.Nodes;
using Raft.Actors.Client;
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

    public VerifyVerb()
        : base(
            "verify",
            "Check a backup or a snapshot of etcd, without restoring it. It reads the whole file, and needs no node. "
                + "The exit code is 2 if the file is damaged.",
            "raft verify monday.raft   # prints: monday.raft is a valid backup: 3 keys of 12 bytes …",
            "raft verify etcd.db --json")
    {
        _backup.AddTo(this);
        Add(_json);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) => _backup.With(
        line,
        (backup, progress) => BackupContents.OfStore(backup, progress) is { } store
            ? Print(line, "raft", "backup", store)
            : PrintEmbedded(line, backup),
        (set, _) => PrintSet(line, set),
        snapshot => Print(line, "etcd", "snapshot of etcd", BackupContents.Of(snapshot)));

    /// <summary>The backup of a set, with the list of its parts.</summary>
    internal static JsonObject JsonOf(string file, SetBackup set) => new()
    {
        ["file"] = file,
        ["format"] = "set",
        ["group"] = set.Name,
        ["shards"] = set.Parts.Count,
        ["parts"] = new JsonArray(
        [
            .. set.Parts.Select(part => new JsonObject
            {
                ["group"] = part.Shard.Group,
                ["term"] = part.Record.Snapshot.Term,
                ["index"] = part.Record.Snapshot.Index,
                ["bytes"] = part.Record.Snapshot.SizeBytes,
            }),
        ]),
    };

    private Task<int> PrintSet(ParseResult line, SetBackup set)
    {
        BackupOptions.Check(line, set);
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? JsonOf(_backup.FileOf(line), set).ToJsonString()
            : $"{_backup.FileOf(line)} is a valid backup of all {set.Parts.Count} shards of {set.Name}: "
                + $"{set.Parts.Sum(part => part.Record.Snapshot.SizeBytes)} bytes");
        WriteError(line, OnlyChecksums);
        WriteError(line, BackupFit.HoldEffects);
        return Task.FromResult(ExitCode.Done);
    }

    private Task<int> PrintEmbedded(ParseResult line, Backup backup)
    {
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? new JsonObject
            {
                ["file"] = _backup.FileOf(line),
                ["format"] = "embedded",
                ["group"] = backup.Group,
                ["index"] = backup.Index,
                ["bytes"] = backup.Image.Length,
            }.ToJsonString()
            : $"{_backup.FileOf(line)} is a valid backup of {BackupContents.GroupOf(backup)}: {backup.Image.Length} "
                + $"bytes up to {backup.Index}");
        WriteError(line, OnlyChecksums);
        if (!BackupContents.IsOfJournal(backup))
            WriteError(line, BackupFit.HoldEffects);
        return Task.FromResult(ExitCode.Done);
    }

    private Task<int> Print(ParseResult line, string format, string kind, BackupContents has)
    {
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? new JsonObject
            {
                ["file"] = _backup.FileOf(line),
                ["format"] = format,
                ["revision"] = has.Revision,
                ["keys"] = has.Keys,
                ["bytes"] = has.Bytes,
                ["leases"] = has.Leases,
                ["users"] = has.Users,
                ["roles"] = has.Roles,
            }.ToJsonString()
            : $"{_backup.FileOf(line)} is a valid {kind}: {has.InWords()}");
        return Task.FromResult(ExitCode.Done);
    }
}
