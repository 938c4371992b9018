using Raft.Actors.Autopilot;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>One membership change of a plan. The shard's leader judges it like that of any other caller.</summary>
/// <param name="Shard">The shard's position, from 0.</param>
/// <param name="Order">The change. It is valid only for the members on which the plan was made.</param>
/// <param name="Reason">What it does and why, as a sentence without a full stop.</param>
internal sealed record PlacementStep(int Shard, AutopilotRequest Order, string Reason)
{
    /// <summary>Whether it waits for earlier moves to the same host.</summary>
    public bool IsQueued { get; init; }

    public static PlacementStep Of(ShardView shard, AutopilotAction action, ChangeMembership change, string reason) =>
        new(shard.Index, new(action, change with { ExpectedConfiguration = shard.Members }), reason);
}

/// <summary>Something that a plan should do for a shard, and cannot.</summary>
/// <param name="Shard">The shard's position, from 0.</param>
/// <param name="Reason">What it waits for, as a clause.</param>
/// <param name="Problem">The problem that this is; null if it ends by itself, or if its cause is one already.</param>
internal sealed record PlacementWait(int Shard, string Reason, ProblemCode? Problem = null);
