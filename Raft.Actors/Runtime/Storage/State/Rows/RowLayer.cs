using System.Collections.Immutable;

namespace Raft.Actors.Storage.State;

/// <summary>The rows that have changed since a commit, in memory.</summary>
internal sealed class RowLayer
{
    /// <summary>The objects of a row, of its place in the tree, and of a small value.</summary>
    private const int Overhead = 152;

    private readonly RowTree[] _tables;

    public RowLayer(RowLayout layout) =>
        _tables = [.. layout.Tables.Select(_ => new RowTree())];

    private RowLayer(RowLayer other) =>
        (_tables, Bytes, Erased) = (Array.ConvertAll(other._tables, rows => rows.Copy()), other.Bytes, other.Erased);

    /// <summary>The memory of the rows.</summary>
    public long Bytes { get; private set; }

    /// <summary>The ranges that hide its own rows, and those below it.</summary>
    public ImmutableArray<ErasedRange> Erased { get; private set; } = [];

    /// <summary>All rows in order, also the deleted ones.</summary>
    public IEnumerable<Row> All => _tables.SelectMany(rows => rows.All);

    /// <summary>Merges sorted rows of one table. An upper row hides the lower one with its key.</summary>
    public static IEnumerable<Row> Over(IEnumerable<Row> upper, IEnumerable<Row> lower, int direction)
    {
        using var later = upper.GetEnumerator();
        var hasLater = later.MoveNext();
        foreach (var row in lower)
        {
            var isHidden = false;
            while (hasLater && Row.Compare(later.Current, row) * direction is <= 0 and var order)
            {
                isHidden = order == 0;
                yield return later.Current;
                hasLater = later.MoveNext();
            }

            if (!isHidden)
                yield return row;
        }

        for (; hasLater; hasLater = later.MoveNext())
            yield return later.Current;
    }

    /// <summary>A copy that shares the memory. Any threads may read it, as long as none changes it.</summary>
    public RowLayer Copy() => new(this);

    public Row? Find(Row key) => _tables[key.Table.Number].Find(key);

    /// <summary>The rows of a table from a key on, also the deleted ones. Later changes do not affect them.</summary>
    public IEnumerable<Row> From(Row key, int direction) => _tables[key.Table.Number].From(key, direction);

    /// <summary>
    /// Sets or deletes a row. One that the disk never had leaves no trace, so scans need not pass it.
    /// </summary>
    /// <param name="row">The row.</param>
    /// <param name="isNew">Whether the state has no row with this key.</param>
    /// <returns>The row of this layer that it replaces, or null.</returns>
    public Row? Put(Row row, bool isNew)
    {
        var rows = _tables[row.Table.Number];
        var old = rows.Put(row.Over(row.Former, isNew), inherits: true);
        if (old is not null)
            Bytes -= BytesOf(old);
        if (row.IsDeleted && old is { IsNew: true })
            rows.Remove(row);
        else
            Bytes += BytesOf(row);
        return old;
    }

    public void Erase(ErasedRange range) => Erased = Erased is [.., var last] && last.Join(range) is { } both
        ? Erased.SetItem(Erased.Length - 1, both)
        : Erased.Add(range);

    public bool HasErased(Row key)
    {
        foreach (var range in Erased)
        {
            if (range.Has(key))
                return true;
        }

        return false;
    }

    /// <summary>A row of this layer has turned out to hide one below it.</summary>
    public void MarkAsHiding(Row own) => _tables[own.Table.Number].Put(own.Over(own.Former, isNew: false));

    private static long BytesOf(Row row) => row.Name.Length + row.Value.Length + Overhead;
}
