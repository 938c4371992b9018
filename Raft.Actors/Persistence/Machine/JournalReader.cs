using Raft.Actors.Storage.State;

namespace Raft.Persistence.Machine;

/// <summary>Answers a query from one view of a journal.</summary>
internal sealed class JournalReader(RowView<JournalHead> view, JournalLimits limits)
{
    /// <summary>Topics are small, so one answer covers several pages of events.</summary>
    private const int PagesOfTopics = 8;

    public JournalPage Answer(JournalQuery query) => Find(query) with { IsImporting = view.Head.IsImporting };

    private static PageItem Whole(Row row) => new(row.Number, row.Value);

    private JournalPage Find(JournalQuery query)
    {
        var (name, range) = (query.Name, query.Range);
        return query.Kind switch
        {
            JournalRead.Highest => OfId(name, default, query.Ticks.Least),
            JournalRead.EventsOfId => OfId(name, range, query.Ticks.Least),
            JournalRead.EventsOfTag => Page(Rows(JournalTables.Tags, name, range), range, row => EventAt(row.Number)),
            JournalRead.AllEvents => Page(Rows(JournalTables.Events, default, range), range, Whole),
            JournalRead.Ids => Page(JournalIds.Living(view, Rows(JournalTables.Ids, default, range)), range, Whole),
            JournalRead.LastOfTag => Last(JournalTables.Tags, name, range),
            JournalRead.LastOfAll => Last(JournalTables.Events, default, range),
            JournalRead.Topics => Topics(range),
            JournalRead.Snapshot => Snapshot(query),
            JournalRead.Part =>
                new(view.Find(JournalTables.Parts, default, range.Least) is { } one ? [Whole(one)] : [], 0, 0),
            JournalRead.AllEntities => Keys(JournalTables.Entities, query, row => EntityHead.Of(row).Highest),
            _ => Keys(JournalTables.Snapshots, query, row => row.Number),
        };
    }

    private JournalPage OfId(ReadOnlyMemory<byte> id, Interval range, long knownAt)
    {
        var head = EntityHead.Of(view.Find(JournalTables.Entities, id));
        if (head.IsEnding)
            return new([], 0, 0) { DeletedTo = head.Highest + 1 };
        if (knownAt > 0 && head.Born > knownAt)
            return new([], Reached: 1, End: 0);
        var numbers = Rows(JournalTables.Numbers, id, range with { Least = Math.Max(range.Least, head.DeletedTo + 1) });
        var page = Page(numbers, range, row => EventAt(JournalFields.NumberIn(row)), head.Highest);
        return page with { DeletedTo = head.DeletedTo };
    }

    private JournalPage Last(RowTable table, ReadOnlyMemory<byte> name, Interval range)
    {
        var page = Page(Rows(table, name, range, Row.Backward), range, Whole);
        return page with { Items = [.. page.Items.Select(item => new PageItem(item.Number))] };
    }

    private JournalPage Topics(Interval range)
    {
        var page = Page(Rows(JournalTables.Events, default, range), range, Whole, pages: PagesOfTopics);
        HashSet<long> topics = page.Items.Count > 0 ? [new JournalQuery(JournalRead.AllEvents).Topic] : [];
        foreach (var one in page.Items.Select(item => JournalEvent.Read(item.Bytes)!))
        {
            topics.Add(new JournalQuery(JournalRead.EventsOfId, one.Id).Topic);
            foreach (var tag in one.Tags)
                topics.Add(new JournalQuery(JournalRead.EventsOfTag, tag).Topic);
        }

        if (Rows(JournalTables.Ids, default, range).Any())
            topics.Add(new JournalQuery(JournalRead.Ids).Topic);
        return page with { Items = [.. topics.Order().Select(topic => new PageItem(topic))] };
    }

    private JournalPage Snapshot(JournalQuery query)
    {
        if (EntityHead.Of(view.Find(JournalTables.Entities, query.Name)).IsEnding)
            return new([], 0, 0);
        foreach (var row in Rows(JournalTables.Snapshots, query.Name, query.Range, Row.Backward))
        {
            if (SnapshotEntry.Read(row.Value) is var entry && query.Ticks.Has(entry.Ticks))
                return new([Whole(row), Whole(view.Get(JournalTables.Parts, entry.Parts.First))], 0, 0);
        }

        return new([], 0, 0);
    }

    private JournalPage Keys(RowTable table, JournalQuery from, Func<Row, long> number) =>
        Page(view.From(Row.Key(table, from.Name, from.Range.Least)), default, row => new(number(row), row.Name));

    private IEnumerable<Row> Rows(
        RowTable table, ReadOnlyMemory<byte> name, Interval range, int direction = Row.Forward) =>
        view.Range(table, name, range.Least, range.Most, direction);

    private PageItem EventAt(long offset) => Whole(view.Get(JournalTables.Events, offset));

    private JournalPage Page(
        IEnumerable<Row> rows, Interval range, Func<Row, PageItem> itemOf, long? highest = null, int pages = 1)
    {
        var (items, bytes, end) = (new List<PageItem>(), 0L, highest ?? view.Head.LastOffset);
        foreach (var row in rows)
        {
            if (items.Count >= limits.PageItems * pages || bytes >= limits.PageBytes * pages)
                return new JournalPage(items, Math.Max(0, row.Number - 1), end);
            items.Add(itemOf(row));
            bytes += items[^1].Bytes.Length;
        }

        return new JournalPage(items, Math.Min(range.Most, end), end);
    }
}
