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

    /// <summary>The period of the largest state that a node hashes when it stops, in less than a second.</summary>
    private static readonly TimeSpan LongestAtStop = TimeSpan.FromSeconds(32);

    private TimeSpan _period = TimeSpan.FromSeconds(LeastSeconds);
    private TimeSpan _notBefore = TimeSpan.MinValue;
    private (long Index, TimeSpan Since) _applied;
    private (int Restores, long Index) _taken;
    private (int Restores, Checkpoint Hashes)? _latest;

    /// <summary>The latest checkpoint with a hash of the state, or null.</summary>
    public Checkpoint? Latest => _latest?.Restores == node.Applier.Hashes.Restores ? _latest?.Hashes : null;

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
        if (Latest is not { } own)
            return recent;
        var others = recent.Where(one => one.Index != own.Index).TakeLast(HashReport.MaxCheckpoints - 1);
        return [.. others.Append(own).OrderBy(one => one.Index)];
    }

    /// <summary>Hashes a small state at once, because the node stops. Then it continues.</summary>
    public void TakeLast(Action then)
    {
        if (_period > LongestAtStop || node.Applier.AppliedIndex == (Latest?.Index ?? 0))
            then();
        else
            Hash(then);
    }

    private void Take()
    {
        var index = node.Applier.AppliedIndex;
        if (node.Now >= _notBefore && index > 0 && _taken != (node.Applier.Hashes.Restores, index))
            Hash(null);
    }

    private void Hash(Action? then)
    {
        var (restores, last, begun) = (node.Applier.Hashes.Restores, node.Applier.Hashes.Last, node.Now);
        (_taken, _notBefore) = ((restores, last.Index), TimeSpan.MaxValue);
        var (hash, found) = (machine.CaptureHash(), default((ulong Hash, long Bytes)));
        thread.Background(() => found = hash(), failure =>
        {
            // A state that cannot be written has no hash. Its snapshots report the reason.
            var seconds = failure is null ? Math.Max(found.Bytes / BytesPerSecond, LeastSeconds) : SecondsAfterFailure;
            _period = TimeSpan.FromSeconds((long)BitOperations.RoundUpToPowerOf2((ulong)seconds));
            _notBefore = begun + (_period / 2);     // a node that catches up passes many periods at once
            if (failure is null && !(Latest?.Index > last.Index))
                _latest = (restores, last with { State = found.Hash });
            then?.Invoke();
            thread.Arm();                       // for the high-water mark, which stores the hash
            return null;
        });
    }
}
