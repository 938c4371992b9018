using System.Globalization;
using System.Text;
using Raft.Actors.Driver;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The work of a <see cref="RaftSequence"/>. It stores the highest id that was used, outside the user's tables, so an
/// undo neither lowers that nor conflicts on it. Corrections and releases without the sequence can add rows above it,
/// which is why each new id also looks at the end of the table.
/// </summary>
/// <remarks>
/// A shard cannot see the keys of the others. So a set takes its ids from a range in which nothing else counts: neither
/// a single group, nor another database, nor a set of another size. Rows from those can then be in any shard.
/// </remarks>
/// <param name="release">The release that declares it.</param>
/// <param name="table">Its table.</param>
/// <param name="first">The lowest id.</param>
/// <param name="place">Returns the place of the group in its set, or null.</param>
internal sealed class TableSequence(TableRelease release, TableAccess table, long first, Func<ShardPlace?> place)
{
    /// <summary>A table has a row for its highest used id, and one if it began with its sequence.</summary>
    private const long HighestId = 0, FromTheStart = 1;

    /// <summary>With up to 9,000 shards, all ids stay below 2^53, and so are exact in JavaScript.</summary>
    private const long IdsOfASet = 1_000_000_000_000;

    private (int Index, int Count) Shard => place() is { } shard ? (shard.Index, shard.Count) : (0, 1);

    /// <summary>Its ids lie above the first number, up to the second.</summary>
    private (long After, long Last) Range => Shard.Count is > 1 and var count
        ? (count * IdsOfASet, (count + 1) * IdsOfASet)
        : (0, long.MaxValue);

    /// <summary>Marks the tables that a declaration creates with their sequence.</summary>
    public static void NoteNewTables(TableTransaction tables, TableCatalog next, TableSchema declared)
    {
        foreach (var (name, _, _) in next.Tables.Where(one => tables.Catalog.Root.Find(one.Name) is null))
        {
            if (declared.Sequences.Contains(name))
                tables.Rows.Put(KeyOf(name, FromTheStart).With(new CompactWriter(1).Flag(true).Written));
            else if (tables.Rows.Find(KeyOf(name, FromTheStart)) is { } outdated)
                tables.Rows.Delete(outdated);
        }
    }

    /// <summary>At the switch, the new tables get the used ids of their source, which no later release names.</summary>
    public static void Carry(TableTransaction tables, Migration migration)
    {
        var used = Stored(tables, migration.Source.Name);
        foreach (var target in migration.Targets.Where(one => Stored(tables, one.Name) < used))
            tables.Rows.Put(RowOf(target.Name, used));
    }

    public long Next()
    {
        var tables = table.ToChange();
        var (index, count) = Shard;
        var used = Math.Max(Math.Max(first - 1, Range.After), LastUsed(tables));
        used = Math.Max(KeyAbove(tables, used) ?? used, HighestReferred(tables));
        if (used > Range.Last - count)
            throw tables.Fail(new($"the sequence of {table.Name} has no id above {used}"));
        var next = used + 1 + ((index + count - (used % count)) % count);
        Store(tables, next);
        return next;
    }

    /// <summary>A handler adds a row.</summary>
    public void Adds(TableTransaction tables, long key)
    {
        if (IsInRange(key) && (key - 1) % Shard.Count != Shard.Index)
            throw tables.Fail(new(
                $"another shard's sequence can hand out {key}, so it cannot be a key of {table.Name} here. Take a new "
                + "id, or, to copy the rows of another set, give this set another number of shards"));
        Uses(tables, key);
    }

    /// <summary>A key must never become a new id, even when its row is gone.</summary>
    public void Uses(TableTransaction tables, long key)
    {
        var used = Math.Max(IsInRange(key) ? key : 0, LastUsed(tables));
        if (used > Stored(tables, table.Name))
            Store(tables, used);
    }

    private static Row KeyOf(string name, long number = HighestId) =>
        MetaRows.Key(MetaKind.Sequence, number, Encoding.UTF8.GetBytes(name));

    private static Row RowOf(string name, long used) => KeyOf(name).With(new CompactWriter(10).Number(used).Written);

    private static long Stored(TableTransaction tables, string name) =>
        new CompactReader(tables.Rows.Find(KeyOf(name))?.Value ?? default).Number();

    private bool IsInRange(long key) => key > Range.After && key <= Range.Last;

    /// <summary>A table that a migration fills continues the sequences of its sources, whatever their names.</summary>
    private IEnumerable<string> Names() => release.Migrations.All
        .Where(migration => migration.Targets.Contains(table)).Select(migration => migration.Source.Name)
        .Append(table.Name);

    private long LastUsed(TableTransaction tables) => Names().Max(name => Stored(tables, name));

    /// <summary>A table that a migration fills under a new name was not created by a declaration.</summary>
    private bool IsFromTheStart(TableTransaction tables) =>
        Names().All(name => tables.Rows.Find(KeyOf(name, FromTheStart)) is not null);

    /// <summary>
    /// The highest id in the references that may have orphans, or 0. A new row with the id of their missing parent
    /// would get them. If rows may have gone before the sequence came, it waits until the index knows all children.
    /// </summary>
    private long HighestReferred(TableTransaction tables)
    {
        var (bound, highest) = (table.BoundIn(tables), 0L);
        foreach (var reference in bound.Referrers.Where(one => tables.Jobs.Any(job => job.Id == one.Id)))
        {
            var prefix = KeyBytes.PrefixOf(IsFromTheStart(tables)
                ? reference.Id
                : tables.Complete(tables.Binding[reference.Table], reference, "a new id").Id);
            if (LastAbove(tables, TableHead.Entries, prefix, highest) is { } last)
                highest = long.Parse(
                    KeyJson.Of(last.Name.Span[prefix.Length..], bound.Key.Stored), CultureInfo.InvariantCulture);
        }

        return highest;
    }

    /// <summary>The highest key of the table above an id, or null.</summary>
    private long? KeyAbove(TableTransaction tables, long id) =>
        tables.Charge(LastAbove(tables, TableHead.Data, table.BoundIn(tables).Stored.Prefix, id)) is { } row
            ? (long)table.KeyIn(tables, row)
            : null;

    /// <summary>The last row or index entry whose name begins with a number above an id, within the range.</summary>
    private Row? LastAbove(TableTransaction tables, RowTable stored, byte[] prefix, long id)
    {
        return tables.Rows.Between(
            stored, After(Math.Max(id, Range.After)), After(Range.Last), isDescending: true, tables.Rows.Changes)
            .FirstOrDefault();

        byte[] After(long key) =>
            KeyBytes.After(new CompactWriter().Raw(prefix).Byte(KeyBytes.NotNull).Integer(key).Written.ToArray());
    }

    private void Store(TableTransaction tables, long used)
    {
        tables.Rows.Put(RowOf(table.Name, used));
        tables.CheckSize();
    }
}
