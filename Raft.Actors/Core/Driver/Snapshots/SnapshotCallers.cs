using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The callers that wait for a snapshot or for a backup.</summary>
/// <param name="node">The node.</param>
/// <param name="latest">Returns the latest durable snapshot, or null.</param>
/// <param name="whole">Writes the images of backups.</param>
internal sealed class SnapshotCallers(INodeState node, Func<LedgerSnapshot?> latest, WholeImages whole)
{
    private readonly List<(ICaller Caller, bool WantsImage, long UpTo)> _callers = [];

    /// <summary>Whether a caller waits.</summary>
    public bool AreWaiting => _callers.Count > 0;

    private long Covered => latest()?.Snapshot.Index ?? 0;

    /// <summary>Adds a caller that needs all entries that are applied now. Returns whether it has to wait.</summary>
    public bool Add(ICaller caller, bool wantsImage)
    {
        if (node.Applier.AppliedIndex < node.Role.Replica.Lost.State?.Committed)
        {
            Report(caller, wantsImage, 0, new IOException("this node is replacing its state"));
            return false;
        }

        var waits = node.Applier.AppliedIndex > Covered;
        if (waits && wantsImage && whole.Refusal is { } full)
        {
            caller.Answer(whole.NoImage(full.Message));
            return false;
        }

        if (waits)
            _callers.Add((caller, wantsImage, node.Applier.AppliedIndex));
        else
            Report(caller, wantsImage, Covered, null);
        return waits;
    }

    /// <summary>Answers the callers whose entries the latest snapshot has. After a failure it answers all.</summary>
    public void Report(Exception? failure)
    {
        var answered = _callers.FindAll(waits => failure is not null || waits.UpTo <= Covered);
        _callers.RemoveAll(answered.Contains);
        foreach (var (caller, wantsImage, upTo) in answered)
            Report(caller, wantsImage, upTo, failure);
    }

    /// <summary>The state on the disk cannot be changed. A backup has no time limit, so it must not wait.</summary>
    public void RefuseBackups(Exception failure)
    {
        _callers.FindAll(one => one.WantsImage).ForEach(one => one.Caller.Answer(whole.NoImage(failure.Message)));
        _callers.RemoveAll(one => one.WantsImage);
        whole.Refuse(failure);
    }

    private void Report(ICaller caller, bool wantsImage, long upTo, Exception? cause)
    {
        var failure = cause is null ? null : $"the snapshot was not saved: {cause.Message}";
        if (!wantsImage)
            caller.Answer(
                failure is null ? new CommandAnswer.Committed(Covered, node.Ledger.Term, default)
                : cause is UnrestorableStateException ? new CommandAnswer.Refused(failure)      // so would a retry be
                : new CommandAnswer.NotCommitted(failure));
        else if (failure is not null)
            caller.Answer(whole.NoImage(failure));
        else if (latest() is null)
            caller.Answer(new NoAnswer("this node has applied no entries, so there is no backup"));
        else
            whole.Answer(caller, upTo);
    }
}
