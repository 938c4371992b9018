using Raft.Actors.Consensus;
using Raft.Actors.Memory;

namespace Raft.Actors.Driver;

/// <summary>
/// Effects run on the leader's thread pool. If its application blocks that pool, the node still leads from its own
/// threads, and the effects of the whole group wait. Such a leader hands over. Only the pool counts: an effect that
/// fails or hangs would do the same on the next leader.
/// </summary>
internal sealed class StarvedLeader(INodeState node, INodeEffects effects, TurnObserver observer)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    // All nodes may have the same trouble, and must not pass the leadership around.
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(10), LongestPause = TimeSpan.FromMinutes(10);

    private TimeSpan _pause = FirstPause;
    private TimeSpan _restsUntil = TimeSpan.MinValue;
    private TimeSpan _blockedUntil = TimeSpan.MinValue;

    /// <summary>What this node tells its peers, so that its priority does not bring the leadership back.</summary>
    public Shortage Shortage
    {
        get
        {
            // A pool with a long queue runs a probe now and then, so one short delay proves nothing.
            if (node.Now < _blockedUntil && effects.PoolDelay() >= Patience)
                _blockedUntil = node.Now + FirstPause;
            return node.Now < _blockedUntil ? Shortage.Threads : 0;
        }
    }

    /// <summary>Records the <see cref="Shortage"/> of a peer.</summary>
    public void Heard(Received received)
    {
        var starved = node.Role.Replica.Starved;
        if ((received.Shortage & Shortage.Threads) != 0 && node.Ledger.Configuration.IsMember(received.From))
            starved.Add(received.From);
        else if (starved.Count > 0)
            starved.Remove(received.From);
    }

    /// <summary>The transfer that is due after a turn, or null.</summary>
    public StartTransfer? HandOver()
    {
        if (node.Abilities.Agenda is not { } agenda || node.ActingLeader is null || !agenda.HasEffects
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
