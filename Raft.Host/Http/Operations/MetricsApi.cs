using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Protocol;
using Raft.AspNetCore;

namespace Raft.Host.Http;

/// <summary>
/// <c>GET /metrics</c>: the meters of the process, the numbers of the status, and some of both under the names that
/// etcd's alerts use. Those have no labels, because the alerts add up series by all labels but the instance.
/// </summary>
internal sealed class MetricsApi(StoreSite site) : IDisposable
{
    /// <summary>The gauges from the status that have a name of this project.</summary>
    public static readonly (string Name, string Help, Func<StatusBody, long?> Value)[] Gauges =
    [
        ("raft_feature_level", "The highest feature level that this node knows", now => now.FeatureLevel),
        ("raft_cluster_feature_level", "The feature level of the log", now => now.ClusterFeatureLevel),
        ("raft_keys", "Keys in the store", now => now.Keys),
        ("raft_leases", "Leases in the store", now => now.Leases),
        ("raft_watchers", "Watches on this node", now => now.Watchers),
        ("raft_state_quota_bytes", "The size of the state from which writes are refused", now => now.QuotaBytes),
    ];

    // The quota limits the state and not the files, so both sizes are that of the state.
    private static readonly (string Name, string Help, Func<StatusBody, long?> Value)[] EtcdGauges =
    [
        ("etcd_server_is_leader", "1 if this node leads", now => now.Leader == now.Node ? 1 : 0),
        ("etcd_server_quota_backend_bytes", "As raft_state_quota_bytes", now => now.QuotaBytes),
        ("etcd_mvcc_db_total_size_in_bytes", "As raft_state_size_bytes", now => now.SizeBytes),
        ("etcd_mvcc_db_total_size_in_use_in_bytes", "As raft_state_size_bytes", now => now.SizeBytes),
        ("etcd_debugging_mvcc_keys_total", "As raft_keys", now => now.Keys),
        ("etcd_debugging_mvcc_watcher_total", "As raft_watchers", now => now.Watchers),
    ];

    private static readonly (string Name, string Instrument, string[]? Outcomes)[] EtcdNames =
    [
        ("etcd_server_leader_changes_seen_total", "raft.leader_changes", null),
        ("etcd_server_proposals_failed_total", "raft.requests",
            [nameof(CommandAnswer.NotCommitted), nameof(CommandAnswer.Unknown), nameof(CommandAnswer.Busy)]),
        ("etcd_network_peer_sent_failures_total", "raft.messages.dropped", null),
        ("etcd_network_peer_round_trip_time_seconds", "raft.replication.duration", null),
        ("etcd_disk_wal_fsync_duration_seconds", "raft.journal.write.duration", null),
        ("etcd_disk_backend_commit_duration_seconds", "raft.apply.duration", null),
    ];

    private readonly MetricsText _meters = new("Raft.", MetricsText.Runtime);

    public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/metrics", Serve);

    public void Dispose() => _meters.Dispose();

    private async Task Serve(HttpContext context)
    {
        var now = await site.Node.Status(context.RequestAborted) is { } status
            ? site.StatusOf(status, withCounts: true)
            : null;
        var text = new StringBuilder(_meters.Render());
        // The usual name outside of .NET. etcdctl check datascale reads it.
        Gauge(text, "process_resident_memory_bytes", "The memory of the process", Environment.WorkingSet);
        Gauge(text, "etcd_server_has_leader", "1 if this node reports a leader", now?.Leader is null ? 0 : 1);
        if (now is not null)
            Add(text, now);
        context.Response.ContentType = "text/plain; version=0.0.4; charset=utf-8";
        await context.Response.WriteAsync(text.ToString(), context.RequestAborted);
    }

    private void Add(StringBuilder text, StatusBody now)
    {
        var node = $"node=\"{now.Node}\"";
        Gauge(text, "raft_build_info", "The version of the program", 1, $"{{{node},version=\"{now.Version}\"}}");
        foreach (var (name, help, value) in Gauges)
            Gauge(text, name, help, value(now), $"{{{node}}}");
        foreach (var (name, help, value) in EtcdGauges)
            Gauge(text, name, help, value(now));
        foreach (var (name, instrument, outcomes) in EtcdNames)
            _meters.WriteAs(text, name, instrument, labels => labels.Contains(node, StringComparison.Ordinal)
                && outcomes?.Any(one => labels.Contains($"outcome=\"{one}\"", StringComparison.Ordinal)) != false);
    }

    private static void Gauge(StringBuilder text, string name, string help, long? value, string labels = "")
    {
        if (value is not null)
            text.Append(
                CultureInfo.InvariantCulture, $"# HELP {name} {help}\n# TYPE {name} gauge\n{name}{labels} {value}\n");
    }
}
