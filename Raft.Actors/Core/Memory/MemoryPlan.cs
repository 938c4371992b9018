using System.Collections.Immutable;

namespace Raft.Actors.Memory;

/// <summary>
/// Divides one amount of memory among its uses, and adds up what the nodes of a process hold. It only counts: each
/// node reads its <see cref="Account"/> and decides what to do. It is thread-safe.
/// </summary>
/// <param name="amount">The memory, and how it is divided.</param>
/// <param name="heapBytes">The limit of the heap.</param>
internal sealed class MemoryPlan(MemoryAmount amount, long heapBytes = long.MaxValue)
{
    private readonly long[] _used = new long[MemoryShares.All.Count];
    private readonly long[] _limits = [.. MemoryShares.All.Select(amount.LimitOf)];
    private ImmutableList<Func<long>> _budgets = [];
    private int _nodes;
    private int _disks;

    public MemoryPlan(long bytes, long heapBytes = long.MaxValue)
        : this(new MemoryAmount(bytes), heapBytes)
    {
    }

    public long Amount => amount.Bytes;

    /// <summary>
    /// The most memory of the items that one command may load, which it holds all at once. It follows the real heap,
    /// because it is no share: it is needed only for a moment.
    /// </summary>
    public long CommandBytes { get; } = heapBytes / 4;

    public long LimitOf(MemoryShare share) => _limits[(int)share];

    public long Used(MemoryShare share) =>
        share == MemoryShare.Clients ? _budgets.Sum(used => used()) : Volatile.Read(ref _used[(int)share]);

    /// <summary>Counts a budget within <see cref="MemoryShare.Clients"/>, until the result is disposed.</summary>
    /// <param name="used">Returns the bytes in use. Any thread calls it.</param>
    public IDisposable Observe(Func<long> used)
    {
        ImmutableInterlocked.Update(ref _budgets, all => all.Add(used));
        return new Observation(this, used);
    }

    /// <summary>Adds a node.</summary>
    /// <param name="hasDisk">Whether its state can move to the disk.</param>
    public Account Join(bool hasDisk)
    {
        Count(1, hasDisk);
        return new Account(this, hasDisk);
    }

    private void Count(int nodes, bool hasDisk)
    {
        Interlocked.Add(ref _nodes, nodes);
        Interlocked.Add(ref _disks, hasDisk ? nodes : 0);
    }

    /// <summary>What one node holds. Only that node changes it.</summary>
    internal sealed class Account(MemoryPlan plan, bool hasDisk)
    {
        private const long LeastStepBytes = 64 << 20;

        private readonly long[] _held = new long[MemoryShares.All.Count];
        private bool _hasLeft;

        public MemoryPlan Plan => plan;

        /// <summary>The number of nodes whose state can move to the disk, at least 1.</summary>
        public int Disks => Math.Max(1, Volatile.Read(ref plan._disks));

        /// <summary>The limit for the states of a machine that wait for their commit, or for a reader.</summary>
        public long StepBytes => Math.Max(LeastStepBytes, EqualPart(MemoryShare.Clients) / 2);

        public long this[MemoryShare share]
        {
            get => _held[(int)share];
            set
            {
                if (_hasLeft || value == _held[(int)share])
                    return;
                Interlocked.Add(ref plan._used[(int)share], value - _held[(int)share]);
                _held[(int)share] = value;
            }
        }

        /// <summary>
        /// The limit for memory that a node can give back: what the others leave, and at least an equal part. So one
        /// busy group among idle ones gets nearly everything, and returns it when they need theirs.
        /// </summary>
        /// <param name="share">The share.</param>
        /// <param name="divisor">Counts only this fraction of the share, to act before it is used up.</param>
        public long Allowance(MemoryShare share, int divisor = 1) =>
            Math.Max(EqualPart(share) / divisor, (plan.LimitOf(share) / divisor) - plan.Used(share) + this[share]);

        /// <summary>
        /// The room for memory that only clients can free: what is left of the share. A group that holds very little
        /// may always grow, so that a full one does not stop it.
        /// </summary>
        /// <param name="share">The share.</param>
        /// <param name="held">How much of such memory this node holds.</param>
        public long Room(MemoryShare share, long held) =>
            Math.Max((EqualPart(share) / 8) - held, plan.LimitOf(share) - plan.Used(share));

        /// <summary>The node has stopped, and holds nothing.</summary>
        public void Leave()
        {
            if (_hasLeft)
                return;
            foreach (var share in MemoryShares.All)
                this[share] = 0;
            _hasLeft = true;
            plan.Count(-1, hasDisk);
        }

        private long EqualPart(MemoryShare share) => plan.LimitOf(share) / Math.Max(1, Volatile.Read(ref plan._nodes));
    }

    private sealed class Observation(MemoryPlan plan, Func<long> used) : IDisposable
    {
        public void Dispose() => ImmutableInterlocked.Update(ref plan._budgets, all => all.Remove(used));
    }
}
