using System.Buffers.Binary;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Storage;

namespace Raft.Actors.Client;

/// <summary>
/// A backup of a cluster's state: the record of a snapshot and the image of the state machine. Write it to a file, or
/// restore it. Dispose of it afterwards.
/// </summary>
public sealed class Backup : IDisposable
{
    private const string Manifest = "LS";
    private const string Label = "backup", OfGroup = "backup-of-";
    private const int MostRecordBytes = 64 << 20;

    private static readonly byte[] FirstLine = "raft backup 2\n"u8.ToArray();
    private static readonly byte[] OldFirstLine = "raft backup 1\n"u8.ToArray();

    /// <summary>
    /// Takes from a node's record only what all nodes share. Files of earlier versions have the rest too. The format
    /// needs the name of a node, and that of a backup names its group, if it is given and fits.
    /// </summary>
    internal Backup(LedgerSnapshot record, Stream image, string? group = null)
    {
        var header = record.Snapshot;
        var label = new NodeId(group is not null && NodeId.IsValid(OfGroup + group) ? OfGroup + group : Label);
        var cluster = new NodeBootstrapped(record.Bootstrap.ClusterId, label, 0, header.Configuration);
        Image = image;
        Snapshot = new LedgerSnapshot(cluster, record.Term, VotedFor: null, header, [], default)
        {
            History = record.History is { } history ? new JoinedHistory(history.Id, 0) : null,
            Shards = record.Shards,
            TakenMs = record.TakenMs,
            IsSuspect = record.IsSuspect,
            Shapes = record.Shapes,
            ReplayGeneration = record.ReplayGeneration,
        };
    }

    /// <summary>The last index that the backup covers.</summary>
    public long Index => Snapshot.Snapshot.Index;

    /// <summary>The term of the entry at <see cref="Index"/>.</summary>
    public long Term => Snapshot.Snapshot.Term;

    /// <summary>The members at <see cref="Index"/>.</summary>
    public ClusterConfiguration Configuration => Snapshot.Snapshot.Configuration;

    /// <summary>The id of the cluster.</summary>
    public string ClusterId => Snapshot.Bootstrap.ClusterId;

    /// <summary>The embedded group that it is of; null for the store, and before version 0.4.0.</summary>
    internal string? Group => GroupOf(Snapshot);

    /// <summary>The number of bytes that <see cref="WriteTo"/> writes.</summary>
    internal long Length => FirstLine.Length + sizeof(int) + RaftCodec.Encode(Snapshot).Length + Image.Length;

    internal LedgerSnapshot Snapshot { get; }

    internal Stream Image { get; }

    /// <summary>Returns this backup, if its image is whole.</summary>
    /// <exception cref="InvalidDataException">It is not.</exception>
    internal Backup Checked()
    {
        Image.Position = 0;
        Check(Image, Snapshot.Snapshot);
        return this;
    }

    /// <summary>The state machine's part of the image.</summary>
    internal Stream OpenState()
    {
        Image.Position = 0;
        Driver.Applier.SkipHead(Image);
        return Image;
    }

    /// <summary>Writes the whole image. A function copies the state machine's part, and may change it.</summary>
    internal void CopyImageTo(Stream target, Action<Stream, Stream> copyState)
    {
        var head = new byte[OpenState().Position];
        Image.Position = 0;
        Image.ReadExactly(head);
        target.Write(head);
        copyState(Image, target);
    }

    /// <summary>Writes the whole image. The same backup may be restored on several nodes.</summary>
    internal void CopyImageTo(Stream target)
    {
        Image.Position = 0;
        Image.CopyTo(target);
    }

    /// <summary>
    /// Saves the backup in a file that only its owner can read. When this returns, the file is on the disk. After a
    /// failure, an earlier file of that name is unchanged, or replaced by the whole new backup.
    /// </summary>
    /// <exception cref="IOException">The file cannot be written or synced.</exception>
    public async Task SaveTo(string path, CancellationToken cancel = default)
    {
        using var file = new DurableFile.UnfinishedFile(path, replaces: true);
        await WriteTo(file.Stream, begins: null, cancel).ConfigureAwait(false);
        file.Publish();
    }

    /// <summary>Writes the backup to a stream.</summary>
    /// <param name="target">Gets the bytes.</param>
    /// <param name="begins">Called with the number of bytes, before the first one; or null.</param>
    /// <param name="cancel">Cancels the write.</param>
    public async Task WriteTo(Stream target, Action<long>? begins = null, CancellationToken cancel = default)
    {
        var record = RaftCodec.Encode(Snapshot);
        var length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, record.Length);
        byte[] head = [.. FirstLine, .. length, .. record];
        Image.Position = 0;
        begins?.Invoke(head.Length + Image.Length);
        await target.WriteAsync(head, cancel).ConfigureAwait(false);
        await Image.CopyToAsync(target, cancel).ConfigureAwait(false);
    }

    /// <summary>Opens a file and checks all its data.</summary>
    /// <param name="file">The file. It must be able to seek. The backup disposes of it.</param>
    /// <exception cref="InvalidDataException">
    /// The file is not a backup, or it is damaged. The message has the reason.
    /// </exception>
    public static Backup Open(Stream file) => Read(file, checksImage: true);

    /// <summary>What a file covers, without a check of the whole file, which may be large.</summary>
    /// <param name="file">The file, from its start.</param>
    /// <exception cref="InvalidDataException">It does not begin like a backup.</exception>
    internal static LedgerSnapshot RecordOf(Stream file) => Read(file, checksImage: false).Snapshot;

    private static Backup Read(Stream file, bool checksImage)
    {
        try
        {
            var line = new byte[FirstLine.Length];
            file.ReadExactly(line);
            if (line.AsSpan().SequenceEqual(SetBackup.FirstLine))
                throw new InvalidDataException("this is a backup of a whole set of shards: use raft restore");
            if (line.AsSpan().SequenceEqual(OldFirstLine))
                return OpenOld(file, checksImage);
            if (!line.AsSpan().SequenceEqual(FirstLine))
                throw new InvalidDataException("this is not a backup: its first line is missing");
            var snapshot = (LedgerSnapshot)RaftCodec.Decode(Manifest, ReadRecord(file));
            // More bytes may follow the image: etcdctl saves its snapshots with zeros and a hash at the end.
            var image = new FileSection(
                file, file.Position, Math.Min(snapshot.Snapshot.SizeBytes, file.Length - file.Position));
            if (checksImage)
                Check(image, snapshot.Snapshot);
            return new Backup(snapshot, image, GroupOf(snapshot));
        }
        catch (EndOfStreamException)
        {
            throw new InvalidDataException("this is not a backup, or its end is missing");
        }
        catch (Exception e) when (e is CorruptRecordException or UnreadableMessageException)
        {
            throw new InvalidDataException($"the backup is damaged: {e.Message}", e);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Image.Dispose();

    /// <summary>See <see cref="Group"/>.</summary>
    internal static string? GroupOf(LedgerSnapshot record) =>
        record.Bootstrap.Node.Value.StartsWith(OfGroup, StringComparison.Ordinal)
            ? record.Bootstrap.Node.Value[OfGroup.Length..]
            : null;

    private static byte[] ReadRecord(Stream file)
    {
        Span<byte> prefix = stackalloc byte[sizeof(int)];
        file.ReadExactly(prefix);
        var length = BinaryPrimitives.ReadInt32LittleEndian(prefix);
        if (length is < 0 or > MostRecordBytes || length > file.Length - file.Position)
            throw new InvalidDataException("the backup is damaged: the length of its record is not valid");
        var record = new byte[length];
        file.ReadExactly(record);
        return record;
    }

    /// <summary>Opens a file of the first format, in which the record includes the image.</summary>
    private static Backup OpenOld(Stream file, bool checksImage)
    {
        var record = new byte[file.Length - file.Position];
        file.ReadExactly(record);
        var snapshot = (LedgerSnapshot)RaftCodec.Decode(Manifest, record);
        var image = new MemoryStream(snapshot.Image.ToArray(), writable: false);
        if (checksImage)
            Check(image, snapshot.Snapshot);
        return new Backup(snapshot, image, GroupOf(snapshot));
    }

    private static void Check(Stream image, SnapshotHeader header)
    {
        var checksum = Crc32C.Of(image);
        if (image.Position != header.SizeBytes || checksum != header.Checksum)
            throw new InvalidDataException("the backup is damaged: the checksum of the image is wrong");
        image.Position = 0;
    }
}
