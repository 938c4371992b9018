using System.Globalization;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Keeps leadership away from a node with a slow disk, because each command waits for its leader's write. If all
/// disks are slow, nothing changes.
/// </summary>
internal sealed class SlowDisk(INodeState node, INodeEffects effects)
{
    private static readonly TimeSpan SlowWrite = TimeSpan.FromMilliseconds(500);

    // Well above SlowWrite, so that leadership does not circulate among similar disks.
    private static readonly TimeSpan TooSlowToLead = 2 * SlowWrite;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(20);

    private TimeSpan _restsUntil = TimeSpan.MinValue;
    private long? _slowAt;                      // the last index when this leader's disk became too slow

    /// <summary>Whether a disk with this <see cref="INodeEffects.WriteDelay"/> counts as slow.</summary>
    public static bool IsSlow(TimeSpan writeDelay) => writeDelay >= SlowWrite;

    /// <summary>The symptom of a disk with this delay, or null.</summary>
    public static Symptom? SymptomOf(NodeId node, TimeSpan writeDelay) => !IsSlow(writeDelay) ? null : new Symptom(
        ProblemCode.DiskSlow, node,
        string.Create(
            CultureInfo.InvariantCulture,
            $"The node's disk is slow: each write of its log takes {writeDelay.TotalSeconds:0.0} s or more."));

    /// <summary>Called after each turn. Returns a leadership transfer if one is due, or null.</summary>
    public StartTransfer? HandOver()
    {
        if (node.Role is not Leader leader || effects.WriteDelay < TooSlowToLead)
        {
            _slowAt = null;
            return null;
        }

        _slowAt ??= node.Ledger.Log.LastIndex;
        if (node.Now < _restsUntil)
            return null;
        var (replica, members) = (leader.Replica, node.Ledger.Configuration);
        foreach (var (peer, progress) in leader.Peers)
        {
            // A follower knows that its own disk is slow only after it has written the same entries.
            var isFaster = progress.Match > _slowAt && progress.Match >= replica.CommitIndex
                && !replica.Reluctant.Contains(peer);
            if (!isFaster || !members.Voters.Contains(peer) || members.Members[peer].Priority == 0)
                continue;
            _restsUntil = node.Now + Pause;
            return new StartTransfer(0, peer, "its disk is slow");
        }

        return null;
    }
}
