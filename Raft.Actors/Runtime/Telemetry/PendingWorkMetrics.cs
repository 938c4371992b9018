using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Raft.Actors.Protocol;

namespace Raft.Actors.Metrics;

/// <summary>The metrics of the timers and effects of a group. Only its leader has them.</summary>
internal sealed class PendingWorkMetrics(string group, NodeId node)
{
    private static readonly ConcurrentDictionary<PendingWorkMetrics, int[]> Active = new();

    private readonly KeyValuePair<string, object?>[] _tags = [new("group", group), new("node", node.Value)];

    static PendingWorkMetrics()
    {
        Add(0, "raft.timers.pending", "{timer}", "Timers that have not fired");
        Add(1, "raft.effects.pending", "{effect}", "Effects that wait or run");
        Add(2, "raft.effects.failing", "{effect}", "Effects whose last attempt has failed");
    }

    public void Show(int timers, int effects, int failing) => Active[this] = [timers, effects, failing];

    public void End() => Active.TryRemove(this, out _);

    private static void Add(int at, string name, string unit, string description) =>
        NodeMetrics.Meter.CreateObservableGauge(
            name, () => Active.Select(one => new Measurement<long>(one.Value[at], one.Key._tags)), unit, description);
}
