using Raft.Actors.Consensus;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Keeps a group from filling its disks. A node with a full disk stops, which the others survive. But equal disks fill
/// together, and then even reads would end. So the leader refuses commands that add data once the voters that still
/// have room are no majority.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="images">Its files.</param>
/// <param name="ownBytes">The size of its state, or of its latest snapshot if the state machine reports none.</param>
internal sealed class DiskRoom(INodeState node, IImageStore images, Func<long> ownBytes)
{
    private const string Full = "the disks are almost full: ";

    /// <summary>This node's part of its disk.</summary>
    public SharedDisk.Account Account { get; } = (images.Disk ?? new()).Join();

    /// <summary>The size of this node's state.</summary>
    public long OwnBytes => ownBytes();

    /// <summary>The states of all nodes on this disk.</summary>
    public long StateBytes => OwnBytes + Account.Others.State;

    /// <summary>
    /// What this node tells its leader. The free pages in its own file count as room, so deleting data ends the
    /// shortage.
    /// </summary>
    public Shortage Shortage =>
        images.FreeBytes is < DiskPlan.MostForGrowth and var free && node.HasState
        && OwnBytes > 0 && free + node.Abilities.UnusedBytes() < DiskPlan.FreeForGrowth(StateBytes)
            ? Shortage.DiskFull
            : 0;

    /// <summary>Why this leader refuses commands that add data, or null.</summary>
    public string? WhyFull =>
        node.Role is Leader leader && (Shortage != 0 || node.Memory.MemberShortOf(Shortage.DiskFull) is not null)
            ? WhyNoMajority(leader)
            : null;

    /// <summary>
    /// Only the result of a command on tables shows whether it adds data. The log has no outcome for a lack of room
    /// that earlier versions can read, so it gets a temporary failure. This gives the caller the real answer.
    /// </summary>
    public static ClientAnswer AnswerFor(ClientAnswer applied) =>
        applied is CommandAnswer.NotCommitted refusal && refusal.Reason.StartsWith(Full, StringComparison.Ordinal)
            ? new CommandAnswer.StateFull(refusal.Reason)
            : applied;

    private string? WhyNoMajority(Leader leader)
    {
        var (self, voters) = (node.Settings.Node, node.Ledger.Configuration.Voters);
        var full = voters
            .Where(voter => voter == self ? Shortage != 0 : node.Memory.IsShortOf(voter, Shortage.DiskFull)).ToList();
        var silent = leader.Peers.Where(peer => peer.Value.Responds(node.Now, leader.Replica.Settings) == false)
            .Select(peer => peer.Key);
        return full.Count == 0 || 2 * voters.Except(full).Except(silent).Count > voters.Count ? null
            : $"{Full}too little space is left on {string.Join(", ", full)}. Delete data, or enlarge the disks";
    }
}
