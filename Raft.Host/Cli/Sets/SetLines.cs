using System.CommandLine;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Host.Cli;

/// <summary>What <c>raft status</c> and <c>raft top</c> print for a set: a row for each host.</summary>
internal static class SetLines
{
    /// <summary>The first columns are names, and the others numbers.</summary>
    private const int TextColumns = 2;

    private static readonly string[] Headings = ["node", "address", "voter", "learner", "leads", "silent", "lag"];

    /// <summary>As for one group: 1 unless every shard has a leader.</summary>
    public static int CodeOf(SetStatusBody status) =>
        status.Items.All(shard => shard.Leader is not null) ? ExitCode.Done : ExitCode.NotFound;

    /// <summary>The rows of the hosts, with more columns.</summary>
    public static Table TableOf(SetStatusBody status, string[] headings, Func<HostBody, string[]> more)
    {
        var table = new Table().Border(TableBorder.None);
        foreach (var (at, heading) in Headings.Concat(headings).Index())
            table.AddColumn(new TableColumn(heading)
            {
                Alignment = at < TextColumns ? Justify.Left : Justify.Right,
                NoWrap = true,
            });
        foreach (var host in status.Hosts)
            table.AddRow([.. Cells(host).Concat(more(host)).Select(Markup.Escape)]);
        return table;
    }

    /// <summary>Prints these rows as a table on a terminal, and otherwise with tabs.</summary>
    public static void Print(ParseResult line, SetStatusBody status, string[] headings, Func<HostBody, string[]> more)
    {
        var output = line.InvocationConfiguration.Output;
        if (output is TerminalWriter)
        {
            Terminal.Out.Write(TableOf(status, headings, more));
            return;
        }

        foreach (var host in status.Hosts)
            output.WriteLine(string.Join('\t', Cells(host).Concat(more(host))));
    }

    /// <summary>
    /// Prints the rows of <c>raft status</c>. Scripts read the columns of a set without placement, so there only a
    /// terminal gets the sizes.
    /// </summary>
    public static void PrintWithSizes(ParseResult line, SetStatusBody status)
    {
        var isTerminal = line.InvocationConfiguration.Output is TerminalWriter;
        if (status.Placement?.Hosts.ToLookup(host => host.Node) is { } placed)
            Print(line, status, ["size", "zone", "state"], host => placed[host.Node].FirstOrDefault() is { } known
                ? [Size(host), known.Zone.Length > 0 ? known.Zone : "-", known.State]
                : [Size(host), "-", "-"]);
        else
            Print(line, status, isTerminal ? ["size"] : [], host => isTerminal ? [Size(host)] : []);

        string Size(HostBody host) => isTerminal
            ? FormattableString.Invariant($"{host.Bytes / (double)(1 << 20):0.0} MiB")
            : FormattableString.Invariant($"{host.Bytes}");
    }

    /// <summary>The lines of the problems, each with the shards that have it, and then the summary.</summary>
    /// <param name="status">The status.</param>
    /// <param name="nodes">The value of <c>--nodes</c>, which the commands need too; or null.</param>
    /// <param name="access">The options that follow it: see <see cref="AccessOptions.Given"/>.</param>
    public static IEnumerable<string> Problems(SetStatusBody status, string? nodes, string access) => status.Problems
        .SelectMany(one => ProblemLines.Of(
            new GroupProblemBody(
                one.Code, one.Severity, one.Member is null ? one.Shards : $"{one.Member} in {one.Shards}", one.Message,
                one.Remedy, one.Command),
            nodes, access))
        .Append(status.NotReady).OfType<string>().Append(status.Summary);

    private static string[] Cells(HostBody host) =>
    [
        host.Node, host.Address, $"{host.Voter}", $"{host.Learner}", $"{host.Leader}", $"{host.Silent}", $"{host.Lag}",
    ];
}
