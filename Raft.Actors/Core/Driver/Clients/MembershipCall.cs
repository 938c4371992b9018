using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// A membership change with all its tries. If another change is in progress, or the leader or the members have changed,
/// the caller reads the members again, and this class creates a new request from them.
/// </summary>
/// <param name="change">
/// Creates the request from the current configuration. Returns null if the node to change is not a member.
/// </param>
/// <param name="expected">
/// The index of the configuration that the caller knows, or null for any. If the members have changed since, the call
/// ends.
/// </param>
internal sealed class MembershipCall(Func<ClusterConfiguration, ChangeMembership?> change, long? expected = null)
{
    private CommandAnswer.Unknown? _unknown;

    /// <summary>The members in the last request, or the current members if no request was necessary.</summary>
    public ChangeMembership? Members { get; private set; }

    /// <summary>Returns the next request, or null if the call has ended.</summary>
    /// <param name="seen">The status of a node that has applied all committed entries.</param>
    /// <param name="end">The answer if the call has ended; otherwise null.</param>
    public ChangeMembership? Next(NodeStatus seen, out CommandAnswer? end)
    {
        end = null;
        var order = change(seen.Configuration);
        if (order is null && _unknown is null)
            end = new CommandAnswer.Refused("there is no such member");
        else if (order is null || (Reconfiguration.IsDone(seen.Configuration, order) && !AddsMember(order)))
        {
            Members = Reconfiguration.Abort(seen.Configuration);
            end = new CommandAnswer.Committed(0, seen.Term, default);
        }
        else if (MemberRules.FindProblem(order.Members) is { } problem)
            end = new CommandAnswer.Refused(problem);   // a request with an invalid name cannot be sent

        if (end is not null)
            return null;
        return Members = order! with
        {
            ExpectedConfigurationIndex = expected ?? seen.LastIndex,
            ExpectedConfiguration = seen.Configuration,
        };
    }

    /// <summary>
    /// Whether the request adds or changes a member. It goes to the leader even if the configuration already matches,
    /// because only the leader knows whether that member still has its disk.
    /// </summary>
    private static bool AddsMember(ChangeMembership order) => order.Members.Any(one => one.Node == order.ChangedNode);

    /// <summary>Whether another try makes sense after this answer.</summary>
    public bool IsOpen(CommandAnswer answer)
    {
        _unknown = answer as CommandAnswer.Unknown ?? _unknown;
        return answer is CommandAnswer.Busy or CommandAnswer.Unknown
            || (answer is CommandAnswer.MembersChanged && expected is null);
    }

    /// <summary>
    /// Returns the answer for the caller. If the outcome of an earlier try is unknown, the answer is unknown too.
    /// </summary>
    public CommandAnswer End(CommandAnswer last) =>
        last is CommandAnswer.Committed or CommandAnswer.Refused ? last : _unknown ?? last;
}
