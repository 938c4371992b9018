using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A leader gets 200 writes and 100 reads a second at random times. The figures are medians.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class DistanceSpecs
{
    [Theory]
    [InlineData(60, 2)]
    [InlineData(200, 5)]
    public void Far_apart_a_write_takes_one_round_trip_and_one_fsync_and_a_read_one_round_trip(int tripMs, int fsyncMs)
    {
        var (write, read, _) = Measure(Cluster(tripMs, fsyncMs));

        Assert.InRange(write / (tripMs + fsyncMs), 1, 1.15);
        Assert.InRange(read / tripMs, 1, 1.15);
    }

    [Fact]
    public void Between_zones_an_acknowledgement_does_not_wait_for_the_next_write_of_the_leader() =>
        Assert.InRange(Measure(Cluster(5, 4)).WriteMs / 9, 1, 1.25);

    [Fact]
    public void An_explicit_limit_of_one_batch_costs_half_a_round_trip() =>
        Assert.InRange(Measure(Cluster(60, 2, batches: 1)).WriteMs / 62, 1.4, 1.6);

    [Fact]
    public void Near_each_other_the_nodes_write_as_few_batches_as_with_a_limit_of_one() =>
        Assert.Equal(Measure(Cluster(1, 8, batches: 1)), Measure(Cluster(1, 8)));

    [Fact]
    public void Batches_do_not_queue_up_at_followers_with_slow_disks()
    {
        static double WriteMs(int? batches)
        {
            var cluster = Cluster(60, 2, batches);
            foreach (var follower in cluster.All.Where(node => node != cluster.Leader))
                follower.Disk.Slowness = 20;
            return Measure(cluster).WriteMs;
        }

        Assert.InRange(WriteMs(null) / WriteMs(1), 0, 0.9);
    }

    // Timers of a real machine are several milliseconds late, which those of the simulation are not.
    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 5)]
    public void Only_a_batch_that_does_not_fit_into_the_round_trip_waits_for_the_disks(int inFlight, int waitMs)
    {
        var distance = new Distance();
        distance.Measured(Ms(10), TimeSpan.Zero);
        var overlap = new Overlap(distance);
        for (var batch = 0; batch < 50; batch++)
            overlap.Ended(took: Ms(15));

        Assert.Equal(waitMs, overlap.NextAt(inFlight).TotalMilliseconds, precision: 1);
    }

    [Fact]
    public void A_leader_notices_that_its_majority_has_moved_away()
    {
        var cluster = Cluster(1, 2);

        cluster.Faults = cluster.Faults with { DelayMin = Ms(30), DelayMax = Ms(30) };
        cluster.Run(TimeSpan.FromSeconds(21));

        Assert.InRange(Measure(cluster).WriteMs / 62, 1, 1.15);
    }

    private static SimulatedCluster Cluster(int tripMs, int fsyncMs, int? batches = null)
    {
        var (way, fsync) = (Ms(tripMs / 2.0), Ms(fsyncMs));
        var cluster = new SimulatedCluster(3, settings: new ConsensusSettings { FixedUncommittedBatches = batches })
        {
            Faults = new FaultMix { DelayMin = way, DelayMax = way, WriteMin = fsync, WriteMax = fsync },
        };
        cluster.Elect();
        cluster.Run(TimeSpan.FromSeconds(1));
        return cluster;
    }

    private static (double WriteMs, double ReadMs, long Events) Measure(SimulatedCluster cluster)
    {
        var (leader, random) = (cluster.Leader!, new Random(1));
        List<double> writes = [], reads = [];
        for (var call = 1; call <= 1500; call++)
        {
            cluster.Run(Ms(-Math.Log(1 - random.NextDouble()) * 1000 / 300));
            var began = cluster.Now;
            IClientRequest request = random.Next(3) == 0
                ? cluster.Query(random, ReadConsistency.Linearizable)
                : new ClientCommand(new byte[5]);
            leader.Ask(new ClientCall(call, request, 0), answer =>
            {
                Assert.True(answer is CommandAnswer.Committed or ReadAnswer.Value, $"{answer}");
                (answer is ReadAnswer ? reads : writes).Add((cluster.Now - began).TotalMilliseconds);
            });
        }

        cluster.Run(TimeSpan.FromSeconds(1));
        return (Median(writes), Median(reads), leader.Disk.Written);
    }

    private static double Median(List<double> times) => times.Order().ElementAt(times.Count / 2);
}
