using System.Data.Common;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>Fills the tables of Akka.Persistence.Sql as that plug-in would.</summary>
internal sealed class SqlWriter(SqlDatabase sql, SqlTables tables)
{
    public async Task CheckIsEmpty()
    {
        foreach (var table in new[] { tables.Events, tables.Tags, tables.Highest, tables.Snapshots })
        {
            if (table is not null && await sql.Number($"SELECT 1 FROM {table} LIMIT 1").ConfigureAwait(false) == 1)
                throw new InvalidDataException($"The table {table} has rows already. An export needs empty tables.");
        }
    }

    public async Task Write(IAsyncEnumerable<(long Offset, JournalEvent Event)> events)
    {
        await foreach (var (offset, one) in events.ConfigureAwait(false))
        {
            var (id, tags) = (StoredName.TextOf(one.Id), Array.ConvertAll(one.Tags, StoredName.TextOf));
            await AddEvent(offset, id, one.Number, EventBody.Read(one.Body), tags).ConfigureAwait(false);
            foreach (var tag in tables.Tags is null ? [] : tags)
                await Add(tables.Tags!, id, one.Number, ("ordering-id", offset), ("tag-value", tag))
                    .ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Gives each highest number without an event a deleted row, which is where the plug-in looks for it. These rows
    /// and all later events come after the last offset.
    /// </summary>
    public async Task Write(IAsyncEnumerable<(ReadOnlyMemory<byte> Id, long Highest)> entities, long lastOffset)
    {
        var all = tables.Events;
        var find = $"SELECT 1 FROM {all} WHERE {all["persistence-id"]} = @p0 AND {all["sequence-number"]} = @p1";
        await foreach (var (name, highest) in entities.ConfigureAwait(false))
        {
            var id = StoredName.TextOf(name);
            if (await sql.Number(find, id, highest).ConfigureAwait(false) == 0)
                await AddEvent(++lastOffset, id, highest, null, []).ConfigureAwait(false);
        }

        if (lastOffset > 0)
            await sql.ContinueAfter(all, lastOffset).ConfigureAwait(false);
    }

    public async Task Write(IAsyncEnumerable<StoredSnapshot> snapshots)
    {
        await foreach (var one in snapshots.ConfigureAwait(false))
        {
            var payload = Payload.Read(one.Bytes);
            await Add(
                tables.Snapshots!, StoredName.TextOf(one.Id), one.Number, ("created", one.Ticks),
                ("snapshot", payload.Bytes.ToArray()), ("manifest", payload.Manifest),
                ("serializerId", payload.Serializer)).ConfigureAwait(false);
        }
    }

    private Task AddEvent(long offset, string id, long number, EventBody? body, string[] tags) => Add(
        tables.Events, id, number, ("ordering", offset), ("deleted", body is null), ("created", body?.Ticks ?? 0),
        ("message", body?.Payload.Bytes.ToArray() ?? []), ("manifest", body?.Payload.Manifest ?? ""),
        ("identifier", body?.Payload.Serializer), ("writer-uuid", body?.Writer),
        ("tags", tags.Length == 0 ? "" : string.Join(tables.Separator, ["", .. tags, ""])));

    /// <summary>Adds a row, with those of the values that the table has columns for.</summary>
    private async Task Add(SqlTable table, string id, long number, params (string Key, object? Value)[] values)
    {
        values = [("persistence-id", id), ("sequence-number", number), ("sequence-nr", number), .. values];
        values = Array.FindAll(values, one => table.Columns.ContainsKey(one.Key));
        try
        {
            await sql.Number(
                $"INSERT INTO {table} ({string.Join(", ", values.Select(one => table[one.Key]))}) {sql.Overriding} "
                + $"VALUES ({string.Join(", ", values.Select((_, i) => $"@p{i}"))})",
                [.. values.Select(one => one.Value)]).ConfigureAwait(false);
        }
        catch (DbException refused)
        {
            throw new InvalidDataException(
                $"The table {table} refuses number {number} of {id}, so all stay empty: {refused.Message}", refused);
        }
    }
}
