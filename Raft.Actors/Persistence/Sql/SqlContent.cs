using System.Data.Common;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>Reads the tables of Akka.Persistence.Sql.</summary>
/// <param name="sql">The database.</param>
/// <param name="tables">Its tables.</param>
/// <param name="isSource">
/// Whether it is imported. Then a snapshot counts for the highest number, because its actor continues after it.
/// </param>
internal sealed class SqlContent(SqlDatabase sql, SqlTables tables, bool isSource) : IJournalContent
{
    public async IAsyncEnumerable<(long Offset, JournalEvent Event)> Events(long after)
    {
        var (events, tags) = (tables.Events, tables.Tags);
        var ordering = events.Select("ordering");
        var columns = events.Select(
            "identifier", "manifest", "message", "persistence-id", "sequence-number", "created", "writer-uuid", "tags");
        var select = $"SELECT {columns}, {ordering}, {tags?.Select("tag-value") ?? "NULL"} FROM {events} "
            + (tags is null ? "" : $"LEFT JOIN {tags} ON {tags.Select("ordering-id")} = {ordering} ")
            + $"WHERE {ordering} > @p0 AND NOT {events.Select("deleted")} ORDER BY {ordering}";
        EventRow? last = null;
        await foreach (var row in sql.Rows(select, after).ConfigureAwait(false))
        {
            if (last is null || last.Offset != row.GetInt64(8))
            {
                if (last is not null)
                    yield return last.ToEvent();
                last = new EventRow(
                    row.GetInt64(8), row.GetString(3), row.GetInt64(4),
                    new EventBody(PayloadIn(row), row.GetInt64(5), TextIn(row, 6), null),
                    TagsIn(TextIn(row, 7)));
            }

            if (!row.IsDBNull(9))
                last.Tags.Add(row.GetString(9));
        }

        if (last is not null)
            yield return last.ToEvent();
    }

    // The plug-in keeps the last deleted event of an id as a marked row, for its number.
    public IAsyncEnumerable<(ReadOnlyMemory<byte> Id, long Highest)> Entities()
    {
        var numbers = new[] { tables.Events, tables.Highest, isSource ? tables.Snapshots : null }.OfType<SqlTable>()
            .Select(one => $"SELECT {one["persistence-id"]} AS id, {one["sequence-number"]} AS nr FROM {one}");
        return sql
            .Rows($"SELECT id, max(nr) FROM ({string.Join(" UNION ALL ", numbers)}) AS t WHERE nr > 0 GROUP BY id")
            .Select(row => (StoredName.Of(row.GetString(0)), row.GetInt64(1)));
    }

    public IAsyncEnumerable<StoredSnapshot> Snapshots()
    {
        if (tables.Snapshots is not { } all)
            return AsyncEnumerable.Empty<StoredSnapshot>();
        var columns = all.Select(
            "serializerId", "manifest", "snapshot", "persistence-id", "sequence-number", "created");
        return sql.Rows($"SELECT {columns} FROM {all}").Select(row => new StoredSnapshot(
            StoredName.Of(row.GetString(3)), row.GetInt64(4), row.GetInt64(5), PayloadIn(row).Write().Written));
    }

    /// <summary>The highest offset that a projection can have seen, also of an event that is deleted now.</summary>
    public async Task<long> LastOffset() => Math.Max(
        await sql.Number($"SELECT max({tables.Events["ordering"]}) FROM {tables.Events}").ConfigureAwait(false),
        await sql.LastGenerated(tables.Events).ConfigureAwait(false));

    private List<string> TagsIn(string text) =>
        [.. text.Split(SeparatorOf(text), StringSplitOptions.RemoveEmptyEntries)];

    /// <summary>
    /// The plug-in writes its separator before and after the tags too. So a row shows it, also if the setting has
    /// changed since, or is missing in this actor system. Only the usual separators count: the plug-in's predecessor
    /// wrote none around the tags, and <c>/orders/</c> can be a tag.
    /// </summary>
    private string SeparatorOf(string tags) =>
        tags is [var first and (',' or ';' or '|'), .., var last] && first == last
        && !tags.StartsWith(tables.Separator, StringComparison.Ordinal) ? $"{first}" : tables.Separator;

    private static string TextIn(DbDataReader row, int column) => row.IsDBNull(column) ? "" : row.GetString(column);

    private static Payload PayloadIn(DbDataReader row) =>
        new(row.IsDBNull(0) ? null : row.GetInt32(0), TextIn(row, 1), row.GetFieldValue<byte[]>(2));

    private sealed record EventRow(long Offset, string Id, long Number, EventBody Body, List<string> Tags)
    {
        public (long, JournalEvent) ToEvent()
        {
            try
            {
                return Math.Min(Offset, Number) > 0 && Math.Max(Offset, Number) <= JournalLimits.Number
                    ? (Offset, Body.ToEvent(StoredName.Of(Id), Number, Tags))
                    : throw new RaftJournalException(JournalProblem.Refused, "Its numbers must be from 1 to 2^62");
            }
            catch (RaftJournalException problem)
            {
                throw new InvalidDataException(
                    $"Event {Number} of {Id}, with the ordering {Offset}, cannot be imported. {problem.Message}.");
            }
        }
    }
}
