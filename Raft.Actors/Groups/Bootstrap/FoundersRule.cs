using Raft.Actors.Autopilot;
using Raft.Actors.Configuration;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>
/// Decides whether empty nodes may bootstrap a group by themselves. On servers an empty folder can be a volume that has
/// failed to mount, so they wait for an operator. A group on one computer creates its data as SQLite creates a file.
/// </summary>
internal static class FoundersRule
{
    /// <summary>The rule that a node follows.</summary>
    /// <param name="recipe">The node.</param>
    /// <param name="autopilot">The settings of its autopilot, or null.</param>
    /// <param name="isSimulated">Whether its network is that of the TestKit.</param>
    /// <exception cref="RaftConfigException">The setting lets a part of the servers begin a cluster.</exception>
    public static Founders? Of(NodeRecipe recipe, AutopilotSettings? autopilot, bool isSimulated)
    {
        var (settings, given) = (recipe.Settings, recipe.Settings.Consensus.Founders);
        if (!isSimulated)
            Check(settings, autopilot);
        var isLocal = isSimulated || IsOnLoopback(settings, autopilot);
        var isPlaced = recipe.Shard is not null && settings.Replicas > 0;
        if (!settings.HasAutoFounders || !isLocal || isPlaced)
            return given;
        return isSimulated ? Founders.Majority : Founders.All;      // a test may crash a node before the first election
    }

    /// <summary>Checks the setting of a node in a real network.</summary>
    /// <exception cref="RaftConfigException">It lets a part of the servers begin a cluster.</exception>
    public static void Check(RaftSettings settings, AutopilotSettings? autopilot)
    {
        if (settings.Consensus.Founders == Founders.Majority && !IsOnLoopback(settings, autopilot))
            throw new RaftConfigException(
                "raft.founders", "majority",
                "it needs members on loopback, because servers without their volumes would begin an empty cluster. "
                + "Delete the setting. A cluster with data needs no other step, and a new one needs raft bootstrap");
    }

    private static bool IsOnLoopback(RaftSettings settings, AutopilotSettings? autopilot) => autopilot is null
        ? settings.ListedMembers.Members.Values.All(member => HostNames.IsOnLoopback(member.Place))
        : HostNames.IsOnLoopback(autopilot.Founder);
}
