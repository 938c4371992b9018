using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>Nodes in virtual time that run the releases of the service for subscriptions.</summary>
internal sealed class BillingCluster : IDisposable
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    public BillingCluster(int release, int nodes = 3, int seed = 1, string hocon = "") =>
        Cluster = new RaftTestCluster(Starter(release), nodes, seed, hocon);

    public RaftTestCluster Cluster { get; }

    public Provider Provider { get; } = new();

    /// <summary>Gets the node and the name of each thing that the third release converts, and can throw.</summary>
    public Action<TestNode, string> Check { get; set; } = (_, _) => { };

    public IReadOnlyList<TestNode> Nodes => Cluster.Nodes;

    public TestNode Leader => Cluster.WaitForLeader();

    public TestNode Follower => Nodes.Except([Leader]).First();

    public IRaftClient<RaftMachine> Client => ClientOf(Leader);

    public static IRaftClient<RaftMachine> ClientOf(TestNode node) => node.Group().Client.For<RaftMachine>();

    /// <summary>All nodes have the third release, version 2 is active, and ana has a subscription.</summary>
    public static BillingCluster BeforeActivation(int nodes = 3, int seed = 1, string hocon = "")
    {
        var billing = new BillingCluster(2, nodes, seed, hocon);
        billing.Send(new V2.Subscribe("ana", "Oslo", 12.5));
        billing.RollOut(3);
        return billing;
    }

    public T Send<T>(IRaftCommand<T> command) => Cluster.Wait(Client.Send(command));

    public CommandAnswer Outcome<T>(IRaftCommand<T> command) => Cluster.Wait(Client.TrySend(command)).Outcome;

    public T Read<T>(IRaftQuery<T> query) => Cluster.Wait(Client.Read(query));

    public RaftVersions Versions() => Cluster.Wait(ClientOf(Nodes.Last(node => node.IsUp)).Versions());

    public NodeStatus Status(TestNode node) => Cluster.Wait(node.Group().Client.Status(Limit));

    public void Activate(int version) => Cluster.Wait(Client.Activate(version), TimeSpan.FromMinutes(10));

    public void Pass(double seconds) => Cluster.Advance(TimeSpan.FromSeconds(seconds));

    public void Start(TestNode node, int release) => Cluster.Restart(node, Starter(release));

    public void RollOut(int release)
    {
        foreach (var node in Nodes)
        {
            Start(node, release);
            Pass(1);
        }
    }

    /// <summary>Why a node stops.</summary>
    public string EndOf(TestNode node) =>
        Assert.ThrowsAny<Exception>(() => Cluster.Wait(node.Group().Stopped)).Message;

    /// <summary>The state of version 3, which all nodes that are up must have.</summary>
    public V3.Books Agreed() => Assert.Single(Nodes.Where(node => node.IsUp)
        .Select(node => Cluster.Wait(ClientOf(node).Read(new V3.All()))).Distinct());

    public void Dispose() => Cluster.Dispose();

    private Action<TestNode> Starter(int release) => node => node.Start("billing", () => release switch
    {
        1 => new V1.Billing(Provider),
        2 => new V2.Billing(Provider),
        3 => new V3.Billing(Provider, new V2.Billing(Provider, hasPredecessor: false), what => Check(node, what)),
        _ => new V3.Billing(Provider, null),
    });
}
