using Raft.Actors.Consensus;
using Raft.Actors.Memory;

namespace Raft.Actors.Driver;

/// <summary>
/// Transfers leadership away from a node whose thread pool is starved. Effects run on the leader's pool, but heartbeats
/// do not, so a blocked pool would stall the group's effects without causing an election. An effect that fails or hangs
/// is no reason for a transfer, because it would do the same on the next leader.
/// </summary>
internal sealed class StarvedLeader(INodeState node, INodeEffects effects, TurnObserver observer)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    // The back-off between transfers. If all pools are starved, leadership must not circulate constantly.
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(10), LongestPause = TimeSpan.FromMinutes(10);

    private TimeSpan _pause = FirstPause;
    private TimeSpan _restsUntil = TimeSpan.MinValue;
    private TimeSpan _blockedUntil = TimeSpan.MinValue;

    /// <summary>
    /// Tells the peers that this node's pool is starved, so that they do not hand leadership back to it because of its
    /// priority.
    /// </summary>
    public Shortage Shortage
    {
        get
        {
            // An overloaded pool still runs a probe now and then, so the flag stays set until the delay has been short
            // for a while.
            if (node.Now < _blockedUntil && effects.PoolDelay() >= Patience)
                _blockedUntil = node.Now + FirstPause;
            return node.Now < _blockedUntil ? Shortage.Reluctant : 0;
        }
    }

    /// <summary>Records the <see cref="Shortage"/> of a peer.</summary>
    public void Heard(Received received)
    {
        var reluctant = node.Role.Replica.Reluctant;
        if ((received.Shortage & Shortage.Reluctant) != 0 && node.Ledger.Configuration.IsMember(received.From))
            reluctant.Add(received.From);
        else if (reluctant.Count > 0)
            reluctant.Remove(received.From);
    }

    /// <summary>Called after each turn. Returns a leadership transfer if one is due, or null.</summary>
    public StartTransfer? HandOver()
    {
        if (node.Abilities.PendingWork is not { } work || node.ActingLeader is null || !work.HasEffects
            || node.Now < _restsUntil)
            return null;
        var delay = effects.PoolDelay();
        if (delay < Patience)
            return null;
        var longer = _pause * 2 < LongestPause ? _pause * 2 : LongestPause;
        _pause = node.Now - LongestPause > _restsUntil ? FirstPause : longer;
        (_restsUntil, _blockedUntil) = (node.Now + _pause, node.Now + FirstPause);
        observer.Warns(
            $"The thread pool of this process has run nothing new for {delay.TotalSeconds:0} s, so the group's effects "
            + "wait. This leader hands over if another voter responds. Find the code that blocks the pool", null);
        return new StartTransfer(0, null, "its thread pool is blocked");
    }
}
