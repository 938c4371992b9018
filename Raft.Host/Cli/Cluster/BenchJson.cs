using System.Text.Json.Nodes;
using Raft.Host.Bench;

namespace Raft.Host.Cli;

/// <summary>The output of <c>raft bench --json</c>. Times are in microseconds.</summary>
internal static class BenchJson
{
    /// <param name="reports">One for each target.</param>
    /// <param name="breakdown">That of the first target, or null.</param>
    public static string Of(IReadOnlyList<BenchReport> reports, Breakdown? breakdown)
    {
        var all = new JsonArray([.. reports.Select(Of)]);
        if (breakdown is not null)
            all[0]!["breakdown"] = Of(breakdown);
        return all.ToJsonString();
    }

    private static JsonObject Of(BenchReport report) => new()
    {
        ["target"] = report.Target,
        ["seconds"] = report.Seconds,
        ["perSecond"] = report.PerSecond,
        ["writes"] = Of(report.Writes),
        ["reads"] = Of(report.Reads),
        ["errors"] = new JsonObject(
            report.Errors.Select(error => KeyValuePair.Create(error.Key, (JsonNode?)error.Value))),
    };

    private static JsonObject Of(LatencyHistogram times) => new()
    {
        ["count"] = times.Count,
        ["p50"] = times.Percentile(50).TotalMicroseconds,
        ["p90"] = times.Percentile(90).TotalMicroseconds,
        ["p99"] = times.Percentile(99).TotalMicroseconds,
        ["p999"] = times.Percentile(99.9).TotalMicroseconds,
        ["max"] = times.Max.TotalMicroseconds,
    };

    private static JsonObject Of(Breakdown breakdown) => new()
    {
        ["commit"] = breakdown.Commit.TotalMicroseconds,
        ["journal"] = breakdown.Journal.TotalMicroseconds,
        ["acknowledgement"] = breakdown.Acknowledgement.TotalMicroseconds,
        ["batchEntries"] = breakdown.BatchEntries,
        ["fsync"] = Of(breakdown.Fsync),
        ["nodes"] = new JsonArray([.. breakdown.Nodes.Select(Of)]),
    };

    private static JsonObject Of(NodeWork node) => new()
    {
        ["node"] = node.Node,
        ["isLeader"] = node.IsLeader,
        ["cpu"] = node.Cpu.TotalMicroseconds,
        ["allocatedBytes"] = node.AllocatedBytes,
        ["collections"] = new JsonArray([.. node.Collections.Select(count => (JsonNode)count)]),
        ["pauses"] = node.Pauses.TotalMicroseconds,
    };
}
