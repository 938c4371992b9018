using Raft.Actors.Autopilot;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>What a <see cref="ShardRestoreDriver"/> needs of the host that has got the backup.</summary>
internal interface IShardRestoreEffects
{
    /// <summary>The monotonic clock.</summary>
    TimeSpan Now { get; }

    DateTimeOffset UtcNow { get; }

    /// <summary>What autopilot expects, or null if it is off.</summary>
    ExpectedVoters? Autopilot { get; }

    /// <summary>What the host knows of its set now, if that is placed; otherwise null.</summary>
    Placement.SetView? Placed => null;

    /// <summary>Why this host's latest node of the shard has stopped; null while it runs.</summary>
    string? EndedBecause { get; }

    /// <summary>Whether an address is that of this process.</summary>
    bool IsHere(string address);

    Task Delay(TimeSpan time);

    void Warn(string sentence);

    /// <summary>Sends an order to another host. Returns its report, or null if none comes within the limit.</summary>
    Task<ShardReport?> Send(Member host, ReplicaRequest order, TimeSpan limit);

    /// <summary>Gives an order to this host: see <see cref="ReplicaSteps.Serve"/>.</summary>
    Task<ShardReport> Serve(ReplicaRequest order, Func<Task>? first = null);

    /// <summary>Gives up a host of a placed set until it runs again. Returns why that has failed, or null.</summary>
    Task<string?> GiveUp(NodeId host, TimeSpan limit);

    /// <summary>Carries out the steps of a plan on this host's disk.</summary>
    Task Restore(RestorePlan plan);

    /// <summary>Changes the members through this host's node. Returns whether the change is committed.</summary>
    Task<bool> Change(Func<ClusterConfiguration, ChangeMembership?> change, TimeSpan limit);
}
