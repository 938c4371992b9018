using System.Text.Json.Serialization;
using Raft.AspNetCore;

namespace Raft.Host.Api;

/// <summary>What the demo does to the network.</summary>
/// <param name="Isolated">The nodes that are cut off from all others.</param>
/// <param name="Slow">How many times slower the clock is.</param>
/// <param name="Side">The nodes on one side of a split network; empty for one network.</param>
/// <param name="IsHeld">Whether all messages wait.</param>
internal sealed record DemoConditions(
    IReadOnlyList<string> Isolated, double Slow, IReadOnlyList<string>? Side = null, bool IsHeld = false);

/// <summary>The state of the demo's processes.</summary>
/// <param name="Nodes">The processes.</param>
/// <param name="Slow">How many times slower the clock is.</param>
/// <param name="CanPause">Whether this system can pause a process.</param>
/// <param name="Side">The nodes on one side of a split network; empty for one network.</param>
/// <param name="Changed">The node that the order was carried out on; null when nothing was ordered.</param>
internal sealed record DemoStateBody(
    IReadOnlyList<DemoProcessBody> Nodes, double Slow, bool CanPause, IReadOnlyList<string> Side,
    string? Changed = null);

/// <summary>One process of the demo.</summary>
internal sealed record DemoProcessBody(string Node, bool Running, bool Paused, bool Isolated, int? Pid);

/// <summary>Writes the bodies of feed, dashboard and demo without reflection.</summary>
[JsonSerializable(typeof(FeedFrame))]
[JsonSerializable(typeof(DashboardBody))]
[JsonSerializable(typeof(DemoConditions))]
[JsonSerializable(typeof(DemoStateBody))]
internal sealed partial class FeedJson : JsonSerializerContext
{
    /// <summary>The context to use.</summary>
    public static FeedJson Bodies { get; } = new(AspNetCore.AdminJson.NewOptions());
}
