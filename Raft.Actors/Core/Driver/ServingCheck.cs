using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Collects the facts for <see cref="Serving"/> after each turn.</summary>
internal sealed class ServingCheck(INodeState node)
{
    private static readonly TimeSpan LeastPatience = TimeSpan.FromSeconds(3);

    private TimeSpan? _leaderlessSince;

    /// <summary>What the node may serve, as of its last turn.</summary>
    public Serving Latest { get; private set; } = Serving.Starting;

    /// <summary>Looks at the node again.</summary>
    public void Update()
    {
        var (replica, now, settings) = (node.Role.Replica, node.Now, node.Settings.Consensus);
        _leaderlessSince = replica.Leader is null ? _leaderlessSince ?? now : null;
        var leaderless = now - _leaderlessSince;
        var isLong = leaderless >= LeastPatience && leaderless >= Contact.CutOffAfter(settings);
        // Lag is measured in time, not in entries, because under load a healthy follower is thousands of entries
        // behind.
        var isBehind = replica.Installing || (replica.AnnouncedCommit > replica.CommitIndex && node.Role is not Leader
            && !replica.Data.IsWithin(settings.ElectionTimeoutMax, now));
        Latest = new Serving(
            If(node.Comparison.Divergence is { StopsServing: true }, Blockers.Diverged)
            | If(replica.Lost.LacksState, Blockers.Repairing)
            | If(replica.IsRemoved, Blockers.Removed)
            | If(replica.History.IsOnOtherDisk, Blockers.OtherDisk)
            | If(node.Gate.Strangers is { } strangers && IsOutnumbered(strangers), Blockers.Outnumbered)
            | If(node.Ledger.Configuration.AwaitedVoters > 0, Blockers.AwaitsVoters)
            | If(replica.Founding.KnowsHistory, Blockers.AwaitsHistory)
            | If(replica.Founding is { AwaitsBootstrap: true, IsGroupSeen: true }, Blockers.AwaitsHistory)
            | If(replica.Founding.AwaitsBootstrap, Blockers.AwaitsBootstrap)
            | If(replica.Founding.HasOrder, Blockers.BeingFounded)
            | If(replica is { Leader: null, Founding.Forbids: true }, Blockers.AwaitsFounders)
            | If(leaderless is not null && MustBeAdded(), Blockers.AwaitsAdding)
            | If(leaderless is not null, Blockers.NoLeader)
            | If(isLong, Blockers.NoLeaderForLong)
            | If(isLong && HasMoved(), Blockers.OtherAddress)
            | If(node.Role.IsCutOff(now), Blockers.CutOff)
            | If(isBehind, Blockers.Behind)
            | If(!replica.HasReplayed, Blockers.NotReplayed)
            | (node.Results?.Blockers ?? Blockers.None)
            | If(replica.IsJoining, Blockers.Incomplete))
        {
            Veto = replica.Founding.Objection,
        };
    }

    private static Blockers If(bool holds, Blockers blocker) => holds ? blocker : Blockers.None;

    // Whether this empty node waits for an operator to add it. With autopilot it never does, and autopilot reports its
    // own progress.
    private bool MustBeAdded() => !node.Settings.HasAutopilot && node.Ledger is { Log.LastIndex: 0 } ledger
        && (ledger.Configuration.Members.IsEmpty || ledger.History is not null);

    private bool HasMoved() => !node.Settings.HasAutopilot
        && node.Settings.ListedMembers.Members.TryGetValue(node.Settings.Node, out var listed)
        && node.Ledger.Configuration.Members.TryGetValue(listed.Node, out var known) && known.Place != listed.Place;

    /// <summary>
    /// Given two histories, whether this one lacks a majority of their combined voters. It is assumed to have at least
    /// a majority of its own voters, since it would have no leader otherwise. A stranger that uses this node's own name
    /// counts as an additional voter.
    /// </summary>
    private bool IsOutnumbered(IReadOnlyList<NodeId> strangers)
    {
        var voters = node.Ledger.Configuration.Voters;
        var added = strangers.Count(one => one == node.Settings.Node || !voters.Contains(one));
        var ours = Math.Max(Quorum.Majority(voters.Count), voters.Count - (strangers.Count - added));
        return ours < Quorum.Majority(voters.Count + added);
    }
}
