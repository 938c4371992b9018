using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Driver;

/// <summary>
/// Decides whether a leader has room for a command. It decides before it appends the command, because every node must
/// apply all entries of the log, whatever its settings and its memory are.
/// </summary>
internal sealed class Admission(INodeState node, INodeThread thread, Requests requests, SnapshotManager snapshots)
    : ICaller
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1), WarningInterval = TimeSpan.FromMinutes(10);

    private readonly LogThrottle _warnings = new(() => node.Now, WarningInterval);
    private TimeSpan _freeAt = TimeSpan.MinValue;

    private NodeMemory Memory => node.Memory;

    private MemoryPlan.Account Account => Memory.Account;

    /// <summary>
    /// An upper bound for the memory that a command needs, both while it is pending and once it is applied.
    /// </summary>
    public CommandCost CostOf(ReadOnlyMemory<byte> command) =>
        new CommandCost(command.Length, 0) + node.Abilities.CostOf(command);

    /// <summary>The answer to a command for which there is no room, or null. Clients repeat NotCommitted.</summary>
    public CommandAnswer? Refuse(ReadOnlyMemory<byte> command, CommandCost cost)
    {
        if (command.Length > node.Settings.Consensus.MaxCommandBytes)
            requests.Limits.TooLarge(command.Length);       // the role refuses it
        if (WhyFull(node.Abilities.ReserveFor(command)) is { } full && node.Applier.MayGrow(command))
            return new CommandAnswer.StateFull(full);
        // Replacing a lease is allowed even if the leases' memory is full. Clients renew a key with a TTL by writing it
        // again, and must not lose it because others have filled the share.
        if (cost.Leases > 0 && WhyNoLeases(cost.Leases) is { } noLeases
            && !Ask(command, static (machine, _, command) => machine.OnlyReplacesLeases(command)))
            return new CommandAnswer.StateFull(noLeases);
        if (Ask(command, static (machine, most, command) => machine.HoldsMoreThan(most, command)))
            return new CommandAnswer.StateFull(
                $"the command, or the end of its lease, would hold more than {Account.Plan.CommandBytes} bytes at "
                + $"once, a quarter of the heap of {node.Settings.Node}. Use smaller ranges or leases, or give all "
                + "nodes more memory (DOTNET_GCHeapHardLimit, or the container's limit)");
        if (snapshots.BytesAheadOfTheDisk is > 0 and var waiting)
        {
            snapshots.Take();
            return Wait(
                $"{waiting} bytes of changes wait for the disk of {node.Settings.Node}, which is the limit that "
                + "raft.snapshot.every-size, raft.memory and its free space set");
        }

        return Delay(0);
    }

    /// <summary>The answer to a command if too many are pending, or null.</summary>
    /// <param name="queuedBytes">The commands that wait for the end of a write.</param>
    public CommandAnswer? Delay(long queuedBytes) =>
        requests.Cost.Items + queuedBytes > Account.Allowance(MemoryShare.Pending)
            ? Wait(Memory.Describe("too many commands are pending", MemoryShare.Pending))
            : null;

    /// <summary>
    /// Returns a command that frees memory on all nodes, by compacting the history or removing expired items; or null.
    /// The leader proposes it on its own, one at a time.
    /// </summary>
    public Propose? FreeMemory()
    {
        WarnOfSize();
        var isTooLong = Memory.HasTooMuchHistory
            || (Memory.MemberShortOf(Shortage.History) is not null && node.Now - RetryDelay >= _freeAt);
        if (node.Role is not Leader leader || node.Now < _freeAt || (!isTooLong && WhyFull(0) is null))
            return null;
        var history = Math.Min(Account[MemoryShare.History], Account.Allowance(MemoryShare.History));
        var command = isTooLong
            ? node.Abilities.ShortenHistory(history * 3 / 4)
            : node.Abilities.RemoveExpired(leader.ClockMs(node.Now));
        if (command.IsEmpty)
            return null;
        _freeAt = TimeSpan.MaxValue;
        var ticket = requests.Admit(new ClientCall(0, new ClientCommand(command), 0), this, node.Now);
        return new Propose(ticket, EntryKind.Command, command, Level: node.Applier.LevelOf(command));
    }

    void ICaller.Answer(ClientAnswer answer) =>
        _freeAt = answer is CommandAnswer.Committed ? node.Now : node.Now + RetryDelay;

    /// <summary>The reason why the state must not grow, or null if it may.</summary>
    private string? WhyFull(long reserve) =>
        node.Applier.StateBytes - reserve >= node.Settings.MaxStateBytes
            ? $"the state has {node.Applier.StateBytes} bytes; the limit is {node.Settings.MaxStateBytes} "
                + "(raft.max-state-size)"
        : Memory.IsFull
            ? $"{Memory.Describe("the state has filled its memory", MemoryShare.State)}. {Memory.Remedy}"
        : Memory.MemberShortOf(Shortage.State) is { } member ? Lacks(member, "state")
        : snapshots.HasFailed && Memory.IsLogFull
            ? $"{Memory.Describe("snapshots fail, so the Raft log has filled its memory", MemoryShare.Log)}. The log "
                + "output of that node names the cause"
        : node.Abilities.WritesResults ? null       // for those the result decides
        : node.DiskRoom.WhyFull;

    private string? WhyNoLeases(long bytes) =>
        Memory.MemberShortOf(Shortage.Leases) is { } member ? Lacks(member, "leases")
        : bytes + requests.Cost.Leases > Memory.RoomForLeases
            ? $"{Memory.Describe("the leases have filled their memory", MemoryShare.Leases)}. Each key with a TTL "
                + "has a lease. Let keys share leases, or give all nodes more memory"
        : null;

    /// <summary>Asks the state machine about a command in the present state. False if it cannot tell.</summary>
    private bool Ask(ReadOnlyMemory<byte> command, Func<MachineAbilities, long, ReadOnlyMemory<byte>, bool> question)
    {
        try
        {
            return !node.Applier.IsRestoring && question(node.Abilities, Account.Plan.CommandBytes, command);
        }
        catch (Exception)
        {
            return false;       // as with a query, a failed read changes nothing. The next command reports the damage
        }
    }

    private static string Lacks(NodeId member, string what) =>
        $"{member} has used up its share of raft.memory for {what}. Delete data, or give that node more memory or "
        + "fewer groups";

    private CommandAnswer.NotCommitted Wait(string reason)
    {
        requests.Limits.Delayed(reason);
        return new CommandAnswer.NotCommitted(reason);
    }

    private void WarnOfSize()
    {
        var supported = node.Abilities.SupportedBytes;
        if (supported < long.MaxValue && node.Applier.StateBytes > supported && _warnings.Allows(this))
            thread.Warn(
                $"The state has {node.Applier.StateBytes >> 20} MiB, and {supported >> 20} MiB are supported. Backups, "
                + "repairs and new members take ever longer. Delete data, or set raft.max-state-size to the size that "
                + "you accept", null);
    }
}
