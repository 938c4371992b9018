using System.Globalization;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Reports snapshots that are not saved, or will not fit on the disk. The node serves as usual meanwhile, until its log
/// has filled its memory or its disk.
/// </summary>
internal sealed class SnapshotHealth(
    INodeState node, IImageStore images, KeptSnapshots kept, SnapshotPace pace, ChangeCommitter changes,
    WholeImages whole, SnapshotInstaller installer)
{
    // For the snapshot's record, and for the journal while the image is written.
    private const long ReserveBytes = 8 << 20;

    /// <summary>Why the last snapshot was not saved, or null.</summary>
    public Exception? Failure { get; set; }

    /// <summary>See <see cref="DiskPlan.WorkAwaitsSnapshot"/>.</summary>
    public bool WorkAwaitsSnapshot => node.HasState && node.Abilities.WritesResults
        && node.Applier.UncommittedBytes is var changed && DiskPlan.AreWorthSaving(changed, Disk.Nodes)
        && DiskPlan.WorkAwaitsSnapshot(images.FreeBytes, node.DiskRoom.StateBytes, changed + Disk.Others.Changes)
        && pace.Allows(node.Applier.AppliedIndex, kept.Latest);

    /// <summary>
    /// The changes that must be saved before further ones, or 0: see <see cref="DiskPlan.ChangesFillDisk"/>. Nothing
    /// waits for a snapshot that fails. Updates of a few rows make few changes, but they fill the journal.
    /// </summary>
    public long ChangesAheadOfTheDisk =>
        ChangedBytes is var changed && DiskPlan.AreWorthSaving(changed, Disk.Nodes)
        && (Failure ?? changes.Failure) is null
        && DiskPlan.ChangesFillDisk(images.FreeBytes, node.DiskRoom.StateBytes, changed + Disk.Others.Changes)
            ? changed
            : 0;

    private SharedDisk.Account Disk => node.DiskRoom.Account;

    private long ChangedBytes =>
        node.HasState && node.Applier.UncommittedBytes is > 0 and var rows ? Math.Max(rows, pace.UnsavedBytes / 2) : 0;

    private long WholeImageBytes =>
        kept.OlderImageBytes + (whole.Latest?.Snapshot.SizeBytes ?? (whole.Kept is null ? 0 : node.Applier.StateBytes));

    /// <summary>
    /// An estimate of the room for the next image. Changes are written twice: into the image, and into the state's
    /// files. A whole image takes the place of the older one, and may have grown by the commands since the latest.
    /// </summary>
    private long NextImageBytes
    {
        get
        {
            var latest = kept.Latest?.Snapshot.SizeBytes ?? 0;
            var changed = Math.Max(node.Applier.UncommittedBytes, kept.Latest?.ChangesSince is null ? 0 : latest);
            return node.Abilities.WritesResults ? DiskPlan.ForChanges(changed)
                : changed > 0 ? 2 * changed : Math.Max(0, latest + pace.UnsavedBytes - kept.OlderImageBytes);
        }
    }

    /// <summary>The free space that the <see cref="DiskPlan"/> asks for, less what whole images have taken.</summary>
    private long PlannedBytes => DiskPlan.FreeAtRest(node.DiskRoom.StateBytes) - WholeImageBytes - Disk.Others.Images;

    /// <summary>Tells the other nodes on the disk what this one needs now.</summary>
    public void Measure()
    {
        if (node.HasState)
            Disk.Own = new(node.DiskRoom.OwnBytes, ChangedBytes, WholeImageBytes, Disk.Own.Copies);
    }

    /// <param name="isIdle">Whether no snapshot is in progress. One that is has taken some of its room already.</param>
    public IEnumerable<Symptom> Symptoms(bool isIdle)
    {
        var self = node.Settings.Node;
        if ((Failure ?? changes.Failure) is { } failure)
            yield return new(ProblemCode.SnapshotsFailing, self, "The log grows, because a snapshot cannot be saved.")
            {
                Detail = failure.GetBaseException().Message,
                Advice = "Do not restart a node whose snapshots were deleted: replace its disk while a majority runs. "
                    + "Otherwise free space on the disk, or repair it. Then try again, with this node among --nodes:",
                LeadsToCommand = true,
            };
        if (node.DiskRoom.WhyFull is not null)
            yield return new(ProblemCode.StateFull, null, "The disks are almost full, so data cannot be added.")
            {
                Advice = "Reads and deletions go on. Delete data, or enlarge the disks of the members with disk-low.",
            };
        if (images.FreeBytes is not { } free)
            yield break;
        var needed = ReserveBytes + (isIdle && node.HasState ? NextImageBytes : 0);
        if (free < needed)
            yield return new(ProblemCode.DiskLow, self, string.Create(
                CultureInfo.InvariantCulture,
                $"Its disk has {free >> 20} MiB free, and the next snapshot needs about {(needed >> 20) + 1} MiB."));
        else if (installer.Refusal is { } why)
            yield return new(ProblemCode.DiskLow, self, $"It cannot store the leader's state: {why}.");
        else if (node.HasState && node.Abilities.WritesResults && PlannedBytes is var planned && free < planned)
            yield return new(ProblemCode.DiskLow, self, string.Create(
                CultureInfo.InvariantCulture,
                $"Its disk has {free >> 20} MiB free, and a backup or a new member may need {planned >> 20} MiB."));
        else if (node.DiskRoom.Shortage != 0)
            yield return new(ProblemCode.DiskLow, self, string.Create(
                CultureInfo.InvariantCulture, $"Its disk has {free >> 20} MiB free, too little for more data."));
    }
}
