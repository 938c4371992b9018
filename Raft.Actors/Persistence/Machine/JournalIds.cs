using Raft.Actors.Storage.State;

namespace Raft.Persistence.Machine;

/// <summary>
/// The list of ids, whose key is the offset of an id's first event. Heads from before <see cref="JournalLives.Level"/>
/// do not have that offset, so their rows cannot be found when they are forgotten. The first such id starts a sweep,
/// which passes the list once, a few rows with each command. It removes the rows of forgotten ids, and tells all other
/// heads their offset. Until then, queries skip those rows.
/// </summary>
internal static class JournalIds
{
    /// <summary>The sweep's number in <see cref="JournalTables.Purges"/>. Its value is the next offset.</summary>
    public const long SweepNumber = 1;

    /// <summary>Leaves out the rows of forgotten ids.</summary>
    public static IEnumerable<Row> Living(RowView<JournalHead> view, IEnumerable<Row> listed) =>
        SweepIn(view) is null ? listed : listed.Where(row => EntityHead.Of(EntityOf(view, row)).IsListedAt(row.Number));

    /// <summary>Takes an id off the list, at once or through the sweep.</summary>
    public static void Remove(RowStore<JournalHead> rows, ReadOnlyMemory<byte> id, EntityHead head)
    {
        if (head.FirstOffset != 0)
            rows.Remove(new Row(JournalTables.Ids, default, head.FirstOffset, id));
        else if (head.IsListed && SweepIn(rows.View) is null)
        {
            rows.Put(SweepFrom(0));
            rows.Head.Chores++;
        }
    }

    /// <summary>Continues the sweep, if there is one, for up to so many rows.</summary>
    public static void Sweep(RowStore<JournalHead> rows, long count)
    {
        if (count <= 0 || SweepIn(rows.View) is not { } sweep)
            return;
        foreach (var listed in rows.View.From(Row.Key(JournalTables.Ids, default, JournalFields.NumberIn(sweep))))
        {
            if (count-- == 0)
            {
                rows.Put(SweepFrom(listed.Number), sweep);
                return;
            }

            var entity = EntityOf(rows.View, listed);
            var head = EntityHead.Of(entity);
            if (head.FirstOffset == listed.Number)
                break;                          // this id and all later ones were listed with their offset
            if (head.IsListedAt(listed.Number))
                rows.Put((head with { FirstOffset = listed.Number }).ToRow(listed.Value), entity);
            else
                rows.Remove(listed);
        }

        rows.Remove(sweep);
        rows.Head.Chores--;
    }

    private static Row? SweepIn(RowView<JournalHead> view) =>
        view.Head.Chores == 0 ? null : view.Find(JournalTables.Purges, default, SweepNumber);

    private static Row SweepFrom(long offset) =>
        new(JournalTables.Purges, default, SweepNumber, JournalFields.ValueOf(offset));

    private static Row? EntityOf(RowView<JournalHead> view, Row listed) =>
        view.Find(JournalTables.Entities, listed.Value);
}
