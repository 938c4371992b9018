using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Specs.Processes.Scenarios;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>
/// An operator suspends a node and resumes it. The peers keep their reference to its actor, as with Akka.Remote.
/// </summary>
public sealed class SuspendSpecs : NodeSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_suspended_leader_is_replaced_and_has_every_entry_after_it_resumes()
    {
        using var cluster = Cluster(3);
        var first = cluster.ElectNode();
        cluster.Set("x", "1");

        first.Tell(Suspend.Instance);
        var second = cluster.ElectNode(but: first);
        Assert.Equal(Written.Yes, cluster.Set("y", "2", cluster.NumberOf(second)));
        first.Tell(Resume.Instance);
        cluster.Converge();

        Assert.Equal(second.Content(), first.Content());
        Assert.Equal(NodeRole.Follower, first.View!.Role);
        Assert.Null(first.StoppedBecause);
    }

    [Fact]
    public void A_suspended_node_sends_nothing_and_answers_no_request_for_its_status()
    {
        using var single = StartNode();
        single.Node.Tell(Suspend.Instance);
        var before = single.Sent<PeerMessage>(to: 2).Count;

        single.Receive(from: 2, SingleNode.Append(term: 1, prev: 0, prevTerm: 0, commit: 0));
        single.World.Run(10 * Second);

        Assert.Equal(before, single.Sent<PeerMessage>(to: 2).Count);
        Assert.Null(single.Node.Status());
    }

    [Fact]
    public void A_suspended_node_refuses_waiting_and_new_requests_immediately()
    {
        using var single = StartNode();
        var waiting = single.Node.Request(KeyValues.Set("x", "1"), timeoutMs: 60_000);

        single.Node.Tell(Suspend.Instance);
        var late = single.Node.Request(KeyValues.Set("y", "1"), timeoutMs: 60_000);
        var read = single.Node.Request(KeyValues.Get("x"), timeoutMs: 60_000);

        Assert.Contains("suspended", Assert.IsType<CommandAnswer.NotCommitted>(waiting.Answer).Reason);
        Assert.Contains("suspended", Assert.IsType<CommandAnswer.NotCommitted>(late.Answer).Reason);
        Assert.Contains("suspended", Assert.IsType<ReadAnswer.Unavailable>(read.Answer).Reason);
    }

    /// <summary>A snapshot that begins during the write has its term, but not its position in the journal.</summary>
    [Fact]
    public void A_node_that_is_suspended_during_a_write_takes_the_next_snapshot_after_it()
    {
        using var single = StartNode();
        var faults = single.World.Disk.Faults;
        faults.Next(single.Node.PersistenceId, DiskOperation.Save, FaultKind.None, 2 * Second);
        for (var index = 1; index <= 2; index++)
        {
            single.Receive(2, SingleNode.Append(1, index - 1, index - 1, index, SingleNode.Entry(index, 1)));
            single.Node.Request(TakeSnapshot.Instance);
            single.World.Run(Second / 100);
        }

        faults.Next(single.Node.PersistenceId, DiskOperation.Write, FaultKind.None, 4 * Second);
        single.Receive(3, SingleNode.Append(5, 2, 1, 2));
        single.Node.Tell(Suspend.Instance);
        single.World.Run(5 * Second);
        single.Node.Tell(Resume.Instance);
        single.World.Run(Second);

        Assert.Null(single.Node.StoppedBecause);
        Assert.Equal(5, single.Status.Term);
    }

    [Fact]
    public void A_node_resumes_only_after_its_pending_snapshot_is_saved()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        cluster.Set("x", "1");
        cluster.World.Disk.Faults.Next(node.PersistenceId, DiskOperation.Save, FaultKind.None, 3 * Second);
        var asked = node.Request(TakeSnapshot.Instance);

        node.Tell(Suspend.Instance);
        node.Tell(Resume.Instance);
        cluster.Run(2 * Second);
        Assert.Null(node.Status());
        cluster.Run(2 * Second);

        Assert.Equal("1", cluster.Get("x"));
        Assert.True(node.Status()!.SnapshotIndex > 0);
        Assert.IsType<CommandAnswer.Committed>(asked.Answer);
    }

    [Fact]
    public void A_snapshot_store_that_never_answers_also_ends_a_suspended_node()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        cluster.Set("x", "1");
        cluster.World.Disk.Faults.Next(node.PersistenceId, DiskOperation.Save, FaultKind.Never);
        node.Request(TakeSnapshot.Instance);

        node.Tell(Suspend.Instance);
        node.Tell(Resume.Instance);
        cluster.Run(2 * node.Settings.SnapshotDeadline);

        Assert.Equal("the snapshot store has not responded for 120 s", node.StoppedBecause);
    }

    [Fact]
    public void The_last_of_several_commands_applies()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();

        foreach (object order in new object[] { Suspend.Instance, Resume.Instance, Resume.Instance, Suspend.Instance })
            node.Tell(order);
        Assert.Null(node.Status());
        node.Tell(Suspend.Instance);
        node.Tell(Resume.Instance);

        cluster.Elect();
        Assert.NotNull(node.Status());
    }
}
