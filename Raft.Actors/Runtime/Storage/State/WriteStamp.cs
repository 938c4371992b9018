namespace Raft.Actors.Storage.State;

/// <summary>
/// A record that each transaction on a state file replaces. It shows whether the <see cref="SavedChecksums"/> still
/// describe the file. A release without them leaves it alone, but changes the position or the number of pages. And if
/// such a release has only emptied SQLite's log, the page of the stamp contradicts its saved checksum.
/// </summary>
/// <param name="Generation">Grows after each complete checkpoint, because SQLite may then reuse its log.</param>
/// <param name="Since">The position on which the last commit has built, or 0 if it has had the whole state.</param>
/// <param name="Position">The position of that commit.</param>
/// <param name="Pages">The number of pages in the file.</param>
internal readonly record struct WriteStamp(long Generation, long Since, long Position, long Pages = 0)
{
    /// <summary>Returns the default value if the file has none.</summary>
    public static WriteStamp Read(Database file)
    {
        using var from = file.ReadRecord(StateRecords.Stamp);
        return from is null ? default : new(from.ReadInt64(), from.ReadInt64(), from.ReadInt64(), from.ReadInt64());
    }

    /// <summary>Whether all changes of a file since some checksums were saved have been in its log.</summary>
    public bool Fits(SavedChecksums saved, long position, Database file) =>
        Generation - saved.Generation is 0 or 1 && (Position, Pages) == (position, PagesOf(file));

    /// <summary>Must be the last write of its transaction.</summary>
    public void Write(Database file)
    {
        // The first write can add a page, and the second only replaces as many bytes.
        file.WriteRecord(StateRecords.Stamp, WriteTo);
        file.WriteRecord(StateRecords.Stamp, (this with { Pages = PagesOf(file) }).WriteTo);
    }

    private static long PagesOf(Database file) => file.Number("PRAGMA page_count");

    private void WriteTo(BinaryWriter to) => Array.ForEach([Generation, Since, Position, Pages], to.Write);
}
