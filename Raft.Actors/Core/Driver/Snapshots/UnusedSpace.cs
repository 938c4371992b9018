using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Asks this process's node to return the disk space that its present state does not need. It works only within the
/// process.
/// </summary>
internal sealed record FreeSpace : IClientRequest<CommandAnswer>
{
    /// <summary>The single instance.</summary>
    public static readonly FreeSpace Instance = new();
}

/// <summary>
/// Returns disk space, on request and after large deletes: after a snapshot it deletes the older one and the events
/// before it. This needs no further entry, so it also ends in an idle cluster.
/// </summary>
internal sealed class UnusedSpace(
    INodeState node, INodeThread thread, KeptSnapshots kept, SnapshotPace pace, DiskWarnings warnings)
{
    private const int MostCallers = 64;

    private readonly ShrinkPace _shrink = new();
    private List<ICaller> _callers = [];
    private long? _after;                       // the entry that the snapshot must have
    private (long Position, long Index) _erased;

    /// <summary>Whether space is to be returned or freed, and a snapshot must come first.</summary>
    public bool NeedsSnapshot => Math.Max(_after ?? 0, _erased.Index) > kept.Index && (_callers.Count > 0
        || (pace.Allows(node.Applier.AppliedIndex, kept.Latest) && !node.Comparison.IsPastSuspect));

    /// <summary>Whether space is to be returned, and the latest snapshot has all that must stay.</summary>
    public bool CanBeFreed => _after <= kept.Index && !kept.IsDamaged;

    /// <summary>Looks at the size of the state, at the start and after each entry.</summary>
    public void Measure()
    {
        if (_shrink.HasShrunk(node.Applier.StateBytes))
            _after = node.Applier.AppliedIndex;

        // That snapshot frees the pages. Returning them would move as many others, and hold up the next snapshots.
        if (node.Abilities.ErasedAt() is var position && position != _erased.Position)
            _erased = (position, node.Applier.AppliedIndex);
    }

    /// <summary>Adds a caller that waits until the files have only the state that is applied now.</summary>
    public void Add(ICaller caller)
    {
        if (kept.IsEmpty || node.Applier.IsRestoring)
            caller.Answer(new CommandAnswer.NotCommitted("this node is replacing its state"));
        else if (_callers.Count == MostCallers)
            caller.Answer(new CommandAnswer.NotCommitted($"{MostCallers} such requests are waiting"));
        else
        {
            _callers.Add(caller);
            _after = node.Applier.AppliedIndex;
        }
    }

    /// <summary>Returns the space, and answers the callers.</summary>
    public void Free(Action ended)
    {
        (var callers, _callers, _after) = (_callers, [], null);
        kept.KeepOnlyLatest(() => thread.Background(node.Applier.Disk.Shrink, failure =>
        {
            if (failure is not null && !thread.Repairs(failure))
                warnings.Warn("The unused space of the state on the disk was not returned", failure);
            Answer(callers, failure);
            ended();
            return null;
        }));
    }

    /// <summary>The snapshot for which the callers wait was not saved.</summary>
    public void Refuse(Exception failure) => Answer(_callers, failure);

    private void Answer(List<ICaller> callers, Exception? failure)
    {
        foreach (var caller in callers)
        {
            caller.Answer(failure is null
                ? new CommandAnswer.Committed(kept.Index, node.Ledger.Term, default)
                : new CommandAnswer.Refused($"the disk space was not returned: {failure.Message}"));
        }

        callers.Clear();
    }
}
