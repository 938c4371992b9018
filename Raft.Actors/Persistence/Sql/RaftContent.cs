using Raft.Persistence.Machine;
using static Raft.Persistence.Machine.JournalOperation;

namespace Raft.Persistence;

/// <summary>The replicated journal as one side of a copy.</summary>
internal sealed class RaftContent(JournalClient client, bool hasSnapshots, CancellationToken cancel) : IJournalContent
{
    private long Now => client.Group.Time.GetTimestamp();

    public async IAsyncEnumerable<(long Offset, JournalEvent Event)> Events(long after)
    {
        for (var end = long.MaxValue; after < end;)
        {
            var page = await Read(new(JournalRead.AllEvents, default, Interval.Of(after + 1, end)))
                .ConfigureAwait(false);
            foreach (var item in page.Items)
                yield return (item.Number, EventBody.EventIn(item));
            (after, end) = (page.Reached, Math.Min(end, page.End));
        }
    }

    public IAsyncEnumerable<(ReadOnlyMemory<byte> Id, long Highest)> Entities() =>
        Keys(JournalRead.AllEntities).Select(item => (item.Bytes, item.Number));

    public async IAsyncEnumerable<StoredSnapshot> Snapshots()
    {
        if (!hasSnapshots)
            yield break;
        await foreach (var (number, id) in Keys(JournalRead.AllSnapshots).ConfigureAwait(false))
        {
            var query = new JournalQuery(JournalRead.Snapshot, id, new(number, number), Interval.All);
            if (await client.Load(query, Read).ConfigureAwait(false) is { } found)
                yield return found;
        }
    }

    public Task Write(IAsyncEnumerable<(long Offset, JournalEvent Event)> events) =>
        InPortions(events, one => one.Event.Bytes.Length + (one.Event.Tags.Length * sizeof(long)), async some =>
        {
            var import = new ImportEvents(some.ConvertAll(one => one.Event), some.ConvertAll(one => one.Offset));
            var result = await client.Write(() => import, Now).ConfigureAwait(false);
            if (result.Outcome == JournalOutcome.Invalid)
                throw new InvalidDataException(
                    $"The event with the ordering {Math.Max(result.Number, some[0].Offset)} cannot be imported: an "
                    + "earlier row has the same persistence id and sequence number, or another import runs.");
            JournalClient.Checked(result);
        });

    public Task Write(IAsyncEnumerable<(ReadOnlyMemory<byte> Id, long Highest)> entities) => InPortions(
        entities, one => one.Id.Length,
        some => Task.WhenAll(some.Select(one => client.Run(new ImportHighest(one.Id, one.Highest)))));

    public Task Write(IAsyncEnumerable<StoredSnapshot> snapshots) => InPortions(
        snapshots, one => one.Id.Length + one.Bytes.Length,
        some => Task.WhenAll(some.Select(one => client.Save(() => one, Now))));

    private Task<JournalPage> Read(JournalQuery query) => client.Group.Read(query, null, cancel);

    private async IAsyncEnumerable<PageItem> Keys(JournalRead kind)
    {
        var query = new JournalQuery(kind);
        while (await Read(query).ConfigureAwait(false) is { Items: [.., var last] items })
        {
            foreach (var item in items)
                yield return item;
            query = new JournalQuery(kind, last.Bytes, new(last.Number + 1, 0));
        }
    }

    private async Task InPortions<T>(IAsyncEnumerable<T> items, Func<T, int> sizeOf, Func<List<T>, Task> write)
    {
        const int overhead = 64;
        var (some, bytes) = (new List<T>(), 0);
        await foreach (var item in items.ConfigureAwait(false))
        {
            some.Add(item);
            if ((bytes += sizeOf(item) + overhead) < client.PartBytes / 2)
                continue;
            await write(some).ConfigureAwait(false);
            (some, bytes) = ([], 0);
        }

        if (some.Count > 0)
            await write(some).ConfigureAwait(false);
    }
}
