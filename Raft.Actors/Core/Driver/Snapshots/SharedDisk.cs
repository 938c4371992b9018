namespace Raft.Actors.Driver;

/// <summary>The sizes from which the <see cref="DiskPlan"/> derives the space that nodes need, in bytes.</summary>
/// <param name="State">Their states.</param>
/// <param name="Changes">The changes that their next snapshots will save.</param>
/// <param name="Images">Their whole images, which have taken their room already.</param>
/// <param name="Copies">The copies of the migrations that wait for their activation.</param>
internal readonly record struct DiskUse(long State, long Changes, long Images, long Copies)
{
    public DiskUse Plus(DiskUse other, int times) => new(
        State + (times * other.State), Changes + (times * other.Changes), Images + (times * other.Images),
        Copies + (times * other.Copies));
}

/// <summary>
/// Adds up what the nodes on one disk need of it. They all see the same free space, so each must judge it by that sum,
/// or every shard of a set would count on the same reserve. It is thread-safe.
/// </summary>
internal sealed class SharedDisk
{
    private readonly Lock _gate = new();
    private DiskUse _total;
    private int _nodes;

    /// <summary>Adds a node.</summary>
    public Account Join()
    {
        Change(default, default, nodes: 1);
        return new(this);
    }

    private void Change(DiskUse before, DiskUse after, int nodes)
    {
        lock (_gate)
            (_total, _nodes) = (_total.Plus(before, -1).Plus(after, 1), _nodes + nodes);
    }

    /// <summary>What one node needs. Only that node changes it.</summary>
    internal sealed class Account(SharedDisk disk)
    {
        private bool _hasLeft;

        public DiskUse Own
        {
            get;
            set
            {
                if (_hasLeft || value == field)
                    return;
                disk.Change(field, value, nodes: 0);
                field = value;
            }
        }

        /// <summary>The sum of the other nodes.</summary>
        public DiskUse Others
        {
            get
            {
                lock (disk._gate)
                    return disk._total.Plus(Own, -1);
            }
        }

        /// <summary>The number of nodes on the disk, at least 1.</summary>
        public int Nodes => Math.Max(1, Volatile.Read(ref disk._nodes));

        /// <summary>The node has stopped, and needs no more room.</summary>
        public void Leave()
        {
            if (_hasLeft)
                return;
            Own = default;
            _hasLeft = true;
            disk.Change(default, default, nodes: -1);
        }
    }
}
