using System.CommandLine;
using System.Text.Json;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Migration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary><c>raft export [BACKUP] --output FILE</c>.</summary>
internal sealed class ExportVerb : ClientVerb
{
    private readonly Argument<string?> _backup = new("BACKUP")
    {
        Description = "A backup file, or a folder with a log backup. Without it, the tables come from --nodes",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string> _output = new("--output")
    {
        Description = "The SQLite file to write; it must not exist",
        HelpName = "FILE",
        Required = true,
    };

    private readonly PointOption _at =
        new("--at", "For a folder: a time with its zone, a position, or latest, which is the default");

    private readonly PointOption _since =
        new("--changes-since", "For a folder: add the table _changes, with all rows that were written from then on");

    private readonly Option<string?> _history = PointOption.History();
    private readonly Consistency _consistency = new();

    public ExportVerb()
        : base(
            "export",
            "Write an application's tables to a plain SQLite file. They come from a backup, or from a running group or "
                + "set, which needs the same right as a backup. --timeout is the longest time without progress.",
            "raft export --nodes https://shop/raft --group orders --output orders.db",
            "raft export monday.raft --output monday.db",
            "raft export /backups --at 2027-01-31T14:02Z --output before.db   # from a log backup",
            "raft export /backups --changes-since 2027-01-31T14:00Z --output changes.db")
    {
        Add(_backup);
        foreach (var option in new Option[] { _output, _at, _since, _history })
            Add(option);
        _consistency.AddTo(this);
    }

    protected override bool IsForAnyGroup => true;

    protected override bool IsForSets => true;

    protected override string DefaultTimeout => "30s";

    protected override Task<int?> Prepare(ParseResult line, CancellationToken cancel)
    {
        var (backup, file) = (line.GetValue(_backup), line.GetValue(_output));
        if (backup is "" || file is "")
            throw new UsageException("the name of a file is empty");

        // A pooled connection of a reader would go on reading the replaced file.
        if (Path.Exists(file))
            throw new UsageException($"{file}: already exists; use another name");
        if (backup is not null && (GivenNodes(line) is not null || _consistency.Query(line) != ""))
            throw new UsageException($"{backup} is the source, so leave out --nodes and --consistency");
        if (!Directory.Exists(backup)
            && (line.GetValue(_at) ?? line.GetValue(_since) ?? line.GetValue(_history)) is not null)
            throw new UsageException("--at, --changes-since and --history need the folder of a log backup as BACKUP");
        return backup is null ? base.Prepare(line, cancel) : Task.FromResult<int?>(null);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (backup, file) = (line.GetValue(_backup), line.GetValue(_output)!);
        if (backup is null && !IsEmbedded)
            throw new UsageException(
                "only tables can be exported, and the key-value store has none. Name a backup, or an application with "
                + "--nodes and --group");
        using var stop = new StopSignals();
        using var link = cancel.Register(stop.Stop);
        try
        {
            using var export = new TableExport(file, text => WriteError(line, text), stop.Token);
            using var source = backup is null ? null
                : Directory.Exists(backup) ? await RollForward(line, backup, export, stop.Token)
                : BackupOptions.Open(backup);
            if (source is not null)
                ReadFile(line, source, export, stop.Token);
            else if (await Download(line, export, stop.Token) is { } refusal)
                return Fail(line, refusal);
            Print(line, export.Publish());
            return ExitCode.Done;
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested || backup is not null)
        {
            return ExitCode.Interrupted;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            WriteError(line, $"{file} was not written: {broken.Message}");
            return backup is null ? ExitCode.Unavailable : ExitCode.Usage;
        }
    }

    private static string? Misfit(LedgerSnapshot backup, string? wanted) =>
        wanted is not null && Backup.GroupOf(backup) is { } group && group != wanted
            ? $"the backup is of the group {group}, and not of {wanted}"
            : null;

    private async Task<FileStream> RollForward(
        ParseResult line, string path, TableExport export, CancellationToken cancel)
    {
        var (at, since) = (_at.Of(line) ?? RestorePoint.Latest, _since.Of(line));
        using var changes = since is null ? null : export.AddChanges();
        var file = await HistoryFolder.With(
            line, path,
            folder => folder.BackupAt(
                folder.Choose(line.GetValue(GroupOption), line.GetValue(_history)), at,
                since is null ? null : (since, changes!.Add)),
            ifStopped: null, cancel) ?? throw new OperationCanceledException();
        changes?.Complete();
        if (changes is not null)
            WriteError(line, $"{ChangesTable.Name} has {changes.Rows} rows");
        return file;
    }

    private void ReadFile(ParseResult line, FileStream file, TableExport export, CancellationToken cancel)
    {
        var (path, group) = (line.GetValue(_backup), line.GetValue(GroupOption));
        if (!SetBackup.Begins(file))
        {
            Read(0, file.Length, group);
            return;
        }

        var set = SetBackup.Open(file);
        var parts = group is null || group == set.Name ? set.Parts
            : [set.Find(group) ?? throw new UsageException($"{path} has the shards of {set.Name}, and not {group}")];
        var progress = new ShardProgress(line, "exported", parts.Count);
        foreach (var (done, part) in parts.Index())
        {
            progress.Report(done);
            Read(part.Start, part.Length, part.Shard.Group);
        }

        void Read(long start, long length, string? wanted)
        {
            file.Position = start;
            using var backup = new BackupStream(Next, length);
            export.Add(backup, record => Misfit(record, wanted));
        }

        int Next(Memory<byte> buffer)
        {
            cancel.ThrowIfCancellationRequested();
            return file.Read(buffer.Span);
        }
    }

    /// <summary>Returns why a backup was refused, or null.</summary>
    private async Task<HttpAnswer?> Download(ParseResult line, TableExport export, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var client = new BackupClient(cluster, TimeoutOf(line), text => WriteError(line, text));
        var query = _consistency.Query(line);
        if (Set is not { } set)
        {
            var answer = await Receive(
                export, record => Misfit(record, EmbeddedName), into => client.Save(query, into, cancel));
            if (answer is { Ok: true, From.Status: { OtherHistories: not null } torn })
                WriteError(line, $"the export may be of the wrong cluster. {torn.Node}: {torn.Alarm}");
            return answer.Ok ? null : answer;
        }

        var progress = new ShardProgress(line, "exported", set.Count);
        foreach (var shard in set.Shards)
        {
            progress.Report(shard.Index);
            var answer = await Receive(
                export, record => SetBackup.Misfit(record, shard),
                into => client.SaveShard(set.PathsOf(shard.Group), query, into, cancel));
            var detail = $"nothing was exported, because {shard.Group} is missing: {answer.Problem.Detail}";
            if (!answer.Ok)
                return answer with { Problem = answer.Problem with { Detail = detail } };
        }

        return null;
    }

    /// <summary>Inserted rows cannot be taken back, so a broken transfer ends the export.</summary>
    private static Task<HttpAnswer> Receive(
        TableExport export, Func<LedgerSnapshot, string?> misfit,
        Func<BackupClient.Receiver, Task<HttpAnswer>> download)
    {
        return download(read =>
        {
            using var backup = new BackupStream(
                buffer => read(buffer).GetAwaiter().GetResult()
                    ?? throw new IOException("the server did not send the whole backup. Try again"),
                long.MaxValue);
            export.Add(backup, misfit);
            return Task.FromResult(true);
        });
    }

    private void Print(ParseResult line, ExportBody body)
    {
        var output = line.InvocationConfiguration.Output;
        if (_consistency.IsStale(line))
            WriteError(line, "this export is stale, so it may lack acknowledged writes");
        if (WantsJson(line))
        {
            output.WriteLine(JsonSerializer.Serialize(body, ExportJson.Bodies.ExportBody));
            return;
        }

        output.WriteLine(body.Shards is [var only]
            ? $"{body.File} holds {only.Name ?? "the tables"} up to position {only.Position}"
            : $"{body.File} holds all {body.Shards.Count} shards; its table _export has their positions");
        foreach (var table in body.Tables)
            output.WriteLine($"  {table.Name}: {table.Rows} rows");
    }
}
