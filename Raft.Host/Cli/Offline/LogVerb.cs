using System.CommandLine;
using System.Text.Json;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Course.Lab;
using Raft.Host.Nodes;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft log</c>: the log of a running node, over HTTP, or of a stopped node, from its files.</summary>
internal sealed class LogVerb : ClientVerb
{
    private readonly OfflineOptions _offline = new();
    private readonly Option<long?> _from = new("--from")
    {
        Description = "The first index to show",
        HelpName = "N",
    };
    private readonly Option<int?> _count = new("--count")
    {
        Description = "The most entries to show; without --from the last ones",
        HelpName = "N",
    };

    private readonly Option<string> _format = new("--format")
    {
        Description = "text, or raftos: three files per node in the format of the raftos lab",
        HelpName = "text|raftos",
        DefaultValueFactory = _ => "text",
    };

    private readonly Option<string> _out = new("--out")
    {
        Description = "With raftos: the folder for the files",
        HelpName = "DIR",
        DefaultValueFactory = _ => ".",
    };

    public LogVerb()
        : base(
            "log",
            "Show the log of the leader, or of a stopped node. With --config it reads the node's data folder, prints "
                + "terms and votes too, and verifies every checksum. Exit code 1 if a record is damaged.",
            "raft log --count 5              # the last five entries",
            "raft log --from 800 --count 20 --nodes 127.0.0.1:8002   # the log of that node",
            "raft log --config hocon/node-1.conf --data data         # of a stopped node",
            "raft log --format raftos        # the .log, .storage and .state_machine of each node in --nodes")
    {
        _offline.AddTo(this, GroupOption);
        Add(_from);
        Add(_count);
        _format.CompletionSources.Add("text", "raftos");
        Add(_format);
        Add(_out);
    }

    protected override bool IsForAnyGroup => true;

    protected override Task<int?> Prepare(ParseResult line, CancellationToken cancel) =>
        _offline.AreGiven(line) ? Task.FromResult<int?>(null) : base.Prepare(line, cancel);

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        if (line.GetValue(_from) < 1 || line.GetValue(_count) < 1)
            throw new UsageException("--from and --count must be at least 1");
        return line.GetValue(_format) switch
        {
            "raftos" when IsEmbedded || line.GetValue(GroupOption) is not null =>
                throw new UsageException("--format raftos is for the key-value store"),
            "raftos" => _offline.AreGiven(line) ? await StoppedAsFiles(line) : await RunningAsFiles(line, cancel),
            "text" => _offline.AreGiven(line) ? await Stopped(line) : await Running(line, cancel),
            var format => throw new UsageException($"--format {format}: must be text or raftos"),
        };
    }

    private async Task<int> RunningAsFiles(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var (nodes, last) = (await cluster.GetStatus(cancel), (HttpAnswer?)null);
        List<string> leftOut = [];
        foreach (var node in nodes)
        {
            RaftosFiles? files = null;
            if (node.Status is not null)
                (files, last) = await RaftosExport.Read(cluster, node.Address, cancel);
            if (files is null)
                leftOut.Add($"{node.Address.Authority} is left out: {node.Error ?? last!.Problem.Detail}");
            else
                Write(line, files);
        }
        if (leftOut.Count < nodes.Count)
        {
            leftOut.ForEach(reason => WriteError(line, reason));
            return ExitCode.Done;
        }
        if (last is not null)
            return Fail(line, last);
        WriteError(line, "no node responds");
        return ExitCode.Unavailable;
    }

    private async Task<int> StoppedAsFiles(ParseResult line)
    {
        await using var offline = OfflineSystem.Open(_offline.Plan(line));
        var (files, report) = await RaftosExport.Read(offline);
        Write(line, files);
        if (Damage(report) is not { } damage)
            return ExitCode.Done;
        WriteError(line, Terminal.Alarm(line.InvocationConfiguration.Error, damage));
        return ExitCode.NotFound;
    }

    private void Write(ParseResult line, RaftosFiles files)
    {
        var folder = line.GetValue(_out)!;
        files.WriteTo(folder);
        foreach (var name in files.NamesIn(folder))
            line.InvocationConfiguration.Output.WriteLine(name);
    }

    private async Task<int> Running(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var (from, count) = (line.GetValue(_from), line.GetValue(_count));
        var answer = from is null && count is { } last
            ? await ReadLast(cluster, last, cancel)
            : await cluster.Get($"/v1/log?from={from ?? 1}&count={count ?? 100}", cancel);
        if (!answer.Ok)
            return Fail(line, answer);
        if (WantsJson(line))
        {
            WriteJson(line, answer);
            return ExitCode.Done;
        }

        var page = answer.Read(ApiJson.Bodies.LogBody);
        foreach (var entry in page.Entries)
            line.InvocationConfiguration.Output.WriteLine(EntryText.Of(entry));
        if (page.Entries.Count > 0 && page.Entries[^1].Index < page.LastIndex)
            WriteError(line, $"the log ends at {page.LastIndex}: --from {page.Entries[^1].Index + 1} shows more");
        return ExitCode.Done;
    }

    private static async Task<HttpAnswer> ReadLast(ClusterClient cluster, int count, CancellationToken cancel)
    {
        var first = await cluster.Get("/v1/log?count=1", cancel);
        if (first is not { Ok: true, From: { } node })
            return first;
        var from = Math.Max(1, first.Read(ApiJson.Bodies.LogBody).LastIndex - count + 1);
        return await cluster.Ask(node.Address, HttpMethod.Get, $"/v1/log?from={from}&count={count}", cancel);
    }

    private async Task<int> Stopped(ParseResult line)
    {
        var output = line.InvocationConfiguration.Output;
        await using var offline = OfflineSystem.Open(_offline.Plan(line));
        // The last entries are known only at the end of the journal.
        var from = line.GetValue(_from) ?? (line.GetValue(_count) is { } last
            ? (await offline.Read(_ => { })).Ledger.Log.LastIndex - last + 1
            : 1);
        var records = 0L;
        var report = await offline.Read(record =>
        {
            records++;
            var body = Wanted(JournalRecordBody.Of(record, CommandOf), from, line.GetValue(_count));
            if (WantsJson(line))
                output.WriteLine(JsonSerializer.Serialize(body, ApiJson.Bodies.JournalRecordBody));
            else
                EntryText.Write(output, body);
        });

        if (offline.Plan.Store is null)
            WriteError(line, "without the application's code, this checks neither that it can read the commands and "
                + "the state, nor a state that has files of its own");
        var (name, log) = (offline.Plan.Name, report.Ledger.Log);
        var sum = new JournalBody(
            name, report.Ledger.Term, report.Ledger.VotedFor?.Value, log.BaseIndex + 1, log.LastIndex, records,
            Damage(report))
        {
            History = Actors.Consensus.HistoryIdentity.TextOf(report.Ledger),
            DivergedAt = report is { Damage: null, Ledger.Bootstrap: not null }
                && JournalLossDetector.OutvotedAt(offline.Node.LoadMark(), report.Ledger) is > 0 and var at ? at : null,
        };
        if (!WantsJson(line) && sum.History is not null)
            output.WriteLine($"history {sum.History}");
        else if (!WantsJson(line) && report.Ledger.Bootstrap is { StartIndex: > 0 and var restored })
            output.WriteLine($"history not named yet: restored from a backup up to {restored}");
        if (report is { Damage: null, Ledger.Bootstrap: not null } or { HasForeignEvents: true }
            && EventOrigin.LossOf(offline.Node.LoadMark(), report.Ledger) is { } lost)
            WriteError(line, lost);
        // No entry shows this term, and the node's own one would rank the log too high.
        if (log.LastIndex > 0 && log.LastIndex == log.BaseIndex && log.LastTerm != sum.Term)
            WriteError(line, $"the last entry is in the snapshot, and has term {log.LastTerm}. Compare logs by that");
        if (sum.DivergedAt is not null)
            WriteError(line, $"the state of {name} differs from the majority at index {sum.DivergedAt}");
        if (WantsJson(line))
            output.WriteLine(JsonSerializer.Serialize(sum, ApiJson.Bodies.JournalBody));
        else
            output.WriteLine($"{name}: term {sum.Term}, "
                + $"{(sum.VotedFor is { } voted ? $"vote for {voted}" : "no vote")}, log {sum.FirstIndex} to "
                + $"{sum.LastIndex}; {records} records, "
                + (sum.Damage is null ? "all checksums are correct" : "damaged"));
        if (sum.Damage is null)
            return ExitCode.Done;
        WriteError(line, Terminal.Alarm(line.InvocationConfiguration.Error, sum.Damage));
        return ExitCode.NotFound;

        CommandBody CommandOf(ReadOnlyMemory<byte> command) => offline.Plan.Store is null
            ? CommandText.BodyOf(CommandText.Of(command, offline.Plan.Group))
            : CommandBody.Of(command);
    }

    /// <summary>What is wrong with a journal and where, or null.</summary>
    /// <exception cref="UsageException">The disk has kept it from being read.</exception>
    public static string? Damage(JournalReport report) => report switch
    {
        { Damage: null } or { HasForeignEvents: true } or { IsRefusal: true } => report.Damage,
        { IsFaultOfDisk: true } => throw new UsageException("the data may be sound, but its disk is full or fails: "
            + $"{report.Damage} Free some space, or copy the data folder to another disk"),
        _ => $"the data is damaged: {report.Damage} (the last readable event is {report.LastSequenceNr}). "
            + "A start of the node can repair a damaged or lost snapshot, so try that before you give up this data",
    };

    private static JournalRecordBody Wanted(JournalRecordBody body, long from, int? most)
    {
        var end = most is { } count ? from + count : long.MaxValue;
        return body.Entries is { } entries
            ? body with { Entries = [.. entries.Where(entry => entry.Index >= from && entry.Index < end)] }
            : body;
    }
}
