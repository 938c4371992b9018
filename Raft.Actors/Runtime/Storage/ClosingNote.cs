using System.Buffers.Binary;

namespace Raft.Actors.Storage;

/// <summary>
/// A file beside a closed database, with the time at which its write-ahead log was emptied. Other programs delete an
/// empty log, and then a copy of the folder does not overwrite the log of an earlier copy. SQLite would replay that one
/// over the newer database. They leave this note alone, so it shows that such a log is outdated.
/// </summary>
/// <remarks>
/// Version 0.7.0 leaves the note too, and may crash. But its log is written after the time in the note. File times are
/// no proof, so an older log is only refused, and never deleted.
/// </remarks>
internal static class ClosingNote
{
    /// <summary>What follows the name of the database.</summary>
    public const string Ending = "-closed";

    /// <summary>Writes the note if the last connection has closed, as far as the disk allows it.</summary>
    /// <param name="database">The path of the database, without links.</param>
    public static void Write(string database)
    {
        try
        {
            if (new FileInfo(database + "-wal") is not { Exists: true, Length: 0 } log)
                return;
            DurableFile.Rewrite(log.FullName);  // SQLite does not sync it, so a power failure could bring it back
            var ticks = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(ticks, log.LastWriteTimeUtc.Ticks);
            DurableFile.Write(database + Ending, ticks);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The database is whole without the note.
        }
    }

    /// <summary>Checks the log of a database that is being opened, and deletes the note.</summary>
    /// <param name="database">The path of the database, without links.</param>
    /// <exception cref="InvalidDataException">The log has transactions from before the note.</exception>
    public static void CheckAndDelete(string database)
    {
        var note = database + Ending;
        if (database.Length == 0 || !File.Exists(note))
            return;
        if (new FileInfo(database + "-wal") is { Exists: true, Length: > WriteAheadLog.HeaderSize } log
            && File.ReadAllBytes(note) is { Length: sizeof(long) } ticks
            && log.LastWriteTimeUtc.Ticks < BinaryPrimitives.ReadInt64LittleEndian(ticks))
            throw new InvalidDataException(
                $"{log.FullName} is older than the last stop of its database, and would undo later writes. If this "
                + "folder was copied over an earlier copy, copy it again into an empty folder. If only the clock or "
                + $"the time of that file was set back, delete {note}");
        DurableFile.Delete(note);
    }
}
