namespace Raft.Actors.Machines;

/// <summary>How far a job has come in its range. It has no ids, because migrations and rebuilds change those.</summary>
/// <param name="Key">The <see cref="KeyBytes"/> up to which all rows are done, or nothing.</param>
/// <param name="Range">The <see cref="TableScan.Print"/> of the range in which the places lie.</param>
/// <param name="Place">The place up to which the first pass has come, or nothing.</param>
/// <param name="Last">Where that pass ends, since new rows could outrun it. Nothing if it is over.</param>
internal readonly record struct VisitCursor(
    ReadOnlyMemory<byte> Key, long Range, ReadOnlyMemory<byte> Place, ReadOnlyMemory<byte> Last)
{
    /// <summary>Nothing gives a cursor at the beginning, which belongs to no range.</summary>
    public static VisitCursor Read(ReadOnlyMemory<byte> bytes)
    {
        var from = new CompactReader(bytes);
        return bytes.IsEmpty ? default : new(from.Blob(), from.Number(), from.Blob(), from.Blob());
    }

    public ReadOnlyMemory<byte> Write() =>
        new CompactWriter().Blob(Key.Span).Number(Range).Blob(Place.Span).Blob(Last.Span).Written;
}
