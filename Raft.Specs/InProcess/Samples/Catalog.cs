using System.Text;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Store;

namespace Shop;

public static class Catalog
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(10);
    private static readonly Freshness Latest = new(ReadConsistency.Linearizable);

    public static async Task<string> Run(RaftGroup group)
    {
        var store = new KeyValueStore(group.Client);
        var put = await store.Put("price/tea", "3"u8.ToArray(), ifIndex: null, place: null, Wait);
        if (put is not KeyValueReply.Written written)
            return $"{put}";

        // Both prices change, and only if nobody has changed the first one since.
        var offer = new Transaction(
            If: [Condition.IsAt("price/tea"u8.ToArray(), written.Index)],
            Then:
            [
                new Operation.Put("price/tea"u8.ToArray(), "2"u8.ToArray()),
                new Operation.Put("price/sample"u8.ToArray(), "0"u8.ToArray()) { TimeToLiveMs = 30_000 },
            ],
            Else: []);
        var executed = await store.Execute(offer, place: null, Wait);
        if (executed is not KeyValueReply.Executed { Result.Succeeded: true })
            return $"{executed}";

        var read = await store.Read(new RangeRead(KeyRange.Prefix("price/")) { Limit = 100 }, Latest, Wait);
        return read is KeyValueReply.Ranged { Result.Items: var items }
            ? string.Join(", ", items.Select(item => Encoding.UTF8.GetString(item.Value.Span)))
            : $"{read}";
    }
}
