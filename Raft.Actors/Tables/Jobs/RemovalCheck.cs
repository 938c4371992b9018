using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Looks for a row that would stay, and refers to one that a removal takes with it. A tree with cycles has no cursor,
/// so it passes through the indexes of the references without a cascade, and looks once at each of their parents. What
/// it has passed stays true, because <see cref="DoomedRows"/> get no new references and cannot leave.
/// </summary>
/// <param name="release">The leader's release.</param>
/// <param name="tables">The transaction.</param>
/// <param name="root">The row to remove.</param>
internal sealed class RemovalCheck(TableRelease release, TableTransaction tables, RemovalWalk.Node root)
{
    private readonly DoomedRows _doomed = new(
        tables, release.References.CascadesBelow(root.Table), (_, key) => Row.Compare(key, root.Row) == 0);

    /// <summary>Gives a row after each look, whose name is the cursor for the next.</summary>
    /// <param name="cursor">The name of a reference, and a place in its index without the id; or nothing.</param>
    /// <exception cref="CommandFailedException">It has found such a row.</exception>
    public IEnumerable<Row> From(ReadOnlyMemory<byte> cursor)
    {
        var (last, place) = Read(cursor);
        return from reference in release.References.Below(root.Table)
                   .OrderBy(one => DoomedRows.NameOf(one.Index), StringComparer.Ordinal)
               let name = DoomedRows.NameOf(reference.Index)
               where !reference.Cascades && string.CompareOrdinal(name, last) >= 0
               from next in Looks(reference, name == last ? place : [])
               select Row.Key(TableHead.Entries, new CompactWriter().Text(name).Blob(next).Written);
    }

    private static (string Reference, byte[] Place) Read(ReadOnlyMemory<byte> cursor)
    {
        var from = new CompactReader(cursor);
        return cursor.IsEmpty ? ("", []) : (from.Text(), from.Blob().ToArray());
    }

    private IEnumerable<byte[]> Looks(DeclaredReference reference, byte[] place)
    {
        var id = reference.PrefixIn(tables);
        var (parents, holders) = (reference.Parent.BoundIn(tables), reference.Child.BoundIn(tables));
        while (tables.Rows.Between(TableHead.Entries, [.. id, .. place], KeyBytes.After(id), false, tables.Rows.Changes)
            .FirstOrDefault() is { } entry)
        {
            tables.Charge(entry);
            var key = entry.Name[id.Length..^IndexEntries.KeyIn(entry).Length];
            var parent = parents.KeyOf(key.Span);
            var goes = _doomed.Has(parent);
            if (goes && IndexEntries.RowOf(entry, holders, tables) is var holder && !_doomed.Has(holder))
                throw tables.Fail(RemovalWalk.Held(reference, tables.Rows.Find(parent)!, holder));
            place = goes ? [.. entry.Name.Span[id.Length..], 0] : KeyBytes.After(key.Span);
            yield return place;
        }
    }
}
