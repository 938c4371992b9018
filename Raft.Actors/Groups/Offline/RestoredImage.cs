using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>The image of the snapshot with which a restored node starts.</summary>
internal static class RestoredImage
{
    /// <summary>Stores the image, and returns the snapshot that refers to it.</summary>
    public static LedgerSnapshot Write(
        IImageStore images, LedgerSnapshot snapshot, Action<Stream, SnapshotHeader> write)
    {
        var number = images.FirstNumber;
        var (length, checksum, small) = images.Write(number, image => write(image, snapshot.Snapshot));
        return snapshot with
        {
            Snapshot = snapshot.Snapshot with { SizeBytes = length, Checksum = checksum },
            ImageNumber = small.IsEmpty ? number : 0,
            Image = small,
        };
    }

    /// <summary>Writes the image of a backup for the header of a restored snapshot.</summary>
    public static Action<Stream, SnapshotHeader> CopyOf(Backup backup) => (image, _) =>
    {
        backup.Image.Position = 0;              // the same backup may be restored on several nodes
        backup.Image.CopyTo(image);
    };
}
