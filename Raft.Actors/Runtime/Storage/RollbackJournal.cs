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
    public static bool IsOfNewDatabase(string database) => HasOutgrownCreation(database) == false;

    /// <summary>Refuses the journal of a database's creation beside its later content.</summary>
    /// <param name="database">The path of the database, without links.</param>
    /// <exception cref="InvalidDataException">SQLite would roll the database back to its first page.</exception>
    public static void Check(string database)
    {
        if (HasOutgrownCreation(database) == true)
            throw new InvalidDataException(
                $"{database}-journal is from the creation of this database, and would empty it. If this folder was "
                + "copied over an earlier copy, take the original, and copy it again into an empty folder. If there "
                + "is no original, check the disk, and delete that file");
    }

    /// <summary>Whether a database has room for a table; null unless it has the journal of its creation.</summary>
    private static bool? HasOutgrownCreation(string database)
    {
        try
        {
            // Another connection may be creating the database, which grows only after its journal is gone.
            var file = new FileInfo(SqliteFile.TargetOf(database) ?? database);
            var hasLog = new FileInfo(file.FullName + "-wal") is { Exists: true, Length: > WriteAheadLog.HeaderSize };
            var (length, journal) = (file.Length, new FileInfo(file.FullName + "-journal"));
            if (!journal.Exists)
                return null;
            using var stream = journal.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            Span<byte> header = stackalloc byte[HeaderSize];
            stream.ReadExactly(header);
            if (BinaryPrimitives.ReadUInt64BigEndian(header) != Magic
                || BinaryPrimitives.ReadUInt32BigEndian(header[EarlierPagesAt..]) > 1)
                return null;
            return hasLog || length > BinaryPrimitives.ReadUInt32BigEndian(header[PageSizeAt..]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;        // SQLite writes no page before the header is durable, and reports any other problem
        }
    }
}
