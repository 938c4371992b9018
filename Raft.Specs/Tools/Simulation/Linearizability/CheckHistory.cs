using System.Globalization;
using Raft.Host.Configuration;
using Raft.Specs.Tools.Verbs;
using Raft.Testing.Linearizability;

namespace Raft.Specs.Tools.Simulation.Linearizability;

/// <summary><c>check-history FILE [--html OUT]</c>: checks whether a recorded history is linearizable.</summary>
internal static class CheckHistory
{
    /// <summary>
    /// Exit codes: 0 linearizable, 1 not linearizable, 2 wrong arguments or file, 3 no result within the budget.
    /// </summary>
    public static ToolVerb Create()
    {
        var verb = ToolVerb.Listed("check-history", "raft check-history chaos.jsonl --html chaos.html");
        var file = verb.Word<string>("FILE", "The history, in JSON lines");
        var html = verb.Text("--html", "OUT", "Draw the place where it is not linearizable");
        return verb.Runs(line => Run(file(line), html(line), line.InvocationConfiguration.Output));
    }

    private static int Run(string file, string? html, TextWriter output)
    {
        try
        {
            using var lines = File.OpenText(file);
            return Report(HistoryFile.Read(lines), html, output);
        }
        catch (Exception wrong) when (wrong is IOException or UnauthorizedAccessException or HistoryFormatException)
        {
            throw new UsageException($"check-history: {file}: {wrong.Message}");
        }
    }

    private static int Report(List<Operation<KeyValueOperation>> history, string? html, TextWriter output)
    {
        var report = Checker.Check(KeyValueModel.Model, history);
        var clients = history.Select(o => o.Client).Distinct(StringComparer.Ordinal).Count();
        var open = history.Count(o => o.ReturnNs is null);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{history.Count:N0} operations ({open:N0} of unknown outcome), {clients:N0} clients, "
            + $"{report.Partitions.Count:N0} keys: checked in {report.Elapsed.TotalSeconds:F1} s"));
        foreach (var partition in report.Partitions.Where(p => p.Verdict != Verdict.Ok))
            output.WriteLine(Describe(partition));
        output.WriteLine(report.Verdict switch
        {
            Verdict.Ok => "linearizable",
            Verdict.Illegal => "NOT linearizable",
            _ => "not known: the budget was used up",
        });
        if (html is not null && report.Partitions.FirstOrDefault(p => p.Verdict == Verdict.Illegal) is { } first)
        {
            File.WriteAllText(html, HistoryPage.Draw(KeyValueModel.Model, first));
            output.WriteLine($"drawn: {html}");
        }

        return report.Verdict switch { Verdict.Ok => 0, Verdict.Illegal => 1, _ => 3 };
    }

    private static string Describe(PartitionReport<KeyState, KeyValueOperation> partition)
    {
        if (partition.Broken is not { } broken)
            return $"key {partition.Partition}: not known after {partition.Steps} steps";
        var operation = partition.Operations[broken];
        var state = partition.Order.Count > 0 ? partition.Order[^1].After : KeyValueModel.Model.Init;
        return $"key {partition.Partition}: no order explains {operation.Client}'s "
            + KeyValueModel.Model.Describe(operation.What)
            + $" (called at {operation.CallNs} ns, answered at {operation.ReturnNs} ns);"
            + $" one order of all before it leaves {KeyValueModel.Model.DescribeState(state)}";
    }
}
