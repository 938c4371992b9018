using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>Written and deleted rows of all tables.</summary>
internal sealed class RowChanges(RowTree? rows = null)
{
    private readonly RowTree _rows = rows ?? new();

    /// <summary>Their size in a result.</summary>
    public long Bytes { get; private set; }

    public IEnumerable<Row> All => _rows.All;

    /// <summary>The changes so far, for a savepoint or a range. It copies no row.</summary>
    public RowChanges Copy() => new(_rows.Copy()) { Bytes = Bytes };

    public Row[] ToArray() => _rows.ToArray();

    public Row? Find(Row key) => _rows.Find(key);

    /// <inheritdoc cref="RowTree.Put"/>
    public Row? Put(Row added, bool inherits = false)
    {
        var old = _rows.Put(added, inherits);
        Bytes += TableResult.SizeOf(added) - (old is null ? 0 : TableResult.SizeOf(old));
        return old;
    }

    /// <summary>The changes from one key up to another, which no row has.</summary>
    public IEnumerable<Row> Between(Row low, Row high, bool isDescending) => _rows
        .From(isDescending ? high : low, isDescending ? Row.Backward : Row.Forward)
        .TakeWhile(row => row.Table == low.Table && row.IsBetween(low, high));
}
