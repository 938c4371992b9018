using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Simulation;

/// <summary>A leader that always has commands for its next batch must still send heartbeats.</summary>
public sealed class HeartbeatsUnderLoadSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>First with more uncommitted batches, then with the default settings and a slower disk.</summary>
    [Theory]
    [InlineData(8, 64, 10, 1)]
    [InlineData(1, 3000, 0.5, 5)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_leader_whose_followers_answer_stays_the_leader_when_the_load_ends(
        int uncommitted, int clients, double thinkMs, double slowness)
    {
        var (cluster, leader) = Begin(uncommitted, slowness);
        var (term, isOver) = (leader.Replica.Ledger.Term, false);

        for (var i = 0; i < clients; i++)
            Write(cluster, leader, thinkMs, () => isOver);
        cluster.Run(2 * Second);
        isOver = true;
        cluster.Run(2 * Second);

        Assert.Equal(term, cluster.Leader!.Replica.Ledger.Term);
    }

    [Fact]
    public void A_follower_that_was_away_for_a_second_catches_up_while_clients_write()
    {
        var (cluster, leader) = Begin(uncommitted: 32, slowness: 1);
        var away = cluster.All.First(node => node != leader);

        for (var i = 0; i < 200; i++)
            Write(cluster, leader, 10, () => false);
        cluster.Isolate(away);
        cluster.Run(Second);
        cluster.Heal();
        var committed = leader.Replica.CommitIndex;

        Assert.True(
            cluster.RunUntil(() => away.AppliedIndex >= committed, 20 * Second),
            $"20 s after its return it has entry {away.AppliedIndex}; the leader had {committed} at its return");
    }

    /// <summary>A message takes 0.5 ms, and a write 2 ms.</summary>
    private static (SimulatedCluster Cluster, SimulatedNode Leader) Begin(int uncommitted, double slowness)
    {
        var cluster = new SimulatedCluster(3, settings: new ConsensusSettings { MaxUncommittedBatches = uncommitted })
        {
            Faults = new FaultMix
            {
                DelayMin = TimeSpan.FromMilliseconds(0.45),
                DelayMax = TimeSpan.FromMilliseconds(0.55),
                WriteMin = TimeSpan.FromMilliseconds(1.6),
                WriteMax = TimeSpan.FromMilliseconds(2.4),
                Reorders = false,
            },
        };
        var leader = cluster.Elect();
        cluster.Run(Second);
        leader.Disk.Slowness = slowness;
        return (cluster, leader);
    }

    /// <summary>A client that sends its next command some time after each answer.</summary>
    private static void Write(SimulatedCluster cluster, SimulatedNode leader, double thinkMs, Func<bool> isOver)
    {
        if (isOver())
            return;
        var call = new ClientCall(1, new ClientCommand(new byte[5]), 0, IsForwarded: true);
        leader.Ask(call, _ => cluster.After(
            TimeSpan.FromMilliseconds(cluster.Random.NextDouble() * thinkMs),
            () => Write(cluster, leader, thinkMs, isOver)));
    }
}
