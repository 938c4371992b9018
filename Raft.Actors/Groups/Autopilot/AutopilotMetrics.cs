using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;

namespace Raft.Actors.Autopilot;

/// <summary>The metrics of autopilot, with the meter and the tags of the nodes.</summary>
internal sealed class AutopilotMetrics
{
    private static readonly Meter Meter = new(NodeMetrics.MeterName);
    private static readonly ConcurrentDictionary<AutopilotMetrics, bool> Living = new();

    private static readonly Counter<long> Orders =
        Meter.CreateCounter<long>("raft.autopilot.orders", "{order}", "Admin requests of autopilot, by action");

    private readonly KeyValuePair<string, object?>[] _tags;
    private volatile AutopilotState _state = AutopilotState.Waits;

    static AutopilotMetrics() => Meter.CreateObservableGauge(
        "raft.autopilot.state",
        () => Living.Keys.Select(one => new Measurement<long>((long)one._state, one._tags)),
        "{state}", "0 nothing to do, 1 acts, 2 waits, 3 needs an operator");

    public AutopilotMetrics(string group, NodeId node)
    {
        _tags = [new("group", group), new("node", node.Value)];
        Living[this] = true;
    }

    public void Show(AutopilotState state) => _state = state;

    public void Ordered(AutopilotAction action) => Orders.Add(1, [.. _tags, new("action", action.ToString())]);

    public void End() => Living.TryRemove(this, out _);
}
