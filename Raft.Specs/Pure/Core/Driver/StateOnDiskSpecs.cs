using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>
/// The snapshots of a state machine whose state rests on the disk. The registers have a model of that disk, which
/// remains after a crash.
/// </summary>
public sealed class StateOnDiskSpecs
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(50);

    private readonly SimulatedCluster _cluster = new(1, restsOnDisk: true);
    private long _written;

    private SimulatedNode Node => _cluster.All[0];

    [Fact]
    public void A_snapshot_moves_only_the_changes_since_the_last_one_to_the_disk()
    {
        Write(_cluster, Node, 1, 2, 3);
        TakeSnapshot(Node);
        var first = Node.Disk.Registers.Position;
        Write(_cluster, Node, 3, 4);
        TakeSnapshot(Node);

        Assert.InRange(first, 3, Node.AppliedIndex - 2);
        Assert.Equal(Node.AppliedIndex, Node.Disk.Registers.Position);
        Assert.Equal([0, 1, 1, 2, 1], Versions(Node.Disk.Registers));
    }

    [Fact]
    public void A_crash_before_the_disk_has_the_changes_of_a_durable_snapshot_loses_nothing()
    {
        Write(_cluster, Node, 1, 2);
        TakeSnapshot(Node);
        var before = Node.Disk.Registers.Position;
        Write(_cluster, Node, 2, 3);
        Node.Disk.Registers.FailingCommits = 1;
        TakeSnapshot(Node);
        Assert.Equal(before, Node.Disk.Registers.Position);

        Node.Crash();
        _cluster.Restart(Node);

        Assert.True(Node.Disk.Registers.Position > before);
        Assert.Equal([0, 1, 2, 1], Versions(Node.Disk.Registers));
        Write(_cluster, Node, 3);
        Assert.Equal(2, Node.Machine[3].Version);
    }

    [Fact]
    public void A_disk_that_refuses_the_changes_gets_them_later_and_no_other_snapshot_is_taken_before()
    {
        Write(_cluster, Node, 1);
        Node.Disk.Registers.FailingCommits = 2;
        TakeSnapshot(Node);
        Write(_cluster, Node, 2);
        TakeSnapshot(Node);
        Assert.Equal(0, Node.Disk.Registers.Position);

        _cluster.Run(TimeSpan.FromSeconds(25));

        Assert.Equal([0, 1, 1], Versions(Node.Disk.Registers));
    }

    [Fact]
    public void The_changes_of_a_snapshot_that_was_not_saved_are_in_the_next_one()
    {
        Write(_cluster, Node, 1);
        Node.FailingSaves = 1;
        TakeSnapshot(Node);
        Assert.Equal(0, Node.Disk.Registers.Position);

        Write(_cluster, Node, 2);
        TakeSnapshot(Node);

        Assert.Equal([0, 1, 1], Versions(Node.Disk.Registers));
    }

    [Fact]
    public void The_image_of_a_record_that_may_still_be_on_the_disk_stays_until_the_next_try()
    {
        Node.Disk.SmallBytes = 1;
        Write(_cluster, Node, 1);
        Node.FailingSaves = 1;
        TakeSnapshot(Node);
        var doubtful = Assert.Single(Node.Disk.Images);

        Write(_cluster, Node, 2);
        TakeSnapshot(Node);

        Assert.NotEqual(doubtful, Assert.Single(Node.Disk.Images));
    }

    [Fact]
    public void A_node_with_more_memory_after_a_restart_has_the_state_in_memory_again()
    {
        Write(_cluster, Node, 1, 2);
        TakeSnapshot(Node);
        var onDisk = Node.Disk.Registers.Position;
        for (var restarts = 0; restarts < 3; restarts++)            // the third life has room for all registers
        {
            Node.Crash();
            _cluster.Restart(Node);
        }

        Write(_cluster, Node, 2);
        TakeSnapshot(Node);
        Assert.Equal(onDisk, Node.Disk.Registers.Position);

        Node.Crash();                                               // the next life has none
        _cluster.Restart(Node);
        Assert.Equal([0, 1, 2], Versions(Node.Disk.Registers));
    }

    [Theory]
    [InlineData(false, "has no state")]
    [InlineData(true, "has the state at position 99")]
    public void A_state_that_does_not_fit_the_snapshot_is_refused_with_the_steps(bool isAhead, string found)
    {
        Write(_cluster, Node, 1);
        TakeSnapshot(Node);
        Write(_cluster, Node, 2);
        TakeSnapshot(Node);
        Node.Crash();
        Node.Disk.Registers.Write(isAhead ? 99 : 0, new Register[RegisterMachine.Keys]);
        var reason = "";
        _cluster.OnStop = why => (reason = why) != "";

        _cluster.Restart(Node);

        Assert.False(Node.IsUp);
        Assert.Contains(found, reason);
        Assert.Contains("(raft recover). Both can lose acknowledged writes", reason);
    }

    [Fact]
    public void A_state_without_a_snapshot_is_refused()
    {
        Write(_cluster, Node, 1);
        Node.Crash();
        Node.Disk.Registers.Write(7, new Register[RegisterMachine.Keys]);
        var reason = "";
        _cluster.OnStop = why => (reason = why) != "";

        _cluster.Restart(Node);

        Assert.EndsWith("if the node is new, delete this folder", reason);
    }

    [Fact]
    public void A_follower_gets_the_whole_state_of_the_latest_snapshot_while_the_leader_goes_on()
    {
        var cluster = new SimulatedCluster(3, restsOnDisk: true);
        var leader = cluster.Elect();
        var behind = cluster.All.First(node => node != leader);
        behind.Crash();
        Write(cluster, leader, 1, 2, 3);
        TakeSnapshot(cluster, leader);
        var installed = new List<long>();
        var trace = new List<string>();
        cluster.OnLine = trace.Add;
        cluster.OnStep = step =>
        {
            if (step.Turn.Install is { } install)
                installed.Add(install.Header.Index);
            if (step.Turn.WantsImage)
                Send(cluster, leader, 4);
        };

        cluster.Restart(behind);

        Assert.True(cluster.RunUntil(
            () => behind.AppliedIndex > 5 && behind.AppliedIndex == leader.AppliedIndex, TimeSpan.FromSeconds(5)));
        Assert.Equal([leader.Disk.Registers.Position], installed);
        Assert.Equal(leader.Machine[4], behind.Machine[4]);
        Assert.Single(trace, line => line.Contains("whole image 4 is on the disk", StringComparison.Ordinal));
        cluster.Run(TimeSpan.FromMinutes(2));
        Assert.Single(trace, line => line.Contains("the whole image is deleted", StringComparison.Ordinal));
    }

    [Fact]
    public void A_backup_has_the_whole_state()
    {
        Write(_cluster, Node, 1, 2);
        TakeSnapshot(Node);
        Write(_cluster, Node, 3);

        var call = _cluster.Ask(Node, GetBackup.Instance);
        _cluster.Run(Short);

        var taken = Assert.IsType<BackupTaken>(_cluster.Answers[call]);
        Assert.Null(taken.Snapshot.ChangesSince);
        Assert.Equal(taken.Snapshot.Snapshot.Checksum, Crc32C.Of(taken.Image));
        var machine = new RegisterMachine();
        taken.Image.Position = 0;
        new Raft.Actors.Driver.Applier(machine).Restore(taken.Image, taken.Snapshot.Snapshot.Configuration);
        Assert.Equal([0, 1, 1, 1], Enumerable.Range(0, 4).Select(key => machine[key].Version));
    }

    [Fact]
    public void A_backup_has_the_state_of_its_snapshot_although_the_next_one_reaches_the_disk_before_it_is_written()
    {
        Write(_cluster, Node, 1, 2);
        TakeSnapshot(Node);
        _cluster.Run(TimeSpan.FromSeconds(1));
        TakeSnapshot(Node);
        var position = Node.Disk.Registers.Position;
        (Node.Disk.Slowness, _cluster.DiskRandom) = (100, new FasterAndFaster());

        var call = _cluster.Ask(Node, GetBackup.Instance);
        Send(_cluster, Node, 3);
        _cluster.RunUntil(() => Node.AppliedIndex > position, TimeSpan.FromSeconds(1));
        Node.TakeImage();
        Assert.True(_cluster.RunUntil(() => Node.Disk.Registers.Position > position, TimeSpan.FromSeconds(1)));
        Assert.DoesNotContain(call, _cluster.Answers.Keys);
        _cluster.Run(TimeSpan.FromSeconds(1));

        var taken = Assert.IsType<BackupTaken>(_cluster.Answers[call]);
        Assert.Equal(position, taken.Snapshot.Snapshot.Index);
        var machine = new RegisterMachine();
        new Raft.Actors.Driver.Applier(machine).Restore(taken.Image, taken.Snapshot.Snapshot.Configuration);
        Assert.Equal([0, 1, 1, 0], Enumerable.Range(0, 4).Select(key => machine[key].Version));
    }

    private static IEnumerable<long> Versions(RegisterDisk disk) =>
        disk.Registers.Take(1 + Array.FindLastIndex(disk.Registers, one => one.Version > 0)).Select(one => one.Version);

    private void Write(SimulatedCluster cluster, SimulatedNode leader, params int[] keys)
    {
        cluster.Elect();
        Send(cluster, leader, keys);
        cluster.Run(Short);
    }

    private void Send(SimulatedCluster cluster, SimulatedNode leader, params int[] keys)
    {
        foreach (var key in keys)
            cluster.Ask(leader, new ClientCommand(new RegisterCommand(++_written, _written, key, key).ToBytes()));
    }

    private void TakeSnapshot(SimulatedNode node) => TakeSnapshot(_cluster, node);

    private static void TakeSnapshot(SimulatedCluster cluster, SimulatedNode node)
    {
        node.TakeImage();
        cluster.Run(Short);
    }
}
