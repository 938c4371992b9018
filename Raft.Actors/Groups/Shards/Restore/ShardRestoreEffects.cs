using Akka.Event;
using Raft.Actors.Autopilot;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>The clock, the network and the disk of a real host that restores a shard.</summary>
/// <param name="shard">The host's node of the shard from before the restore.</param>
/// <param name="writeImage">Writes the image of the backup.</param>
internal sealed class ShardRestoreEffects(RaftGroup shard, Action<Stream> writeImage) : IShardRestoreEffects
{
    private readonly RaftGroupsExtension _groups = RaftGroups.Get(shard.System);
    private readonly ReplicaRequests _orders = new(shard);

    public TimeSpan Now => shard.Time.GetElapsedTime(0);

    public DateTimeOffset UtcNow => DateTimeOffset.UtcNow;

    public ExpectedVoters? Autopilot => OwnDisk.VotersOf(isShard: true);

    public string? EndedBecause => _groups.Latest(shard.Name)!.Own.EndedBecause;

    public Placement.SetView? Placed => shard.Placed?.Latest?.View;

    private OfflineNode OwnDisk => new(shard.System, shard.Name, shard.Settings);

    public bool IsHere(string address) => _orders.IsHere(address);

    public Task Delay(TimeSpan time) => Task.Delay(time, shard.Time);

    public void Warn(string sentence) => shard.System.Log.Warning("{0}", sentence);

    public Task<ShardReport> Serve(ReplicaRequest order, Func<Task>? first = null) =>
        _groups.Keeper.Serve(order, first);

    public async Task<string?> GiveUp(NodeId host, TimeSpan limit)
    {
        try
        {
            return await shard.Placed!.SetRemoved(host, isRemoved: true, mayReturn: true, limit).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return $"{shard.Settings.Node} has not stored that in time, and may still do so. Check its disk.";
        }
    }

    public async Task Restore(RestorePlan plan)
    {
        await OwnDisk.Restore(plan, writeImage).ConfigureAwait(false);
        var members = plan.Snapshot.Snapshot.Configuration;
        shard.System.Log.Info(
            "Restored shard {0} on {1}, with the members {2}. Its indexes continue from {3}",
            shard.Name, shard.Settings.Node, members, members.Base.Jump);
    }

    public async Task<bool> Change(Func<ClusterConfiguration, ChangeMembership?> change, TimeSpan limit) =>
        await shard.Client.Members.Change(change, limit).ConfigureAwait(false) is (CommandAnswer.Committed, _);

    public Task<ShardReport?> Send(Member host, ReplicaRequest order, TimeSpan limit) =>
        _orders.Send(host, order, limit);
}
