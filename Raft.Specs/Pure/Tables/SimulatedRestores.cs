using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables;

/// <summary>
/// Backups and restores for a simulation of tables, with the code that the commands run. A restore begins a new
/// history, and the checks of a cluster assume a single one. So each restore gives a new cluster, with new names.
/// </summary>
/// <param name="plan">The plan of the run. A restored cluster gets some of its faults.</param>
internal sealed class SimulatedRestores(SimulationPlan plan)
{
    // The others change members or lose data, and need the checks of the first cluster to know what Raft tolerates.
    private const FaultKinds Faults =
        FaultKinds.Crash | FaultKinds.Partition | FaultKinds.Pause | FaultKinds.Transfer | FaultKinds.Snapshots;

    private readonly Random _random = new(unchecked((plan.Seed * 211) + 13));
    private FaultInjector? _faults;
    private int _count;

    /// <summary>Asks a node for a backup. It may refuse, or crash before it answers.</summary>
    /// <param name="node">The node.</param>
    /// <param name="taken">Gets the file, and the position of its last entry.</param>
    public static void TakeBackup(SimulatedNode node, Action<byte[], long> taken) =>
        node.Ask(new ClientCall(0, GetBackup.Instance, 0), answer =>
        {
            if (answer is not BackupTaken given)
                return;
            using var backup = new Backup(given.Snapshot, given.Image);
            using var file = new MemoryStream();
            backup.WriteTo(file).GetAwaiter().GetResult();
            taken(file.ToArray(), backup.Configuration.PositionAt(backup.Index));
        });

    /// <summary>
    /// Stops a cluster for good, and starts another from a backup. Either each of its nodes is restored, or the others
    /// join the first one with empty disks. It has faults until <see cref="EndFaults"/>.
    /// </summary>
    /// <param name="old">The cluster. The new one has its settings and its state machine under test.</param>
    /// <param name="file">The backup.</param>
    public SimulatedCluster Restore(SimulatedCluster old, byte[] file)
    {
        foreach (var node in old.All)
            node.Crash();
        var cluster = new SimulatedCluster(0, _random.Next(), old.Settings, old.User)
        {
            Retain = old.Retain,
            BreaksConnections = old.BreaksConnections,
            OnLine = old.OnLine,
        };
        var now = PositionBase.FirstDay.AddDays(++_count);
        List<SimulatedNode> nodes =
            [.. Enumerable.Range(1, _random.Next(3) == 0 ? 1 : 3).Select(i => cluster.Make(new($"r{_count}n{i}")))];
        var members = new NewMembers([.. nodes.Select(node => new Member(node.Id, $"{node.Id}:1"))]);
        using var backup = Backup.Open(new MemoryStream(file));
        foreach (var node in _random.Next(2) == 0 ? nodes : nodes[..1])
        {
            cluster.Say($"raft restore on {node.Id}, from a backup at {backup.Index}");
            var disk = new NodeBootstrapped(
                backup.ClusterId, node.Id, _random.NextInt64(1, long.MaxValue), ClusterConfiguration.Empty);
            var restore = RestorePlan.Of(
                "tables", backup.Snapshot, disk, members, now, problem => throw new CheckFailed(problem));
            node.Disk.Restore(restore.WriteImage(node.Disk, backup.CopyImageTo));
        }

        var agreed = new Dictionary<long, LogEntry>();
        nodes.ForEach(node => node.Observer = new Observer(node, cluster, agreed));
        nodes.ForEach(cluster.Restart);
        _faults = new FaultInjector(cluster, plan with { Seed = _random.Next(), Kinds = plan.Kinds & Faults });
        return cluster;
    }

    /// <summary>Ends the faults of the last restored cluster, and starts its nodes that are down.</summary>
    public void EndFaults() => _faults?.End();

    /// <summary>Checks that the nodes of a restored cluster apply the same entries, and raise no alarm.</summary>
    private sealed class Observer(SimulatedNode node, SimulatedCluster cluster, Dictionary<long, LogEntry> agreed)
        : TurnObserver
    {
        private Step? _step;

        public override void Started(NodeDriver driver) => cluster.OnLine?.Invoke(Trace.Began(cluster.Now, node));

        public override void Begins(Signal signal, Role role) =>
            _step = cluster.OnLine is null ? null : new Step(node, signal, role);

        public override void Applied(LogEntry entry, CommandAnswer answer)
        {
            if (!agreed.TryAdd(entry.Index, entry) && !agreed[entry.Index].Equals(entry))
                throw new CheckFailed($"{node.Id} applied {entry}, but another node applied {agreed[entry.Index]}");
        }

        public override void Compared(Divergence? divergence) =>
            throw new CheckFailed($"{node.Id} raises an alarm: {divergence}");

        public override void MetOtherHistories(IReadOnlyList<NodeId>? nodes) =>
            throw new CheckFailed($"{node.Id} takes {nodes?[0]} for a node of another history");

        public override void Ends(Turn turn)
        {
            if (_step is { } step)
            {
                step.Turn = turn;
                cluster.OnLine!(Trace.Line(cluster.Now, step));
            }

            if (node.State is { } state && (state.Replay.Symptom ?? state.Comparison.Releases.Symptom) is { } alarm)
                throw new CheckFailed($"{node.Id} raises an alarm: {alarm.Sentence}");
        }
    }
}
