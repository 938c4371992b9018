using Raft.Actors.Client;

namespace Raft.Actors.Machines;

/// <summary>Queries that concern all shards of a set.</summary>
public static class RaftShardQueries
{
    private const int ShardsAtOnce = 16;

    /// <summary>
    /// Sends a query to every shard, and returns their replies in the order of the shards. A single group gives one
    /// reply. The query needs no key. If any shard does not answer within the client's time limit, the call throws, so
    /// a result is never partial.
    /// <para>
    /// Each reply reflects every command that was acknowledged before the call, but the replies are not from one
    /// instant. A page token belongs to one shard, so page by the last key instead.
    /// </para>
    /// </summary>
    /// <exception cref="RaftRequestException">A shard could not answer. The message names it.</exception>
    /// <exception cref="CommandFailedException">The query is invalid, or its handler threw.</exception>
    /// <exception cref="InvalidPageTokenException">The query asks for a page with a wrong token.</exception>
    /// <exception cref="ArgumentException">The client is not from this library.</exception>
    public static async Task<IReadOnlyList<TReply>> ReadAll<TReply>(
        this IRaftClient<RaftMachine> client, IRaftQuery<TReply> query, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        var own = client as MachineClient
            ?? throw new ArgumentException("Only a client from this library knows its shards", nameof(client));
        List<TReply> replies = [];
        foreach (var some in (await own.Groups(cancel).ConfigureAwait(false)).Chunk(ShardsAtOnce))
            replies.AddRange(
                await Task.WhenAll(some.Select(shard => own.ReadFrom(shard, query, cancel))).ConfigureAwait(false));
        return replies;
    }
}
