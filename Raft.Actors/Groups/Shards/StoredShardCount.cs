using Akka.Actor;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// The number of shards that a node's data belongs to. It is an event in their journal, with a persistence id of its
/// own.
/// </summary>
/// <param name="system">The actor system of the plug-ins.</param>
/// <param name="settings">The node and its plug-ins.</param>
/// <param name="name">The name of the set.</param>
internal sealed class StoredShardCount(ActorSystem system, NodeSettings settings, string name)
{
    private readonly PluginRecords _records = new(system, settings, IdOf(name, settings.Node));

    /// <summary>The persistence id of the number.</summary>
    public static string IdOf(string name, NodeId node) => StoredNode.IdOf(name, node) + StoredNode.CountEnding;

    /// <summary>Returns the number, or null if none is stored.</summary>
    public async Task<int?> Read() => ((await _records.Last().ConfigureAwait(false)).Event as ShardsCounted)?.Count;

    /// <summary>Makes a number durable.</summary>
    public async Task Write(int count)
    {
        var (number, _) = await _records.Last().ConfigureAwait(false);
        await _records.Write(number + 1, new ShardsCounted(count)).ConfigureAwait(false);
    }

    /// <summary>Replaces the <see cref="ShardsCounted.KeyMarks"/> beside a stored number.</summary>
    public async Task ChangeKeyMarks(Func<string, Task<string>> change)
    {
        if (await _records.Last().ConfigureAwait(false) is (var number, ShardsCounted stored)
            && await change(stored.KeyMarks ?? "").ConfigureAwait(false) is [_, ..] marks
            && marks != stored.KeyMarks)
            await _records.Write(number + 1, stored with { KeyMarks = marks }).ConfigureAwait(false);
    }

    /// <summary>Returns the stored <see cref="ShardsCounted.HasExisted"/>.</summary>
    /// <param name="isKnown">Whether the caller knows that the set has existed. Then that is stored first.</param>
    public async Task<bool> MergeExistence(bool isKnown)
    {
        if (await _records.Last().ConfigureAwait(false) is not (var number, ShardsCounted stored))
            return false;
        if (isKnown && !stored.HasExisted)
            await _records.Write(number + 1, stored with { HasExisted = true }).ConfigureAwait(false);
        return isKnown || stored.HasExisted;
    }
}
