using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>
/// Checks a disk once for all shards of a set. It stores their number before the first of them writes anything, and
/// refuses another number, and a placed folder without placement.
/// </summary>
internal sealed class ShardCounts(ActorSystem system)
{
    private readonly Dictionary<(string Journal, string Owner), (int Count, Task Done)> _checks = [];

    /// <summary>The refusal of a wrong number.</summary>
    public static RaftConfigException Refusal(ShardPlace shard, int right, bool isGuess = false) =>
        new("count", $"{shard.Count}", shard.Mismatch(right, isGuess));

    /// <summary>
    /// Returns the <see cref="NodeSetup.Permit"/> of a shard. The first call for a name waits for the disk, except in
    /// virtual time.
    /// </summary>
    /// <exception cref="RaftConfigException">The disk has another number.</exception>
    public Task Permit(ShardPlace shard, RaftSettings settings)
    {
        var key = (settings.JournalPluginId, RaftNode.NameOnDisk(shard.Name, settings.Node));
        Task check;
        lock (_checks)
        {
            if (_checks.TryGetValue(key, out var last) && last.Count == shard.Count && !last.Done.IsFaulted)
                return last.Done;
            _checks[key] = (shard.Count, check = Check(shard, settings));
        }

        if (SystemTime.Of(system) is not ManualTime)
            Task.WaitAny([check], settings.JournalDeadline);
        return check.Exception?.InnerException is RaftConfigException refused ? throw refused : check;
    }

    private async Task Check(ShardPlace shard, RaftSettings settings)
    {
        StoredNodes.Of(system.Settings.Config, settings)
            ?.RequireJournal(RaftNode.NameOnDisk(shard.Group, settings.Node));
        if (settings.Replicas == 0)
            await new Placement.StoredPlacement(system, settings, shard.Name).RequireUnplaced().ConfigureAwait(false);
        var number = new StoredShardCount(system, settings, shard.Name);
        var stored = await number.Read().ConfigureAwait(false);
        if (stored == shard.Count)
            return;
        List<ReplicaData> replicas = [];
        while (replicas.Count <= (stored ?? shard.Count) || replicas[^1] != ReplicaData.None)
            replicas.Add(await DataOf(shard with { Index = replicas.Count }, settings).ConfigureAwait(false));
        if (shard.CountOn(stored, replicas) is var right && right != shard.Count)
        {
            var isGuess = right != stored && replicas.IndexOf(ReplicaData.Used) is >= 0 and var first
                && await IsRestored(shard with { Index = first }, settings).ConfigureAwait(false);
            if (!(isGuess && right < shard.Count && settings.IgnoresOtherData))
                throw Refusal(shard, right, isGuess);
        }

        await number.Write(shard.Count).ConfigureAwait(false);
    }

    private PluginRecords RecordsOf(ShardPlace shard, NodeSettings settings) =>
        new(system, settings, RaftNode.NameOnDisk(shard.Group, settings.Node));

    private async Task<bool> IsRestored(ShardPlace shard, NodeSettings settings) =>
        await RecordsOf(shard, settings).Snapshot().ConfigureAwait(false) is { Snapshot: LedgerSnapshot snapshot }
        && ClusterConfiguration.RestartsIn(StoredNode.EpochOf(snapshot)) > 0;

    private async Task<ReplicaData> DataOf(ShardPlace shard, NodeSettings settings)
    {
        var records = RecordsOf(shard, settings);
        return await records.Last().ConfigureAwait(false) switch
        {
            (_, ReplicaDeleted) => ReplicaData.Deleted,
            (_, NodeBootstrapped) => ReplicaData.Unused,
            (0, _) when await records.Snapshot().ConfigureAwait(false) is null => ReplicaData.None,
            _ => ReplicaData.Used,
        };
    }
}
