using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Host.Store;

namespace Raft.Host.Nodes;

/// <summary>The settings of a course's part of a node: more ports for clients, and its lines on the console.</summary>
internal interface ICourse
{
    /// <summary>Whether the console has the course's lines for leadership and peers.</summary>
    bool HasConsole { get; }

    /// <summary>Whether the node has a port whose protocol has no tokens.</summary>
    bool HasPorts { get; }

    /// <summary>Refuses ports through which others could change the node without a token.</summary>
    /// <param name="hasTokens">Whether the other clients need tokens.</param>
    /// <param name="acceptance">The setting that accepts the risk, for the error.</param>
    /// <exception cref="RaftConfigException">A port is not protected.</exception>
    void RefuseIfOpen(bool hasTokens, string acceptance);

    /// <summary>Refuses ports that are not available.</summary>
    /// <exception cref="RaftConfigException">A port is not available.</exception>
    void CheckPorts();

    /// <summary>Starts the console of a node that is about to recover.</summary>
    ICourseNode Start(RaftSettings raft, NodeLog log);
}

/// <summary>The course's part of a running node.</summary>
internal interface ICourseNode : IAsyncDisposable
{
    /// <summary>Adds the console to the observers of a node.</summary>
    NodeSetup Watch(NodeSetup setup);

    /// <summary>Opens the ports.</summary>
    /// <param name="group">The node.</param>
    /// <param name="store">Its store.</param>
    /// <param name="lastLeader">Returns the last leader that the node followed.</param>
    /// <param name="getState">Returns the current state of the node; null while it does not answer.</param>
    /// <param name="timeout">The time limit of a request.</param>
    /// <exception cref="RaftConfigException">Another process took a port after the check.</exception>
    void Open(
        RaftGroup group, StoreService store, Func<NodeId?> lastLeader,
        Func<CancellationToken, Task<TurnRecord?>> getState, TimeSpan timeout);
}
