using System.CommandLine;
using System.Net;
using Raft.AspNetCore;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft activate VERSION</c>: lets the successor of an application's state machine take over.</summary>
internal sealed class ActivateVerb : ClientVerb
{
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(2);

    private readonly Argument<int> _version = new("VERSION")
    {
        Description = "The version that the new class passes to Succeeds, or that of migrations and drops",
    };

    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Only try it on all data. Nothing switches, and you can still roll back",
    };

    public ActivateVerb()
        : base(
            "activate",
            "Check and switch to the migrations and drops of an application's tables, or let the new class of its "
                + "RaftMachine take over. You cannot roll back afterwards.",
            "raft activate 3 --nodes shop:8101/raft --group billing --dry-run",
            "raft activate 3 --nodes shop:8101/raft --group billing")
    {
        Add(_version);
        Add(_dryRun);
    }

    protected override bool IsForAnyGroup => true;

    protected override bool AsksFirstShard => true;

    protected override string DefaultTimeout => "10m";

    /// <summary>The versions in sentences; null without a leader, and if the machine has had no successor.</summary>
    public static async Task<string?> Summary(ClusterClient cluster, ClusterView view, CancellationToken cancel)
    {
        if (view.Nodes.FirstOrDefault(node => node.Status?.Role == "leader") is not { } leader)
            return null;
        var answer = await cluster.Ask(leader.Address, HttpMethod.Get, "/v1/version?shards=all", cancel);
        // The process has only some shards.
        if (answer.Status == HttpStatusCode.Conflict)
            answer = await cluster.Ask(leader.Address, HttpMethod.Get, "/v1/version", cancel);
        return SummaryIn(answer);
    }

    public static string? SummaryIn(HttpAnswer answer) =>
        answer.Ok && answer.Read(AdminJson.Bodies.VersionBody) is { Newest: > 1 } body ? body.Summary : null;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        if (!IsEmbedded)
            throw new UsageException("--group is missing: only the RaftMachine of an application has versions");
        using var cluster = Cluster(line, GroupSite.LongestTask);
        var (version, isDry) = (line.GetValue(_version), line.GetValue(_dryRun));
        var query = $"dryRun={(isDry ? "true" : "false")}{(Set is null ? "" : "&shards=all")}";
        var path = FormattableString.Invariant($"/v1/version/{version}/activate?{query}");
        var call = cluster.Write(HttpMethod.Post, path, null, null, cancel);
        await ShowProgress(line, call, cancel);
        var answer = await call;
        return Report(line, answer, output => output.WriteLine(
            (isDry ? "The conversion works. " : "") + answer.Read(AdminJson.Bodies.VersionBody).Summary));
    }

    private async Task ShowProgress(ParseResult line, Task call, CancellationToken cancel)
    {
        using var cluster = Cluster(line, GroupSite.LongestTask);
        while (await Task.WhenAny(call, Task.Delay(ProgressEvery, cancel)) != call && !cancel.IsCancellationRequested)
        {
            var asked = cluster.Get(Set is null ? "/v1/version" : "/v1/version?shards=all", cancel);
            if (await Task.WhenAny(call, asked) == asked && await asked is { Ok: true } answer
                && answer.Read(AdminJson.Bodies.VersionBody).Progress is { } progress)
                WriteError(line, TerminalText.Plain(progress));
        }
    }
}
