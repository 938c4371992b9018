namespace Raft.Actors.Storage.State;

/// <summary>
/// Counts rows by their names. It creates no object for a row on the disk, and parses no value. So only the checksums
/// of the pages protect it, and not those of the rows.
/// </summary>
internal static class RowCounting
{
    /// <summary>A stored row costs 1 for each so many bytes that SQLite loads, which omits large values.</summary>
    private const int BytesOfACost = 256;

    /// <summary>One row stands for so many, because asking for each size would double the time.</summary>
    private const int RowsOfASample = 16;

    /// <summary>Passes the first rows of a range, in a table whose rows differ by their names.</summary>
    /// <param name="disk">The stored rows, or null.</param>
    /// <param name="changes">The rows that hide those, also deleted ones, in the range and in its direction.</param>
    /// <param name="range">The first key, and the one after the last.</param>
    /// <param name="isDescending">Whether it begins at the end.</param>
    /// <param name="most">It stops when it reaches this number, which is at least 1, or exceeds this cost.</param>
    /// <returns>Their number and cost, and the name of the last one if it has stopped there.</returns>
    public static (long Count, long Cost, byte[]? Last) Pass(
        RowReader? disk, IEnumerable<Row> changes, (Row Low, Row High) range, bool isDescending,
        (long Count, long Cost) most)
    {
        var stored = disk?.Between(range.Low, range.High, isDescending);
        try
        {
            return Pass(stored, changes, isDescending, most);
        }
        finally
        {
            stored?.Reset();
        }
    }

    private static (long Count, long Cost, byte[]? Last) Pass(
        Statement? stored, IEnumerable<Row> changes, bool isDescending, (long Count, long Cost) most)
    {
        using var changed = changes.GetEnumerator();
        var (hasStored, hasChanged) = (stored?.Step() == true, changed.MoveNext());
        var (count, cost, costOfOne) = (0L, 0L, 1);
        while (hasStored || hasChanged)
        {
            // Negative if the change comes first, and 0 if it hides the stored row.
            var order = !hasChanged ? 1
                : !hasStored ? -1
                : changed.Current.Name.Span.SequenceCompareTo(stored!.Blob(0)) * (isDescending ? -1 : 1);
            if (order > 0 || !changed.Current.IsDeleted)
            {
                if (order > 0 && count % RowsOfASample == 0)
                    costOfOne = Math.Max(1, (stored!.Blob(0).Length + stored.Blob(1).Length) / BytesOfACost);
                (count, cost) = (count + 1, cost + costOfOne);
                if (count == most.Count || cost > most.Cost)
                    return (count, cost, order > 0 ? stored!.Blob(0).ToArray() : changed.Current.Name.ToArray());
            }

            if (order <= 0)
                hasChanged = changed.MoveNext();
            if (order >= 0)
                hasStored = stored!.Step();
        }

        return (count, cost, null);
    }
}
