using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>An operator's order to replace the state of a node by that of the leader.</summary>
internal static class StateReset
{
    /// <summary>
    /// Answers the order and discards the state. It refuses unless there is a trustworthy node to copy a new state
    /// from.
    /// </summary>
    public static void Serve(ResetState order, ICaller caller, INodeState node, INodeThread thread)
    {
        var refusal = RefusalOf(order, node);
        caller.Answer(refusal ?? new CommandAnswer.Committed(node.Role.Replica.CommitIndex, node.Ledger.Term, default));
        if (refusal is null)
            thread.DiscardState("an operator requested it", isReset: true);
    }

    private static CommandAnswer? RefusalOf(ResetState order, INodeState node)
    {
        var (self, replica) = (node.Settings.Node, node.Role.Replica);
        if (order.Node != self)
            return new CommandAnswer.Refused($"this is {self}: send the request to {order.Node} itself");
        if (!node.Ledger.Configuration.Voters.Any(voter => voter != self))
            return new CommandAnswer.Refused($"no other voter can send {self} a state");
        if (replica.Lost.LacksState || node.Applier.IsRestoring)
            return new CommandAnswer.Refused($"{self} is already getting another state");
        if (replica.Leader is null)
            return new CommandAnswer.NotCommitted($"{self} has no leader that could send it a state");
        if (replica.Leader is { } leader && leader != self && replica.Diverged.Contains(leader))
            return new CommandAnswer.Refused(
                $"the state of the leader {leader} differs from the majority: wait until a sound node leads");
        var isOutvoted = node.Comparison.Divergence is { HasMajority: true } found && found.Nodes.Contains(self);
        return node.Role is Leader && !isOutvoted
            ? new CommandAnswer.Refused($"{self} leads: first transfer leadership to a node with the right state")
            : null;
    }
}
