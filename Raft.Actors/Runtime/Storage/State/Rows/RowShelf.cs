namespace Raft.Actors.Storage.State;

/// <summary>
/// The rows of a <see cref="RowTree"/> and its copies, in the order of their arrival. If the leaves referred to their
/// rows, each random key would make another old object point to a new one, and scanning those takes almost half of the
/// garbage collector's time. Here new references lie side by side.
/// </summary>
/// <remarks>One thread writes, while others read the places that they got earlier.</remarks>
internal sealed class RowShelf
{
    private const int RowOverhead = 100, LeastWaste = 64 << 10;

    private volatile Row[] _rows = new Row[8];
    private long _bytes, _abandonedBytes;

    public int Count { get; private set; }

    public Row this[int place] => _rows[place];

    /// <summary>Returns the row's place.</summary>
    public int Add(Row row)
    {
        var rows = _rows;
        if (Count == rows.Length)
        {
            Array.Resize(ref rows, 2 * Count);
            _rows = rows;
        }

        rows[Count] = row;
        _bytes += BytesOf(row);
        return Count++;
    }

    /// <summary>Replaces a row that no copy has.</summary>
    public void Replace(int place, Row row)
    {
        _bytes += BytesOf(row) - BytesOf(_rows[place]);
        _rows[place] = row;
    }

    /// <summary>
    /// Counts a row that a tree has lost, but which stays for its copies. Returns whether such rows take more than a
    /// fifth of the memory, so that the tree should move to a new shelf.
    /// </summary>
    public bool Abandon(Row row) => (_abandonedBytes += BytesOf(row)) > LeastWaste + (_bytes / 5);

    private static long BytesOf(Row row) => row.Name.Length + row.Value.Length + RowOverhead;
}
