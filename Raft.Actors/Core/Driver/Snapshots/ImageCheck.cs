using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Writes the image of a snapshot, and checks that it can replace the log.</summary>
internal static class ImageCheck
{
    /// <summary>
    /// Writes an image. A typed machine checks its own. Any other one can offer a second state machine, which must
    /// restore a whole image and then write the same. This method blocks.
    /// </summary>
    /// <returns>The result of <see cref="IImageStore.Write"/>.</returns>
    /// <exception cref="UnrestorableStateException">The image does not restore the state.</exception>
    public static (long Length, uint Checksum, ReadOnlyMemory<byte> Small) Write(
        IImageStore images, LedgerSnapshot snapshot, IMachineImage image, IStateMachine machine)
    {
        using var view = image as IMachineView;
        var written = images.Write(snapshot.ImageNumber, image.WriteTo);
        var header = snapshot.Snapshot with { SizeBytes = written.Length, Checksum = written.Checksum };
        if (snapshot.ChangesSince is null)
            Check(machine, () => images.Open(snapshot with { Snapshot = header, Image = written.Small }), header);
        return written;
    }

    /// <summary>
    /// Whether snapshots of a user's state machine go unchecked, because it provides no empty instance to restore them
    /// into. The library's own machines are exempt, since specs cover them. So are durable ones, whose state is too
    /// large to restore twice.
    /// </summary>
    public static bool SkipsRestoreOf(IStateMachine machine)
    {
        try
        {
            return machine is not IDurableStateMachine && machine.GetType().Assembly != typeof(ImageCheck).Assembly
                && !(machine.Abilities.ChecksSnapshots?.Invoke() ?? machine.CreateEmpty() is not null);
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            return false;                       // the first snapshot reports it
        }
    }

    private static void Check(IStateMachine machine, Func<Stream> open, SnapshotHeader header)
    {
        using var again = new MemoryStream();
        try
        {
            if (machine.CreateEmpty() is not { } empty || ReferenceEquals(empty, machine))
                return;
            using var image = open();
            var copy = new Applier(empty);
            copy.Restore(image, header.Configuration);
            copy.Capture().WriteTo(again);
        }
        catch (Exception broken) when (broken is not IOException or EndOfStreamException)
        {
            throw new UnrestorableStateException($"a second state machine cannot restore it: {broken.Message}");
        }

        again.Position = 0;
        if (again.Length != header.SizeBytes || Crc32C.Of(again) != header.Checksum)
            throw new UnrestorableStateException("a second state machine has another state after it has restored it");
    }
}
