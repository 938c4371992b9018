using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Security;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft correct FILE</c>: changes rows of an application's tables without a release.</summary>
internal sealed class CorrectVerb : ClientVerb
{
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(2);

    private readonly Argument<string> _file = new("FILE")
    {
        Description = "The corrections, one JSON object on each line; - for standard input",
    };

    private readonly Option<string> _reason = new("--reason")
    {
        Description = "Why the rows are corrected. It is logged with your name. A dry run needs none",
        HelpName = "TEXT",
    };

    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Show each value that would change, and change nothing",
    };

    private readonly Stopwatch _sinceProgress = new();

    public CorrectVerb()
        : base(
            "correct",
            "Change rows of an application's tables by a file. Each line is atomic, and applies only if its rows still "
                + "have the expected values. A second run changes nothing.",
            "raft correct fix.jsonl --nodes https://shop/raft --group orders --dry-run",
            "raft correct fix.jsonl --nodes https://shop/raft --group orders --reason ticket-4711")
    {
        Add(_file);
        Add(_reason);
        Add(_dryRun);
    }

    protected override bool IsForAnyGroup => true;

    protected override bool IsForSets => true;

    protected override string DefaultTimeout => "30s";

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (path, isDry) = (line.GetValue(_file)!, line.GetValue(_dryRun));
        var reason = line.GetValue(_reason)
            ?? (isDry ? "dry run" : throw new UsageException("--reason is missing: say why the rows are corrected"));
        if (CorrectionRequest.ProblemOf(reason) is { } problem)
            throw new UsageException($"--reason: {problem}");
        if (EmbeddedName is not { } name)
            throw new UsageException("--group is missing: this command is for the tables of an application");
        _sinceProgress.Restart();
        await using var copy = Scratch();
        var file = Read(line, path, copy);
        using var cluster = Cluster(line);
        var client = new CorrectionClient(cluster, Nodes(line), TimeoutOf(line));
        var run = new CorrectionRun(file, reason, isDry, async (shard, request) =>
            AnswerIn(await client.Send(Set is null ? name : $"{name}-{shard}", request, cancel), request));
        try
        {
            if (await run.Check(done => Progress(line, $"checked {done} of {file.Count} lines")) is { } invalid)
                throw Refusal(path, $"line {invalid.Line}: {invalid.Detail}");
        }
        catch (NoAnswerException failed)
        {
            return Fail(line, failed.WithoutChanges);
        }

        return await Correct(line, file, run, isDry);
    }

    private static CorrectionAnswer AnswerIn(HttpAnswer answer, CorrectionRequest request) => answer switch
    {
        { Ok: true } => answer.Read(CorrectionAnswers.Default.CorrectionAnswer),

        // The line is too large for a command.
        { Status: HttpStatusCode.Conflict, IsForeign: false } => new(CorrectionOutcome.Invalid, answer.Problem.Detail),

        // A process of version 0.8.0 applies only one line at a time.
        { Status: HttpStatusCode.BadRequest } when request is { Mode: CorrectionMode.Apply, Lines.Count: > 1 } =>
            new(CorrectionOutcome.Invalid),
        _ => throw new NoAnswerException(answer),
    };

    private static UsageException Refusal(string path, string problem) =>
        new(TerminalText.Plain($"{path}: {problem.TrimEnd('.')}. Nothing was changed"));

    private static FileStream Scratch()
    {
        try
        {
            return OwnFile.Nameless(Path.GetTempPath());
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"the file needs a copy in TMPDIR: {broken.Message}");
        }
    }

    private static string Summary(Dictionary<CorrectionOutcome, int> counts, bool isDry) => string.Join(
        ", ",
        counts.OrderBy(count => count.Key).Select(count => $"{count.Value} " + count.Key switch
        {
            CorrectionOutcome.Applied => isDry ? "would be applied" : "applied",
            CorrectionOutcome.AppliedEarlier => "applied earlier",
            CorrectionOutcome.NoChange => "without a changed value",
            CorrectionOutcome.NotNeeded => "with the wanted values already",
            CorrectionOutcome.Conflict => "in conflict",
            CorrectionOutcome.Skipped => "skipped",
            _ => "invalid",
        }));

    private CorrectionFile Read(ParseResult line, string path, Stream copy)
    {
        try
        {
            using var file = path == "-" ? Console.OpenStandardInput() : File.OpenRead(path);
            var shards = Set is { Count: var count }
                ? new CorrectedShards(count, key => ShardedClient.ShardOf(key, count) + 1)
                : null;
            return CorrectionFile.Read(file, copy, shards, done => Progress(line, $"read {done} lines"));
        }
        catch (Exception wrong)
            when (wrong is FormatException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Refusal(path, Directory.Exists(path) ? "it is a folder" : wrong.Message);
        }
    }

    private async Task<int> Correct(ParseResult line, CorrectionFile file, CorrectionRun run, bool isDry)
    {
        var counts = new Dictionary<CorrectionOutcome, int> { [CorrectionOutcome.Applied] = 0 };
        var (code, done, stoppedAt) = (ExitCode.Done, 0, default(int?));
        try
        {
            await foreach (var (next, answer) in run.Answers())
            {
                counts[answer.Outcome] = counts.GetValueOrDefault(answer.Outcome) + 1;
                Print(line, next, answer, isDry);
                Progress(line, $"{++done} of {file.Count} lines are done");
                if (answer.Outcome >= CorrectionOutcome.Conflict)
                    code = ExitCode.NotFound;
                if (answer.Outcome != CorrectionOutcome.Invalid)
                    continue;
                stoppedAt = next.Number;
                break;
            }
        }
        catch (NoAnswerException failed)
        {
            (code, stoppedAt) = (Fail(line, isDry ? failed.WithoutChanges : failed.Answer), run.NextNumber);

            // The other codes would promise that nothing has changed.
            if (code != ExitCode.Unknown && !isDry && done > 0)
                code = ExitCode.NotFound;
        }

        if (stoppedAt is not null)
            WriteError(line, $"stopped at line {stoppedAt}. Run it again to go on: no line is applied twice");
        if (!WantsJson(line))
            line.InvocationConfiguration.Output.WriteLine(
                $"{file.Count} {(file.Count == 1 ? "line" : "lines")}: {Summary(counts, isDry)}");
        return code;
    }

    private void Print(ParseResult line, CorrectionLine done, CorrectionAnswer answer, bool isDry)
    {
        var output = line.InvocationConfiguration.Output;
        var texts = isDry && answer.Outcome == CorrectionOutcome.Applied
            ? done.Correction.Rows.SelectMany(CorrectionJson.ChangesOf)
            : answer.Detail is null ? [] : [answer.Detail];
        if (WantsJson(line))
        {
            answer = answer with { Detail = string.Join('\n', texts) is [_, ..] detail ? detail : null };
            output.WriteLine(JsonSerializer.Serialize(answer, CorrectionAnswers.Default.CorrectionAnswer));
            return;
        }

        var outcome = answer.Outcome >= CorrectionOutcome.Conflict ? " is not applied" : "";
        foreach (var text in texts)
            output.WriteLine(TerminalText.Plain($"line {done.Number}{outcome}: {text}"));
    }

    private void Progress(ParseResult line, string text)
    {
        if (_sinceProgress.Elapsed < ProgressEvery)
            return;
        _sinceProgress.Restart();
        WriteError(line, text);
    }

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1064", Justification = "It never leaves this class")]
    private sealed class NoAnswerException(HttpAnswer answer) : Exception(answer.Problem.Detail)
    {
        public HttpAnswer Answer => answer;

        /// <summary>The same for a request that changes nothing, whose outcome is therefore never unknown.</summary>
        public HttpAnswer WithoutChanges => answer.Problem.Outcome == "unknown"
            ? answer with { Problem = answer.Problem with { Outcome = null } }
            : answer;
    }
}
