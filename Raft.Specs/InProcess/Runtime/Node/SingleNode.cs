using Akka.TestKit;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>One real node, <c>n1</c>. Its peers <c>n2</c> and <c>n3</c> are probes.</summary>
internal sealed class SingleNode : IDisposable
{
    private const int Members = 3;

    private readonly Dictionary<int, (TestProbe Probe, List<object?> Heard)> _peers = [];

    public SingleNode(NodeSpecs spec, Func<RaftSettings, RaftSettings>? tune)
    {
        World = spec.World;
        World.Disk.Serializes = true;
        World.Network.Describe = PeerMessageText.Of;
        Audit = new VirtualAudit(World);
        var all = Enumerable.Range(1, Members).Select(i => new Member(new NodeId($"n{i}"), $"host{i}:1")).ToList();
        var settings = VirtualRaft.SettingsOf(all[0].Node, ClusterConfiguration.Of(all));
        Node = new VirtualNode(new Testing.RaftTestCluster(World), Audit, tune is null ? settings : tune(settings));
        for (var i = 2; i <= Members; i++)
        {
            _peers[i] = (spec.Probe($"n{i}"), []);
            World.Network.Register($"n{i}", spec.Sys, _peers[i].Probe.Ref);
        }
    }

    public VirtualWorld World { get; }

    public VirtualAudit Audit { get; }

    public VirtualNode Node { get; }

    public NodeStatus Status => Node.Status() ?? throw new InvalidOperationException("the node does not answer");

    /// <summary>Sends a message from a peer to the node, and waits until the node has handled it.</summary>
    public void Receive(int from, PeerMessage message, string clusterId = "specs", string to = "n1", long? epoch = null)
    {
        var self = new NodeId($"n{from}");
        var envelope = new PeerEnvelope(clusterId, self, from, new NodeId(to), message)
        {
            Epoch = epoch,
            LibraryLevel = FeatureLevel.KnownLibrary,
        };
        World.Network.Send(self.Value, "n1", envelope);
        World.Run(TimeSpan.FromMilliseconds(1));
    }

    /// <summary>All messages of one type from the node to a peer.</summary>
    public IReadOnlyList<T> Sent<T>(int to)
        where T : PeerMessage
    {
        World.Run(TimeSpan.FromMilliseconds(1));
        var (probe, messages) = _peers[to];
        while (probe.HasMessages)
            messages.Add(probe.ReceiveOne(TimeSpan.Zero));
        return [.. messages.OfType<PeerEnvelope>().Select(e => e.Message).OfType<T>()];
    }

    /// <summary>An AppendEntries from a leader.</summary>
    public static AppendEntries Append(long term, long prev, long prevTerm, long commit, params LogEntry[] entries) =>
        new(term, prev, prevTerm, entries, commit, 1, 1);

    /// <summary>An entry with a command.</summary>
    public static LogEntry Entry(long index, long term, string key = "x", string value = "1") =>
        new() { Index = index, Term = term, Kind = EntryKind.Command, Payload = KeyValues.Put(key, value) };

    public void Dispose()
    {
        World.Dispose();
        Audit.Check();
    }
}
