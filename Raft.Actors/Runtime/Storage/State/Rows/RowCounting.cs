namespace Raft.Actors.Storage.State;

/// <summary>
/// Counts rows by their names. It creates no object for a row on the disk, and reads no value. So only the checksums of
/// the pages protect it, and not those of the rows.
/// </summary>
internal static class RowCounting
{
    /// <summary>Passes the first rows of a range, in a table whose rows differ by their names.</summary>
    /// <param name="disk">The stored rows, or null.</param>
    /// <param name="changes">The rows that hide those, also deleted ones, in the range and in its direction.</param>
    /// <param name="range">The first key, and the one after the last.</param>
    /// <param name="isDescending">Whether it begins at the end.</param>
    /// <param name="most">The number after which it stops, at least 1.</param>
    /// <returns>Their number, and the name of the last one if it has stopped there.</returns>
    public static (long Count, byte[]? Last) Pass(
        RowReader? disk, IEnumerable<Row> changes, (Row Low, Row High) range, bool isDescending, long most)
    {
        using var stored = disk?.Database.Prepare(
            $"SELECT name FROM {range.Low.Table} WHERE name >= ?1 AND name < ?2 ORDER BY name"
            + (isDescending ? " DESC" : ""));
        using var changed = changes.GetEnumerator();
        stored?.Bind(1, range.Low.Name.Span).Bind(2, range.High.Name.Span);
        var (hasStored, hasChanged, count) = (stored?.Step() == true, changed.MoveNext(), 0L);
        while (hasStored || hasChanged)
        {
            // Negative if the change comes first, and 0 if it hides the stored row.
            var order = !hasChanged ? 1
                : !hasStored ? -1
                : changed.Current.Name.Span.SequenceCompareTo(stored!.Blob(0)) * (isDescending ? -1 : 1);
            if ((order > 0 || !changed.Current.IsDeleted) && ++count == most)
                return (count, order > 0 ? stored!.Blob(0).ToArray() : changed.Current.Name.ToArray());
            if (order <= 0)
                hasChanged = changed.MoveNext();
            if (order >= 0)
                hasStored = stored!.Step();
        }

        return (count, null);
    }
}
