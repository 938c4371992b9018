using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Raft.Actors.Autopilot;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;
using Raft.Actors.Tls;
using Raft.Host.Course.Controller;
using Raft.Host.Http;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Docs;

/// <summary>Compares the table of metrics with the metrics of the code.</summary>
public sealed partial class MetricsDocSpecs
{
    [Fact]
    public void The_table_in_the_document_has_exactly_the_existing_metrics_with_their_kinds()
    {
        using var text = new MetricsText(NodeMetrics.MeterName, ControllerService.MeterName);
        _ = new NodeMetrics("docs", new NodeId("n1"));
        RuntimeHelpers.RunClassConstructor(typeof(PendingWorkMetrics).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(Actors.GroupHealth).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(AutopilotMetrics).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(ControllerService).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(CertificateExpiry).TypeHandle);
        var measured = Measured().Matches(text.Render()).Select(m => $"{m.Groups[1].Value} {m.Groups[2].Value}")
            .Concat(MetricsApi.Gauges.Select(gauge => $"{gauge.Name} gauge")).Append("raft_build_info gauge");

        var documented = Repository.Files("Raft.Host", ".md")
            .Single(file => file.Path == "Raft.Host/docs/observe.md").Lines
            .Where(line => line.StartsWith("| `raft_", StringComparison.Ordinal))
            .Select(line => line.Split('|'))
            .SelectMany(row => Name().Matches(row[1]).Select(m => $"{m.Groups[1].Value} {row[2].Trim()}"));

        Assert.Equal(measured.Order(StringComparer.Ordinal), documented.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_counters_of_a_node_begin_at_zero_so_that_rates_include_the_first_event()
    {
        _ = new NodeMetrics("counters", new NodeId("n1"));
        const string labels = "group=\"counters\",node=\"n1\"";
        using var text = new MetricsText(NodeMetrics.MeterName);

        var shown = text.Render();

        foreach (var counter in new[] { "elections", "leader_changes", "messages_refused", "messages_dropped" })
            Assert.Contains($"raft_{counter}_total{{{labels}}} 0\n", shown, StringComparison.Ordinal);
        Assert.Contains($"raft_requests_total{{{labels},outcome=\"Committed\"}} 0\n", shown, StringComparison.Ordinal);
    }

    [GeneratedRegex("^# TYPE (\\S+) (\\S+)$", RegexOptions.Multiline)]
    private static partial Regex Measured();

    [GeneratedRegex("`(raft_[a-z_]+)")]
    private static partial Regex Name();
}
