using Raft.Actors;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.AspNetCore;
using Raft.Host.Store.Watches;

namespace Raft.Host.Live;

/// <summary>
/// The observers of a node: its feed for the page, the watches of its store, and in the demo the control of its
/// network.
/// </summary>
internal sealed class NodeMonitor : IDisposable
{
    private volatile string? _lastLeader;
    private volatile LeadershipChanged? _leadership;

    /// <param name="node">The node's name.</param>
    /// <param name="settings">Its timeouts.</param>
    /// <param name="nodes">The nodes of the cluster.</param>
    /// <param name="watch">How many changes it keeps.</param>
    /// <param name="demo">The demo that started this process, or null.</param>
    public NodeMonitor(
        string node,
        ConsensusSettings settings,
        KnownNodes nodes,
        WatchSettings watch,
        DemoAccess? demo)
    {
        Watches = new WatchHub(new HistoryLimits(watch.History, watch.HistoryBytes), watch.MaxWatchers, watch.Memory);
        Demo = demo;
        Network = demo is null ? null : new DemoNetwork(node, demo.Token);
        Feed = new NodeFeed(node, settings, Network);
        Nodes = nodes;
    }

    /// <summary>The node's events.</summary>
    public NodeFeed Feed { get; }

    /// <summary>The watches of its store.</summary>
    public WatchHub Watches { get; }

    /// <summary>The last leader that it followed, or null.</summary>
    public NodeId? LastLeader => _lastLeader is { } name ? new NodeId(name) : null;

    /// <summary>Whether it follows a leader, or leads.</summary>
    public bool HasLeader => _leadership?.Leader is not null;

    /// <summary>Its term.</summary>
    public long Term => _leadership?.Term ?? 0;

    /// <summary>The nodes of the cluster.</summary>
    public KnownNodes Nodes { get; }

    /// <summary>The demo that started this process, or null.</summary>
    public DemoAccess? Demo { get; }

    /// <summary>The demo's network, or null.</summary>
    public DemoNetwork? Network { get; }

    /// <summary>Returns the node's state; null if it does not answer in time.</summary>
    public Func<CancellationToken, Task<TurnRecord?>> Picture { get; private set; } = _ =>
        Task.FromResult<TurnRecord?>(null);

    /// <summary>Adds the observers to a node's setup.</summary>
    public NodeSetup Adjust(NodeSetup setup)
    {
        var watched = setup with { Observer = Feed };
        return Network is null ? watched : Network.Adjust(watched);
    }

    /// <summary>Reads the state of this running node from now on.</summary>
    public void Attach(RaftGroup group)
    {
        Picture = cancel => GroupNode.PictureOf(group.Local, cancel);
        Feed.Autopilot = () => group.Autopilot;
        if (Network is not null)
            Network.TimeOut = group.Campaign;
    }

    /// <summary>Records a leader.</summary>
    public void RecordLeader(LeadershipChanged change)
    {
        _leadership = change;
        _lastLeader = change.Leader?.Value ?? _lastLeader;
    }

    /// <summary>Disconnects all clients of the feed and of watches.</summary>
    public void Close()
    {
        Feed.Close();
        Watches.Close();
    }

    public void Dispose()
    {
        Feed.Dispose();
        Watches.Dispose();
    }
}
