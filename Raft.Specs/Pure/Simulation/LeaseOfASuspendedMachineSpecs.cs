using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Simulation;

/// <summary>
/// The leader's virtual machine is suspended for some seconds, for example by a live migration. Its monotonic clock
/// stops too, so the machine does not notice it.
/// </summary>
public sealed class LeaseOfASuspendedMachineSpecs
{
    [Fact]
    public void A_leader_that_was_suspended_answers_no_lease_read_from_its_old_state()
    {
        var cluster = new SimulatedCluster(3, settings: new ConsensusSettings { LeaseReads = true });
        var old = cluster.Elect();
        cluster.Run(TimeSpan.FromSeconds(2));

        old.Suspend();
        cluster.Isolate(old);                   // after it resumes, its connections need some time
        Assert.True(cluster.RunUntil(() => cluster.Leader != old, TimeSpan.FromSeconds(10)));
        cluster.Run(TimeSpan.FromSeconds(1));
        var write = cluster.Propose(cluster.Leader!, "write");
        cluster.Run(TimeSpan.FromSeconds(1));
        var written = Assert.IsType<CommandAnswer.Committed>(cluster.Answers[write]).Index;
        old.Resume();
        var read = cluster.Ask(old, new ClientRead(new byte[] { 0 }, ReadConsistency.Lease));   // by a local process
        cluster.Run(TimeSpan.FromSeconds(2));

        if (cluster.Answers.GetValueOrDefault(read) is ReadAnswer.Value value)
            Assert.True(value.AppliedIndex >= written, $"it answers from entry {value.AppliedIndex}, after {written}");
    }
}
