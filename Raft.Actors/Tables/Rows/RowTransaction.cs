using System.Runtime.ExceptionServices;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>The rows that one request sees: its own changes, over the unapplied ones, over the applied state.</summary>
internal sealed class RowTransaction(
    RowView<TableHead> applied, RowChanges? unapplied = null, DeletedRuns? deleted = null)
{
    private const int FirstChunk = 4, MaxChunk = 512, MaxChunkBytes = 1 << 20;

    private Exception? _diskFailure;
    private Row? _lastFound;                    // a handler often sets the row that it has just read

    /// <summary>Its own changes. Assign an earlier copy to undo the later ones.</summary>
    public RowChanges Changes { get; set; } = new();

    /// <summary>The range that it erases, or null. No request reads there, so it need not hide any row.</summary>
    public ErasedRange? Erased { get; set; }

    /// <summary>Writes or deletes a row.</summary>
    /// <param name="row">The row.</param>
    /// <param name="present">What has its key now, if the caller knows that. It saves a read.</param>
    public void Put(Row row, FormerRow present = default) => Changes.Put(row.Over(present), inherits: true);

    /// <summary>The same for a key and its new value.</summary>
    public void Set(Row key, ReadOnlyMemory<byte> value, FormerRow present) =>
        Put(new Row(key.Table, key.Name, key.Number, value) { Former = present }, present);

    /// <summary>Deletes a row that has just been read.</summary>
    public void Delete(Row row) => Put(Row.Key(row.Table, row.Name, row.Number), FormerRow.Of(row));

    /// <summary>Reads what the rows of a result replace, as far as that is not known yet.</summary>
    public void FindFormer(Row[] rows)
    {
        foreach (ref var row in rows.AsSpan())
        {
            if (!row.Former.IsKnown)
                row = row.Over(FormerRow.Of(unapplied?.Find(row) ?? applied.Find(row)));
        }
    }

    /// <summary>A failed read says nothing about a command, whatever its handler has made of the exception.</summary>
    public void ThrowIfDiskFailed()
    {
        if (_diskFailure is not null)
            ExceptionDispatchInfo.Throw(_diskFailure);
    }

    /// <param name="key">The key.</param>
    /// <param name="asOf">An earlier copy of <see cref="Changes"/>, or null.</param>
    public Row? Find(Row key, RowChanges? asOf = null)
    {
        var changed = (asOf ?? Changes).Find(key);
        if (changed is null && _lastFound?.Table.Number == key.Table.Number && Row.Compare(_lastFound, key) == 0)
            return _lastFound;
        changed ??= unapplied?.Find(key);
        if (changed is not null)
            return changed.IsDeleted ? null : changed;
        try
        {
            return _lastFound = applied.Find(key);
        }
        catch (Exception broken)
        {
            _diskFailure = broken;
            throw;
        }
    }

    /// <summary>The rows whose names have a prefix, after the one with a given name if that has any bytes.</summary>
    public IEnumerable<Row> WithPrefix(RowTable table, byte[] prefix, ReadOnlyMemory<byte> after = default) =>
        Between(table, after.IsEmpty ? prefix : [.. after.Span, 0], KeyBytes.After(prefix), false, Changes.Copy());

    /// <summary>
    /// The rows from one name up to, and not including, another. It reads them in chunks, because an abandoned cursor
    /// of SQLite would hide all later commits from its connection.
    /// </summary>
    public IEnumerable<Row> Between(RowTable table, byte[] low, byte[] high, bool isDescending, RowChanges asOf)
    {
        for (var (size, hasMore) = (FirstChunk, true); hasMore; size = Math.Min(MaxChunk, size * 4))
        {
            var chunk = new List<Row>();
            hasMore = low.AsSpan().SequenceCompareTo(high) < 0
                && Fill(chunk, size, Merged(Row.Key(table, low), Row.Key(table, high, -1), isDescending, asOf));
            foreach (var row in chunk)
                yield return row;
            if (hasMore && isDescending)
                high = chunk[^1].Name.ToArray();
            else if (hasMore)
                low = [.. chunk[^1].Name.Span, 0];
        }
    }

    /// <summary>Passes the first rows of <see cref="Between"/> as <see cref="RowCounting"/> does.</summary>
    public (long Count, long Cost, byte[]? Last) Pass(
        RowTable table, byte[] low, byte[] high, bool isDescending, RowChanges asOf, (long Count, long Cost) most)
    {
        if (low.AsSpan().SequenceCompareTo(high) >= 0)
            return default;
        var (from, to) = (Row.Key(table, low), Row.Key(table, high, -1));
        var direction = isDescending ? Row.Backward : Row.Forward;
        var recent = applied.InMemory(isDescending ? to : from, direction).TakeWhile(row => row.IsBetween(from, to));
        var logged = RowLayer.Over(unapplied?.Between(from, to, isDescending) ?? [], recent, direction);
        try
        {
            var changes = RowLayer.Over(asOf.Between(from, to, isDescending), logged, direction);
            return RowCounting.Pass(applied.Disk, changes, (from, to), isDescending, most);
        }
        catch (Exception broken)
        {
            _diskFailure ??= broken;
            throw;
        }
    }

    private IEnumerable<Row> Merged(Row low, Row high, bool isDescending, RowChanges own)
    {
        var direction = isDescending ? Row.Backward : Row.Forward;
        var stored = (deleted ??= new()).Between(applied, low, high, direction);
        var logged = RowLayer.Over(unapplied?.Between(low, high, isDescending) ?? [], stored, direction);
        return RowLayer.Over(own.Between(low, high, isDescending), logged, direction).Where(row => !row.IsDeleted);
    }

    /// <summary>Returns whether more rows may follow.</summary>
    private bool Fill(List<Row> chunk, int size, IEnumerable<Row> rows)
    {
        try
        {
            var bytes = 0;
            foreach (var row in rows)
            {
                chunk.Add(row);
                if (chunk.Count == size || (bytes += row.Value.Length) > MaxChunkBytes)
                    return true;
            }

            return false;
        }
        catch (Exception broken)
        {
            _diskFailure ??= broken;
            throw;
        }
    }
}
