using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Reads the latest snapshot and the state on the disk from time to time, slowly. So a node finds damage while the
/// others still have a sound copy, also in data that no client reads.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="thread">Its thread.</param>
/// <param name="images">The images.</param>
/// <param name="latest">Returns the latest durable snapshot, or null.</param>
internal sealed class Scrubber(INodeState node, INodeThread thread, IImageStore images, Func<LedgerSnapshot?> latest)
{
    /// <summary>The bytes that are read at once.</summary>
    public const int StepBytes = 1 << 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private Action? _step;

    /// <summary>The time of the next step, or <see cref="TimeSpan.MaxValue"/>.</summary>
    public TimeSpan DueAt { get; private set; } = TimeSpan.MaxValue;

    /// <summary>Plans the next pass.</summary>
    public void Rest()
    {
        if (node.Settings.ScrubInterval > TimeSpan.Zero)
            (DueAt, _step) = (node.Now + node.Settings.ScrubInterval, Begin);
    }

    /// <summary>Begins the next step if it is due.</summary>
    public void CheckDeadline(TimeSpan now)
    {
        if (now < DueAt)
            return;
        DueAt = TimeSpan.MaxValue;
        if (node.Applier.IsRestoring)
            Rest();                             // a restore verifies all that it uses
        else
            _step!();
    }

    private void Begin()
    {
        if (latest() is { } snapshot)
            Run(images.CheckRecord, () => ReadImage(snapshot, 0, 0));
        else
            Rest();
    }

    private void ReadImage(LedgerSnapshot snapshot, long offset, uint checksum)
    {
        var header = snapshot.Snapshot;
        if (offset >= header.SizeBytes || snapshot.Image.Length == header.SizeBytes || IsReplaced(snapshot))
        {
            ReadState([]);
            return;
        }

        // Files are read in steps. An image in a third-party snapshot plug-in is read in one go, because each opening
        // loads all of it anyway.
        var length = snapshot.ImageNumber < ImageNumbering.FirstFile ? header.SizeBytes : StepBytes;
        Run(Read, () => ReadImage(snapshot, offset + length, checksum), snapshot);

        void Read()
        {
            using var image = images.OpenUnverified(snapshot);
            image.Position = offset;
            var bytes = new byte[StepBytes];
            for (var left = length; left > 0; left -= StepBytes)
                checksum = Crc32C.Append(checksum, bytes.AsSpan(0, image.ReadAtLeast(bytes, StepBytes, false)));
            if (offset + length >= header.SizeBytes)
                IImageStore.Verify(image, header, checksum);
        }
    }

    private void ReadState(byte[]? from)
    {
        if (from is null)
            Rest();
        else
            Run(() => from = node.Applier.Disk.Scrub(from, StepBytes), () => ReadState(from));
    }

    private bool IsReplaced(LedgerSnapshot snapshot) => !ReferenceEquals(snapshot, latest());

    private void Run(Action work, Action next, LedgerSnapshot? of = null) => thread.Background(work, failure =>
    {
        (DueAt, _step) = (node.Now + Pause, next);
        if (failure is not null && (of is null || !IsReplaced(of)))
        {
            Rest();
            if (!thread.Repairs(failure))
                thread.WarnOfRepair("The files of the state cannot be verified. Check the disk", failure);
        }

        thread.Arm();
        return null;
    });
}
