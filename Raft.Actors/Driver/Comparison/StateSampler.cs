using System.Numerics;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Hashes an immutable state on another thread. The cluster's clock is cut into periods, and all nodes take the state
/// after the last entry of a period, so they choose the same ones without a message. A period grows with the state,
/// which keeps the share of the processor constant. It is a power of two, so nodes with different periods meet too.
/// </summary>
internal sealed class StateSampler(INodeState node, INodeThread thread, IImmutableState machine)
{
    private const long LeastSeconds = 4, SecondsAfterFailure = 512;

    /// <summary>A core hashes about fifty times as much of a state with small items.</summary>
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

    /// <summary>After a whole period without an entry, the last one is known to end its period.</summary>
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
