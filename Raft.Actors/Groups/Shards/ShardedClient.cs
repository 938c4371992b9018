using System.Text;
using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>
/// Distributes keys over several groups. Each key always belongs to the same group. A command or a query can use only
/// the keys of one group.
/// </summary>
/// <param name="shards">
/// A client for each group. Their number and order decide which group has a key, so they must be the same in all
/// processes. Groups that were started as shards check this: they refuse a client with another number or order.
/// </param>
public sealed class ShardedClient(IReadOnlyList<RaftClient> shards)
{
    /// <summary>The clients of all groups, for example to read all of them.</summary>
    public IReadOnlyList<RaftClient> Shards { get; } = shards.Count > 0
        ? [.. shards.Select((shard, index) => shard.AsShard(index + 1, shards.Count))]
        : throw new ArgumentException("a sharded client needs at least one group", nameof(shards));

    /// <summary>Connects to shards in other processes: see <see cref="RaftClient.Connect"/>.</summary>
    /// <param name="system">An actor system with Akka.Remote.</param>
    /// <param name="name">The common name of the shards, such as <c>bank</c> for <c>bank-1</c>.</param>
    /// <param name="count">The number of groups, at least 1.</param>
    /// <param name="nodes">The addresses of hosts. Each shard needs a node at one of them.</param>
    /// <returns>The client. To end it, dispose of each of its <see cref="Shards"/>.</returns>
    public static ShardedClient Connect(ActorSystem system, string name, int count, params IEnumerable<Address> nodes)
    {
        var given = nodes.ToList();
        var groups = Driver.ShardPlace.All(name, count).Select(shard => shard.Group);
        return new([.. groups.Select(group => RaftClient.Connect(system, group, given))]);
    }

    /// <summary>Returns the client of the shard that owns a key.</summary>
    public RaftClient For(string key) => Shards[ShardOf(key, Shards.Count)];

    /// <summary>
    /// The number of a key's group, from 0: the CRC-32C of the key in UTF-8, modulo the number of groups. It never
    /// changes between versions.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="shards">The number of groups, at least 1.</param>
    public static int ShardOf(string key, int shards) =>
        (int)(Crc32C.Of(Encoding.UTF8.GetBytes(key)) % (uint)shards);
}
