using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>
/// Decides what the restore of a set still has to do. Each shard is restored by one write, so an interrupted restore
/// leaves some shards whole and the others without data. The epoch follows from a backup and the new members, so it
/// shows whether a shard comes from this restore or from anywhere else.
/// </summary>
internal static class SetRestore
{
    /// <summary>The shards that the folder still lacks. There is at least one.</summary>
    /// <param name="planned">Each shard, with the snapshot that the restore would give it.</param>
    /// <param name="found">What the folder has of the set's shards.</param>
    /// <exception cref="InvalidDataException">The folder has other data, or all of this backup already.</exception>
    public static List<string> Remaining(
        IReadOnlyList<(string Group, LedgerSnapshot Snapshot)> planned, IReadOnlyList<StoredNode> found)
    {
        var node = planned[0].Snapshot.Bootstrap.Node;
        var epochs = planned.ToDictionary(
            one => StoredNode.IdOf(one.Group, node), one => StoredNode.EpochOf(one.Snapshot));
        var data = found.Where(one => one.Kind != StoredKind.UnfinishedRestore).ToList();
        if (data.Find(one => !epochs.TryGetValue(one.Id, out var epoch) || epoch != one.Epoch) is { } other)
            throw new InvalidDataException(
                $"{OfflineNode.NotEmpty}. It has {other.Id}, which is not from this restore");
        var remaining = ShardDoubt.Missing(ShardPlace.Of(planned[0].Group)!.Name, planned.Count, node, data);
        return remaining.Count > 0 ? remaining : throw new InvalidDataException(
            $"{OfflineNode.NotEmpty}. All {planned.Count} shards have been restored there from this backup before, "
            + "and have whatever was written since");
    }
}
