using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>Nodes in virtual time that get one release after another.</summary>
internal sealed class Rollout(Func<IStateMachine> first, int nodes = 3, string hocon = "") : IDisposable
{
    public const string Reports = "raft.replay.on-change = report";

    public RaftTestCluster Cluster { get; } = new(node => node.Start("cafe", first), nodes, hocon: hocon);

    public IReadOnlyList<TestNode> Nodes => Cluster.Nodes;

    public TestNode Follower => Nodes.Except([Cluster.WaitForLeader()]).First();

    public IRaftClient<RaftMachine> Client => ClientOf(Cluster.WaitForLeader());

    public static IRaftClient<RaftMachine> ClientOf(TestNode node) => node.Group().Client.For<RaftMachine>();

    public static List<ProblemCode> ProblemsOf(TestNode node) => [.. node.Group().Problems().Select(one => one.Code)];

    public T Send<T>(IRaftCommand<T> command) => Cluster.Wait(Client.Send(command));

    public void SellFive(bool quietly = false)
    {
        for (var count = 0; count < 5; count++)
        {
            if (quietly)
                Send(new Cafe.SellQuietly());
            else
                Send(new Cafe.Sell());
        }
    }

    public long TakingsAt(TestNode node) => Cluster.Wait(ClientOf(node).Read(new Cafe.Takings()));

    /// <summary>Passes enough time for the nodes to hash, store and compare their states.</summary>
    public void Settle() => Cluster.Advance(TimeSpan.FromSeconds(10));

    /// <summary>Kills nodes together, and starts them with a release.</summary>
    public void Deploy(Func<IStateMachine> release, params IEnumerable<TestNode> to) => Deploy(release, 0, to);

    public void Deploy(Func<IStateMachine> release, int generation, params IEnumerable<TestNode> to)
    {
        foreach (var node in to)
        {
            var settings = node.Group().Settings with { ReplayGeneration = generation };
            Cluster.Restart(node, again => RaftGroups.Get(again.System).Start("cafe", settings, release));
        }

        Settle();
    }

    public void Dispose() => Cluster.Dispose();
}
