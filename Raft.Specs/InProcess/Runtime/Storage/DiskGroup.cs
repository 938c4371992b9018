using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.InProcess.Runtime.Node;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// Three nodes of the key-value store with real files, in one process and in real time. Each has an actor system of its
/// own, and their messages need no network.
/// </summary>
internal sealed class DiskGroup : IPeers, IDisposable
{
    private readonly GroupHosts _hosts = new(voters: 0, others: 3, hocon: """
        akka.actor.provider = local
        raft.members { n1 = "localhost:1", n2 = "localhost:2", n3 = "localhost:3" }
        raft { heartbeat-interval = 20ms, snapshot.retain-entries = 0, election-timeout { min = 200ms, max = 400ms } }
        """);

    private readonly ConcurrentDictionary<NodeId, RaftGroup> _nodes = new();

    /// <summary>HOCON for the section <c>raft</c> of the nodes that start from now on.</summary>
    public string Settings { get; set; } = "";

    /// <summary>A running node, from 1.</summary>
    public RaftGroup this[int node] => _nodes[IdOf(node)];

    /// <summary>The data folder of a node.</summary>
    public string FolderOf(int node) => _hosts.FolderOf(node - 1).FullName;

    /// <summary>The files of a node whose names match.</summary>
    public string[] Files(int node, string pattern = "*") =>
        [.. Directory.GetFiles(FolderOf(node), pattern, SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    public void Start(params int[] nodes)
    {
        foreach (var node in nodes)
        {
            var config = ConfigurationFactory.ParseString($"node = {IdOf(node)}\n{Settings}")
                .WithFallback(_hosts.Systems[node - 1].Settings.Config.GetConfig("raft"));
            _nodes[IdOf(node)] = _hosts[node - 1].Start(new NodeRecipe(
                "disk", RaftSettings.Create(config), () => new KeyValueMachine(),
                Adjust: setup => setup with { Peers = this }));
        }
    }

    /// <summary>Stops nodes. Their files stay.</summary>
    public async Task Stop(params int[] nodes)
    {
        foreach (var node in nodes)
        {
            if (_nodes.TryRemove(IdOf(node), out _))
                await _hosts.Restart(node - 1).WaitAsync(DiskNode.MaxWait);
        }
    }

    /// <summary>Writes a value and waits until it is committed.</summary>
    public async Task Set(int node, string key, string value) => Assert.IsType<CommandAnswer.Committed>(
        await this[node].Local.Execute(KeyValues.Put(key, value), DiskNode.MaxWait));

    /// <summary>Reads a key on a node. Fails if the node stops.</summary>
    public async Task<string?> Get(int node, string key, ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        var read = this[node].Local.Read(KeyValues.Get(key).Query, consistency, DiskNode.MaxWait);
        if (await read is not ReadAnswer.Value && await Wait.Ends(this[node].Stopped, TimeSpan.FromSeconds(1)))
            await this[node].Stopped;
        return KeyValues.ValueOf(Assert.IsType<ReadAnswer.Value>(await read));
    }

    /// <summary>Takes a snapshot on each node, after it has applied all writes.</summary>
    public Task Snapshots() => Task.WhenAll(Enumerable.Range(1, 3).Select(async node =>
    {
        await Get(node, "any");
        Assert.IsType<CommandAnswer.Committed>(await this[node].Client.Order(TakeSnapshot.Instance, DiskNode.MaxWait));
    }));

    public void UpdateMembers(ClusterConfiguration configuration)
    {
    }

    public void RecordSender(NodeId from, IActorRef at)
    {
    }

    public void Send(NodeId to, object message, IActorRef sender)
    {
        if (_nodes.TryGetValue(to, out var group))
            new ActorSelection(group.Node, RaftGuardian.NodeName).Tell(message, sender);
    }

    public NodeId? At(Address address) => null;

    public void Dispose() => _hosts.Dispose();

    private static NodeId IdOf(int node) => new($"n{node}");
}
