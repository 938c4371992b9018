using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Simulation;

/// <summary>More clients than a cluster with slow disks can serve.</summary>
public sealed class OverloadSpecs
{
    private const int Clients = 20_000;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>A write needs 100 ms or 200 ms, and each client sends its next command after 10 ms.</summary>
    [Theory]
    [InlineData(50)]
    [InlineData(100)]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public void The_leader_stays_and_every_request_gets_an_answer(double slowness)
    {
        var cluster = new SimulatedCluster(3)
        {
            Faults = new FaultMix
            {
                DelayMin = TimeSpan.FromMilliseconds(0.2),
                DelayMax = TimeSpan.FromMilliseconds(1),
                WriteMin = TimeSpan.FromMilliseconds(1.6),
                WriteMax = TimeSpan.FromMilliseconds(2.4),
                Reorders = false,
            },
        };
        var leader = cluster.Elect();
        var term = leader.Replica.Ledger.Term;
        foreach (var node in cluster.All)
            node.Disk.Slowness = slowness;
        var (open, committed, refused, isOver) = (0, 0, 0, false);

        for (var i = 0; i < Clients; i++)
            cluster.After(TimeSpan.FromMilliseconds(cluster.Random.NextDouble() * 100), Write);
        cluster.Run(10 * Second);
        isOver = true;
        Assert.True(cluster.RunUntil(() => open == 0, 10 * Second), $"{open} requests have no answer");

        Assert.Equal((leader, term), (cluster.Leader, cluster.Leader!.Replica.Ledger.Term));
        Assert.True(committed > 10_000, $"only {committed} commands are committed");
        Assert.True(refused > 0, "no command was refused");

        void Write()
        {
            if (isOver)
                return;
            open++;
            leader.Ask(new ClientCall(1, new ClientCommand(new byte[5]), 0, IsForwarded: true), answer =>
            {
                open--;
                var isBusy = answer is CommandAnswer.Busy;
                (committed, refused) = isBusy ? (committed, refused + 1) : (committed + 1, refused);
                Assert.True(isBusy || answer is CommandAnswer.Committed, $"{answer}");
                cluster.After(TimeSpan.FromMilliseconds(isBusy ? 100 : 10), Write);
            });
        }
    }
}
