using System.CommandLine;
using System.Text.Json;
using Raft.Actors.Backups;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Storage;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary><c>raft backup FILE</c>.</summary>
internal sealed class BackupVerb : ClientVerb
{
    private readonly Argument<string> _file = new("FILE") { Description = "The file to write; it must not exist" };

    private readonly Option<int?> _keep = new("--keep")
    {
        Description = "FILE is a folder: write a new file there, and keep only the latest N",
        HelpName = "N",
    };

    private readonly Option<string?> _every = new("--every")
    {
        Description = "Repeat at this interval, such as 30m or 1h, until Ctrl-C; needs --keep",
        HelpName = "TIME",
    };

    private readonly Consistency _consistency = new();

    public BackupVerb()
        : base(
            "backup",
            "Save the whole store in a file, while the cluster runs. It has everything that was committed before, so "
                + "there must be a leader. --timeout is the longest time without progress.",
            "raft backup monday.raft    # prints: monday.raft holds everything up to 812, from node-1",
            "raft backup backups --keep 24   # a new file in the folder backups; the oldest are deleted",
            "raft backup backups --keep 24 --every 1h",
            "raft backup bank.raft --nodes shop:8101/raft --group bank   # a group, or all shards of a set",
            "raft backup last.raft --consistency stale   # without a leader: what one node has",
            "raft restore monday.raft --config hocon/node-1.conf   # on one node of a new cluster")
    {
        Add(_file);
        Add(_keep);
        Add(_every);
        _consistency.AddTo(this);
    }

    protected override bool IsForAnyGroup => true;

    protected override bool IsForSets => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (file, keep, every) = (line.GetValue(_file)!, line.GetValue(_keep), line.GetValue(_every));
        var interval = TimeSpan.Zero;
        if (keep < 1 || (every is not null && (keep is null || !Durations.TryParse(every, out interval))))
            throw new UsageException("--keep must be at least 1, and --every needs --keep and a time such as 1h");
        if (keep is not { } count)
            return await Save(line, file, cancel);
        using var stop = new StopSignals();
        try
        {
            var folder = new BackupFolder(file, count, EmbeddedName)
            {
                Schedule = $"keep-{count}" + (every is null ? "" : $"-every-{(long)interval.TotalSeconds}s"),
            };
            return await SaveInFolder(line, folder, every is null ? null : interval, stop.Token);
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            return every is null ? ExitCode.Interrupted : ExitCode.Done;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"{file}: cannot be used as the folder: {broken.Message}");
        }
    }

    private async Task<int> SaveInFolder(
        ParseResult line, BackupFolder folder, TimeSpan? interval, CancellationToken stop)
    {
        for (var goesOn = false; ; await Task.Delay(interval!.Value, stop))
        {
            try
            {
                var file = folder.Next(DateTimeOffset.UtcNow);
                folder.Mark.Set();
                var code = await Save(line, file, stop);
                goesOn |= code == ExitCode.Done && interval is not null;
                // The old backups stay until there is a newer one.
                code = code == ExitCode.Done ? DeleteOld(line, folder, file) : code;
                if (interval is null)
                    return code;
            }
            catch (Exception broken) when (goesOn && broken is IOException or UnauthorizedAccessException)
            {
                WriteError(line, $"the next backup follows later: {broken.Message}");
            }
        }
    }

    private int DeleteOld(ParseResult line, BackupFolder folder, string newest)
    {
        if (folder.Mark.Conflict is { } conflict)
        {
            WriteError(line, $"no old backup in the folder was deleted, because {conflict}");
            return ExitCode.Usage;
        }

        if (folder.Trim(newest) is > 0 and var others && !WantsJson(line))
            WriteError(line, $"backups of another cluster, or from before a restore or a recovery: {others}. "
                + "They stay in the folder until you delete them");
        return ExitCode.Done;
    }

    private async Task<int> Save(ParseResult line, string file, CancellationToken cancel)
    {
        if (File.Exists(file))
            throw new UsageException($"{file}: already exists; use another name");
        try
        {
            using var cluster = Cluster(line);
            using var output = new DurableFile.UnfinishedFile(file, replaces: false);
            var client = new BackupClient(cluster, TimeoutOf(line), text => WriteError(line, text));
            if (Set is { } set)
                return await SaveSet(line, set, client, file, output, cancel);
            var answer = await client.Save(_consistency.Query(line), BackupClient.Into(output.Stream), cancel);
            if (!answer.Ok)
                return Refused(line, answer);
            // Check the backup before it gets its name: the transfer may have damaged it.
            using var backup = Checked(output.Stream);
            var body = new BackupBody(file, backup.Index, backup.Term, answer.From!.Status?.Node);
            Publish(line, output);
            if (answer.From.Status is { OtherHistories: not null } torn)
                WriteError(line, $"the backup may be of the wrong cluster. {torn.Node}: {torn.Alarm}");
            line.InvocationConfiguration.Output.WriteLine(WantsJson(line)
                ? JsonSerializer.Serialize(body, ApiJson.Bodies.BackupBody)
                : $"{file} holds everything up to {body.Index}, from {body.Node}");
            return ExitCode.Done;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            WriteError(line, $"{file}: {broken.Message}");
            return ExitCode.Unavailable;
        }
    }

    /// <summary>The file gets its name only with all shards, so an interrupted backup leaves none.</summary>
    private async Task<int> SaveSet(
        ParseResult line, EmbeddedSet set, BackupClient client, string file, DurableFile.UnfinishedFile output,
        CancellationToken cancel)
    {
        var writer = new SetBackup.Writer(output.Stream, set.Name, set.Count);
        var progress = new ShardProgress(line, "saved", set.Count);
        foreach (var (done, shard) in set.Shards.Select(one => one.Group).Index())
        {
            progress.Report(done);
            using var part = new DurableFile.UnfinishedFile(file, replaces: false);
            var answer = await client.SaveShard(
                set.PathsOf(shard), _consistency.Query(line), BackupClient.Into(part.Stream), cancel);
            if (!answer.Ok)
                return Refused(line, answer with
                {
                    Problem = answer.Problem with
                    {
                        Detail = $"no backup was written, because {shard} has none: {answer.Problem.Detail}",
                    },
                });
            using var backup = Checked(part.Stream);
            await writer.Add(backup, cancel);
        }

        var written = SetBackup.Open(output.Stream);
        Publish(line, output);
        line.InvocationConfiguration.Output.WriteLine(WantsJson(line)
            ? VerifyVerb.JsonOf(file, written).ToJsonString()
            : $"{file} holds all {set.Count} shards of {set.Name}");
        return ExitCode.Done;
    }

    private void Publish(ParseResult line, DurableFile.UnfinishedFile output)
    {
        output.Publish();
        if (_consistency.IsStale(line))
            WriteError(line, "this backup is stale. If its node has had no leader since it started, it has only that "
                + "node's last snapshot, and lacks the acknowledged writes in its log. So keep the node's data "
                + "folder: raft recover continues from the whole log");
    }

    private static Backup Checked(Stream received)
    {
        var start = new byte[Math.Min(received.Length, HttpAnswer.QuotedBytes + 1)];
        received.Position = 0;
        received.ReadExactly(start);
        received.Position = 0;
        try
        {
            return Backup.Open(received);
        }
        catch (InvalidDataException wrong) when (start.All(letter => letter is >= 32 or 9 or 10 or 13))
        {
            // Text is not a damaged backup, but the page of another server.
            throw new InvalidDataException($"the response is no backup, but {HttpAnswer.Quote(start)}", wrong);
        }
    }

    private int Refused(ParseResult line, HttpAnswer answer)
    {
        var code = Fail(line, answer);
        if (!WantsJson(line) && BackupClient.HasNoImage(answer))
            WriteError(line, "to ask a certain member for the backup, name only its address in --nodes");
        else if (!WantsJson(line) && answer is { Problem.Status: 503, IsUnanswered: false }
            && !_consistency.IsStale(line))
            WriteError(line, "--consistency stale saves what one node has, which may be old");
        return code;
    }
}
