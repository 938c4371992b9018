using Raft.Actors.Protocol;

namespace Raft.Actors.Autopilot;

/// <summary>A decision of autopilot, with its reason. It is published on the event stream if it has an order.</summary>
/// <param name="Reason">The action, or what autopilot waits for, as a sentence without a full stop.</param>
/// <param name="Order">The order to carry out, or null if there is none.</param>
internal sealed record AutopilotDecision(string Reason, AutopilotRequest? Order = null)
{
    /// <summary>The state of autopilot, for metrics and alerts.</summary>
    public AutopilotState State { get; init; } = Order is null ? AutopilotState.Waits : AutopilotState.Acts;

    internal static AutopilotDecision Settled(string reason) => new(reason) { State = AutopilotState.Settled };

    internal static AutopilotDecision ForOperator(string reason) =>
        new(reason) { State = AutopilotState.NeedsOperator };
}

/// <summary>The state of autopilot. The metric <c>raft.autopilot.state</c> has the numbers.</summary>
internal enum AutopilotState
{
    /// <summary>There is nothing to do on this node.</summary>
    Settled = 0,

    /// <summary>Autopilot has given an order.</summary>
    Acts = 1,

    /// <summary>Autopilot waits for nodes or for a time limit.</summary>
    Waits = 2,

    /// <summary>An operator must change a setting or start another node.</summary>
    NeedsOperator = 3,
}

/// <summary>The kinds of orders.</summary>
internal enum AutopilotAction
{
    /// <summary>Bootstraps the group.</summary>
    Found,

    /// <summary>Adds a learner.</summary>
    Add,

    /// <summary>Makes a learner a voter.</summary>
    Promote,

    /// <summary>Makes a voter a learner.</summary>
    Demote,

    /// <summary>Replaces a voter by a learner.</summary>
    Replace,

    /// <summary>Removes a member.</summary>
    Remove,

    /// <summary>Changes the address of a member.</summary>
    Move,

    /// <summary>Aborts a membership change that waits for a failed learner.</summary>
    Abort,

    /// <summary>Gives another voter of a shard the higher priority.</summary>
    Prefer,
}

/// <summary>An order of autopilot.</summary>
/// <param name="Action">The kind of the order.</param>
/// <param name="Members">The members after the order, with the voters.</param>
internal sealed record AutopilotRequest(AutopilotAction Action, ChangeMembership Members);
