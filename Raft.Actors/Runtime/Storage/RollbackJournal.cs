using System.Buffers.Binary;

namespace Raft.Actors.Storage;

/// <summary>
/// SQLite's rollback journal (<c>-journal</c>). A new database has one while SQLite writes its first page, before it
/// switches to the write-ahead log. After a power failure at that moment, the next writer rolls the page back. A reader
/// cannot, and gets the same errors as from a damaged file.
/// </summary>
/// <remarks>The format is at https://www.sqlite.org/fileformat2.html#the_rollback_journal.</remarks>
internal static class RollbackJournal
{
    private const ulong Magic = 0xd9d505f920a163d7;
    private const int HeaderSize = 28, EarlierPagesAt = 16, PageSizeAt = 24;

    /// <summary>Whether a database is half created: it has no room for a table, in its file or in its log.</summary>
    /// <param name="database">The path of the database, or of a link to it.</param>
    public static bool IsOfNewDatabase(string database)
    {
        try
        {
            var file = new FileInfo(SqliteFile.TargetOf(database) ?? database);
            var journal = new FileInfo(file.FullName + "-journal");
            var log = new FileInfo(file.FullName + "-wal");
            if (!journal.Exists || log is { Exists: true, Length: > WriteAheadLog.HeaderSize })
                return false;
            using var stream = journal.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            Span<byte> header = stackalloc byte[HeaderSize];
            stream.ReadExactly(header);
            return BinaryPrimitives.ReadUInt64BigEndian(header) == Magic
                && BinaryPrimitives.ReadUInt32BigEndian(header[EarlierPagesAt..]) <= 1
                && file.Length <= BinaryPrimitives.ReadUInt32BigEndian(header[PageSizeAt..]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;       // SQLite writes no page before the header is durable, and reports any other problem
        }
    }
}
