using Raft.Actors.Client;

namespace Raft.Actors.Machines;

/// <summary>Sends more items than fit into one command.</summary>
public static class RaftImports
{
    /// <summary>
    /// Sends items in batches of up to 1,024, one batch after the other and in their order. It halves a batch that is
    /// too large, and lets later ones grow again. In a set, a batch has only items whose commands belong to one shard,
    /// and each shard gets its items in their order.
    /// <para>
    /// Each batch is atomic, but the import is not: it stops at the first failure, and the earlier batches stay.
    /// </para>
    /// </summary>
    /// <param name="client">The client. Its time limit applies to each batch.</param>
    /// <param name="items">The items. They are enumerated once, while the import runs.</param>
    /// <param name="command">Makes the command for a batch. It can get an item more than once.</param>
    /// <param name="cancel">Stops the import. The batch that is under way may still be applied.</param>
    /// <returns>The number of items.</returns>
    /// <exception cref="CommandFailedException">
    /// A handler threw, or one item alone is too large. The code is then <c>too-large</c>.
    /// </exception>
    /// <exception cref="RaftRequestException">A batch was refused, or its outcome is unknown.</exception>
    public static async Task<long> Import<TItem, TReply>(
        this IRaftClient<RaftMachine> client, IAsyncEnumerable<TItem> items,
        Func<RaftList<TItem>, IRaftCommand<TReply>> command, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(items);
        ArgumentNullException.ThrowIfNull(command);
        var route = client is MachineClient own ? await own.Route(cancel).ConfigureAwait(false) : null;
        var isSet = route?.All().Count() > 1;
        var (queues, count) = (new Dictionary<object, ImportQueue<TItem>>(), 0L);
        await foreach (var item in items.WithCancellation(cancel).ConfigureAwait(false))
        {
            object target = isSet ? route!.For(command([item])) : client;
            if (!queues.TryGetValue(target, out var queue))
                queues[target] = queue = new(batch => client.Send(command(batch), cancel));
            await queue.Add(item, ++count).ConfigureAwait(false);
        }

        foreach (var queue in queues.Values)
            await queue.Finish().ConfigureAwait(false);
        return count;
    }

    /// <summary>The same for items that need no waiting.</summary>
    public static Task<long> Import<TItem, TReply>(
        this IRaftClient<RaftMachine> client, IEnumerable<TItem> items,
        Func<RaftList<TItem>, IRaftCommand<TReply>> command, CancellationToken cancel = default) =>
        client.Import(items.ToAsyncEnumerable(), command, cancel);
}
