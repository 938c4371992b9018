using Akka.Actor;
using Akka.Cluster;
using Raft.Specs.Tools.Fixtures;
using static Akka.Cluster.ClusterEvent;

namespace Raft.Specs.InProcess.AkkaFacts;

/// <summary>An actor system that can join a cluster, with short timeouts.</summary>
internal sealed class ClusterNode : IAsyncDisposable
{
    private const string Quick =
        """
        akka {
          actor.provider = cluster
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          cluster {
            seed-node-timeout = 1s
            retry-unsuccessful-join-after = 500ms
            periodic-tasks-initial-delay = 50ms
            gossip-interval = 100ms
            leader-actions-interval = 100ms
            unreachable-nodes-reaper-interval = 100ms
            failure-detector {
              heartbeat-interval = 200ms
              acceptable-heartbeat-pause = 2s
            }
          }
        }
        """;

    private readonly Peer _peer;

    private ClusterNode(Peer peer) => _peer = peer;

    public ActorSystem System => _peer.System;

    public Akka.Cluster.Cluster Cluster => Akka.Cluster.Cluster.Get(System);

    public Address Address => Cluster.SelfAddress;

    public static ClusterNode Start(string config = "", int port = 0) =>
        new(Peer.Start("ring", $"{Quick}\n{config}", port));

    /// <summary>Starts this many nodes, and waits until all are Up in the view of each.</summary>
    public static async Task<ClusterNode[]> StartCluster(int count, string config = "")
    {
        var nodes = Enumerable.Range(0, count).Select(_ => Start(config)).ToArray();
        foreach (var node in nodes)
            node.Cluster.Join(nodes[0].Address);
        foreach (var node in nodes)
            await node.Sees(count, MemberStatus.Up);
        return nodes;
    }

    /// <summary>Waits until this node has this many members, all with this status.</summary>
    private Task Sees(int count, MemberStatus status) => Wait.Until(
        $"{count} members are {status}, as seen by {Address}",
        () => Task.FromResult(
            Cluster.State.Members.Count == count && Cluster.State.Members.All(member => member.Status == status)));

    /// <summary>Records the events of these types after the current state.</summary>
    public async Task<MessageRecorder> Subscribe(params Type[] to)
    {
        var recorder = _peer.NewRecorder($"subscriber-{Guid.NewGuid():N}");
        Cluster.Subscribe(recorder.Ref, to);
        await recorder.NextOf<CurrentClusterState>("for the present state");
        return recorder;
    }

    public MessageRecorder NewRecorder(string name) => _peer.NewRecorder(name);

    public ValueTask DisposeAsync() => _peer.DisposeAsync();
}

/// <summary>Ends all its nodes in parallel at the end of a spec.</summary>
internal sealed class All(IEnumerable<ClusterNode> nodes) : IAsyncDisposable
{
    public async ValueTask DisposeAsync() => await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
}
