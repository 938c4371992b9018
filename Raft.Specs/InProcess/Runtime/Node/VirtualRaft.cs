using Raft.Actors;
using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Processes.Scenarios;
using Raft.Testing;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>
/// A <see cref="RaftTestCluster"/> with the checks of these specs. Journals answer at once or as the fault plan
/// says. Messages cross a virtual network as bytes. One seed decides all random values.
/// </summary>
internal sealed class VirtualRaft : IScenarioCluster
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly List<VirtualNode> _nodes = [];
    private readonly RaftTestCluster _cluster;

    /// <summary>Starts the nodes <c>n1</c> to <c>nK</c>.</summary>
    /// <param name="nodes">The number of nodes.</param>
    /// <param name="seed">The seed of all random values.</param>
    /// <param name="tune">Changes the settings of each node.</param>
    /// <param name="world">The world to run in. By default the cluster creates one from the seed.</param>
    /// <param name="machine">
    /// Creates the state machine at each start of a node. By default it is a key-value machine.
    /// </param>
    public VirtualRaft(
        int nodes, int seed = 1, Func<RaftSettings, RaftSettings>? tune = null, VirtualWorld? world = null,
        Func<IStateMachine>? machine = null)
    {
        World = world ?? new VirtualWorld(seed, shuffle: true);
        _cluster = new RaftTestCluster(World);
        World.Network.Describe = PeerMessageText.Of;
        Audit = new VirtualAudit(World);
        var settle = tune ?? (s => s);
        var members = ClusterConfiguration.Of(Enumerable.Range(1, nodes).Select(MemberOf));
        for (var i = 1; i <= nodes; i++)
            _nodes.Add(new VirtualNode(_cluster, Audit, settle(SettingsOf(MemberOf(i).Node, members)), machine));
    }

    /// <summary>The clock, disks, network and trace.</summary>
    public VirtualWorld World { get; }

    public VirtualAudit Audit { get; }

    public int Size => _nodes.Count;

    public IReadOnlyList<VirtualNode> Nodes => _nodes;

    public VirtualNode? Leader => _nodes.Where(n => n.Leads).MaxBy(n => n.View!.Term);

    /// <summary>The node with a number, from 1.</summary>
    public VirtualNode this[int number] => _nodes[number - 1];

    public IEnumerable<VirtualNode> But(params VirtualNode[] some) => _nodes.Except(some);

    public int Elect() => NumberOf(ElectNode());

    /// <summary>Waits until a node is the leader and has committed its first entry.</summary>
    public VirtualNode ElectNode(VirtualNode? but = null)
    {
        World.RunUntil(() => Confirmed(but) is not null, MaxWait, "a leader whose office is confirmed");
        return Confirmed(but)!;
    }

    public Written Set(string key, string value, int via = 0)
    {
        var answer = Answer(Via(via).Submit(KeyValues.Set(key, value)));
        return answer switch
        {
            CommandAnswer.Committed => Written.Yes,
            CommandAnswer.Unknown => Written.Perhaps,
            _ => Written.No,
        };
    }

    public string? Get(string key, int via = 0) => Answer(Via(via).Submit(KeyValues.Get(key))) switch
    {
        ReadAnswer.Value value => KeyValues.ValueOf(value),
        var other => throw new UnansweredException(other.ToString()!),
    };

    public object Answer(Task<ClientAnswer> task)
    {
        World.RunUntil(() => task.IsCompleted, MaxWait, "the answer to a client");
        return task.GetAwaiter().GetResult();
    }

    public IReadOnlyDictionary<string, string> Content(int node) => this[node].Content();

    public void Isolate(int node) => _cluster.Isolate(this[node].Process);

    public void Isolate(VirtualNode node) => Isolate(NumberOf(node));

    public void Heal() => _cluster.Heal();

    public void Crash(int node) => this[node].Crash();

    public void Restart(int node) => this[node].Start();

    public void HangDisk(int node) =>
        World.Disk.Faults.Next(this[node].PersistenceId, DiskOperation.Write, FaultKind.Never);

    public void Run(TimeSpan time) => _cluster.Advance(time);

    /// <summary>Advances the time until a condition holds.</summary>
    public void RunUntil(Func<bool> holds, string reason, TimeSpan? limit = null) =>
        _cluster.AdvanceUntil(holds, limit ?? MaxWait, reason);

    /// <summary>
    /// Waits until each running node has applied all entries of the leader. Then compares the state machines.
    /// </summary>
    public void Converge()
    {
        World.RunUntil(HasConverged, MaxWait, "all nodes to have applied the same");
        Audit.Check();
    }

    public int NumberOf(VirtualNode node) => _nodes.IndexOf(node) + 1;

    public void Dispose()
    {
        _cluster.Dispose();
        Audit.Check();
    }

    /// <summary>The settings of a node in these specs: the defaults, with a journal in virtual time.</summary>
    public static RaftSettings SettingsOf(NodeId node, ClusterConfiguration members) => new()
    {
        Node = node,
        ClusterId = "specs",
        InitialConfiguration = members,
        Consensus = new ConsensusSettings(),
        JournalPluginId = "raft.test-kit.instant-journal",
        SnapshotPluginId = "raft.test-kit.instant-snapshot-store",
    };

    private static Member MemberOf(int number) => new(new NodeId($"n{number}"), $"host{number}:1");


    private VirtualNode Via(int number) =>
        number > 0 ? this[number] : _nodes.First(n => n.IsUp && !_cluster.IsIsolated(n.Process));

    private VirtualNode? Confirmed(VirtualNode? but) =>
        Leader is { } leader && leader != but && leader.Status() is { } status && status.CommitIndex > 0
        && status.CommitIndex == status.LastIndex
            ? leader
            : null;

    private bool HasConverged()
    {
        var all = _nodes.Where(n => n.IsUp).Select(n => n.Status()).ToList();
        return all.TrueForAll(s => s is not null)
            && all.Select(s => (s!.LastIndex, s.AppliedIndex, s.CommitIndex, s.Leader)).Distinct().Count() == 1
            && all[0]!.AppliedIndex == all[0]!.LastIndex && all[0]!.Leader is not null;
    }
}
