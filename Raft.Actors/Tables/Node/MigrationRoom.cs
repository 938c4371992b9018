using Raft.Actors.Driver;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Whether a node has room for the background work of its tables. A copy pauses like a build when it has not, but some
/// tables wait for its end. So each member judges beforehand whether the whole copy would fit, together with those of
/// the other shards on its disk.
/// </summary>
internal sealed class MigrationRoom(INodeState node, TableEngine tables, IImageStore images)
{
    private static readonly TimeSpan MeasureEvery = TimeSpan.FromSeconds(1);

    private (TimeSpan At, long Bytes) _pending = (TimeSpan.MinValue, 0);

    /// <summary>What this node tells its leader.</summary>
    public Shortage Shortage => !node.HasState ? 0
        : (Lacks(0) ? Shortage.Disk : 0)
            | (PendingBytes + Disk.Others.Copies is > 0 and var bytes && Lacks(bytes) ? Shortage.Copy : 0);

    /// <summary>Why builds and copies must leave the remaining room to the commands, or null.</summary>
    public string? WhyPaused =>
        node.Applier.StateBytes >= MaxStateBytes ? "the state is near raft.max-state-size"
        : MemberShortOf(Shortage.Disk) is { } member ? $"the disk of {member} is almost full"
        : null;

    private SharedDisk.Account Disk => node.DiskRoom.Account;

    private long MaxStateBytes => node.Settings.MaxStateBytes / 16 * 15;

    private long PendingBytes
    {
        get
        {
            if (tables.Binding.Schema == tables.Schema)
                return 0;
            if (node.Now - MeasureEvery >= _pending.At)
                _pending = (node.Now, tables.BytesOfCopies(int.MaxValue));
            return _pending.Bytes;
        }
    }

    /// <summary>Tells the other nodes on the disk how much this one will copy.</summary>
    public void Measure() => Disk.Own = Disk.Own with { Copies = node.HasState ? PendingBytes : 0 };

    /// <summary>Why the copy for a version must not begin, or null.</summary>
    public string? RefusalOfCopy(int version)
    {
        // A shard without rows is activated with the others, so it must not go first if they have no room.
        if (tables.BytesOfCopies(version) is var bytes && bytes == 0 && tables.Binding.Schema == tables.Schema)
            return null;
        var lacking = bytes > 0 && node.Applier.StateBytes + bytes >= MaxStateBytes ? "raft.max-state-size has"
            : MemberShortOf(Shortage.Copy) is { } member ? $"the disk of {member} has"
            : null;
        return lacking is null ? null : FormattableString.Invariant(
            $"the migration needs room for a copy of about {((bytes + Disk.Others.Copies) >> 20) + 1} MiB beside the ")
            + $"present tables, and {lacking} less than that to spare. Nothing has changed: make room, and activate "
            + "it again";
    }

    private NodeId? MemberShortOf(Shortage kind) =>
        Shortage.HasFlag(kind) ? node.Settings.Node : node.Memory.MemberShortOf(kind);

    private bool Lacks(long moreBytes) => images.FreeBytes
        < DiskPlan.FreeForWork(node.DiskRoom.StateBytes, node.Applier.UncommittedBytes + Disk.Others.Changes)
            + DiskPlan.ForRows(moreBytes);
}
