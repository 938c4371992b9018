using System.Numerics;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>The network and the disks of the cluster, with their faults.</summary>
internal sealed partial class SimulatedCluster
{
    private readonly bool[,] _cut = new bool[MaxNodes, MaxNodes];
    private readonly TimeSpan[,] _lastArrival = new TimeSpan[MaxNodes, MaxNodes];
    private readonly TimeSpan[,] _busyUntil = new TimeSpan[MaxNodes, MaxNodes];
    private readonly long[] _injected = new long[32];
    private readonly List<Action> _delayed = [];
    private int _cuts;

    /// <summary>The random numbers for faults of the network.</summary>
    public Random NetworkRandom { get; set; } = new(2);

    /// <summary>The random numbers for faults of the disks.</summary>
    public Random DiskRandom { get; set; } = new(3);

    /// <summary>Returns false for each message that is lost. Scenario files use it.</summary>
    public Func<NodeId, NodeId, PeerMessage, bool>? Delivers { get; set; }

    /// <summary>
    /// Returns true for each message that is delayed until <see cref="DeliverDelayed"/>. Scenario files use it.
    /// </summary>
    public Func<NodeId, NodeId, PeerMessage, bool>? Delays { get; set; }

    /// <summary>The number of injected faults of each kind, by the position of its bit.</summary>
    public IReadOnlyList<long> Injected => _injected;

    /// <summary>Counts a fault.</summary>
    public void Count(FaultKinds kind) => _injected[BitOperations.TrailingZeroCount((int)kind)]++;

    /// <summary>Cuts all links between a node and the others.</summary>
    public void Isolate(SimulatedNode node) => Partition([node.Id], [.. _nodes.Keys.Where(k => k != node.Id)]);

    /// <summary>Cuts all links between two groups.</summary>
    public void Partition(IReadOnlyCollection<NodeId> one, IReadOnlyCollection<NodeId> other)
    {
        foreach (var a in one)
        {
            foreach (var b in other)
            {
                Cut(a, b);
                Cut(b, a);
            }
        }
    }

    /// <summary>Cuts a link in one direction.</summary>
    public void Cut(NodeId from, NodeId to)
    {
        _cut[_nodes[from].Ordinal, _nodes[to].Ordinal] = true;
        _cuts++;
    }

    /// <summary>Restores all links.</summary>
    public void Heal()
    {
        Array.Clear(_cut);
        _cuts = 0;
    }

    /// <summary>Restores a link in both directions.</summary>
    public void Heal(NodeId one, NodeId other) =>
        _cut[_nodes[one].Ordinal, _nodes[other].Ordinal] = _cut[_nodes[other].Ordinal, _nodes[one].Ordinal] = false;

    /// <summary>All other nodes get the signal that their connection to a node is broken.</summary>
    public void ReportBrokenConnection(SimulatedNode lost)
    {
        foreach (var node in _all)
        {
            if (!ReferenceEquals(node, lost))
                ReportBrokenConnection(node, lost);
        }
    }

    /// <summary>A node gets the signal that its connection to another is broken.</summary>
    public void ReportBrokenConnection(SimulatedNode node, SimulatedNode lost)
    {
        Count(FaultKinds.BrokenConnection);
        After(Faults.Delay(NetworkRandom), () => node.Tell(new PeerLost(lost.Id)));
    }

    internal void Send(SimulatedNode from, Outbound message)
    {
        Promises.Check(from, message);
        if (!_nodes.TryGetValue(message.To, out var to))
            return;
        for (var copies = Copies(); copies > 0; copies--)
            Carry(from, to, message.Message);
    }

    /// <summary>Forwards a client's request to the leader, which answers the client.</summary>
    internal void Forward(SimulatedNode from, NodeId leader, ClientCall call, ICaller caller)
    {
        if (!_nodes.TryGetValue(leader, out var to) || Copies() == 0)
            return;
        After(Faults.Delay(NetworkRandom), () =>
        {
            if (!_cut[from.Ordinal, to.Ordinal])
                to.Ask(call, caller);
        });
    }

    /// <summary>
    /// A disk executes an operation and reports the result. The node can crash before it, or between the two.
    /// </summary>
    internal void Write(SimulatedNode node, Action work, Action<NodeDriver> report)
    {
        var life = node.Crashes;
        After(Faults.WriteTime(DiskRandom) * node.Disk.Slowness, () => Complete(node, life, work, report));
    }

    private int Copies()
    {
        if (Faults.Loss > 0 && NetworkRandom.NextDouble() < Faults.Loss)
        {
            Count(FaultKinds.Loss);
            return 0;
        }

        if (Faults.Duplication > 0 && NetworkRandom.NextDouble() < Faults.Duplication)
        {
            Count(FaultKinds.Duplication);
            return 2;
        }

        return 1;
    }

    private void Carry(SimulatedNode from, SimulatedNode to, PeerMessage message)
    {
        var delay = Faults.Delay(NetworkRandom);
        if (delay > Faults.DelayMax)
            Count(FaultKinds.LongDelay);
        if (Faults.BytesPerSecond > 0)
            delay += TimeOnLink(ref _busyUntil[from.Ordinal, to.Ordinal], message);
        ref var last = ref _lastArrival[from.Ordinal, to.Ordinal];
        var at = Now + delay;
        if (at < last)
        {
            if (Faults.Reorders)
                Count(FaultKinds.Reordering);
            else
                delay = last - Now;
        }

        last = Now + delay > last ? Now + delay : last;
        var (received, disks) = (Received.Of(from.Envelope(to.Id, message), from), to.Disks);
        if (from.IsOld)
            received = received with { LibraryLevel = FeatureLevel.OldestLibrary };
        if (from.RunsOldVersion == true || to.RunsOldVersion == true)
            received = received with { History = null };
        if (from.IsOld)
            Count(FaultKinds.OldFormat);
        After(delay, () =>
        {
            if (disks == to.Disks)              // a node with a new disk is a new process with new connections
                Deliver(from, to, received);
        });
    }

    /// <summary>A link carries one message at a time. Returns the time until it has carried this one.</summary>
    private TimeSpan TimeOnLink(ref TimeSpan busyUntil, PeerMessage message)
    {
        const int headBytes = 50;
        var bytes = headBytes + message switch
        {
            AppendEntries append => append.Entries.Sum(entry => entry.SizeBytes),
            InstallSnapshot chunk => chunk.Data.Length,
            _ => 0,
        };
        busyUntil = (busyUntil > Now ? busyUntil : Now) + TimeSpan.FromSeconds((double)bytes / Faults.BytesPerSecond);
        return busyUntil - Now;
    }

    private void Deliver(SimulatedNode from, SimulatedNode to, Received received)
    {
        if (_cuts > 0 && _cut[from.Ordinal, to.Ordinal])
            return;
        if (to.IsOld && IsNewerThan(received.Message))
            return;
        if (Delivers is { } passes && !passes(from.Id, to.Id, received.Message))
            return;
        if (Delays is { } holds && holds(from.Id, to.Id, received.Message))
            _delayed.Add(() => to.Tell(received));
        else
            to.Tell(received);
    }

    /// <summary>Whether a message has a feature level at which the previous version would stop.</summary>
    private static bool IsNewerThan(PeerMessage message) => message switch
    {
        AppendEntries append => append.Entries.Any(entry => entry.Configuration?.Level > 0),
        InstallSnapshot install => install.Snapshot.Configuration.Level > 0,
        _ => false,
    };

    /// <summary>Delivers all delayed messages, and delays no more.</summary>
    public void DeliverDelayed()
    {
        Delays = null;
        foreach (var arrive in _delayed)
            After(TimeSpan.Zero, arrive);
        _delayed.Clear();
    }

    private void Complete(SimulatedNode node, long life, Action work, Action<NodeDriver> report)
    {
        if (node.Disk.HangsUntil > Now)
        {
            After(node.Disk.HangsUntil - Now, () => Complete(node, life, work, report));
            return;
        }

        if (Faults.CrashAtWrite > 0 && node.IsUp && DiskRandom.NextDouble() < Faults.CrashAtWrite)
        {
            Count(FaultKinds.CrashAtWrite);
            var stores = DiskRandom.Next(2) == 0;
            if (stores && life == node.Crashes)
                work();
            node.Crash(stores);
            OnCrash?.Invoke(node);
            return;
        }

        if (life != node.Crashes)
            return;
        work();
        node.Do(report);
    }

    /// <summary>Whether the states of the nodes may differ.</summary>
    public bool ExpectsAlarms { get; set; }

    /// <summary>Whether a node may stop itself for a reason. Scenario files use it.</summary>
    public Func<string, bool>? OnStop { get; set; }

    /// <summary>Called when a node stopped itself, so that it can start again.</summary>
    public Action<SimulatedNode>? OnCrash { get; set; }
}
