using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Storage;

/// <summary>A row of the snapshots' table.</summary>
internal sealed record SnapshotRow(string Owner, long SequenceNr, long Ticks, StoredPayload Payload);

/// <summary>
/// A second copy of each node's latest snapshot record, in a folder beside the database. The record has the node's
/// identity, term and vote, which no peer can give back. A copy is used only in the place of damaged data, or if
/// it fits the journal. Otherwise an older or empty database is what the operator has put there.
/// </summary>
/// <param name="database">The database of the snapshots.</param>
internal sealed class SnapshotCopies(string database)
{
    private const string Ending = ".snapshot";

    private readonly string _folder = $"{database}-copies";

    /// <summary>The persistence ids that have a copy.</summary>
    public IEnumerable<string> Owners => Directory.Exists(_folder)
        ? Directory.GetFiles(_folder, $"*{Ending}").Select(path => Path.GetFileName(path)[..^Ending.Length])
        : [];

    /// <summary>
    /// Whether the copies can replace the whole database. They cannot if it also has a journal, or the snapshots of
    /// other actors.
    /// </summary>
    public bool AreComplete
    {
        get => File.Exists(Marker);
        set
        {
            if (value == AreComplete)
                return;
            if (value)
                DurableFile.Create(Marker);
            else
                DurableFile.Delete(Marker);
        }
    }

    private string Marker => Path.Combine(_folder, "complete");

    /// <summary>The folder for the damaged files of a database.</summary>
    public static string DamagedFolderOf(string database) => $"{database}-damaged";

    /// <summary>Returns a copy, or null if there is none or if it is damaged.</summary>
    public SnapshotRow? Read(string owner)
    {
        if (!Owners.Contains(owner) || File.ReadAllBytes(PathOf(owner)) is not { Length: > sizeof(uint) } bytes)
            return null;
        using var reader = new BinaryReader(new MemoryStream(bytes));
        if (reader.ReadUInt32() != Crc32C.Of(bytes.AsSpan(sizeof(uint))))
            return null;
        var (sequenceNr, ticks, serializer, manifest) =
            (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt32(), reader.ReadString());
        var payload = new StoredPayload(bytes[(int)reader.BaseStream.Position..], serializer, manifest);
        return new SnapshotRow(owner, sequenceNr, ticks, payload);
    }

    /// <summary>Makes a copy durable, unless the file has it already.</summary>
    public void Write(SnapshotRow row)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(0u);
        writer.Write(row.SequenceNr);
        writer.Write(row.Ticks);
        writer.Write(row.Payload.SerializerId);
        writer.Write(row.Payload.Manifest);
        writer.Write(row.Payload.Bytes);
        var bytes = stream.GetBuffer().AsSpan(0, (int)stream.Length);
        stream.Position = 0;
        writer.Write(Crc32C.Of(bytes[sizeof(uint)..]));
        var file = new FileInfo(PathOf(row.Owner));
        if (file.Exists && file.Length == bytes.Length && bytes.SequenceEqual(File.ReadAllBytes(file.FullName)))
            return;
        DurableFile.MakeFolder(_folder);
        DurableFile.Write(file.FullName, bytes);
    }

    /// <summary>Deletes a copy, if there is one.</summary>
    public void Delete(string owner)
    {
        if (Owners.Contains(owner))
            DurableFile.Delete(PathOf(owner));
    }

    /// <summary>Deletes all files of an owner.</summary>
    public void Erase(string owner)
    {
        string[] files = [PathOf(owner), VerdictOf(owner)];
        foreach (var file in files.Concat(files.Select(one => one + DurableFile.Unfinished)))
            DurableFile.Delete(file);
    }

    /// <summary>Copies the high-water mark of an outvoted node, or deletes that copy if it has no verdict.</summary>
    public void WriteVerdict(string owner, HighWaterMark mark)
    {
        if (mark.DivergedAt > 0)
        {
            DurableFile.MakeFolder(_folder);
            // The copy is not updated as the journal grows, so clear its position. It then serves only to keep the
            // node's standing, and not to detect lost events.
            DurableFile.Write(VerdictOf(owner), RaftCodec.Encode(mark with { Position = 0, Digest = null }));
        }
        else
            DurableFile.Delete(VerdictOf(owner));
    }

    /// <summary>Returns that copy, or null if there is none.</summary>
    public HighWaterMark? ReadVerdict(string owner) => File.Exists(VerdictOf(owner))
        ? (HighWaterMark)RaftCodec.Decode("HW", File.ReadAllBytes(VerdictOf(owner)))
        : null;

    private string VerdictOf(string owner) => Path.Combine(_folder, owner + ".verdict");

    private string PathOf(string owner) => Path.Combine(_folder, owner + Ending);
}
