using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Host.Cli;

/// <summary><c>raft status</c>: the status of every node.</summary>
internal sealed class StatusVerb : ClientVerb
{
    private const int WideEnough = 110;

    private readonly Option<string?> _shardOf = new("--shard-of")
    {
        Description = "For a set of shards: print only the shard that owns this key, its leader and its hosts",
        HelpName = "KEY",
    };

    public StatusVerb()
        : base(
            "status",
            "Show every member: role, term, leader, position in the log, version. Then list the problems, each with "
                + "its cure. The nodes of --nodes name the other members. Exit code 1 without a leader.",
            "raft status",
            "raft status --json",
            "raft status --nodes https://shop/raft --group bank   # a group of an application, or its shards",
            "raft status --nodes https://shop/raft --group bank --shard-of ana   # the shard of a key",
            "until raft status; do sleep 1; done   # wait for a leader") => Add(_shardOf);

    protected override bool IsForAnyGroup => true;

    protected override bool IsForSets => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        if (Set is { } set)
            return await ShowSet(line, set, cluster, cancel);
        if (line.GetValue(_shardOf) is not null)
            throw new Configuration.UsageException("--shard-of is for a set of shards: name one with --group");
        var view = await cluster.GetProblems(cancel);
        if (WantsJson(line))
            line.InvocationConfiguration.Output.WriteLine(Json(view.Nodes, view.Problems));
        else if (IsTerminal(line))
            Terminal.Out.Write(TableOf(view));
        else
            PrintLines(line.InvocationConfiguration.Output, view);

        if (view.Nodes.Any(node => node.Status is not null))
        {
            WriteHints(line, view.Nodes.Select(node => node.Status?.Hint).Concat(view.Hints));
            if (view.Autopilot is { } autopilot)
                WriteError(line, $"autopilot: {autopilot}");
            if (IsEmbedded && await ActivateVerb.Summary(cluster, view, cancel) is { } versions)
                WriteError(line, $"state machine: {versions}");
            foreach (var text in ProblemLines.Of(view, NodesForCommands(line, view), GivenAccess(line)))
                WriteError(line, TerminalText.Escape(text));
            if (view.WhyNoLeader() is not { } why)
                return ExitCode.Done;
            WriteError(line, why);
            return ExitCode.NotFound;
        }

        foreach (var text in ProblemLines.Of(view, NodesForCommands(line, view), GivenAccess(line)))
            WriteError(line, TerminalText.Escape(text));
        return FailWithoutStatus(line, view.Nodes);
    }

    private async Task<int> ShowSet(ParseResult line, EmbeddedSet set, ClusterClient cluster, CancellationToken cancel)
    {
        var (status, refusal) = await set.Status(cluster, new ShardProgress(line, "asked", set.Count).Report, cancel);
        if (status is null)
            return Fail(line, refusal!);
        if (line.GetValue(_shardOf) is { } key)
            return ShowShard(line, status.Items[Actors.Client.ShardedClient.ShardOf(key, set.Count)]);
        if (WantsJson(line))
            line.InvocationConfiguration.Output.WriteLine(
                JsonSerializer.Serialize(status, SetJson.Bodies.SetStatusBody));
        else
            SetLines.PrintWithSizes(line, status);
        if (status.Placement is { } placement)
            WriteError(line, $"placement: {placement.Summary}");
        WriteHints(line, status.Items.Select(shard => shard.Hint));
        if (await VersionsOf(line, set, cluster, status, cancel) is { } versions)
            WriteError(line, $"state machine: {versions}");
        foreach (var text in SetLines.Problems(status, GivenNodes(line), GivenAccess(line)))
            WriteError(line, TerminalText.Escape(text));
        return SetLines.CodeOf(status);
    }

    /// <summary>The first shard answers for all, but only while each has a leader.</summary>
    private async Task<string?> VersionsOf(
        ParseResult line, EmbeddedSet set, ClusterClient hosts, SetStatusBody status, CancellationToken cancel)
    {
        if (status.Items.Any(shard => shard.Leader is null)
            || await EmbeddedGroup.Find(hosts, set.Roots, set.Shards.First().Group, cancel) is not ({ } first, null))
            return null;
        using var shard = Cluster(line, first);
        return ActivateVerb.SummaryIn(await shard.Get("/v1/version?shards=all", cancel));
    }

    private int ShowShard(ParseResult line, ShardBody shard)
    {
        line.InvocationConfiguration.Output.WriteLine(WantsJson(line)
            ? JsonSerializer.Serialize(shard, SetJson.Bodies.ShardBody)
            : $"{shard.Name}\t{shard.Leader ?? "-"}\t{string.Join(',', shard.Members.Select(member => member.Node))}");
        return shard.Leader is null ? ExitCode.NotFound : ExitCode.Done;
    }

    private static void WriteHints(ParseResult line, IEnumerable<string?> hints)
    {
        foreach (var hint in hints.OfType<string>().SelectMany(lines => lines.Split('\n')).Distinct())
            WriteError(line, $"hint: {hint}");
    }

    /// <summary>The nodes that the user has asked may be those that cannot serve, so this adds some that can.</summary>
    private string? NodesForCommands(ParseResult line, ClusterView view)
    {
        var able = view.Leader is { } leader ? [leader] : view.Nodes.Where(node => node.Status?.LastIndex > 0);
        var missing = able.Select(node => node.Address).Except(Nodes(line)).ToList();
        return IsEmbedded || missing.Count == 0
            ? GivenNodes(line)
            : string.Join(',', missing.Concat(Nodes(line)).Select(node => node.AbsoluteUri.TrimEnd('/')));
    }

    internal static string Json(IReadOnlyList<NodeView> nodes, IReadOnlyList<GroupProblemBody>? problems = null)
    {
        var each = nodes.Select(node => new NodeBody($"{node.Address}", node.Status, node.Error) { Node = node.Name });
        return JsonSerializer.Serialize(new NodesBody([.. each]) { Problems = problems }, ApiJson.Bodies.NodesBody);
    }

    private static Table TableOf(ClusterView view)
    {
        // A narrow window has room for whole addresses only without lines.
        var isWide = Terminal.Out.Profile.Width >= WideEnough;
        var table = new Table().Border(isWide ? TableBorder.Rounded : TableBorder.None)
            .AddColumns("node", "address", "role", "term", "leader", "commit", "applied", "last", "version");
        foreach (var column in new[] { 3, 5, 6, 7 })
            table.Columns[column].RightAligned();
        foreach (var column in table.Columns)
        {
            column.NoWrap = true;
            column.Padding = isWide ? column.Padding : new Padding(0, 0, 1, 0);
        }

        foreach (var row in Rows(view))
        {
            var cells = row.Select(Markup.Escape).ToArray();
            cells[2] = $"[{Colour(row[2])}]{cells[2]}[/]";
            table.AddRow(cells);
        }
        return table;
    }

    private static void PrintLines(TextWriter output, ClusterView view)
    {
        foreach (var row in Rows(view))
            output.WriteLine(string.Join('\t', row));
    }

    // If the HTTP address of a member is unknown, the row shows what the other nodes know about it.
    private static IEnumerable<string[]> Rows(ClusterView view) => view.Nodes.Select(Cells).Concat(
        view.OtherMembers.Select(peer => new[]
        {
            peer.Node, $"{peer.Address} (peers)", view.RoleOf(peer),
            "-", "-", "-", "-", $"{peer.MatchIndex?.ToString(CultureInfo.InvariantCulture) ?? "-"}", "-",
        }));

    private static string[] Cells(NodeView node) => node.Status is { } status
        ? [
            status.Node, node.Address.Authority, status.Role, $"{status.Term}", status.Leader ?? "none",
            $"{status.CommitIndex}", $"{status.AppliedIndex}", $"{status.LastIndex}", status.Version ?? "-",
        ]
        : [
            node.Name ?? "-", node.IsRelayed ? "-" : node.Address.Authority, node.Error ?? "",
            "-", "-", "-", "-", "-", "-",
        ];

    internal static string Colour(string? role) => role switch
    {
        "leader" => "green",
        "candidate" => "yellow",
        "follower" => "blue",
        _ => "red",
    };
}
