using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>
/// Changes the members of a group. Each call completes when its whole change is committed. Until its timeout, it
/// retries if another change is in progress or the leader changes.
/// </summary>
/// <remarks>
/// To guard against concurrent changes, pass the index of the configuration on which you based your decision. If the
/// members have changed since, the call changes nothing and returns <see cref="CommandAnswer.MembersChanged"/>. A
/// committed answer with index 0 means that the members were as requested already.
/// </remarks>
public sealed class GroupMembers
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly Func<TimeSpan, CancellationToken, Task<(NodeStatus? Status, string? Problem)>> _getStatus;
    private readonly Func<ChangeMembership, TimeSpan, CancellationToken, Task<CommandAnswer>> _order;
    private readonly Func<TimeProvider> _time;

    /// <param name="getStatus">
    /// Returns the status of a node that has applied all committed entries, or the reason why there is none.
    /// </param>
    /// <param name="order">Sends a request to the group.</param>
    /// <param name="time">Returns the time of the actor system.</param>
    internal GroupMembers(
        Func<TimeSpan, CancellationToken, Task<(NodeStatus? Status, string? Problem)>> getStatus,
        Func<ChangeMembership, TimeSpan, CancellationToken, Task<CommandAnswer>> order,
        Func<TimeProvider>? time = null) =>
        (_getStatus, _order, _time) = (getStatus, order, time ?? (() => TimeProvider.System));

    /// <summary>Adds a learner: a member that gets all entries and does not vote.</summary>
    public Task<CommandAnswer> AddLearner(
        Member member, TimeSpan timeout, long? expectedIndex = null, CancellationToken cancel = default) =>
        Answer(now => Reconfiguration.With(now, member, votes: false), timeout, expectedIndex, cancel);

    /// <summary>
    /// Adds a voter, or changes a voter's address or priority. A new voter is a learner until it has caught up, and the
    /// call succeeds only once it has acknowledged entries.
    /// <para>
    /// Also use this for a member that has lost its disk: start its node first, with an empty data folder. The call is
    /// refused if the node has data of another cluster, or a version too old to apply the log.
    /// </para>
    /// </summary>
    public Task<CommandAnswer> AddVoter(
        Member member, TimeSpan timeout, long? expectedIndex = null, CancellationToken cancel = default) =>
        Answer(now => Reconfiguration.With(now, member, votes: true), timeout, expectedIndex, cancel);

    /// <summary>Makes a learner a voter when it has caught up.</summary>
    public Task<CommandAnswer> Promote(
        NodeId node, TimeSpan timeout, long? expectedIndex = null, CancellationToken cancel = default) =>
        Answer(now => Reconfiguration.As(now, node, votes: true), timeout, expectedIndex, cancel);

    /// <summary>Makes a voter a learner.</summary>
    public Task<CommandAnswer> Demote(
        NodeId node, TimeSpan timeout, long? expectedIndex = null, CancellationToken cancel = default) =>
        Answer(now => Reconfiguration.As(now, node, votes: false), timeout, expectedIndex, cancel);

    /// <summary>Removes a member. The leader refuses if no majority of the remaining voters responds.</summary>
    public Task<CommandAnswer> Remove(
        NodeId node, TimeSpan timeout, long? expectedIndex = null, CancellationToken cancel = default) =>
        Answer(now => Reconfiguration.Without(now, node), timeout, expectedIndex, cancel);

    /// <summary>Aborts a change that waits for a learner to catch up. The node stays a learner.</summary>
    public Task<CommandAnswer> Abort(
        TimeSpan timeout, long? expectedIndex = null, CancellationToken cancel = default) =>
        Answer(Reconfiguration.Abort, timeout, expectedIndex, cancel);

    /// <summary>Changes the members with a function that computes the new members from the current ones.</summary>
    /// <param name="change">
    /// Gets the current configuration and returns the new members, or null to change nothing. Each try calls it again.
    /// </param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="expectedIndex">The index of the configuration that the caller knows, or null for any.</param>
    /// <param name="cancel">Ends the wait. The change continues.</param>
    /// <returns>
    /// The outcome and the members after the change; no members if <paramref name="change"/> returned null.
    /// </returns>
    public async Task<(CommandAnswer Answer, ChangeMembership? Members)> Change(
        Func<ClusterConfiguration, ChangeMembership?> change, TimeSpan timeout, long? expectedIndex = null,
        CancellationToken cancel = default)
    {
        if (timeout == Timeout.InfiniteTimeSpan)
            timeout = TimeSpan.MaxValue;
        var call = new MembershipCall(change, expectedIndex);
        var (time, begun) = (_time(), _time().GetTimestamp());
        for (; ; await Task.Delay(Pause, time, cancel).ConfigureAwait(false))
        {
            var (status, problem) = await _getStatus(Left(), cancel).ConfigureAwait(false);
            if (status is null)
                return (call.End(new CommandAnswer.NotCommitted(problem!)), call.Members);
            if (call.Next(status, out var end) is not { } order)
                return (end!, call.Members);
            var answer = await _order(order, Left(), cancel).ConfigureAwait(false);
            if (!call.IsOpen(answer) || time.GetElapsedTime(begun) + Pause >= timeout)
                return (call.End(answer), call.Members);
        }

        TimeSpan Left() => timeout - time.GetElapsedTime(begun) is var left && left > Pause ? left : Pause;
    }

    private async Task<CommandAnswer> Answer(
        Func<ClusterConfiguration, ChangeMembership?> change, TimeSpan timeout, long? expectedIndex,
        CancellationToken cancel) =>
        (await Change(change, timeout, expectedIndex, cancel).ConfigureAwait(false)).Answer;
}
