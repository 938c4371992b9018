using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Writes the images of backups while the past is suspect. Usually a backup is the node's next snapshot, which would
/// make a changed past final. These images are deleted as soon as they are open, so the snapshot and the log stay.
/// </summary>
internal sealed class DetachedBackups(
    INodeState node, INodeThread thread, IImageStore images, ImageNumbers numbers, KeptSnapshots kept)
{
    private const int MostCallers = 64;

    private const string NeedsSnapshot = "the backup of a state on disk needs a snapshot, which would make the changed "
        + "past final. Roll back, or accept the change with raft snapshot";

    private List<ICaller> _callers = [];

    public bool AreWaiting => _callers.Count > 0;

    /// <summary>
    /// Whether a backup must be one of these. A state on disk may be unable to give one, so there only the node's own
    /// alarm counts.
    /// </summary>
    public bool AreNeeded => node.Applier.AppliedIndex > kept.Index && !kept.IsEmpty
        && (node.Machine is IDurableStateMachine ? node.Replay.CanRollBack : node.Comparison.IsPastSuspect);

    public void Add(ICaller caller)
    {
        if (_callers.Count < MostCallers)
            _callers.Add(caller);
        else
            caller.Answer(new NoAnswer($"{MostCallers} backups are waiting"));
    }

    /// <summary>Writes one image for all callers that wait.</summary>
    public void Write(Action ended)
    {
        (var callers, _callers) = (_callers, []);
        var record = kept.Describe(SnapshotWriter.HeaderOf(node), [], numbers.Next()).Snapshot;
        var (image, opened) = (Capture(), new List<Stream>());
        thread.Background(
            () =>
            {
                var (length, checksum, small) = ImageCheck.Write(
                    images, record, image ?? throw new NotSupportedException(NeedsSnapshot), node.Machine);
                var header = record.Snapshot with { SizeBytes = length, Checksum = checksum };
                record = record with { Snapshot = header, Image = small };
                callers.ForEach(_ => opened.Add(images.Open(record)));
            },
            failure =>
            {
                numbers.Delete(record.ImageNumber);
                Answer(callers, node.Replay.Label(record), opened, failure?.Message ?? node.Comparison.Refusal);
                ended();
                return null;
            });
    }

    private static void Answer(List<ICaller> callers, LedgerSnapshot record, List<Stream> opened, string? refusal)
    {
        if (refusal is not null)
            opened.ForEach(image => image.Dispose());
        foreach (var (at, caller) in callers.Index())
            caller.Answer(refusal is null ? new BackupTaken(record, opened[at]) : new NoAnswer(refusal));
    }

    private IMachineImage? Capture()
    {
        try
        {
            return kept.Latest?.ChangesSince is null ? node.Applier.Capture() : null;
        }
        catch (Exception) when (node.Machine is IDurableStateMachine)
        {
            return null;                        // such a machine need not implement Capture
        }
    }
}
