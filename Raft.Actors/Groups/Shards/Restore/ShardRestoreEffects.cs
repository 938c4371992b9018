using Akka.Actor;
using Akka.Event;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>The clock, the network and the disk of a real host that restores a shard.</summary>
/// <param name="shard">The host's node of the shard from before the restore.</param>
/// <param name="backup">The backup.</param>
internal sealed class ShardRestoreEffects(RaftGroup shard, Backup backup) : IShardRestoreEffects
{
    private readonly RaftGroupsExtension _groups = RaftGroups.Get(shard.System);

    public TimeSpan Now => shard.Time.GetElapsedTime(0);

    public DateTimeOffset UtcNow => DateTimeOffset.UtcNow;

    public ExpectedVoters? Autopilot => OwnDisk.Autopilot;

    public string? EndedBecause => _groups.Latest(shard.Name)!.Own.EndedBecause;

    private IActorRefProvider Provider => ((ExtendedActorSystem)shard.System).Provider;

    private Address Here => Provider.DefaultAddress;

    private OfflineNode OwnDisk => new(shard.System, shard.Name, shard.Settings);

    public bool IsHere(string address) => Address.Parse(RemotePeers.RootOf(address, Here)) == Here;

    public Task Delay(TimeSpan time) => Task.Delay(time, shard.Time);

    public void Warn(string sentence) => shard.System.Log.Warning("{0}", sentence);

    public Task<ShardReport> Serve(ShardOrder order, Func<Task>? first = null) => _groups.Keeper.Serve(order, first);

    public async Task Restore(RestorePlan plan)
    {
        await OwnDisk.Restore(plan, backup.CopyImageTo).ConfigureAwait(false);
        var members = plan.Snapshot.Snapshot.Configuration;
        shard.System.Log.Info(
            "Restored shard {0} on {1}, with the members {2}. Its indexes continue from {3}",
            shard.Name, shard.Settings.Node, members, members.Base.Jump);
    }

    public async Task<bool> Change(Func<ClusterConfiguration, ChangeMembership?> change, TimeSpan limit) =>
        await shard.Client.Members.Change(change, limit).ConfigureAwait(false) is (CommandAnswer.Committed, _);

    public async Task<ShardReport?> Send(Member host, ShardOrder order, TimeSpan limit)
    {
        if (!ActorPath.TryParse($"{RemotePeers.RootOf(host.Address, Here)}/user", out var user))
            return null;
        // Akka.Remote's untrusted mode would drop a selection, and a host that runs would count as gone.
        var keeper = Provider.ResolveActorRef(user / ShardKeeper.ActorName);
        try
        {
            // An older host that runs does not count as gone. If it has a keeper, it has been upgraded since, or
            // another host has its address.
            if (IsOlder(host.Node))
            {
                if (!await Exists(Provider.ResolveActorRef(user)).ConfigureAwait(false))
                    return null;
                if (!await Exists(keeper).ConfigureAwait(false))
                    return ShardReport.Failed("it needs RaftAkka 0.5.0 or later, so upgrade it first");
            }

            return await keeper.Ask<object>(order, limit).ConfigureAwait(false) as ShardReport
                ?? ShardReport.Unreached("its answer does not have the cluster's secret");
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    /// <summary>Every version answers this. Without a connection, the dead letters answer with no actor.</summary>
    private static async Task<bool> Exists(IActorRef actor) =>
        await actor.Ask<ActorIdentity>(new Identify(null), ShardRestoreDriver.AnswerLimit).ConfigureAwait(false)
            is { Subject: not (null or Nobody) };

    /// <summary>An earlier version cannot read an order. A shard without a leader may have missed an upgrade.</summary>
    private bool IsOlder(NodeId node) => _groups.ShardsOf(shard.Link.Shard!.Name)
        .Select(one => one.Link.Members?.Members.GetValueOrDefault(node)).Where(one => one is { Incarnation: not 0 })
        .Max(one => (int?)one!.LibraryLevel) < FeatureLevel.Jumps;
}
