using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Host.Fixtures;

/// <summary>The status of a node, for specs of the HTTP API.</summary>
internal static class FakeStatus
{
    /// <summary>The version of the program.</summary>
    public static string Version { get; } = typeof(Raft.AspNetCore.StatusBody).Assembly.GetName().Version!.ToString(3);

    /// <summary>A node in a cluster with the leader node-1 in term 4. Its log is empty.</summary>
    public static NodeStatus Of(string node) => new()
    {
        Node = new NodeId(node),
        Role = NodeRole.Follower,
        Term = 4,
        Leader = new NodeId("node-1"),
        VotedFor = null,
        CommitIndex = 0,
        AppliedIndex = 0,
        LastIndex = 0,
        SnapshotIndex = 0,
        Configuration = ClusterConfiguration.Empty,
        Peers = [],
    };
}
