using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>Short calls for clusters with a <see cref="Diary"/>.</summary>
internal static class DiaryCluster
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    public static RaftTestCluster Of(Func<IStateMachine> machine, int seed = 1, string hocon = "") => new(
        node => node.Start("diary", machine), seed: seed, hocon: $"raft.snapshot.retain-entries = 0\n{hocon}");

    public static IRaftClient<Diary> Client(this TestNode node) => node.Group().Client.For<Diary>();

    public static T Send<T>(this RaftTestCluster cluster, IRaftCommand<T> command) =>
        cluster.Wait(cluster.WaitForLeader().Client().Send(command));

    public static TestNode Follower(this RaftTestCluster cluster) =>
        cluster.Nodes.Except([cluster.WaitForLeader()]).First();

    public static void Pass(this RaftTestCluster cluster, double seconds) =>
        cluster.Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>The texts, which all nodes that are up must have.</summary>
    public static string Agreed(this RaftTestCluster cluster) => Assert.Single(cluster.Nodes.Where(node => node.IsUp)
        .Select(node => cluster.Wait(node.Client().Read(new Diary.Texts()))).Distinct());

    public static void Snapshot(this RaftTestCluster cluster, TestNode node) =>
        Assert.IsType<CommandAnswer.Committed>(cluster.Wait(node.Group().Client.TakeSnapshot(Limit)));

    public static long LastIndex(this RaftTestCluster cluster) =>
        cluster.Wait(cluster.WaitForLeader().Group().Client.Status(Limit)).LastIndex;
}
