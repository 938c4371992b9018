using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// Keeps the latest report of each host, and decides which hosts are dead. Only silence counts. Akka.Cluster also
/// removes a member that merely restarts, or that was on the wrong side of a short partition.
/// </summary>
internal sealed class HostWatch(PlacementSettings settings)
{
    private readonly Dictionary<NodeId, (HostReport Report, string Address, TimeSpan At)> _reports = [];
    private Dictionary<NodeId, TimeSpan> _silentSince = [];
    private TimeSpan? _lookedAt;

    /// <summary>The hosts of which this one has had no sign for long enough. The others may know better.</summary>
    public IReadOnlyList<NodeId> Overdue { get; private set; } = [];

    /// <summary>Takes a report. Returns false if it is late, or if another process is using that name.</summary>
    public bool Hear(HostReport report, TimeSpan now)
    {
        if (report.Hosts.FirstOrDefault(host => host.Node == report.From) is not { Address: var address })
            return false;
        if (IsLive(report.From, now) && _reports[report.From] is var (last, known, _)
            && (known != address || (last.Life == report.Life && last.Sequence >= report.Sequence)))
            return false;
        if (_reports.Count >= PlacementSettings.MostHosts && !_reports.ContainsKey(report.From))
            return false;
        _reports[report.From] = (report, address, now);
        return true;
    }

    public bool IsLive(NodeId host, TimeSpan now) =>
        _reports.TryGetValue(host, out var last) && now - last.At <= settings.ReportLife;

    /// <summary>The other hosts whose reports arrive.</summary>
    public List<NodeId> Heard(TimeSpan now) => [.. _reports.Keys.Where(host => IsLive(host, now)).Order()];

    /// <summary>Judges all hosts.</summary>
    /// <param name="hosts">The hosts, including this one.</param>
    /// <param name="own">This host's report.</param>
    /// <param name="now">The time, on a monotonic clock.</param>
    public List<HostView> Look(IReadOnlyList<HostEntry> hosts, HostReport own, TimeSpan now)
    {
        foreach (var host in _reports.Keys.Where(host => !IsLive(host, now)).ToList())
            _reports.Remove(host);
        var reports = _reports.ToDictionary(one => one.Key, one => one.Value.Report);
        // If this process has stood still or hears nobody, the fault may be here.
        var hasWatched = reports.Count > 0 && now - _lookedAt <= settings.ReportLife;
        _lookedAt = now;
        reports[own.From] = own;
        var alive = reports.Values.SelectMany(report => report.Heard.Append(report.From)).ToHashSet();
        var zones = hosts.Where(host => alive.Contains(host.Node)).Select(host => host.Zone).Append("").ToHashSet();
        // A whole zone is usually cut off and not lost, and its replicas would fill the other zones. So a host's
        // silence counts only while its zone shows life.
        _silentSince = hosts.Where(host => !alive.Contains(host.Node) && zones.Contains(host.Zone) && !host.IsRefused)
            .ToDictionary(host => host.Node, host => hasWatched ? _silentSince.GetValueOrDefault(host.Node, now) : now);
        Overdue = [.. _silentSince.Where(one => now - one.Value >= settings.DeadServer).Select(one => one.Key).Order()];
        // A host that has just started takes the verdict of the others, so that all make the same plan.
        var dead = reports.Values.Where(one => one != own).SelectMany(one => one.Dead).Concat(Overdue).ToHashSet();
        return
        [
            .. hosts.Select(host => new HostView(host, reports.GetValueOrDefault(host.Node))
            {
                IsDead = dead.Contains(host.Node) && _silentSince.ContainsKey(host.Node),
                IsZoneSilent = !zones.Contains(host.Zone),
            }),
        ];
    }
}
