using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Stores the images of the state machine that are too large for a snapshot's record. An image becomes durable once,
/// when it is complete. The store also has the high-water mark, which shows whether the journal lost events. The
/// methods block, so they must not run on the node's thread.
/// </summary>
internal interface IImageStore
{
    /// <summary>The largest image that is in the record of its snapshot.</summary>
    int SmallBytes => 256 << 10;

    /// <summary>The lowest number for a new image.</summary>
    long FirstNumber { get; }

    /// <summary>The free space for images as of a few seconds ago, or null if unknown. It does not block.</summary>
    long? FreeBytes => null;

    /// <summary>The same, as of now.</summary>
    long? MeasureFreeBytes() => FreeBytes;

    /// <summary>The nodes that share this space, or null if there are no others.</summary>
    SharedDisk? Disk => null;

    /// <summary>The folder for the state of a state machine, or null if this store has no folders.</summary>
    string? StateFolder => null;

    /// <summary>
    /// Takes the lock of <see cref="StateFolder"/>, or waits for it: a node that has stopped in this process may still
    /// write there. Returns null if no other node can use the folder.
    /// </summary>
    /// <param name="stopped">Ends the wait.</param>
    IDisposable? LockState(CancellationToken stopped) => null;

    /// <summary>Deletes <see cref="StateFolder"/>. Returns false if this store cannot.</summary>
    bool DeleteState() => false;

    /// <summary>Creates an empty image in the place of an old one. Open streams of the old one stay readable.</summary>
    /// <param name="image">The image's number.</param>
    /// <param name="header">
    /// The snapshot that a leader sends, so that the transfer can continue after a restart; null for an own image.
    /// </param>
    /// <returns>The image. It can be written and read, and can seek.</returns>
    Stream Create(long image, SnapshotHeader? header);

    /// <summary>
    /// Writes an own image, and makes it durable. A small one is returned instead, for the snapshot's record.
    /// </summary>
    /// <param name="image">The image's number.</param>
    /// <param name="write">Writes the bytes.</param>
    /// <returns>The length, the CRC-32C, and the bytes of a small image; otherwise none.</returns>
    (long Length, uint Checksum, ReadOnlyMemory<byte> Small) Write(long image, Action<Stream> write)
    {
        using var written = Create(image, null);
        var buffer = new BufferedStream(InSteps(written), SmallBytes);
        write(buffer);
        buffer.Flush();
        written.Position = 0;
        var (length, checksum) = (written.Length, Crc32C.Of(written));
        if (length > SmallBytes)
        {
            Complete(image, written);
            return (length, checksum, default);
        }

        var small = new byte[length];
        written.Position = 0;
        written.ReadExactly(small);
        Delete(image);
        return (length, checksum, small);
    }

    /// <summary>
    /// Wraps the stream of an image that this node writes, so that it is flushed to disk gradually: see
    /// <c>SyncedInSteps</c>.
    /// </summary>
    Stream InSteps(Stream created) => created;

    /// <summary>Makes a complete image durable.</summary>
    /// <param name="image">The image's number.</param>
    /// <param name="written">The stream of <see cref="Create"/> or <see cref="Resume"/>.</param>
    void Complete(long image, Stream written);

    /// <summary>Opens a durable image. The stream can seek, and stays readable if the image is deleted.</summary>
    Stream Read(long image);

    /// <summary>
    /// Opens the image of a snapshot, after it has read all of it for its checksum. A small one is in the snapshot's
    /// record, which has a checksum of its own.
    /// </summary>
    /// <exception cref="InvalidDataException">The image is damaged.</exception>
    Stream Open(LedgerSnapshot snapshot)
    {
        if (snapshot.Image.Length == snapshot.Snapshot.SizeBytes)
            return new MemoryStream(snapshot.Image.ToArray(), writable: false);
        var image = OpenUnverified(snapshot);
        try
        {
            Verify(image, snapshot.Snapshot);
            return image;
        }
        catch
        {
            image.Dispose();
            throw;
        }
    }

    /// <summary>Opens the image of a snapshot that is too large for its record.</summary>
    /// <exception cref="InvalidDataException">The image is missing, or a part of it is damaged.</exception>
    Stream OpenUnverified(LedgerSnapshot snapshot)
    {
        try
        {
            return Read(snapshot.ImageNumber);
        }
        catch (IOException lost) when (
            lost is FileNotFoundException or DirectoryNotFoundException or { InnerException: CorruptRecordException })
        {
            throw DamagedFileException.Of(
                $"the image of snapshot {snapshot.Snapshot.Index}", lost.Message.TrimEnd('.'), isImage: true);
        }
    }

    /// <summary>Compares an open image with the length and the checksum in its header.</summary>
    /// <exception cref="InvalidDataException">The image is damaged.</exception>
    static void Verify(Stream image, SnapshotHeader header)
    {
        image.Position = 0;
        Verify(image, header, Crc32C.Of(image));
        image.Position = 0;
    }

    /// <summary>Compares an image whose checksum is known with its header.</summary>
    /// <exception cref="InvalidDataException">The image is damaged.</exception>
    static void Verify(Stream image, SnapshotHeader header, uint checksum)
    {
        var name = (image as FileStream)?.Name ?? "the image";
        if (image.Length != header.SizeBytes)
            throw DamagedFileException.Of(
                name, $"it has {image.Length} bytes instead of {header.SizeBytes}", isImage: true);
        if (checksum != header.Checksum)
            throw DamagedFileException.Of(name, "its checksum is wrong", isImage: true);
    }

    /// <summary>
    /// Moves the images and <see cref="StateFolder"/> into a separate data folder, where an operator can inspect them.
    /// It replaces the folder from the previous time. Resets and repairs use different folders, so an automatic repair
    /// never deletes the state that a reset has saved.
    /// </summary>
    /// <param name="record">The only record of that folder: the latest snapshot with the log after it.</param>
    /// <param name="isReset">Whether an operator has ordered this.</param>
    /// <returns>The folder, or null if this store has no folders.</returns>
    string? SetAside(LedgerSnapshot record, bool isReset);

    /// <summary>Reads what is left of the snapshot at a position, and of the events from there to another.</summary>
    /// <exception cref="IOException">One of them cannot be read.</exception>
    (LedgerSnapshot? Snapshot, IReadOnlyList<RaftEvent> Events) ReadBetween(long position, long last);

    /// <summary>Reads the record of the latest snapshot, to verify its checksum.</summary>
    void CheckRecord()
    {
    }

    /// <summary>Deletes an image, if there is one.</summary>
    void Delete(long image);

    /// <summary>
    /// After a restart: returns the image that a leader had begun to send, or null, and deletes all other images.
    /// </summary>
    /// <param name="kept">The images of the durable snapshots.</param>
    (long Image, SnapshotHeader Header, Stream Written)? Resume(IReadOnlyCollection<long> kept);

    /// <summary>Makes a high-water mark durable. It replaces the last one.</summary>
    void SaveMark(HighWaterMark mark);

    /// <summary>Returns the high-water mark, or null if there is none.</summary>
    HighWaterMark? LoadMark();
}
