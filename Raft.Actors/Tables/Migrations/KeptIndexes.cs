using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The indexes that a new table takes over from the old one, so that the copy neither writes nor erases their entries.
/// An entry has the row's key and not the id of its table, so it fits both. The declarations only make an index a
/// candidate. The proof is that the copy compares the entries of both forms of each row that it stores.
/// </summary>
internal static class KeptIndexes
{
    private static readonly EqualityComparer<Row> SameEntry = EqualityComparer<Row>.Create((one, other) =>
        Row.Compare(one!, other!) == 0 && one!.Value.Span.SequenceEqual(other!.Value.Span));

    /// <summary>The stored indexes that a new copy of some migrations can try to keep.</summary>
    /// <remarks>The function of a later version may search a new table, and must find only copied rows there.</remarks>
    public static IEnumerable<TableIndex> Candidates(TableTransaction tables, List<Migration> migrations) =>
        from migration in migrations
        where migration.Converter is not null
        where !migrations.Exists(other => other.Converter is null && other.Version > migration.Version)
        from own in migration.Targets[0].Indexes.Select(one => one.Index).Except(migration.Converter!.Indexes.Waiting)
        from stored in tables.Catalog.Indexes
        where AreAlike(stored, own)
            // A build or a check has its place in the old table.
            && !tables.Jobs.Any(job => job.Id == stored.Id)
        select stored;

    /// <summary>A kept index in which the two forms of a row have different entries, or null.</summary>
    /// <param name="tables">The transaction.</param>
    /// <param name="old">The old table, and its row.</param>
    /// <param name="next">The new table with the kept indexes, the row's key there, and its complete JSON.</param>
    public static TableIndex? ChangedBy(
        TableTransaction tables, (BoundTable Table, Row Row) old,
        (BoundTable Table, Row Key, ReadOnlyMemory<byte> Json) next)
    {
        if (next.Table.Indexes.Length == 0)
            return null;
        var before = IndexValues.Of(old.Table, TableRow.Of(old.Row));
        var after = before with { Json = StoredJson.Parse(next.Json) };
        foreach (var index in next.Table.Indexes.Select(one => one.Index))
        {
            if (!new IndexEntries(tables, old.Table, old.Row).In(index.Id, before)
                    .SequenceEqual(new IndexEntries(tables, next.Table, next.Key).In(index.Id, after), SameEntry))
                return index;
        }

        return null;
    }

    /// <summary>Whether two indexes are equal but for their ids.</summary>
    private static bool AreAlike(TableIndex one, TableIndex other)
    {
        var (first, second) = (new CompactWriter(), new CompactWriter());
        (one with { Id = 0 }).WriteTo(first);
        (other with { Id = 0 }).WriteTo(second);
        return one.Name == other.Name && first.Written.Span.SequenceEqual(second.Written.Span);
    }
}
