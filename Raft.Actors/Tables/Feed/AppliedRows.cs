using System.Runtime.InteropServices;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The rows that one applied result has changed. The node only keeps their bytes, and each reader of the feed turns
/// them into objects on its own thread.
/// </summary>
/// <param name="binding">The catalog after that result.</param>
/// <param name="release">This release.</param>
internal sealed class AppliedRows(CatalogBinding binding, TableRelease release) : IFeedStep
{
    /// <summary>About the memory of the objects around a row, and around a result.</summary>
    private const int RowOverhead = 160, ResultOverhead = 400;

    private readonly List<(Row Row, bool IsRemoved)> _rows = [];

    public long Bytes { get; private set; } = ResultOverhead + TableResult.SharedBytes;

    /// <summary>Whether a migration has replaced tables, so that a reader has to load them again.</summary>
    public bool HasSwitched { get; init; }

    bool IFeedStep.HasChange => _rows.Count > 0 || HasSwitched;

    bool IFeedStep.KeepsState => false;

    long IFeedStep.AllocatedBytes => 0;

    // A release must not read rows by a catalog that has not accepted it.
    RaftChange<object> IFeedStep.ItemAt(long index, bool follows) => new(
        index, new RaftTableChange(index, follows && !HasSwitched && binding.Fit == TableFit.Fits ? this : null), null,
        null);

    /// <summary>Notes a change. Readers get a removed row too, and a result lacks that, so this reads it.</summary>
    /// <param name="change">A row of the result.</param>
    /// <param name="before">The state without it.</param>
    public void Add(Row change, RowView<TableHead> before)
    {
        var isRemoved = change.IsDeleted;
        if (change.Table.Number != TableHead.Data.Number || binding.TableOf(change) is null
            || (isRemoved ? before.Find(change) : change) is not { } row)
            return;
        _rows.Add((row, isRemoved));
        // An old row may share its bytes with the other rows of its result.
        var value = isRemoved && MemoryMarshal.TryGetArray(row.Value, out var part) ? part.Array : row.Value;
        Bytes += row.Name.Length + value.Length + RowOverhead;
    }

    public List<RaftRowChange<TKey, TRow>> Of<TKey, TRow>(string table)
    {
        if (release.StoredAt(int.MaxValue).FirstOrDefault(one => one.Name == table) is not { } own
            || (own.Shape.Parts[0].Source, own.RowType) != (typeof(TKey), typeof(TRow)))
            throw new ArgumentException(
                $"This release has no Table<{TypeNames.Show(typeof(TKey))}, {TypeNames.Show(typeof(TRow))}>"
                + $"(\"{table}\")", nameof(table));
        // Until its switch, a table without back has no rows in this form, whatever an earlier release writes.
        var form = own.FormIn(binding.Catalog);
        if (form == TableForm.Closed)
            return [];
        using var culture = InvariantScope.Begin();
        var (bound, converter) = (binding[table], form == TableForm.Converted ? own.Converter : null);
        return
        [
            .. from change in _rows
               where change.Row.Name.Span.StartsWith(bound.Stored.Prefix)
               let row = TableRow.Of(change.Row)
               let stored = Read(bound.Complete(row), bound.Row, (converter?.Former ?? own).RowType)

               // No reader can have a row on which the migration fails, and removing it is a way to go on.
               where !change.IsRemoved || converter?.CanConvert(stored) != false
               select new RaftRowChange<TKey, TRow>(
                   (TKey)Read(row.Key, bound.Key, typeof(TKey)),
                   (TRow)Readable(bound.Row, () => converter?.Convert(stored) ?? stored), change.IsRemoved),
        ];
    }

    private static object Readable(ShapePair shapes, Func<object> read)
    {
        try
        {
            return read();
        }
        catch (CommandFailedException unknown)
        {
            throw new InvalidOperationException(
                $"This release cannot read a row of {shapes.Stored.Name}: {unknown.Message}");
        }
    }

    private object Read(ReadOnlyMemory<byte> json, ShapePair shapes, Type type) => Readable(shapes, () =>
    {
        var (value, problem) =
            release.Format.Read("", shapes.KnowsAll ? json : StoredJson.Project(json, shapes).Json, type);
        return value ?? throw new CommandFailedException(problem);
    });
}
