using Raft.Specs.Tools.Chaos;

namespace Raft.Specs.Tools.Released;

/// <summary>Three nodes, and clients that read and write all the time: see <see cref="RollingUpgrade"/>.</summary>
internal interface IUpgradeCluster : IAsyncDisposable
{
    /// <summary>The released version with which the nodes began.</summary>
    Release Release { get; }

    /// <summary>All requests of the clients, and those of <see cref="UseFeatures"/>.</summary>
    RequestTally Seen { get; }

    /// <summary>The number of the leader.</summary>
    Task<int> Leader();

    /// <summary>Stops a node while the clients go on, as upgrade.md says.</summary>
    Task Stop(int node);

    /// <summary>Starts a stopped node with a version, and waits until clients use it.</summary>
    Task Return(int node, bool isReleased);

    /// <summary>Uses the features of the release, and changes the members.</summary>
    /// <param name="asked">The node that gets the requests.</param>
    Task UseFeatures(int asked);

    /// <summary>Waits until all nodes have the same hash.</summary>
    Task AssertSameState();

    /// <summary>Ends the clients, and checks that each node has all acknowledged writes.</summary>
    Task AssertNothingIsLost();
}
