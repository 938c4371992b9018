using System.Runtime.InteropServices;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The rows that one applied result has changed. The node only keeps their bytes, and each reader of the feed turns
/// them into objects on its own thread.
/// </summary>
/// <param name="binding">The catalog after that result.</param>
/// <param name="format">The JSON of this release.</param>
internal sealed class AppliedRows(CatalogBinding binding, JsonFormat format) : IFeedStep
{
    /// <summary>About the memory of the objects around a row, and around a result.</summary>
    private const int RowOverhead = 160, ResultOverhead = 400;

    private readonly List<(Row Row, bool IsRemoved)> _rows = [];

    public long Bytes { get; private set; } = ResultOverhead + TableResult.SharedBytes;

    bool IFeedStep.HasChange => _rows.Count > 0;

    bool IFeedStep.KeepsState => false;

    long IFeedStep.AllocatedBytes => 0;

    // A release must not read rows by a catalog that has not accepted it.
    RaftChange<object> IFeedStep.ItemAt(long index, bool follows) =>
        new(index, new RaftTableChange(index, follows && binding.Fit == TableFit.Fits ? this : null), null, null);

    /// <summary>Notes a change. A deletion has only the sortable bytes of its key, so it needs the old row.</summary>
    public void Add(Row row, bool isRemoved)
    {
        _rows.Add((row, isRemoved));
        // An old row may share its bytes with the other rows of its result.
        var value = isRemoved && MemoryMarshal.TryGetArray(row.Value, out var part) ? part.Array : row.Value;
        Bytes += row.Name.Length + value.Length + RowOverhead;
    }

    public List<RaftRowChange<TKey, TRow>> Of<TKey, TRow>(string table)
    {
        if (binding.Schema.Root.Find(table) is not { Kind: ShapeKind.Collection, Parts: [var key, var value] }
            || (key.Source, value.Source) != (typeof(TKey), typeof(TRow)))
            throw new ArgumentException(
                $"This release has no Table<{TypeNames.Show(typeof(TKey))}, {TypeNames.Show(typeof(TRow))}>"
                + $"(\"{table}\")", nameof(table));
        using var culture = InvariantScope.Begin();
        var bound = binding[table];
        return
        [
            .. from change in _rows
               where change.Row.Name.Span.StartsWith(bound.Stored.Prefix)
               let row = TableRow.Of(change.Row)
               select new RaftRowChange<TKey, TRow>(
                   Read<TKey>(row.Key, bound.Key), Read<TRow>(bound.Complete(row), bound.Row), change.IsRemoved),
        ];
    }

    private T Read<T>(ReadOnlyMemory<byte> json, ShapePair shapes)
    {
        try
        {
            var (value, problem) =
                format.Read("", shapes.KnowsAll ? json : StoredJson.Project(json, shapes).Json, typeof(T));
            return (T)(value ?? throw Unreadable(problem));
        }
        catch (CommandFailedException unknown)
        {
            throw Unreadable(unknown.Message);
        }

        InvalidOperationException Unreadable(string why) =>
            new($"This release cannot read a row of {shapes.Stored.Name}: {why}");
    }
}
