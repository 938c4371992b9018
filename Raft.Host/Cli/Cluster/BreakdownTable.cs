using System.Globalization;
using Raft.Host.Bench;
using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Host.Cli;

/// <summary>Shows a <see cref="Breakdown"/>.</summary>
internal static class BreakdownTable
{
    public static void Show(BenchReport report, Breakdown breakdown)
    {
        var times = Table("where the time of a write goes", "mean ms");
        times.AddRow("client: from sending to the response", Milliseconds(report.Writes.Mean));
        times.AddRow("leader: from taking the command to its response", Milliseconds(breakdown.Commit));
        times.AddRow(
            Invariant($"- its journal, for a batch of {breakdown.BatchEntries:0.0} entries"),
            Milliseconds(breakdown.Journal));
        times.AddRow("- at the same time: a follower's journal, and the network both ways",
            Milliseconds(breakdown.Acknowledgement));
        times.AddRow("an fsync of 4 KiB in this folder", Milliseconds(breakdown.Fsync.Mean));
        times.AddRow("- 99 of 100 took at most", Milliseconds(breakdown.Fsync.Percentile(99)));
        Terminal.Out.Write(times);

        var work = Table("what a request costs", "CPU µs", "bytes allocated", "gen0/1/2 collections", "pauses ms");
        var requests = Math.Max(1, report.Writes.Count + report.Reads.Count);
        foreach (var node in breakdown.Nodes)
        {
            work.AddRow(
                Markup.Escape(node.Node + (node.IsLeader ? " (leader)" : "")),
                Invariant($"{node.Cpu.TotalMicroseconds / requests:0.0}"),
                Invariant($"{node.AllocatedBytes / requests:#,0}"),
                string.Join('/', node.Collections.Select(count => Invariant($"{count:0}"))),
                Invariant($"{node.Pauses.TotalMilliseconds:0}"));
        }

        Terminal.Out.Write(work);
    }

    private static Table Table(string first, params string[] numbers)
    {
        var table = new Table().Border(TableBorder.None).AddColumn(first);
        foreach (var heading in numbers)
            table.AddColumn(new TableColumn(heading) { Alignment = Justify.Right, NoWrap = true });
        return table;
    }

    private static string Milliseconds(TimeSpan time) => Invariant($"{time.TotalMilliseconds:0.00}");

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
