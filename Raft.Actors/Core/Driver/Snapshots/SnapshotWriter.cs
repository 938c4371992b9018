using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// The node only captures its state; another thread writes the image while the node applies more commands. The
/// snapshot replaces the events that are durable now. Recovery applies later events after the snapshot.
/// </summary>
internal sealed class SnapshotWriter(
    INodeState node, INodeThread thread, IImageStore images, ImageNumbers numbers, KeptSnapshots kept,
    ChangeCommitter changes, CapturePause pause)
{
    /// <summary>Whether the node has applied a configuration since its start.</summary>
    public bool HasAppliedMembers { get; set; }

    /// <summary>
    /// Whether the ledger knows the members as of the applied entry, which a snapshot must record. A repair refills the
    /// log from index 1, but starts with the latest members in place of the original ones. That is wrong until the
    /// first configuration entry is applied, unless the members have never changed.
    /// </summary>
    public bool KnowsMembers => !kept.IsEmpty || HasAppliedMembers
        || node.Ledger.ConfigurationAt(0).Equals(node.Ledger.Bootstrap!.Configuration)
        || (!node.Role.Replica.Lost.LacksState && node.Applier.AppliedIndex >= node.Ledger.ConfigurationIndex);

    /// <summary>The header for an image of the applied state, without its size and its checksum.</summary>
    public static SnapshotHeader HeaderOf(INodeState node)
    {
        var index = node.Applier.AppliedIndex;
        var term = node.Ledger.Log.TermAt(index)
            ?? throw new InvariantViolation($"the log does not have entry {index}, which is applied");
        return new(index, term, node.Applier.ClockMs, node.Ledger.ConfigurationAt(index), 0, 0)
        {
            LastChange = node.Abilities.LastChange(),
        };
    }

    /// <param name="extendArchive">Prepares the archive for a snapshot up to an index.</param>
    /// <param name="next">Gets the record to save, and the failure if a later try may succeed.</param>
    public void Write(
        Func<long, (Action Write, Action Written)> extendArchive, Func<PositionedSnapshot, Exception?, Signal?> next)
    {
        var header = HeaderOf(node);
        var index = header.Index;
        var (image, written) = (changes.Capture(out var since), default((long, uint, ReadOnlyMemory<byte>)));
        var taken = kept.Describe(header, node.Ledger.TailAfter(index), numbers.Next(), since);
        var archive = extendArchive(index);
        pause.Write(
            () =>
            {
                archive.Write();
                written = ImageCheck.Write(images, taken.Snapshot, image, node.Machine);
            },
            failure =>
            {
                archive.Written();
                if (failure is null)
                    return next(taken with { Snapshot = Complete(taken.Snapshot, written) }, null);
                if (failure is not (IOException or UnauthorizedAccessException or UnrestorableStateException))
                    return GiveUp(failure);
                numbers.Delete(taken.Snapshot.ImageNumber);
                return next(taken, failure);
            });
    }

    private LedgerSnapshot Complete(
        LedgerSnapshot record, (long Length, uint Checksum, ReadOnlyMemory<byte> Small) image)
    {
        if (!image.Small.IsEmpty)
        {
            numbers.Free(record.ImageNumber);
            record = record with { ImageNumber = 0, Image = image.Small };
        }

        return record with { Snapshot = record.Snapshot with { SizeBytes = image.Length, Checksum = image.Checksum } };
    }

    private Signal? GiveUp(Exception failure)
    {
        if (DamagedFileException.In(failure) is { } damage)
            thread.DiscardState(damage.Message);
        else
            thread.Stop($"the state machine's image cannot be written: {failure.Message}", failure);
        return null;
    }
}
