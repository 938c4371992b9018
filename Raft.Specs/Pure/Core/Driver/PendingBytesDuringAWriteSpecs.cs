using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary><c>raft.pending.max-size</c> is the most bytes of waiting commands, also while the disk is slow.</summary>
public sealed class PendingBytesDuringAWriteSpecs
{
    [Fact]
    public void A_leader_whose_disk_hangs_refuses_commands_above_the_limit()
    {
        var cluster = new SimulatedCluster(1);
        var leader = cluster.Elect();
        cluster.Run(TimeSpan.FromSeconds(1));
        leader.Disk.HangsUntil = cluster.Now + TimeSpan.FromSeconds(8);
        var command = new ClientCommand(new byte[1 << 20]);
        cluster.Ask(leader, command);
        cluster.Run(TimeSpan.FromMilliseconds(50));     // the disk writes the first one

        var calls = Enumerable.Range(0, 200).Select(_ => cluster.Ask(leader, command)).ToList();
        cluster.Run(TimeSpan.FromSeconds(1));

        // 64 MiB may wait.
        var refused = calls.Count(call => cluster.Answers.GetValueOrDefault(call) is CommandAnswer.Busy);
        Assert.True(refused >= 200 - 65, $"the leader keeps {200 - refused} MiB, and the limit is 64 MiB");
    }
}
