using Akka.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Autopilot;

/// <summary>
/// With autopilot the settings of each node list only that node. A restore with those members on each node would give
/// as many groups. So only the founder may be restored alone, just as only it may bootstrap the group.
/// </summary>
internal static class AutopilotRestore
{
    /// <summary>Checks the members with which a node with autopilot is restored.</summary>
    /// <param name="members">The members of the new group.</param>
    /// <param name="config">The configuration of the actor system.</param>
    /// <exception cref="InvalidDataException">The node would be a group of its own.</exception>
    public static void Check(IReadOnlyList<Member> members, Config config)
    {
        if (members is [var alone] && AutopilotSettings.FounderIn(config) is var founder && alone.Address != founder)
            throw new InvalidDataException(
                $"{alone.Node} would be a cluster of its own. With autopilot, only raft.autopilot.founder "
                + $"({founder ?? "not set"}) can be restored as the only member. Restore only that node, and start "
                + "the others with empty data folders. Or restore every node, also that one, with all members");
    }
}
