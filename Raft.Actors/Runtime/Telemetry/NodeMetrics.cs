using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Metrics;

/// <summary>
/// The metrics of a node, with the meter <see cref="MeterName"/>, for OpenTelemetry, <c>dotnet-counters</c> or the
/// host's <c>/metrics</c>. All instruments have the tags <c>group</c> and <c>node</c>, except those for the memory of
/// the whole process. Without a listener they cost almost no time.
/// </summary>
internal sealed class NodeMetrics
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Raft.Actors";

    internal static readonly Meter Meter = new(MeterName);

    private static readonly ConcurrentDictionary<NodeMetrics, bool> Active = new();

    private static readonly Counter<long> Elections =
        Meter.CreateCounter<long>("raft.elections", "{election}", "Elections that this node started");

    private static readonly Counter<long> LeaderChanges =
        Meter.CreateCounter<long>(
            "raft.leader_changes", "{change}", "Leader changes that this node noticed");

    private static readonly Counter<long> Requests =
        Meter.CreateCounter<long>("raft.requests", "{request}", "Requests of clients, by outcome");

    private static readonly Counter<long> MessagesSent =
        Meter.CreateCounter<long>("raft.messages.sent", "{message}", "Messages sent to peers, by type");

    private static readonly Counter<long> MessagesRefused =
        Meter.CreateCounter<long>("raft.messages.refused", "{message}", "Messages from peers that were rejected");

    private static readonly Counter<long> MessagesDropped =
        Meter.CreateCounter<long>("raft.messages.dropped", "{message}",
            "Messages to peers that were not delivered, because the peer is down or too slow");

    private static readonly Histogram<double> Replications =
        Durations("raft.replication.duration", "On the leader, the time from sending entries to their acknowledgement");

    private static readonly Histogram<double> JournalWrites =
        Durations("raft.journal.write.duration", "The time of a write to the journal");

    private static readonly Histogram<double> Applications =
        Durations("raft.apply.duration", "The time of the state machine for the entries that are committed together");

    private static readonly Histogram<long> BatchEntries =
        Counts("raft.batch.entries", "{entry}", "Entries in one journal event");

    private static readonly Histogram<double> Commits =
        Durations("raft.commit.duration", "On the leader, the time from a command to its response");

    private static readonly Histogram<long> SnapshotBytes =
        Counts("raft.snapshot.size", "By", "Sizes of snapshots that were saved");

    private static readonly Histogram<double> HandlerUsage = Meter.CreateHistogram<double>(
        "raft.handler.usage", "1", "The share of its limits that a handler of tables has used, by handler", tags: null,
        new() { HistogramBucketBoundaries = HistogramBuckets.Shares });

    private readonly KeyValuePair<string, object?> _group;
    private readonly KeyValuePair<string, object?> _node;
    private readonly long[] _now = new long[Gauges.Length];
    private MemoryPlan? _plan;

    /// <summary>The gauges' names, units and descriptions.</summary>
    private static readonly (string Name, string Unit, string Description)[] Gauges =
    [
        ("raft.role", "{role}", "0 follower, 1 candidate, 2 leader"),
        ("raft.term", "{term}", "The current term"),
        ("raft.commit_index", "{entry}", "The highest index known to be committed"),
        ("raft.applied_index", "{entry}", "The highest index applied"),
        ("raft.last_index", "{entry}", "The last index of the log"),
        ("raft.snapshot_index", "{entry}", "The last index that a durable snapshot covers"),
        ("raft.requests.waiting", "{request}", "Requests of clients in progress"),
        ("raft.requests.parked", "{request}", "Requests of clients that wait for a leader"),
        ("raft.commit_lag", "{entry}", "Entries in this node's log after its commit index"),
        ("raft.apply_lag", "{entry}", "Committed entries that this node has not applied yet"),
        ("raft.proposals.waiting", "{proposal}", "On the leader, commands that wait for the next batch"),
        ("raft.state.size", "By", "Size of the state, as the state machine reports it"),
        ("raft.state.full", "{alarm}", "1 while raft.max-state-size or raft.memory makes the leader refuse writes"),
        ("raft.state.diverged", "{alarm}", "1 while members differ, 2 if this node is one of those that differ"),
        ("raft.history.conflicts", "{node}", "Nodes that this node ignores because they belong to another history"),
    ];

    static NodeMetrics()
    {
        for (var i = 0; i < Gauges.Length; i++)
        {
            var at = i;
            var (name, unit, description) = Gauges[i];
            Meter.CreateObservableGauge(name, () => Active.Keys.Select(node => node.Measure(at)), unit, description);
        }

        Meter.CreateObservableGauge(
            "raft.memory.used", () => MeasureShares((plan, share) => plan.Used(share)), "By",
            "Memory that the groups of this process hold, by share");
        Meter.CreateObservableGauge(
            "raft.memory.limit", () => MeasureShares((plan, share) => plan.LimitOf(share)), "By",
            "The shares of raft.memory");
    }

    /// <summary>Creates the metrics of a node.</summary>
    internal NodeMetrics(string group, NodeId node)
    {
        _group = new("group", group);
        _node = new("node", node.Value);
        Active[this] = true;
    }

    /// <summary>Updates the gauges with the state of a node, in the order of <see cref="Gauges"/>.</summary>
    internal void Show(NodeDriver driver)
    {
        var (role, replica, last) = (driver.Role, driver.Role.Replica, driver.Ledger.Log.LastIndex);
        var applied = driver.Applier.AppliedIndex;
        _plan = driver.Settings.Plan;
        ReadOnlySpan<long> now =
        [
            (long)role.Kind,
            driver.Ledger.Term,
            replica.CommitIndex,
            applied,
            last,
            replica.Snapshot?.Index ?? 0,
            driver.WaitingCount,
            driver.ParkedCount,
            last - replica.CommitIndex,
            Math.Max(replica.CommitIndex, replica.AnnouncedCommit) - applied,
            (role as Leader)?.PendingCount ?? 0,
            driver.Applier.StateBytes,
            driver.Applier.StateBytes >= driver.Settings.MaxStateBytes || driver.Memory.IsFull ? 1 : 0,
            driver.Comparison.Divergence is not { } found ? 0 : found.Nodes.Contains(replica.Self) ? 2 : 1,
            driver.Gate.Strangers?.Count ?? 0,
        ];
        for (var i = 0; i < now.Length; i++)
            Volatile.Write(ref _now[i], now[i]);
    }

    /// <summary>Removes the node's gauges.</summary>
    internal void End() => Active.TryRemove(this, out _);

    internal void StartedElection() => Elections.Add(1, _group, _node);

    internal void LeaderChanged() => LeaderChanges.Add(1, _group, _node);

    internal void Sent(PeerMessage message)
    {
        if (MessagesSent.Enabled)
            MessagesSent.Add(1, _group, _node, new("type", message.GetType().Name));
    }

    /// <summary>Whether there is a listener for replication times. Without one they are not measured.</summary>
    internal static bool TimesReplication => Replications.Enabled;

    internal void Replicated(TimeSpan took) => Replications.Record(took.TotalSeconds, _group, _node);

    /// <summary>
    /// Counts a message that was not delivered. The guardian calls this, so it does not need the node's metrics.
    /// </summary>
    internal static void Dropped(string group, NodeId node) =>
        MessagesDropped.Add(1, new("group", group), new("node", node.Value));

    internal void Refused() => MessagesRefused.Add(1, _group, _node);

    internal void Answered(ClientAnswer outcome, TimeSpan took)
    {
        if (Requests.Enabled)
            Requests.Add(1, _group, _node, new("outcome", outcome.GetType().Name));
        if (outcome is CommandAnswer.Committed)
            Commits.Record(took.TotalSeconds, _group, _node);
    }

    internal void Wrote(IReadOnlyList<RaftEvent> events, TimeSpan took)
    {
        JournalWrites.Record(took.TotalSeconds, _group, _node);
        if (!BatchEntries.Enabled)
            return;
        foreach (var appended in events.OfType<EntriesAppended>())
            BatchEntries.Record(appended.Entries.Count, _group, _node);
    }

    internal void AppliedIn(TimeSpan took) => Applications.Record(took.TotalSeconds, _group, _node);

    internal void HandlerRan(string name, double share) =>
        HandlerUsage.Record(share, _group, _node, new("handler", name));

    internal void SavedSnapshot(long bytes) => SnapshotBytes.Record(bytes, _group, _node);

    private static Histogram<double> Durations(string name, string description) => Meter.CreateHistogram<double>(
        name, "s", description, tags: null, new() { HistogramBucketBoundaries = HistogramBuckets.Seconds });

    private static Histogram<long> Counts(string name, string unit, string description) => Meter.CreateHistogram<long>(
        name, unit, description, tags: null,
        new() { HistogramBucketBoundaries = [.. HistogramBuckets.Counts.Select(bound => (long)bound)] });

    private static IEnumerable<Measurement<long>> MeasureShares(Func<MemoryPlan, MemoryShare, long> bytes)
    {
        var plans = Active.Keys.Select(node => node._plan).OfType<MemoryPlan>().Distinct().ToList();
        return MemoryShares.All.Select(share => new Measurement<long>(
            plans.Sum(plan => bytes(plan, share)),
            new KeyValuePair<string, object?>("share", share.ToString().ToLowerInvariant())));
    }

    private Measurement<long> Measure(int gauge)
    {
        if (gauge == 0)
            ShowCounters();
        return new(Volatile.Read(ref _now[gauge]), _group, _node);
    }

    // A counter that appears with its first event hides this event from rate(). So each has a value at every reading.
    private void ShowCounters()
    {
        foreach (var counter in new[] { Elections, LeaderChanges, MessagesRefused, MessagesDropped })
            counter.Add(0, _group, _node);
        Requests.Add(0, _group, _node, new("outcome", nameof(CommandAnswer.Committed)));
    }
}
