using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Writes the images of backups while the past is suspect. Usually a backup is the node's next snapshot, which would
/// make a changed past final. These images are deleted as soon as they are open, so the snapshot and the log stay.
/// </summary>
internal sealed class DetachedBackups(
    INodeState node, CapturePause pause, IImageStore images, ImageNumbers numbers, KeptSnapshots kept,
    SnapshotCallers ofSnapshots)
{
    private const int MostCallers = 64;

    private List<ICaller> _callers = [];

    public bool AreWaiting => _callers.Count > 0;

    /// <summary>
    /// Whether a backup must be one of these. A state on disk gives its image only through a snapshot, and a backup
    /// must not be refused.
    /// </summary>
    public bool AreNeeded => node.Applier.AppliedIndex > kept.Index && !kept.IsEmpty
        && kept.Latest?.ChangesSince is null && node.Comparison.IsPastSuspect;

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
        if (image is null)
        {
            callers.ForEach(caller => ofSnapshots.Add(caller, wantsImage: true));
            ended();
            return;
        }

        pause.Write(
            () =>
            {
                var (length, checksum, small) = ImageCheck.Write(images, record, image, node.Machine);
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
            return node.Applier.Capture();
        }
        catch (Exception) when (node.Machine is IDurableStateMachine)
        {
            return null;                        // such a machine need not implement Capture
        }
    }
}
