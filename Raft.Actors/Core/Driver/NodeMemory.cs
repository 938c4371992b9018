using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// A node's part in the memory plan of its process: it measures what the node holds, and derives the node's limits.
/// <see cref="SnapshotPace"/> keeps the log within them, and <see cref="Admission"/> the commands and the state.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="imageBytes">The size of the latest whole image, for a state machine that reports no size.</param>
internal sealed class NodeMemory(INodeState node, Func<long> imageBytes)
{
    /// <summary>The index and the page checksums of a state on the disk need about this fraction of its size.</summary>
    private const int IndexShare = 512;

    private readonly SortedDictionary<NodeId, (Shortage Of, TimeSpan At)> _peers = [];
    private MachineMemory _machine;

    public MemoryPlan.Account Account { get; } =
        (node.Settings.Plan ?? new MemoryPlan(long.MaxValue / 16)).Join(node.Applier.Disk.IsPossible);

    /// <summary>
    /// The size of the log at which a snapshot is due. It is half of the share, because more entries arrive while the
    /// snapshot is written.
    /// </summary>
    public long LogBytes => Account.Allowance(MemoryShare.Log, divisor: 2);

    /// <summary>Whether the log has used up its whole share.</summary>
    public bool IsLogFull => Account[MemoryShare.Log] > Account.Allowance(MemoryShare.Log);

    /// <summary>The most bytes of commands or entries in one of the node's queues.</summary>
    public long PendingBytes =>
        Math.Min(node.Settings.Consensus.MaxPendingBytes, Account.Allowance(MemoryShare.Pending));

    /// <summary>
    /// The size above which the state moves to disk. If the operator has configured one, it may exceed the usual share,
    /// as long as the process's other state leaves room for it.
    /// </summary>
    public long MovableBytes
    {
        get
        {
            var (plan, settings) = (Account.Plan, node.Settings);
            var usual = plan.LimitOf(MemoryShare.Movable);
            var others = plan.Used(MemoryShare.State) - plan.Used(MemoryShare.Movable);
            var room = settings.FixedStateMemoryBytes is null ? 0 : plan.LimitOf(MemoryShare.State) - usual - others;
            return Math.Min(settings.StateMemoryBytes, Math.Max(usual, room) / Account.Disks);
        }
    }

    /// <summary>How much the state may still grow in memory.</summary>
    public long Room => Account.Room(MemoryShare.State, Lasting);

    /// <summary>Whether commands that grow the state must be refused.</summary>
    public bool IsFull => Room <= 0;

    /// <summary>What to do about that. Without a reported size, only a snapshot shows that data is gone.</summary>
    public string Remedy => node.Applier.StateBytes > 0
        ? "Delete data, or give all nodes more memory"
        : "Give all nodes more memory, or delete data and run raft snapshot. A command that deletes data is accepted "
            + "only if MayGrow returns false for it";

    /// <summary>
    /// The memory shares that this node reports as exhausted to its leader, whose process may have more room. A share
    /// is reported only when it is exceeded by a sixteenth. Among equal nodes the leader's own count then triggers
    /// first, and that count is never stale.
    /// </summary>
    public Shortage Shortage =>
        (IsExceeded(MemoryShare.State) && IsFull ? Shortage.State : 0)
        | (IsExceeded(MemoryShare.Leases) && RoomForLeases <= 0 ? Shortage.Leases : 0)
        | (IsExceeded(MemoryShare.History) && HasTooMuchHistory ? Shortage.History : 0);

    public long RoomForLeases => Account.Room(MemoryShare.Leases, Account[MemoryShare.Leases]);

    /// <summary>
    /// Whether the memory for the store's leases (TTLs) is full. It counts as full below 1 KiB, which is room for about
    /// two.
    /// </summary>
    public bool AreLeasesFull => Account[MemoryShare.Leases] > 0 && RoomForLeases < 1024;

    public bool HasTooMuchHistory => Account[MemoryShare.History] > Account.Allowance(MemoryShare.History);

    private long Lasting => _machine.Fixed + node.Applier.SessionBytes;

    /// <summary>Describes a share that is used up, for clients and for the log output.</summary>
    public string Describe(string what, MemoryShare share) =>
        $"{what} on {node.Settings.Node}: {Account.Plan.Used(share)} bytes, of a share of "
        + $"{Account.Plan.LimitOf(share)} in raft.memory";

    /// <summary>Records the <see cref="Shortage"/> of a peer.</summary>
    public void Heard(NodeId peer, Shortage shortage)
    {
        if (shortage == Shortage.None || !node.Ledger.Configuration.IsMember(peer))
            _peers.Remove(peer);
        else
            _peers[peer] = (shortage, node.Now);
    }

    /// <summary>A member that has recently reported this shortage, or null.</summary>
    public NodeId? MemberShortOf(Shortage shortage)
    {
        if (_peers.Count == 0)
            return null;
        foreach (var peer in _peers.Keys)
        {
            if (IsShortOf(peer, shortage))
                return peer;
        }

        return null;
    }

    /// <summary>
    /// Whether a member has recently reported this shortage. Old reports expire, so that a member that is down does not
    /// block writes.
    /// </summary>
    public bool IsShortOf(NodeId peer, Shortage shortage) =>
        _peers.TryGetValue(peer, out var report) && report.Of.HasFlag(shortage)
        && node.Now - report.At < 2 * (node.Settings.Consensus.IdlePause + node.Settings.Consensus.ElectionTimeoutMax)
        && node.Ledger.Configuration.IsMember(peer);

    /// <summary>Reports what the node holds now.</summary>
    public void Measure()
    {
        var applier = node.Applier;
        if (applier.IsRestoring)
            return;
        _machine = MeasureMachine();
        var work = (node.Abilities.PendingWork?.MemoryBytes ?? 0) * node.Abilities.Copies;
        _machine = _machine with { Fixed = _machine.Fixed + work };
        Account[MemoryShare.Log] = node.Ledger.Log.MemoryUpTo(applier.AppliedIndex) + _machine.Changes;
        Account[MemoryShare.Movable] = _machine.Movable;
        Account[MemoryShare.History] = _machine.History;
        Account[MemoryShare.Leases] = _machine.Leases;
        Account[MemoryShare.State] = Lasting + _machine.Movable + _machine.History + _machine.Leases;
    }

    private bool IsExceeded(MemoryShare share) => Account.Plan.Used(share) > Account.Plan.LimitOf(share) / 16 * 17;

    private MachineMemory MeasureMachine()
    {
        var (applier, size) = (node.Applier, Math.Clamp(node.Applier.StateBytes, 0, 1L << 48));
        var measured = node.Abilities.Measure?.Invoke(MovableBytes);
        if (!applier.Disk.IsOpen)
            return measured ?? new MachineMemory((size > 0 ? size : imageBytes()) * node.Abilities.Copies);
        var memory = measured ?? new MachineMemory(0, Math.Min(size, MovableBytes), applier.UncommittedBytes);
        return memory with { Fixed = memory.Fixed + (size / IndexShare) };
    }
}
