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
/// A shard cannot see the keys of the others, so it relies on none. It begins at the microseconds of the present time,
/// which are above all ids of earlier groups and sets, and from there takes turns with the other shards.
/// </remarks>
/// <param name="release">The release that declares it.</param>
/// <param name="table">Its table.</param>
/// <param name="first">The lowest id.</param>
/// <param name="place">Returns the place of the group in its set, or null.</param>
internal sealed class TableSequence(TableRelease release, TableAccess table, long first, Func<ShardPlace?> place)
{
    /// <summary>A table has a row for its highest used id, and one if it began with its sequence.</summary>
    private const long HighestId = 0, FromTheStart = 1;

    /// <summary>
    /// A shard counts on from a key that is at most this far ahead, such as one from before a restore. Keys further
    /// away are from elsewhere, and their neighbours may be in other shards.
    /// </summary>
    private const long ReachOfAShard = 1_000_000_000;

    /// <summary>The group's place if it has to share its ids with others; otherwise null.</summary>
    private ShardPlace? Shard => place() is { Count: > 1 } shard ? shard : null;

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
        var (used, (index, count)) = (LastUsed(tables), Shard is { } shard ? (shard.Index, shard.Count) : (0, 1));
        used = used >= first ? used : Sum(first - 1, count == 1 ? 0 : Microseconds(tables));
        used = Math.Max(used, count == 1 ? HighestReferred(tables) : 0);
        while (KeyAbove(tables, used) is { } higher)
            used = higher;
        if (used > long.MaxValue - count)
            throw tables.Fail(new($"the sequence of {table.Name} has no id above {used}"));
        var next = used + 1 + ((index + count - (used % count)) % count);
        Store(tables, next);
        return next;
    }

    /// <summary>A key must never become a new id, even when its row is gone.</summary>
    public void Uses(TableTransaction tables, long key)
    {
        var used = LastUsed(tables);
        if (key > used && (Shard is null || (used >= first && key <= ReachOf(used))))
            used = key;
        if (used > Stored(tables, table.Name))
            Store(tables, used);
    }

    private static Row KeyOf(string name, long number = HighestId) =>
        MetaRows.Key(MetaKind.Sequence, number, Encoding.UTF8.GetBytes(name));

    private static Row RowOf(string name, long used) => KeyOf(name).With(new CompactWriter(10).Number(used).Written);

    private static long Stored(TableTransaction tables, string name) =>
        new CompactReader(tables.Rows.Find(KeyOf(name))?.Value ?? default).Number();

    /// <summary>Until the year 2255 this is below 2^53, so the ids are exact in JavaScript.</summary>
    private static long Microseconds(TableTransaction tables) =>
        (tables.UtcMs?.Value ?? throw tables.Fail(TableFailure.NotNow(HandlerScope.NoTime))) * 1000;

    private static long Sum(long one, long other) => Math.Min(one, long.MaxValue - other) + other;

    private long ReachOf(long id) => Shard is null ? long.MaxValue : Sum(id, ReachOfAShard);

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
            if (tables.Rows.Between(TableHead.Entries, prefix, KeyBytes.After(prefix), true, tables.Rows.Changes)
                    .FirstOrDefault() is { } last)
                highest = Math.Max(highest, long.Parse(
                    KeyJson.Of(last.Name.Span[prefix.Length..], bound.Key.Stored), CultureInfo.InvariantCulture));
        }

        return highest;
    }

    /// <summary>The highest key of the table that is above an id and within reach, or null.</summary>
    private long? KeyAbove(TableTransaction tables, long id)
    {
        var last = tables.Rows.Between(
            TableHead.Data, After(id), After(ReachOf(id)), isDescending: true, tables.Rows.Changes);
        return tables.Charge(last.FirstOrDefault()) is { } row ? (long)table.KeyIn(tables, row) : null;

        byte[] After(long key) =>
            new CompactWriter().Raw(table.BoundIn(tables).Stored.Prefix).Byte(KeyBytes.NotNull).Integer(key).Byte(0)
                .Written.ToArray();
    }

    private void Store(TableTransaction tables, long used)
    {
        tables.Rows.Put(RowOf(table.Name, used));
        tables.CheckSize();
    }
}
