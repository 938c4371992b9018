using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Passes the lead to a voter whose release suits the commands better. A leader that meets something unknown gives way
/// only to a voter that knows strictly more, and no priority moves the lead to one that knows less. So the lead moves
/// in one direction, and settles.
/// </summary>
internal sealed class ReleaseHandover(INodeState node, MemberReleases releases)
{
    private static readonly TimeSpan IncompatiblePause = TimeSpan.FromSeconds(3);

    private (long Term, TimeSpan At) _elected;
    private (long Term, TimeSpan Until) _begun;
    private NodeId? _due;
    private PriorityOffers? _tries;
    private TimeSpan _incompatibleAt = TimeSpan.MinValue;

    private Replica Replica => node.Role.Replica;

    private PriorityOffers Tries => _tries ??= new(Replica.Settings);

    private TimeSpan Patience => Replica.Settings.ElectionTimeoutMax + Replica.LoadScaling.Patience;

    /// <summary>
    /// The leader has met a command, a property or a value that its release lacks. Returns whether the command should
    /// wait for another leader.
    /// </summary>
    public bool Request()
    {
        var (term, now) = (node.Ledger.Term, node.Now);
        if (node.Role is not Leader leader || Replica.ChosenTerm == term)
            return false;
        if (_begun.Term == term && now < _begun.Until)
            return true;
        if (!Tries.MayOffer(now))
            return false;
        var ready = leader.Peers
            .Where(peer => MayLead(peer.Key) && KnowsMore(peer.Key) && IsReady(peer.Key, peer.Value))
            .Select(peer => (NodeId?)peer.Key)
            .MaxBy(peer => (peer != Tries.Unsuccessful, releases.NamesOf(peer!.Value)!.Count));
        if (ready is not { } next)
            return (_elected.Term != term || now < _elected.At + Patience) && leader.Peers.Keys.Any(MayGetReady);
        Tries.Offered(next, now);
        (_due, _begun) = (next, (term, now + Patience));
        return true;
    }

    /// <summary>Called after each turn. Returns the transfer that <see cref="Request"/> has decided, or null.</summary>
    public StartTransfer? TurnEnded()
    {
        if (Replica.Leader is { } leader && leader == _tries?.Unsuccessful)
            _tries = null;
        if (node.Role is Leader && _elected.Term != node.Ledger.Term)
            _elected = (node.Ledger.Term, node.Now);
        (var next, _due) = (_due, null);
        return next is null ? null : new(0, next, "a command needs a release that knows more than its own");
    }

    /// <summary>The transfer of a leader whose release would misread the tables, or null.</summary>
    public StartTransfer? FromIncompatible()
    {
        if (node.ActingLeader is not { } leader || node.Now < _incompatibleAt)
            return null;
        foreach (var (peer, progress) in leader.Peers)
        {
            if (releases.StepsHashOf(peer) == 0 || !HasPriority(peer) || progress.Match < Replica.CommitIndex
                || progress.Responds(node.Now, Replica.Settings) != true)
                continue;
            _incompatibleAt = node.Now + IncompatiblePause;
            return new StartTransfer(0, peer, "its release would misread the tables");
        }

        return null;
    }

    /// <inheritdoc cref="Replica.KnowsAsMuch"/>
    public bool KnowsAsMuch(NodeId member) => Compare(member) >= 0;

    private bool KnowsMore(NodeId member) => Compare(member) > 0;

    /// <summary>
    /// Replies decide only between releases with the same stored names. Null if the member lacks one.
    /// </summary>
    private int? Compare(NodeId member) => releases.NamesOf(member) is not { } names || !names.Includes(releases.Own)
        ? null
        : names.Count > releases.Own.Count ? 1 : releases.RankOf(member)?.CompareTo(releases.OwnRank) ?? 0;

    private bool HasPriority(NodeId peer) =>
        node.Ledger.Configuration is var members && members.Voters.Contains(peer) && members.Members[peer].Priority > 0;

    /// <summary>Leaves out the voters that are being replaced, that are stopping, or that have a problem.</summary>
    private bool MayLead(NodeId peer) => HasPriority(peer) && node.Ledger.Configuration.Target?.Contains(peer) != false
        && !Replica.Reluctant.Contains(peer) && !Replica.Diverged.Contains(peer) && !Replica.HasWrongClock(peer);

    // Commands stand still until the transferee has the whole log.
    private bool IsReady(NodeId peer, Progress progress) => releases.StepsHashOf(peer) != 0
        && progress.State == ProgressState.Replicate && progress.Responds(node.Now, Replica.Settings) == true
        && progress.Match + Replica.Settings.MaxBatchEntries >= Replica.CommitIndex;

    /// <summary>A new leader has heard only from a majority, which may lack the voter that knows more.</summary>
    private bool MayGetReady(NodeId peer) => MayLead(peer) && (!releases.HasReplied(peer) || KnowsMore(peer));
}
