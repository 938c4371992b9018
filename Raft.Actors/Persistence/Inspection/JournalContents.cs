using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Storage.State;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>Shows operators what a journal holds. It needs no types of the application.</summary>
internal sealed class JournalContents(RaftGroup group) : IJournalContents
{
    private const int ShownBytes = 2000, ShownTags = 20, ShownOperations = 3;

    private readonly Lock _gate = new();
    private LargestIds? _sizes;

    private JournalMachine Machine =>
        group.Link.Machine is { IsCompletedSuccessfully: true, Result: JournalMachine now }
            ? now
            : throw new IOException("this node has no state now");

    public async Task<ListPart> Ids(long from, int count, TimeSpan timeout, CancellationToken cancel)
    {
        LargestIds sizes;
        lock (_gate)
            sizes = _sizes = _sizes is { IsOutdated: false } ? _sizes : new LargestIds(() => Machine);
        await sizes.Done.WaitAsync(timeout, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
        var isDone = sizes.Done.IsCompleted;
        if (isDone)
            await sizes.Done.ConfigureAwait(false);
        var (largest, seen) = sizes.Now();
        var part = ListPart.Of(largest, largest.Count, from, count, one => new JsonObject
        {
            ["id"] = StoredName.TextOf(one.Id),
            ["bytes"] = one.Bytes,
            ["events"] = one.Events,
            ["snapshots"] = one.Snapshots,
            ["highestSequenceNr"] = one.Highest,
        });
        return part with
        {
            IsPartial = !isDone,
            Note = !isDone ? $"The journal is still being read: these are the largest of the first {seen} ids."
                : seen > largest.Count ? $"These are the {largest.Count} largest of {seen} ids."
                : null,
        };
    }

    public ListPart Events(string id, long from, int count) => Machine.Read(view =>
    {
        var name = NameOf(id);
        var head = EntityHead.Of(view.Find(JournalTables.Entities, name));
        var numbers = view.Range(JournalTables.Numbers, name, Math.Max(from, head.DeletedTo + 1), long.MaxValue);
        var part = PartOf(numbers, count, row => Show(view.Get(JournalTables.Events, JournalFields.NumberIn(row))));
        return head.DeletedTo == 0 ? part : part with { Note = $"The events up to {head.DeletedTo} are deleted." };
    });

    public ListPart Snapshots(string id, long from, int count) => Machine.Read(view =>
        PartOf(view.Range(JournalTables.Snapshots, NameOf(id), from, long.MaxValue), count, row =>
        {
            var (parts, ticks) = SnapshotEntry.Read(row.Value);
            var item = new JsonObject { ["sequenceNr"] = row.Number, ["time"] = TimeOf(ticks) };
            if (parts.Count == 1)
                return With(item, Payload.Read(view.Get(JournalTables.Parts, parts.First).Value));
            item["bytes"] = parts.Sum.Bytes;
            return item;
        }));

    public string Describe(ReadOnlyMemory<byte> command) =>
        JournalCommand.Read(command)?.FindAll(one => one is not JournalOperation.Guard) is not { } all
            ? "unreadable"
            : string.Join("; ", all.Take(ShownOperations).Select(TextOf))
                + (all.Count > ShownOperations ? $"; and {all.Count - ShownOperations} more" : "");

    private static string TextOf(JournalOperation? operation) => operation switch
    {
        JournalOperation.Append one => $"persist {StoredName.TextOf(one.Id)} up to {one.Last}",
        JournalOperation.DeleteEvents one => $"delete events of {StoredName.TextOf(one.Id)} up to {one.UpTo}",
        JournalOperation.SaveSnapshot one => $"save snapshot {one.Number} of {StoredName.TextOf(one.Id)}",
        JournalOperation.DeleteSnapshots one => $"delete snapshots of {StoredName.TextOf(one.Id)}",
        JournalOperation.Forget one => $"forget {StoredName.TextOf(one.Id)}",
        _ => operation?.GetType().Name ?? "unreadable",
    };

    // No id is that long, and none is empty.
    private static ReadOnlyMemory<byte> NameOf(string id) =>
        Encoding.UTF8.GetByteCount(id) > JournalLimits.NameBytes ? default : StoredName.Of(id);

    private static ListPart PartOf(IEnumerable<Row> rows, int count, Func<Row, JsonObject> show)
    {
        var found = rows.Take(count + 1).ToList();
        return new([.. found.Take(count).Select(show)], found.Count > count ? found[count].Number : null);
    }

    private static JsonObject Show(Row row)
    {
        var stored = EventBody.EventIn(new PageItem(row.Number, row.Value));
        var body = EventBody.Read(stored.Body);
        var tags = stored.Tags.Take(ShownTags).Select(tag => JsonValue.Create(StoredName.TextOf(tag)));
        var item = new JsonObject
        {
            ["sequenceNr"] = stored.Number,
            ["offset"] = row.Number,
            ["time"] = TimeOf(body.Ticks),
            ["tags"] = new JsonArray([.. tags]),
        };
        return With(item, body.Payload);
    }

    /// <summary>Adds the beginning of a payload: as text if it is UTF-8, and otherwise in Base64.</summary>
    private static JsonObject With(JsonObject item, Payload payload)
    {
        var (all, shown) = (payload.Bytes, payload.Bytes[..Math.Min(payload.Bytes.Length, ShownBytes)]);
        (item["serializer"], item["manifest"], item["bytes"]) = (payload.Serializer, payload.Manifest, all.Length);
        if (Utf8.IsValid(all.Span))
            item["text"] = Encoding.UTF8.GetString(shown.Span) + (shown.Length < all.Length ? "…" : "");
        else
            item["base64"] = Convert.ToBase64String(shown.Span);
        return item;
    }

    private static JsonValue? TimeOf(long ticks) =>
        ticks > 0 && ticks <= DateTime.MaxValue.Ticks ? JsonValue.Create(new DateTime(ticks, DateTimeKind.Utc)) : null;
}
