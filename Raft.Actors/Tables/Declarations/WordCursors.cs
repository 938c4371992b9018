using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds the rows that have several words, without reading any. The entries of each word are sorted by key, so the
/// lists take turns to catch up with the one that is ahead. The work grows with the rarest word.
/// </summary>
/// <param name="tables">The transaction.</param>
/// <param name="asOf">Its changes that the search sees.</param>
/// <param name="isDescending">Whether the highest key comes first.</param>
internal sealed class WordCursors(TableTransaction tables, RowChanges asOf, bool isDescending)
{
    /// <summary>A list that is further behind is searched, and not read on.</summary>
    private const int MaxSteps = 8;

    /// <summary>After so many rows the whole words count as common, and an open end may be rarer.</summary>
    private const int FewRows = 64;

    /// <summary>Those entries of one word whose rows have all the others too.</summary>
    /// <param name="first">The range of that word's entries.</param>
    /// <param name="words">The prefixes of the entries: of that word, and then of the others.</param>
    /// <param name="openEnd">
    /// Returns the entries of all words with some beginning, or null. They only spare the caller some rows to check.
    /// </param>
    public IEnumerable<Row> Common(
        (byte[] Low, byte[] High) first, IEnumerable<byte[]> words, Func<IEnumerable<Row>?> openEnd)
    {
        var found = 0L;
        List<Cursor> cursors =
            [.. words.Select((word, at) => Open(word, at == 0 ? first : (word, KeyBytes.After(word))))];
        while (cursors.TrueForAll(cursor => cursor.Current is not null))
        {
            var ahead = cursors.Select(cursor => IndexEntries.KeyIn(cursor.Current!))
                .Aggregate((one, other) => IsBefore(one, other) ? other : one);
            if (cursors.Find(cursor => IsBefore(IndexEntries.KeyIn(cursor.Current!), ahead)) is { } behind)
            {
                CatchUp(behind, ahead);
                continue;
            }

            yield return cursors[0].Current!;
            Step(cursors[0]);
            if (++found == FewRows && openEnd() is { } entries)
                cursors.Add(Sort(entries));
        }
    }

    private int Compare(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> other) =>
        isDescending ? other.Span.SequenceCompareTo(key.Span) : key.Span.SequenceCompareTo(other.Span);

    private bool IsBefore(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> other) => Compare(key, other) < 0;

    private Cursor Open(byte[] word, (byte[] Low, byte[] High) range)
    {
        var cursor = new Cursor(word);
        Search(cursor, range);
        return cursor;
    }

    private Cursor Sort(IEnumerable<Row> entries)
    {
        var order = Comparer<ReadOnlyMemory<byte>>.Create(Compare);
        var cursor = new Cursor(null) { Entries = entries.OrderBy(IndexEntries.KeyIn, order).GetEnumerator() };
        Step(cursor);
        return cursor;
    }

    private void CatchUp(Cursor cursor, ReadOnlyMemory<byte> key)
    {
        for (var steps = 0; cursor.Current is { } entry && IsBefore(IndexEntries.KeyIn(entry), key); steps++)
        {
            if (steps < MaxSteps || cursor.Word is null)
                Step(cursor);
            else if (isDescending)
                Search(cursor, (cursor.Range.Low, [.. cursor.Word, .. key.Span, 0]));
            else
                Search(cursor, ([.. cursor.Word, .. key.Span], cursor.Range.High));
        }
    }

    private void Search(Cursor cursor, (byte[] Low, byte[] High) range)
    {
        tables.Passes(TableLimits.EntriesOfASearch);
        cursor.Range = range;
        cursor.Entries =
            tables.Rows.Between(TableHead.Entries, range.Low, range.High, isDescending, asOf).GetEnumerator();
        Step(cursor);
    }

    private void Step(Cursor cursor)
    {
        tables.Passes(TableLimits.EntriesOfAKey / 2);
        cursor.Current = cursor.Entries!.MoveNext() ? cursor.Entries.Current : null;
    }

    private sealed class Cursor(byte[]? word)
    {
        /// <summary>Null for the entries of several words, which are sorted in memory.</summary>
        public byte[]? Word => word;

        public (byte[] Low, byte[] High) Range { get; set; }

        public IEnumerator<Row>? Entries { get; set; }

        /// <summary>Null at the end.</summary>
        public Row? Current { get; set; }
    }
}
