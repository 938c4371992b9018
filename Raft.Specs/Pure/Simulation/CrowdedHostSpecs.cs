using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Simulation;

/// <summary>A group whose hosts are so busy that each message takes about an election timeout.</summary>
public sealed class CrowdedHostSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void It_elects_a_leader_in_few_terms_keeps_it_and_replaces_it_when_it_is_cut_off()
    {
        for (var seed = 1; seed <= 20; seed++)
        {
            var cluster = new SimulatedCluster(3, seed, new ConsensusSettings { IdlePause = 2 * Second })
            {
                Faults = new FaultMix { DelayMin = Second / 2, DelayMax = Second, Reorders = false },
            };
            foreach (var node in cluster.All)
                node.LoadScaling = new LoadScaling(1000, 1.5 * Second);

            var leader = cluster.Elect(120 * Second);
            var (term, write) = (leader.Replica.Ledger.Term, cluster.Propose(leader, "a"));
            cluster.Run(60 * Second);

            Assert.InRange(term, 1, 3);
            Assert.Equal((leader, term), (cluster.Leader, leader.Replica.Ledger.Term));
            Assert.IsType<CommandAnswer.Committed>(cluster.Answers[write]);
            cluster.Isolate(leader);
            Assert.True(cluster.RunUntil(() => cluster.Leader is { } next && next != leader, 120 * Second), $"{seed}");
        }
    }
}
