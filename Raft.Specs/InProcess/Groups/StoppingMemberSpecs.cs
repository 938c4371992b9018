using Akka;
using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Consensus;
using Raft.Specs.InProcess.Typed.Immutable;
using Raft.Specs.Pure.Typed;
using Raft.Testing;

namespace Raft.Specs.InProcess.Groups;

/// <summary>Members whose processes have begun to stop, in virtual time.</summary>
public sealed class StoppingMemberSpecs
{
    [Fact]
    public async Task They_elect_a_leader_while_their_entities_stop()
    {
        const string phase = CoordinatedShutdown.PhaseClusterShardingShutdownRegion;
        using var cluster = DiaryCluster.Of(
            () => new Diary(), hocon: $"akka.coordinated-shutdown.phases.{phase}.timeout = 1h");
        var leader = cluster.WaitForLeader();
        cluster.Send(new Diary.Write("a"));
        var followers = cluster.Nodes.Except([leader]).ToList();
        foreach (var shutdown in followers.Select(node => CoordinatedShutdown.Get(node.System)))
        {
            var reached = new TaskCompletionSource();
            shutdown.AddTask(phase, "entities", () =>
            {
                reached.SetResult();
                return new TaskCompletionSource<Done>().Task;
            });
            _ = shutdown.Run(CoordinatedShutdown.UnknownReason.Instance);
            await reached.Task.WaitAsync(Wait.Limit);
        }

        cluster.Crash(leader);

        Assert.Equal(2, cluster.Wait(followers[0].Client().Send(new Diary.Write("b"))));
    }

    [Fact]
    public void A_preferred_leader_gets_its_leadership_back_only_after_its_restart()
    {
        using var cluster = Start();
        var preferred = cluster.Nodes[0];
        Assert.Same(preferred, cluster.WaitForLeader());
        var group = preferred.Group();
        var term = group.Leadership.Term;

        AnnounceStop(cluster, preferred);
        cluster.Pass(60);

        Assert.NotSame(preferred, cluster.WaitForLeader());
        Assert.Equal(term + 1, group.Leadership.Term);
        cluster.Restart(preferred);
        cluster.Pass(5);
        Assert.Same(preferred, cluster.WaitForLeader());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_leader_hands_over_to_the_member_that_stays(int staying)
    {
        using var cluster = Start();
        var leader = cluster.WaitForLeader();
        var followers = cluster.Nodes.Except([leader]).ToList();
        AnnounceStop(cluster, followers[1 - staying]);
        cluster.Pass(2);

        AnnounceStop(cluster, leader);

        Assert.Same(followers[staying], cluster.WaitForLeader());
    }

    private static void AnnounceStop(RaftTestCluster cluster, TestNode node) =>
        cluster.Wait(cluster.Start(node.Group().AnnounceStop));

    /// <summary>A group that prefers its first node as the leader, as a shard does.</summary>
    private static RaftTestCluster Start()
    {
        var cluster = new RaftTestCluster(node =>
        {
            var groups = RaftGroups.Get(node.System);
            var settings = RaftSettings.Create(groups.Config.GetConfig("raft"));
            settings = settings with { InitialConfiguration = settings.InitialConfiguration.PreferLeader(0) };
            groups.Start(new NodeRecipe("diary", settings, () => new Diary()) { TransferLimit = DiaryCluster.Limit });
        });
        cluster.Pass(20);
        return cluster;
    }
}
