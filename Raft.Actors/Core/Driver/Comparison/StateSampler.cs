using System.Numerics;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Hashes an immutable state now and then, on another thread. To be comparable, all nodes must hash it at the same
/// index. So the cluster's clock is divided into periods, and each node takes the state after the last entry of a
/// period.
/// <para>
/// The period grows with the state, which keeps the CPU share constant. Its length in seconds is a power of two, so
/// nodes that chose different lengths still have boundaries in common.
/// </para>
/// </summary>
internal sealed class StateSampler(INodeState node, INodeThread thread, IImmutableState machine)
{
    private const long LeastSeconds = 4, SecondsAfterFailure = 512;

    /// <summary>
    /// The period lasts one second for this many bytes of state. A core hashes about fifty times as fast, so the
    /// hashing takes about 2% of one.
    /// </summary>
    private const long BytesPerSecond = 512 << 10;

    private TimeSpan _period = TimeSpan.FromSeconds(LeastSeconds);
    private TimeSpan _notBefore = TimeSpan.MinValue;
    private (long Index, TimeSpan Since) _applied;
    private (int Restores, long Index) _taken;
    private (int Restores, Checkpoint Hashes)? _latest;

    /// <summary>The node is about to apply an entry.</summary>
    public void Before(LogEntry next)
    {
        var periodMs = (long)_period.TotalMilliseconds;
        if (next.ClockMs / periodMs > node.Applier.ClockMs / periodMs)
            Take();
    }

    /// <summary>
    /// Samples an idle state. If no entry has arrived for a whole period, the last applied one must be the last of its
    /// period.
    /// </summary>
    public void TurnEnded()
    {
        if (_applied.Index != node.Applier.AppliedIndex)
            _applied = (node.Applier.AppliedIndex, node.Now);
        else if (node.Now - _applied.Since >= _period)
            Take();
    }

    /// <summary>Adds the latest hash of the state to the checkpoints of a report.</summary>
    public Checkpoint[] AddTo(Checkpoint[] recent)
    {
        if (_latest is not var (restores, own) || restores != node.Applier.Hashes.Restores)
            return recent;
        var others = recent.Where(one => one.Index != own.Index).TakeLast(HashReport.MaxCheckpoints - 1);
        return [.. others.Append(own).OrderBy(one => one.Index)];
    }

    private void Take()
    {
        var hashes = node.Applier.Hashes;
        var (restores, index, begun) = (hashes.Restores, node.Applier.AppliedIndex, node.Now);
        if (begun < _notBefore || _taken == (restores, index) || node.Ledger.Configuration.Members.Count < 2
            || hashes.Latest() is not [.., var last])
            return;
        (_taken, _notBefore) = ((restores, index), TimeSpan.MaxValue);
        var (hash, found) = (machine.CaptureHash(), default((ulong Hash, long Bytes)));
        thread.Background(() => found = hash(), failure =>
        {
            // A state that cannot be written has no hash. Its snapshots report the reason.
            var seconds = failure is null ? Math.Max(found.Bytes / BytesPerSecond, LeastSeconds) : SecondsAfterFailure;
            _period = TimeSpan.FromSeconds((long)BitOperations.RoundUpToPowerOf2((ulong)seconds));
            _notBefore = begun + (_period / 2);     // a node that catches up passes many periods at once
            if (failure is null)
                _latest = (restores, last with { State = found.Hash });
            return null;
        });
    }
}
