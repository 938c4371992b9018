using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The references that a migration could break. A copy ends with a pass through the children of each, so an orphan
/// fails it while a rollback is open. No command can make a new one afterwards, because until the switch those rows
/// take no new parent, and their parents cannot be removed.
/// </summary>
/// <param name="tables">The transaction.</param>
/// <param name="migrations">The migrations of the copy.</param>
/// <param name="after">The catalog as the switch will leave it.</param>
internal sealed class CopiedReferences(TableTransaction tables, List<Migration> migrations, TableCatalog after)
{
    /// <summary>The first one whose name sorts after a name; or null.</summary>
    public TableIndex? After(string name) => after.Indexes
        .Where(index => index.Parent is not null && string.CompareOrdinal(index.Name, name) > 0 && MayBreak(index))
        .MinBy(index => index.Name, StringComparer.Ordinal);

    public BoundTable TableOf(string name) =>
        BoundTable.Of(after, after.Tables.First(table => table.Name == name), after.Root);

    /// <summary>Returns the function that throws for a child without its parent.</summary>
    public Action<Row> Checker(string name)
    {
        // An operator may have dropped it meanwhile.
        if (after.Indexes.FirstOrDefault(index => index.Name == name) is not { } reference)
            return _ => { };
        var check = ReferenceChecks.OrphansOf(tables, reference, TableOf(reference.Table), TableOf(reference.Parent!));
        return row => _ = check(row) is { } orphan ? throw new CommandFailedException(orphan) : 0;
    }

    /// <summary>A migration with <c>back</c> keeps all keys, and the values of the references that it shares.</summary>
    private bool MayBreak(TableIndex reference) => migrations.Exists(migration => migration.Converter is { } converter
        ? migration.Source.Name == reference.Table && (converter.Indexes.Waiting.Any(reference.IsSameReference)
            || tables.Catalog.Indexes.Where(reference.IsSameReference)
                .Any(stored => tables.Jobs.Any(job => job.Id == stored.Id)))
        : migration.Targets.Any(table => table.Name == reference.Table || table.Name == reference.Parent));
}
