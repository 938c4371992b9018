using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary><c>raft.journal-deadline</c> is the limit for each write to the journal, also for the first one.</summary>
public sealed class FirstWriteDeadlineSpecs : NodeSpecs
{
    [Fact]
    public void A_new_node_whose_journal_never_answers_stops_with_the_reason()
    {
        World.Disk.Faults.Next("raft-specs-n1", DiskOperation.Write, FaultKind.Never);
        using var cluster = Cluster(1);

        cluster.Run(TimeSpan.FromMinutes(1));

        Assert.Contains("the journal has not responded to a write", cluster[1].StoppedBecause ?? "it still waits");
    }
}
