using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>The machines of one operator. Unlike a plain simulated cluster they can hold several histories.</summary>
internal sealed class Site
{
    /// <summary>Many election timeouts, and many tries of everything that a node repeats after a failure.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    public Site(
        int seed, IReadOnlySet<Subject> features, Action<string>? trace = null, IUserMachine? user = null,
        bool asksFounders = true, bool needsBootstrap = false, int machines = 7)
    {
        (Features, Random) = (features, new Random(seed));
        NeedsBootstrap = needsBootstrap;
        var settings = new ConsensusSettings
        {
            HeartbeatInterval = Ms(60),
            ElectionTimeoutMin = Ms(200),
            ElectionTimeoutMax = Ms(400),
            Founders = asksFounders ? FoundersSetting() : null,
            MaxBatchEntries = Pick([2, 16, 1024]),
            MaxUncommittedBatches = Pick([1, 4]),
            SnapshotChunkBytes = Pick([200, 1 << 16]),
        };
        Cluster = new SimulatedCluster(0, seed, settings, user, Has(Subject.MixedLevels), Has(Subject.Disk))
        {
            OnLine = trace,
            Faults = new FaultMix { DelayMax = Ms(Pick([1, 10])), Loss = Pick([0, 0.01]), Reorders = false },
            SnapshotEvery = Pick([8, 30, 1000]),
            Retain = Pick([0, 4]),
            BreaksConnections = Coin(),
            Adjusts = Adjust,
            Delivers = IsAtItsAddress,
        };
        Servers = [.. Enumerable.Range(1, machines).Select(NewServer)];
        Promised = Writes.Root;
    }

    public IReadOnlySet<Subject> Features { get; }

    /// <summary>Whether all nodes have <c>raft.founders = none</c>.</summary>
    public bool NeedsBootstrap { get; }

    public Random Random { get; }

    public SimulatedCluster Cluster { get; }

    public WriteTree Writes { get; } = new();

    public IReadOnlyList<Server> Servers { get; }

    /// <summary>The last acknowledged write of the history to keep, unless a command has given it up.</summary>
    public Write Promised { get; set; }

    /// <summary>The highest position that a client of the history to keep has got.</summary>
    public long LastPosition { get; set; }

    /// <summary>The leader of the history to keep, once it has committed an entry of its term and serves.</summary>
    public Server? Leader => Servers
        .Where(server => server is { IsStray: false, IsWrong: false, Node.Role.Kind: NodeRole.Leader }
            && server.Ledger.Log.TermAt(server.Node.Replica.CommitIndex) == server.Ledger.Term)
        .MaxBy(server => server.Ledger.Term);

    public Server this[NodeId node] => Servers[Cluster.Nodes[node].Ordinal];

    public static TimeSpan Ms(int ms) => TimeSpan.FromMilliseconds(ms);

    public static ClusterConfiguration FileOf(IEnumerable<Server> servers) =>
        ClusterConfiguration.Of(servers.Select(server => server.Member));

    public bool Has(Subject feature) => Features.Contains(feature);

    public bool Coin() => Random.Next(2) == 0;

    public T Pick<T>(IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    public List<Server> Shuffled(IEnumerable<Server> servers) => [.. servers.OrderBy(_ => Random.Next())];

    /// <summary>Lets a random time pass.</summary>
    public void Run(int mostMs) => Cluster.Run(Ms(Random.Next(mostMs)));

    /// <summary>Waits for a condition, and returns whether it holds.</summary>
    public bool Reaches(Func<bool> holds, TimeSpan limit)
    {
        for (var end = Cluster.Now + limit; !holds(); Cluster.Run(Ms(50)))
        {
            if (Cluster.Now >= end)
                return false;
        }

        return true;
    }

    /// <summary>Waits for a condition that must come.</summary>
    public void Await(string what, Func<bool> holds)
    {
        if (!Reaches(holds, Patience))
            throw new CheckFailed($"termination: the operator waits in vain for {what}");
    }

    /// <summary>Sends a request to a node. Returns its answer, or null if none comes soon.</summary>
    public ClientAnswer? Ask(Server server, IClientRequest request, long rights = 0)
    {
        ClientAnswer? answer = null;
        server.Node.Ask(new ClientCall(1, request, 0) { Rights = rights }, given => answer = given);
        Cluster.RunUntil(() => answer is not null, Ms(1000));
        return answer;
    }

    private Founders FoundersSetting()
    {
        if (NeedsBootstrap)
            return Founders.None;
        return Has(Subject.AllFounders) ? Founders.All : Founders.Majority;
    }

    private Server NewServer(int number)
    {
        var node = Cluster.Make(new NodeId($"n{number}"));
        var server = new Server(node, Cluster, Writes);
        (node.Observer, node.RunsOldVersion) = (server, Has(Subject.MixedLevels) && Random.Next(4) > 0);
        node.Disk.SmallBytes = Pick([16, 16, 1 << 10]);
        return server;
    }

    private NodeSettings Adjust(NodeSettings settings) => settings with
    {
        CompareInterval = Has(Subject.Comparison) ? settings.CompareInterval : TimeSpan.Zero,
        HasAutopilot = NeedsBootstrap && Has(Subject.Autopilot),
        OnDivergence = DivergenceAction.Stop,
        ArchiveShare = Has(Subject.Archive) ? 2 : 0,
        ArchivePartBytes = 600,
        ScrubInterval = TimeSpan.FromSeconds(2),
        MarkInterval = Ms(100),
    };

    /// <summary>An answer to a leader also goes to where its request came from. All else needs the address.</summary>
    private bool IsAtItsAddress(NodeId from, NodeId to, PeerMessage message) =>
        message is AppendReply or SnapshotReply or OtherHistory
        || !this[from].Ledger.Configuration.Members.TryGetValue(to, out var known)
        || known.Address == this[to].Member.Address;
}
