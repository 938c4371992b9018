using System.CommandLine;
using Raft.Actors;
using Raft.AspNetCore;
using Raft.Host.Client;
using Raft.Host.Configuration;

namespace Raft.Host.Cli;

/// <summary><c>raft bootstrap</c>: the order to found the store, or the groups of an application.</summary>
internal sealed class BootstrapVerb : ClientVerb
{
    private readonly Option<string?> _only = new("--only")
    {
        Description = "Bootstrap these groups, sets or shards although others have data, as when a release adds one",
        HelpName = "NAME,…",
    };

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Only check, and show the folders" };
    private readonly Option<bool> _yes = new("--yes") { Description = "With --only: do not ask for confirmation" };

    public BootstrapVerb()
        : base(
            "bootstrap",
            "Create a new cluster from nodes that have no data yet. It asks every member, and refuses if one is "
                + "silent or has data. It covers all groups of an application. Run it once, by hand: a script "
                + "that runs it at each start would hide the loss of the data.",
            "raft bootstrap --dry-run        # shows the data folder of each member",
            "raft bootstrap",
            "raft bootstrap --nodes https://shop/raft --only billing   # a group that a release has added")
    {
        Add(_only);
        Add(_dryRun);
        Add(_yes);
    }

    protected override string DefaultTimeout => "60s";

    /// <summary>The store and an application have the same route, so there is no group to look for.</summary>
    protected override Task<int?> Prepare(ParseResult line, CancellationToken cancel) =>
        line.GetValue(GroupOption) is null
            ? Task.FromResult<int?>(null)
            : throw new UsageException("--group: bootstrap covers all groups. To add one to a cluster, use --only");

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line, BootstrapApi.LongestTimeout);
        var (node, check) = await Check(line, cluster, cancel);
        if (!check.Ok)
            return Fail(line, WithOptions(line, check));
        var plan = check.Read(AdminJson.Bodies.BootstrapResult);
        var groups = string.Join(", ", plan.Groups);
        foreach (var host in plan.Hosts)
        {
            var data = host.Data.Count == 0 ? "no data" : $"data of {FoundingCheck.Some(host.Data)}";
            WriteError(line, $"{host.Node} at {host.Address} has {data} in {string.Join(", ", host.Folders)}");
        }

        if (plan.Warning is { } warning)
            WriteError(line, $"warning: {warning}");
        if (line.GetValue(_dryRun))
            return Report(line, check, output => output.WriteLine($"would found {groups}"));
        if (line.GetValue(_only) is not null && !line.GetValue(_yes))
            Confirm(line, groups);
        var answer = await cluster.Ask(node, HttpMethod.Post, PathOf(line, isDryRun: false), cancel);
        return Report(line, answer, output => output.WriteLine($"founded {groups}"));
    }

    private static void Confirm(ParseResult line, string groups)
    {
        WriteError(line, $"{groups} will begin without data. If there ever was any, restore a backup instead");
        if (OfflineOptions.Ask(line, "Type yes to continue") != "yes")
            throw new UsageException("nothing was founded: type yes, or use --yes");
    }

    /// <summary>Completes the command at the end of a refusal, so that it reaches the same cluster.</summary>
    private HttpAnswer WithOptions(ParseResult line, HttpAnswer refusal)
    {
        if (refusal.Problem.Command is null)
            return refusal;
        var options = (GivenNodes(line) is { } nodes ? $" --nodes {nodes}" : "") + GivenAccess(line);
        return refusal with { Problem = refusal.Problem with { Detail = refusal.Problem.Detail + options } };
    }

    /// <summary>Returns the first process that can take the order, and the result of its dry run.</summary>
    private async Task<(Uri Node, HttpAnswer Answer)> Check(
        ParseResult line, ClusterClient cluster, CancellationToken cancel)
    {
        (Uri Node, HttpAnswer Answer) last = default;
        foreach (var node in Nodes(line))
        {
            last = (node, await cluster.Ask(node, HttpMethod.Post, PathOf(line, isDryRun: true), cancel));
            if (last.Answer.Status != System.Net.HttpStatusCode.ServiceUnavailable)
                break;
        }

        // A dry run changes nothing, even if its response is lost.
        if (last.Answer is { Problem: { Outcome: "unknown" } lost })
            last.Answer = last.Answer with { Problem = lost with { Outcome = "notCommitted" } };
        return last;
    }

    private string PathOf(ParseResult line, bool isDryRun) =>
        $"{BootstrapApi.Route}?dryRun={(isDryRun ? "true" : "false")}"
        + (line.GetValue(_only) is { } only ? $"&only={Uri.EscapeDataString(only)}" : "");
}
