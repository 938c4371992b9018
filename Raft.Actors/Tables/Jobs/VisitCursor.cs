using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>How far a job has come. It has no id of a table or an index, because those can change.</summary>
/// <param name="Key">The <see cref="KeyBytes"/> up to which all rows are visited or noted, or nothing.</param>
/// <param name="Round">The present round of its <see cref="JobNotes"/>, or 0 while it visits rows by key.</param>
/// <param name="Range">The <see cref="TableScan.Print"/> of that round.</param>
/// <param name="Note">The name of the last note that is used up, or nothing during the pass by key.</param>
/// <param name="NoteBytes">The size of the notes that are left.</param>
internal readonly record struct VisitCursor(
    ReadOnlyMemory<byte> Key, long Round, long Range, ReadOnlyMemory<byte> Note, long NoteBytes)
{
    /// <summary>Nothing gives a cursor at the beginning.</summary>
    public static VisitCursor Read(ReadOnlyMemory<byte> bytes)
    {
        var from = new CompactReader(bytes);
        return bytes.IsEmpty ? default : new(from.Blob(), from.Number(), from.Number(), from.Blob(), from.Number());
    }

    public static long NoteBytesOf(ImmutableArray<TableJob> jobs) =>
        jobs.IsEmpty ? 0 : jobs.Where(job => job.Kind == JobKind.Visit).Sum(job => Read(job.Cursor).NoteBytes);

    public ReadOnlyMemory<byte> Write() =>
        new CompactWriter().Blob(Key.Span).Number(Round).Number(Range).Blob(Note.Span).Number(NoteBytes).Written;
}
