using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Driver;

/// <summary>
/// Transfers leadership away from a leader whose time of day disagrees with the majority's. Such a leader cannot run
/// commands that read <c>Context.UtcNow</c>, or timers for a UTC time. This class also warns while the time in the
/// replicated state is ahead of the clocks, which only an operator can reset.
/// </summary>
internal sealed class ClockWatch(INodeState node, TurnObserver observer)
{
    /// <summary>Clocks that are corrected together disagree for a moment, and that is not worth an election.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10), WarningInterval = TimeSpan.FromMinutes(10);

    private readonly LogThrottle _warnings = new(() => node.Now, WarningInterval);
    private ClockReport? _seen;
    private TimeSpan? _actsAt;

    /// <summary>Called after each turn. Returns a leadership transfer if one is due, or null.</summary>
    public StartTransfer? HandOver()
    {
        var report = node.WallClock.Report;
        if (ReferenceEquals(report, _seen))
            return null;
        _seen = report;
        if (report is { StoredAheadMs: > 0 } && _warnings.Allows(this))
            observer.Warns(
                $"Context.UtcNow is {report.StoredAheadMs / 1000} s ahead of the time that the nodes agree on, because "
                + "their clocks were ahead or are behind now. It stands still until they catch up. If the clocks are "
                + "right, bring it back with `raft clock --group NAME --reset`", null);
        _actsAt = report is { IsConfirmed: false } ? _actsAt ?? node.Now + Patience : null;
        if (_actsAt is not { } due || node.Now < due || Successor(due) is not { } next)
            return null;
        _actsAt = node.Now + Pause;
        observer.Warns($"{node.WallClock.Mismatch()}, so it hands over to {next}. Correct its clock", null);
        return new StartTransfer(0, next, "no majority confirms its clock");
    }

    /// <summary>
    /// Chooses the next leader among the voters whose clocks a majority confirms. Only a voter that has reported its
    /// time since the given moment qualifies, which also proves that it is running.
    /// </summary>
    private NodeId? Successor(TimeSpan since)
    {
        var (members, replica) = (node.Ledger.Configuration, node.Role.Replica);
        return members.Voters.Select(voter => members.Members[voter])
            .Where(voter => voter.Priority > 0 && !replica.Diverged.Contains(voter.Node)
                && node.WallClock.IsConfirmedSince(voter.Node, since))
            .OrderByDescending(
                voter => (KeepsUp(voter.Node), !replica.Reluctant.Contains(voter.Node), voter.Priority))
            .FirstOrDefault()?.Node;
    }

    private bool KeepsUp(NodeId voter) =>
        node.Role is Leader leader && leader.Peers.GetValueOrDefault(voter) is { State: ProgressState.Replicate };
}
