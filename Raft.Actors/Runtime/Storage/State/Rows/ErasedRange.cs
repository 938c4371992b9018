using Raft.Actors.Machines;

namespace Raft.Actors.Storage.State;

/// <summary>
/// All rows of a table between two names, deleted at once. No row may be written there afterwards. So it does not
/// matter when a row of the range was written, and a commit deletes the ranges after it has written all rows.
/// </summary>
/// <param name="Table">The table.</param>
/// <param name="Low">The first name.</param>
/// <param name="High">The name after the last.</param>
/// <param name="Sum">That of the rows, as the leader has them. The commit checks it.</param>
internal sealed record ErasedRange(RowTable Table, ReadOnlyMemory<byte> Low, ReadOnlyMemory<byte> High, RowSum Sum)
{
    public static ErasedRange Read(RowTable table, ref CompactReader from) =>
        new(table, from.Blob().ToArray(), from.Blob().ToArray(), new(from.Number(), (ulong)from.Fixed()));

    public CompactWriter WriteTo(CompactWriter to) =>
        to.Blob(Low.Span).Blob(High.Span).Number(Sum.Bytes).Fixed((long)Sum.Hash);

    public bool Has(Row key) => key.Table.Number == Table.Number && key.Name.Span.SequenceCompareTo(Low.Span) >= 0
        && key.Name.Span.SequenceCompareTo(High.Span) < 0;

    /// <summary>Both ranges as one, or null unless the other begins where this one ends.</summary>
    public ErasedRange? Join(ErasedRange next) => next.Table == Table && next.Low.Span.SequenceEqual(High.Span)
        ? this with { High = next.High, Sum = Sum + next.Sum }
        : null;
}
