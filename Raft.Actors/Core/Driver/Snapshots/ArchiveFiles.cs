using System.Globalization;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Driver;

/// <summary>
/// The format of the archive. Each part is a file with one record of the journal, which has a checksum. Its name
/// describes the part, so a start reads no file. The methods block.
/// </summary>
/// <param name="store">The files.</param>
/// <param name="incarnation">The node's disk. Files of another one may be from another cluster.</param>
/// <param name="epoch">The epoch. No follower may get entries of an earlier one.</param>
internal sealed class ArchiveFiles(IArchiveStore store, long incarnation, long epoch)
{
    private const string Manifest = "EA";

    /// <summary>The parts that lead up to a snapshot without a gap.</summary>
    public List<ArchivePart> Before(SnapshotHeader snapshot)
    {
        List<ArchivePart> parts = [];
        var end = (snapshot.Index, snapshot.Term);
        foreach (var part in store.List().Select(Parse).OfType<ArchivePart>().OrderByDescending(part => part.Last))
        {
            if ((part.Last, part.Term) != end)
                continue;
            parts.Add(part);
            end = (part.After, part.AfterTerm);
        }

        parts.Reverse();
        return parts;
    }

    /// <summary>Deletes all files except those of some parts.</summary>
    public void KeepOnly(IEnumerable<ArchivePart> parts)
    {
        foreach (var name in store.List().Except(parts.Select(NameOf), StringComparer.Ordinal))
            store.Delete(name);
    }

    /// <summary>Writes a part.</summary>
    public void Write(ArchivePart part, IReadOnlyList<LogEntry> entries) => store.Write(
        NameOf(part), RaftCodec.Encode(new EntriesAppended(part.After, entries) { AfterTerm = part.AfterTerm }));

    /// <summary>Reads and verifies a part.</summary>
    public EntryLog Read(ArchivePart part)
    {
        var record = (EntriesAppended)RaftCodec.Decode(Manifest, store.Read(NameOf(part)));
        var log = new EntryLog();
        log.Reset(record.After, record.AfterTerm);
        log.Replace(record.After, record.Entries);
        if ((log.BaseIndex, log.BaseTerm, log.End) != (part.After, part.AfterTerm, (part.Term, part.Last)))
            throw new InvalidDataException($"{NameOf(part)} has other entries than its name says");
        return log;
    }

    private string NameOf(ArchivePart part) => string.Create(
        CultureInfo.InvariantCulture,
        $"{part.After}-{part.AfterTerm}-{part.Last}-{part.Term}-{part.Bytes}.{incarnation:x}-{epoch:x}");

    private ArchivePart? Parse(string name)
    {
        long[] numbers =
        [
            .. name.Split('.')[0].Split('-').Select(
                text => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : -1),
        ];
        return numbers is [var after, var afterTerm, var last, var term, var bytes] && after < last
            && new ArchivePart(after, afterTerm, last, term, bytes) is var part && NameOf(part) == name ? part : null;
    }
}
