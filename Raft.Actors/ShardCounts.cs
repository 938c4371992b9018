using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>
/// Stores the number of shards before the first of them writes anything, and refuses another number. It is an event in
/// their journal with a persistence id of its own, which earlier versions never read.
/// </summary>
internal sealed class ShardCounts(ActorSystem system)
{
    private readonly Dictionary<(string Journal, string Owner), (int Count, Task Done)> _checks = [];

    /// <summary>The refusal of a wrong number.</summary>
    public static RaftConfigException Refusal(ShardPlace shard, int right) => new(
        "count", $"{shard.Count}",
        $"{shard.Name} has {right} shards on this node, and with another number keys would be looked up in the wrong "
        + $"groups. Start {right} shards. To change the number, copy the data to shards with another name. "
        + "After a restore of one shard, restore the others too");

    /// <summary>
    /// Returns the <see cref="NodeSetup.Permit"/> of a shard. The first call for a name waits for the disk, except in
    /// virtual time.
    /// </summary>
    /// <exception cref="RaftConfigException">The disk has another number.</exception>
    public Task Permit(ShardPlace shard, NodeSettings settings)
    {
        var key = (settings.JournalPluginId, Owner: $"{RaftNode.NameOnDisk(shard.Name, settings.Node)}/shards");
        Task check;
        lock (_checks)
        {
            if (_checks.TryGetValue(key, out var last) && last.Count == shard.Count && !last.Done.IsFaulted)
                return last.Done;
            _checks[key] = (shard.Count, check = Check(shard, settings, key.Owner));
        }

        if (SystemTime.Of(system) is not ManualTime)
            Task.WaitAny([check], settings.JournalDeadline);
        return check.Exception?.InnerException is RaftConfigException refused ? throw refused : check;
    }

    private async Task Check(ShardPlace shard, NodeSettings settings, string owner)
    {
        var records = new PluginRecords(system, settings, owner);
        var (number, last) = await records.Last().ConfigureAwait(false);
        var stored = (last as ShardsCounted)?.Count;
        if (stored == shard.Count)
            return;
        List<ReplicaData> replicas = [];
        while (replicas.Count <= (stored ?? shard.Count) || replicas[^1] != ReplicaData.None)
            replicas.Add(await DataOf(shard with { Index = replicas.Count }, settings).ConfigureAwait(false));
        if (shard.CountOn(stored, replicas) is var right && right != shard.Count)
            throw Refusal(shard, right);
        await records.Write(number + 1, new ShardsCounted(shard.Count)).ConfigureAwait(false);
    }

    private async Task<ReplicaData> DataOf(ShardPlace shard, NodeSettings settings)
    {
        var records = new PluginRecords(system, settings, RaftNode.NameOnDisk(shard.Group, settings.Node));
        return await records.Last().ConfigureAwait(false) switch
        {
            (_, ReplicaDeleted) => ReplicaData.Deleted,
            (_, NodeBootstrapped) => ReplicaData.Unused,
            (0, _) when await records.Snapshot().ConfigureAwait(false) is null => ReplicaData.None,
            _ => ReplicaData.Used,
        };
    }
}
