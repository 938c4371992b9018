using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Specs.Processes.Scenarios;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>
/// Snapshots: a node takes them, keeps the last two, recovers from them, and sends them to followers that lack deleted
/// entries.
/// </summary>
public sealed class SnapshotSpecs : NodeSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Two_snapshots_are_kept_and_the_events_since_the_older()
    {
        using var cluster = Cluster(1, tune: Often);
        var node = cluster.ElectNode();
        Write(cluster, 500);

        var disk = cluster.World.Disk;
        var snapshots = disk.SnapshotSequenceNrs(node.PersistenceId);
        Assert.Equal(2, snapshots.Count);
        Assert.Equal(snapshots[0] + 1, disk.SequenceNrs(node.PersistenceId)[0]);
        Assert.InRange(node.Status()!.LastIndex - node.Status()!.SnapshotIndex, 0, 60);
    }

    [Fact]
    public void A_large_state_is_on_the_disk_at_most_twice_also_while_the_next_snapshot_is_written()
    {
        using var cluster = Cluster(1, tune: Often);
        var node = cluster.ElectNode();
        Assert.Equal(Written.Yes, cluster.Set("large", new string('a', 300_000), 1));

        Write(cluster, 200);
        node.Crash();
        node.Start();
        cluster.Elect();
        Write(cluster, 200);

        Assert.Equal(2, node.Images.MostAtOnce);
        Assert.Equal(2, cluster.World.Disk.SnapshotSequenceNrs(node.PersistenceId).Count);
        Assert.Equal(300_000, node.Content()["large"].Length);
    }

    [Fact]
    public void A_crash_after_the_older_snapshot_made_room_for_the_next_loses_nothing()
    {
        using var cluster = Cluster(1, tune: Often);
        var node = cluster.ElectNode();
        Assert.Equal(Written.Yes, cluster.Set("large", new string('a', 300_000), 1));
        Write(cluster, 120);
        cluster.World.Disk.Faults.Next(node.PersistenceId, DiskOperation.Save, FaultKind.Never);
        Write(cluster, 45);
        var before = node.Content();
        Assert.Single(cluster.World.Disk.SnapshotSequenceNrs(node.PersistenceId));

        node.Crash();
        node.Start();
        cluster.Elect();

        Assert.Equal(before, node.Content());
    }

    /// <summary>A commit needs no write, so two snapshots can have the same position in the journal.</summary>
    [Fact]
    public void The_older_snapshot_stays_if_the_next_one_overwrites_the_latest()
    {
        using var single = StartNode();
        var large = SingleNode.Entry(1, 1, "large", new string('a', 300_000));
        var (node, disk) = (single.Node, single.World.Disk);
        TakeAfter(SingleNode.Append(1, 0, 0, commit: 1, large));
        var both = TakeAfter(SingleNode.Append(1, 1, 1, commit: 2, SingleNode.Entry(2, 1), SingleNode.Entry(3, 1)));

        Assert.Equal(both, TakeAfter(SingleNode.Append(1, 3, 1, commit: 3)));
        Assert.Equal((2, 3), (both.Count, single.Status.SnapshotIndex));

        List<long> TakeAfter(AppendEntries append)
        {
            single.Receive(2, append);
            Assert.IsType<CommandAnswer.Committed>(node.Ask(TakeSnapshot.Instance));
            return [.. disk.SnapshotSequenceNrs(node.PersistenceId)];
        }
    }

    [Fact]
    public void A_node_that_has_a_long_log_to_apply_takes_no_snapshot_in_the_middle_of_it()
    {
        using var single = StartNode(tune: s => s with { SnapshotEveryBytes = 2000 });
        var log = Enumerable.Range(1, 300).Select(i => SingleNode.Entry(i, 1)).ToArray();
        single.Receive(2, SingleNode.Append(1, 0, 0, 0, log));

        single.Receive(2, SingleNode.Append(1, 300, 1, 300));
        single.World.Run(Second);

        Assert.Equal(300, single.Status.AppliedIndex);
        Assert.InRange(single.Status.SnapshotIndex, 300 - 2000 / log[0].SizeBytes, 300);
    }

    [Fact]
    public void A_restart_recovers_from_the_snapshot_and_the_later_events()
    {
        using var cluster = Cluster(3, tune: Often);
        cluster.Elect();
        Write(cluster, 230);
        cluster.Converge();
        var before = cluster[1].Content();

        foreach (var node in cluster.Nodes)
            node.Crash();
        foreach (var node in cluster.Nodes)
            node.Start();
        // the state machine writes its image at once
        Assert.All(cluster.Nodes, n => Assert.InRange(n.Status()!.AppliedIndex, 150, 240));
        cluster.Elect();

        cluster.Converge();
        Assert.All(cluster.Nodes, n => Assert.Equal(before, n.Content()));
        Assert.Single(cluster.Nodes.Select(n => ((StateHash)n.Ask(new GetStateHash(0))!).Hash).Distinct());
    }

    [Fact]
    public void A_follower_that_is_too_far_behind_gets_a_snapshot_without_an_election()
    {
        using var cluster = Cluster(3, tune: s => Often(s) with
        {
            Consensus = s.Consensus with { SnapshotChunkBytes = 200 },
        });
        var leader = cluster.ElectNode();
        cluster.Converge();
        var away = cluster.But(leader).First();
        away.Crash();
        Write(cluster, 400, via: cluster.NumberOf(leader));
        var (term, views) = (leader.View!.Term, cluster.Nodes.Sum(n => n.Views.Count));

        away.Start();
        cluster.Converge();
        cluster.Run(5 * Second);

        Assert.True(away.Status()!.SnapshotIndex > 300);
        Assert.Contains(cluster.World.Trace.Lines, l => l.Contains($"{away} snapshot"));
        Assert.Equal(leader.Content(), away.Content());
        Assert.Equal(term, leader.View!.Term);
        // the views of the node that was down: a follower, then a follower of this leader
        Assert.Equal(views + 2, cluster.Nodes.Sum(n => n.Views.Count));
    }

    [Fact]
    public void A_restart_recovers_from_an_installed_snapshot()
    {
        using var cluster = Cluster(3, tune: Often);
        var leader = cluster.ElectNode();
        cluster.Converge();
        var away = cluster.But(leader).First();
        away.Crash();
        Write(cluster, 400, via: cluster.NumberOf(leader));
        away.Start();
        cluster.Converge();

        away.Crash();
        away.Start();

        Assert.InRange(away.Status()!.AppliedIndex, 300, 500);
        cluster.Converge();
        Assert.Equal(leader.Content(), away.Content());
    }

    [Fact]
    public void A_snapshot_that_cannot_be_saved_is_saved_again_later_and_no_event_is_deleted()
    {
        using var cluster = Cluster(1, tune: Often);
        var node = cluster.ElectNode();
        cluster.World.Disk.Faults.Next(node.PersistenceId, DiskOperation.Save, FaultKind.Fail);

        Write(cluster, 60);
        Assert.Empty(cluster.World.Disk.SnapshotSequenceNrs(node.PersistenceId));
        Assert.Equal(1, cluster.World.Disk.SequenceNrs(node.PersistenceId)[0]);
        Assert.Contains(node.LogLines, l => l.Contains("was not saved"));
        Write(cluster, 60);

        Assert.NotEmpty(cluster.World.Disk.SnapshotSequenceNrs(node.PersistenceId));
    }

    [Fact]
    public void A_snapshot_store_that_never_answers_ends_the_node_after_its_deadline_and_not_before()
    {
        using var cluster = Cluster(1, tune: Often);
        var node = cluster.ElectNode();
        cluster.World.Disk.Faults.Rule = (_, operation) =>
            operation == DiskOperation.Save ? new Fault(FaultKind.Never) : Fault.None;

        Write(cluster, 300);
        cluster.Run(node.Settings.SnapshotDeadline / 2);
        Assert.True(node.Leads);
        Assert.Equal(1, cluster.World.Disk.SequenceNrs(node.PersistenceId)[0]);
        cluster.Run(node.Settings.SnapshotDeadline);

        Assert.Equal("the snapshot store has not responded for 120 s", node.StoppedBecause);
    }

    [Fact]
    public void A_snapshot_from_the_leader_that_cannot_be_saved_is_saved_again_later()
    {
        using var cluster = Cluster(3, tune: Often);
        var leader = cluster.ElectNode();
        cluster.Converge();
        var away = cluster.But(leader).First();
        away.Crash();
        Write(cluster, 400, via: cluster.NumberOf(leader));
        cluster.World.Disk.Faults.Next(away.PersistenceId, DiskOperation.Save, FaultKind.Fail);

        away.Start();
        cluster.Run(5 * Second);

        Assert.Contains(away.LogLines, l => l.Contains("The leader's snapshot was not saved"));
        Assert.NotEqual(leader.Content(), away.Content());
        cluster.Run(10 * Second);
        Assert.Equal(leader.Content(), away.Content());
    }

    [Fact]
    public void A_node_recovers_from_a_crash_at_any_step_of_a_snapshot()
    {
        foreach (var operation in new[] { DiskOperation.Save, DiskOperation.Delete, DiskOperation.DeleteSnapshots })
        {
            foreach (var fault in new[] { FaultKind.Never, FaultKind.NeverButStored })
            {
                using var cluster = new VirtualRaft(3, tune: Often);
                var leader = cluster.ElectNode();
                var victim = cluster.But(leader).First();
                cluster.World.Disk.Faults.Next(victim.PersistenceId, operation, fault);
                Write(cluster, 130, via: cluster.NumberOf(leader));
                victim.Crash();
                Write(cluster, 130, via: cluster.NumberOf(leader));
                cluster.World.Disk.Faults.Next(victim.PersistenceId, DiskOperation.Save, fault);
                victim.Start();
                cluster.Run(2 * Second);

                victim.Crash();
                victim.Start();
                cluster.Converge();
                Assert.Equal(leader.Content(), victim.Content());
            }
        }
    }

    [Fact]
    public void An_image_that_waits_for_the_disk_does_not_undo_a_later_vote()
    {
        using var single = StartNode();
        single.Receive(2, SingleNode.Append(1, 0, 0, commit: 1, SingleNode.Entry(1, 1)));
        single.World.Disk.Faults.Next(single.Node.PersistenceId, DiskOperation.Save, FaultKind.None, 2 * Second);
        single.Node.Request(TakeSnapshot.Instance);

        single.Receive(2, ImageUpTo(9, single.Node.Settings.InitialConfiguration));
        single.Receive(3, new RequestVote(2, 9, 1, Transfer: true));
        Assert.True(Assert.Single(single.Sent<VoteReply>(to: 3)).Granted);
        single.World.Run(5 * Second);
        Assert.Equal(9, single.Node.OnDisk.Log.BaseIndex);
        single.Node.Crash();
        single.Node.Start();

        Assert.Equal((2, new NodeId("n3")), (single.Status.Term, single.Status.VotedFor));
    }

    [Fact]
    public void The_answer_to_a_requested_snapshot_has_its_last_index()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        cluster.Set("x", "1");

        var answer = Assert.IsType<CommandAnswer.Committed>(node.Ask(TakeSnapshot.Instance));

        Assert.Equal(node.Status()!.AppliedIndex, answer.Index);
        Assert.Equal(answer.Index, node.Status()!.SnapshotIndex);
        Assert.Single(cluster.World.Disk.SnapshotSequenceNrs(node.PersistenceId));
    }

    /// <summary>
    /// An InstallSnapshot of a leader of term 1, with the whole image of a cluster that applied some writes.
    /// </summary>
    private static InstallSnapshot ImageUpTo(long index, ClusterConfiguration members)
    {
        using var cluster = new VirtualRaft(1);
        var node = cluster.ElectNode();
        for (var last = node.Status()!.LastIndex; last < index; last++)
            node.Ask(KeyValues.Set("x", $"{last}"));
        var image = Assert.IsType<BackupTaken>(node.Ask(GetBackup.Instance)).Snapshot;
        var header = image.Snapshot with { Configuration = members };
        Assert.Equal((index, 1), (header.Index, header.Term));
        return new InstallSnapshot(1, header, 0, image.Image, header.Checksum, 1);
    }

    private static RaftSettings Often(RaftSettings settings) =>
        settings with { SnapshotEveryEntries = 50, RetainEntries = 10 };

    /// <summary>Writes a few entries at a time, so that batches are small.</summary>
    private static void Write(VirtualRaft cluster, int count, int via = 1)
    {
        for (var i = 0; i < count; i++)
            Assert.Equal(Written.Yes, cluster.Set($"k{i % 20}", $"value {i}", via));
    }
}
