using System.Globalization;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>
/// Runs a cluster of five real nodes with random faults: lost, duplicated and delayed messages, slow and failing disks,
/// crashes of processes and machines, isolated nodes. Meanwhile nodes take snapshots and clients write to each node.
/// Then the faults stop, and all writes are checked.
/// </summary>
internal sealed class RandomFaults
{
    private const int Nodes = 5;

    private static readonly TimeSpan Length = TimeSpan.FromSeconds(20);

    private readonly VirtualWorld _world;
    private readonly VirtualRaft _cluster;
    private readonly List<(string Key, Task<ClientAnswer> Answer)> _writes = [];

    private RandomFaults(VirtualWorld world, VirtualRaft cluster) => (_world, _cluster) = (world, cluster);

    /// <summary>The number of faults of each kind.</summary>
    public SortedDictionary<string, int> Faults { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of acknowledged writes.</summary>
    public int Acknowledged => _writes.Count(w => OutcomeOf(w) is CommandAnswer.Committed);

    /// <summary>Runs the scenario for the trace verb. The same seed gives the same trace in each process.</summary>
    public static void Play(VirtualWorld world) => Run(world);

    /// <summary>Runs the faults and checks the result.</summary>
    public static RandomFaults Run(VirtualWorld world)
    {
        using var cluster = new VirtualRaft(Nodes, tune: Small, world: world);
        var run = new RandomFaults(world, cluster);
        run.RunWithFaults();
        run.EndFaults();
        run.Settle();
        return run;
    }

    private static RaftSettings Small(RaftSettings settings) => settings with
    {
        SnapshotEveryEntries = 25,
        RetainEntries = 5,
        JournalDeadline = TimeSpan.FromSeconds(2),
        SnapshotDeadline = TimeSpan.FromSeconds(4),
        Consensus = settings.Consensus with { SnapshotChunkBytes = 300 },
    };

    private void RunWithFaults()
    {
        _world.Network.Faults = new LinkFaults
        {
            MaxDelay = TimeSpan.FromMilliseconds(30),
            Loss = 0.03,
            Duplication = 0.03,
            Reorders = _world.Random.Next(2) == 0,
        };
        _world.Disk.Faults.Rule = DrawDiskFault;
        var end = _world.Now + Length;
        while (_world.Now < end)
        {
            InjectFault();
            Write();
            _world.Run(TimeSpan.FromMilliseconds(_world.Random.Next(100)));
        }
    }

    private Fault DrawDiskFault(string persistenceId, DiskOperation operation)
    {
        var delay = TimeSpan.FromMilliseconds(_world.Random.Next(8));
        if (operation is DiskOperation.Replay or DiskOperation.Load || _world.Random.Next(150) > 0)
            return Fault.Slow(delay);
        var kind = (FaultKind)_world.Random.Next(1, 6);
        Count($"disk {operation} {kind}");
        return new Fault(kind, delay);
    }

    private void InjectFault()
    {
        var node = _cluster.Nodes[_world.Random.Next(Nodes)];
        switch (_world.Random.Next(40))
        {
            case 0 when node.IsUp: Count("process crash"); node.Crash(); break;
            case 1 when node.IsUp: Count("machine crash"); node.Crash(machine: true); break;
            case 2: Count("isolation"); _cluster.Isolate(node); break;
            case 3 or 4 or 5: _cluster.Heal(); break;
            case 6 or 7 or 8 when !node.IsUp: node.Start(); break;
            case 9 or 10 when node.IsUp && node.Group.Stopped.IsCompleted: node.Crash(); node.Start(); break;
            case 11 when node.IsUp: Count("transfer"); node.Request(new TransferLeadership(null)); break;
            default: break;
        }
    }

    private void Write()
    {
        var node = _cluster.Nodes[_world.Random.Next(Nodes)];
        if (!node.IsUp)
            return;
        var key = string.Create(CultureInfo.InvariantCulture, $"k{_writes.Count}");
        _writes.Add((key, node.Submit(KeyValues.Set(key, "v"), TimeSpan.FromSeconds(_world.Random.Next(1, 6)))));
    }

    private void EndFaults()
    {
        _world.Network.Faults = LinkFaults.None;
        _world.Disk.Faults.Rule = (_, _) => Fault.None;
        _cluster.Heal();
        // A node with a hanging journal stops in this time, and each client gets its answer.
        _world.Run(TimeSpan.FromSeconds(8));
        foreach (var node in _cluster.Nodes.Where(n => !n.IsUp || n.Group.Stopped.IsCompleted))
        {
            node.Crash();
            node.Start();
        }

        _cluster.Elect();
        _cluster.Converge();
    }

    /// <summary>Checks each write: its answer is correct, and it was applied at most once.</summary>
    private void Settle()
    {
        var content = _cluster[1].Content();
        Assert.All(_cluster.Nodes, n => Assert.Equal(content, n.Content()));
        foreach (var write in _writes)
        {
            var times = _cluster.Audit.Agreement.TimesAgreed(KeyValues.Put(write.Key, "v"));
            var outcome = OutcomeOf(write);
            Assert.True(outcome is not null, $"{write.Key} was never answered");
            Assert.True(times <= 1, $"{write.Key} was applied {times} times");
            Assert.Equal(times == 1, content.ContainsKey(write.Key));
            if (outcome is CommandAnswer.Committed)
                Assert.True(times == 1, $"{write.Key} was acknowledged and is lost");
            if (outcome is CommandAnswer.NotCommitted)
                Assert.True(times == 0, $"{write.Key} is committed, but its client got {outcome}");
        }
    }

    private static ClientAnswer? OutcomeOf((string Key, Task<ClientAnswer> Answer) write) =>
        write.Answer.IsCompletedSuccessfully ? write.Answer.GetAwaiter().GetResult() : null;

    private void Count(string fault) => Faults[fault] = Faults.GetValueOrDefault(fault) + 1;
}
