using System.Text;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>The parents and their children, as they will be when the lines so far have been applied.</summary>
/// <param name="end">The tables at the end of the log.</param>
/// <param name="notes">
/// Its entries get the name of each parent and of each entry of a reference that comes or goes, with the key of its
/// row, or with nothing if it is gone. A table and an index never have the same id.
/// </param>
internal sealed class UndoneReferences(RolledTables end, ScratchRows<TableHead> notes)
{
    /// <summary>The orphan that taking back a command would leave, or null.</summary>
    public string? Obstacle(UndoStep step)
    {
        var own = new SortedSet<Row>(NotesOf(step), Row.Order);
        return step.Rows.SelectMany(row => MissingParents(row, own).Concat(RemainingChildren(row, own)))
            .FirstOrDefault();
    }

    public void TakeBack(UndoStep step)
    {
        foreach (var note in NotesOf(step))
            notes.Put(note);
    }

    private static string TextOf(ReadOnlyMemory<byte> key) => Correction.Quote(Encoding.UTF8.GetString(key.Span));

    private static Row NoteOf(byte[] name) => Row.Key(TableHead.Entries, name);

    private static IEnumerable<Row> Within(RowView<TableHead> view, byte[] prefix) =>
        view.From(NoteOf([.. prefix, 0])).TakeWhile(row => row.Name.Span.StartsWith(prefix));

    private BoundTable TableOf(LoggedRow row) => end.Tables.Of(row.Name)!;

    private byte[] KeyOf(LoggedRow row) => row.Name[TableOf(row).Stored.Prefix.Length..].ToArray();

    /// <summary>The parents that one state of a row has, and another has not.</summary>
    private IEnumerable<(TableIndex Index, IndexValue Value)> OnlyIn(LoggedRow row, TableRow? one, TableRow? other) =>
        from reference in TableOf(row).Indexes
        where reference.Index.Parent is not null
        from value in IndexValues.Except(
            IndexValues.Of(TableOf(row), one).In(reference.Index, reference.Columns),
            IndexValues.Of(TableOf(row), other).In(reference.Index, reference.Columns))
        select (reference.Index, value);

    private IEnumerable<Row> NotesOf(UndoStep step)
    {
        foreach (var row in step.Rows)
        {
            if (TableOf(row).Referrers.Length > 0)
                yield return NoteOf(row.Name.ToArray()).With(row.Before is null ? [] : row.Key.ToArray());
            foreach (var (_, value) in OnlyIn(row, row.After, row.Before))
                yield return NoteOf([.. value.Bytes, .. KeyOf(row)]).With(default);
            foreach (var (_, value) in OnlyIn(row, row.Before, row.After))
                yield return NoteOf([.. value.Bytes, .. KeyOf(row)]).With(row.Key.ToArray());
        }
    }

    private Row? Noted(Row name, SortedSet<Row> own) =>
        own.TryGetValue(name, out var note) ? note : notes.View.Find(name);

    private IEnumerable<string> MissingParents(LoggedRow row, SortedSet<Row> own) =>
        from link in OnlyIn(row, row.Before, row.After)
        let parents = end.Tables.Catalog.Tables.First(table => table.Name == link.Index.Parent)
        let name = (byte[])[.. parents.Prefix, .. link.Value.Key.Span]
        where Noted(NoteOf(name), own)?.Value.IsEmpty ?? end.View.Find(Row.Key(TableHead.Data, name)) is null
        select $"{link.Index.Table} {TextOf(row.Key)} would refer to {parents.Name} "
            + $"{Correction.Quote(link.Value.First.GetRawText())}, which is gone";

    /// <summary>A child that the same command brings back is among the <see cref="MissingParents"/>.</summary>
    private IEnumerable<string> RemainingChildren(LoggedRow row, SortedSet<Row> own) =>
        from reference in row.Before is null ? TableOf(row).Referrers : []
        let prefix = (byte[])[.. KeyBytes.PrefixOf(reference.Id), .. KeyOf(row)]
        from entry in Within(notes.View, prefix).Concat(Within(end.View, prefix))
        let child = Noted(entry, own)?.Value ?? StoredKeyOf(entry, reference)
        where !child.IsEmpty
        select $"{reference.Parent} {TextOf(row.Key)} cannot be removed, because {reference.Table} {TextOf(child)} "
            + "refers to it";

    private ReadOnlyMemory<byte> StoredKeyOf(Row entry, TableIndex reference)
    {
        var children = end.Tables.Catalog.Tables.First(table => table.Name == reference.Table);
        return end.View.Find(IndexEntries.KeyOfRow(entry, end.Tables.Of(children.Prefix)!)) is { } row
            ? TableRow.Of(row).Key
            : default;
    }
}
