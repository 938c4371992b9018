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
/// Returns disk space, on request and after large deletes: takes a snapshot, and deletes the older one and the events
/// before it. This needs no further entry, so it also ends in an idle cluster.
/// </summary>
internal sealed partial class SnapshotManager
{
    private const int MostFreeCallers = 64;

    private readonly ShrinkPace _shrink = new();
    private List<ICaller> _freeCallers = [];
    private long? _freesAfter;                  // the entry that the snapshot must have
    private bool _isFreeing;

    /// <summary>Answers a caller when the files have only the state that is applied now.</summary>
    public void FreeFor(ICaller caller)
    {
        if (IsEmpty || _restorer.IsBusy)
            caller.Answer(new CommandAnswer.NotCommitted("this node is replacing its state"));
        else if (_freeCallers.Count == MostFreeCallers)
            caller.Answer(new CommandAnswer.NotCommitted($"{MostFreeCallers} such requests are waiting"));
        else
        {
            _freeCallers.Add(caller);
            _freesAfter = _node.Applier.AppliedIndex;
            FreeIfOwed();
        }
    }

    private void FreeIfOwed()
    {
        if (_freesAfter is not { } index || _isFreeing || _node.IsWriting || _restorer.IsBusy || _isWritingImage
            || _saving is not null || _changes.IsBusy)
            return;
        if ((Latest?.Snapshot.Index ?? 0) >= index)
            Free();
        else if (_node.Now >= _savingSince + RetryDelay
            && (_freeCallers.Count > 0 || _pace.Allows(_node.Applier.AppliedIndex, Latest)))
            Take();
    }

    private void Free()
    {
        var (callers, position) = (_freeCallers, _latest?.Position ?? 0);
        (_freeCallers, _freesAfter, _isFreeing) = ([], null, true);
        DeleteBefore(position);
        _numbers.Delete(_previous.Image);
        _previous = (0, position);
        _events.DeleteUpTo(position, () => _thread.Background(_node.Applier.Disk.Shrink, failure =>
        {
            _isFreeing = false;
            if (failure is not null && !_thread.Repairs(failure))
                _warnings.Warn("The unused space of the state on the disk was not returned", failure);
            Answer(callers, failure);
            return null;
        }));
    }

    private void Answer(List<ICaller> callers, Exception? failure)
    {
        foreach (var caller in callers)
        {
            caller.Answer(failure is null
                ? new CommandAnswer.Committed(Latest?.Snapshot.Index ?? 0, Ledger.Term, default)
                : new CommandAnswer.Refused($"the disk space was not returned: {failure.Message}"));
        }

        callers.Clear();
    }
}
