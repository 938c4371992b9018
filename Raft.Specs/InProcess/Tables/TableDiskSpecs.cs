using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Groups;
using Raft.Testing;
using static Raft.Specs.InProcess.Tables.UserTables;

namespace Raft.Specs.InProcess.Tables;

/// <summary>Tables on disks with little room, in virtual time.</summary>
public sealed class TableDiskSpecs : IDisposable
{
    private readonly Ward _ward = new($"tables-{Guid.NewGuid():N}");

    private RaftTestCluster Cluster => _ward.Cluster;

    public void Dispose() => _ward.Dispose();

    [Fact]
    public void A_backup_and_a_new_member_wait_for_room_on_the_disk_while_writes_go_on()
    {
        var users = new UserTables(_ward, nodes: 1, "raft.snapshot { retain-entries = 0, archive-share = 0 }");
        var (group, learner) = (_ward.Leader.Group(), users.Join(First));
        var (own, other) = (_ward.Leader.ImagesOf(_ward.Group), learner.ImagesOf(_ward.Group));
        (own.FreeBytes, other.FreeBytes) = (12 << 20, (8 << 20) + 1);
        users.Send(new Put(1, "ana"));

        var refused = Assert.ThrowsAny<Exception>(() => Cluster.Wait(group.Client.Backup(Ward.Limit)));
        Assert.Contains("the disk has 12 MiB free", refused.Message);
        Assert.Equal(2, users.Send(new Put(2, "bob")));
        Cluster.Wait(group.Client.TakeSnapshot(Ward.Limit));
        _ward.Pass(5);
        Assert.Equal(ProblemCode.DiskLow, group.Problems().Single().Code);

        own.FreeBytes = 1 << 30;
        _ = Cluster.Start(() => group.Client.Members.AddVoter(Ward.MemberOf(learner), Ward.Limit));
        _ward.Pass(20);
        Assert.Single(group.Link.Members!.Voters);
        Assert.Contains(learner.Group().Problems(), one => one.Message(true).Contains("cannot store the leader"));
        Assert.Equal(0, Cluster.Wait(group.Client.Status(Ward.Limit)).Peers.Single().SnapshotPercent);
        other.FreeBytes = 1 << 30;
        Cluster.AdvanceUntil(() => group.Link.Members!.Voters.Count == 2);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_snapshot_frees_the_space_of_a_large_erasure_without_waiting_for_further_writes()
    {
        var users = new UserTables(_ward, nodes: 1, first: () => Release(email => new Listed(email), (release, table) =>
            release.Does((Fill batch) => Enumerable.Range(batch.First, 200).ToList()
                .ForEach(key => table.Set(key, new($"{key}".PadRight(1000)))))));
        var client = _ward.Leader.Group().Client;
        for (var first = 0; first < 17_000; first += 200)
            users.Call(shop => shop.Send(new Fill(first)));
        Cluster.Wait(client.TakeSnapshot(Ward.Limit));

        Cluster.Wait(client.Execute(TableMessages.Request(TableRequestKind.RebuildIndex, "users:Email"u8), Ward.Limit));
        _ward.Pass(5);

        var status = Cluster.Wait(client.Status(Ward.Limit));
        Assert.Equal(status.AppliedIndex, status.SnapshotIndex);
    }

    [Fact]
    public void The_warning_and_early_snapshots_go_by_all_shards_on_the_disk()
    {
        var users = new UserTables(_ward, nodes: 1);
        var (group, images) = (_ward.Leader.Group(), _ward.Leader.ImagesOf(_ward.Group));
        var shards = Enumerable.Range(0, 47).Select(_ => images.Disk.Join()).ToList();
        images.FreeBytes = 100 << 20;
        users.Send(new Put(1, new('a', 100_000)));
        _ward.Pass(5);
        Assert.Empty(group.Problems());
        Assert.Equal(0, Cluster.Wait(group.Client.Status(Ward.Limit)).SnapshotIndex);

        shards.ForEach(shard => shard.Own = new(State: 1 << 20, Changes: 500 << 10, 0, 0));
        users.Send(new Put(2, "bob"));
        _ward.Pass(5);

        Assert.Equal(ProblemCode.DiskLow, group.Problems().Single().Code);
        Assert.NotEqual(0, Cluster.Wait(group.Client.Status(Ward.Limit)).SnapshotIndex);
    }

    [Fact]
    public void The_reserve_for_writes_does_not_hold_back_the_image_that_a_majority_needs()
    {
        var users = new UserTables(_ward, hocon: "raft.snapshot { retain-entries = 0, archive-share = 0 }");
        Cluster.Crash(_ward.Follower);
        _ward.Pass(10);
        users.Send(new Put(1, "ana"));
        Cluster.Wait(_ward.Leader.Group().Client.TakeSnapshot(Ward.Limit));
        _ward.Leader.ImagesOf(_ward.Group).FreeBytes = 12 << 20;
        Cluster.Crash(_ward.Running.Single(node => node != _ward.Leader));

        users.Deploy(First, _ward.Follower);
        _ward.Pass(15);

        Assert.Equal(2, users.Send(new Put(2, "bob")));
    }

    [Fact]
    public void The_log_that_a_view_has_kept_is_emptied_after_a_backup_without_another_commit()
    {
        var users = new UserTables(_ward, nodes: 1);
        var group = _ward.Leader.Group();
        Commit(1);
        using (((TableEngine)group.Link.Tables!).Disk.OpenView())
            Commit(2);
        var log = Directory.GetFiles(_ward.Leader.ImagesOf(_ward.Group).StateFolder!, "*-wal").Single();
        Assert.NotEqual(0, new FileInfo(log).Length);

        Cluster.Wait(group.Client.Backup(Ward.Limit)).Dispose();
        _ward.Pass(1);

        Assert.Equal(0, new FileInfo(log).Length);

        void Commit(int key)
        {
            users.Send(new Put(key, $"{key}"));
            Cluster.Wait(group.Client.TakeSnapshot(Ward.Limit));
            _ward.Pass(1);
        }
    }

    [Fact]
    public void An_index_build_waits_for_room_on_a_followers_disk_while_writes_go_on()
    {
        var users = new UserTables(_ward);
        var full = Cluster.Nodes.Except([_ward.Leader, _ward.Follower]).Single();
        full.ImagesOf(_ward.Group).FreeBytes = 30 << 20;
        users.Send(new Put(1, "ana"));

        users.Deploy(Indexed, _ward.Follower);

        Assert.Equal(1, users.Send(new Put(1, "ana")));     // only a new value would wait for the unique index
        Assert.Contains(
            _ward.Leader.Group().Problems(), one => one.Message(true).Contains($"disk of {full.Name} is almost full"));
        full.ImagesOf(_ward.Group).FreeBytes = 1 << 30;
        _ward.Pass(5);
        Assert.Equal(1, users.Read(new Owner("ana"), _ward.Follower));
    }

    [Fact]
    public void An_index_build_does_not_wait_for_the_room_that_unsaved_changes_have_reserved()
    {
        var users = new UserTables(_ward, nodes: 1);
        _ward.Leader.ImagesOf(_ward.Group).FreeBytes = 90 << 20;
        for (var key = 1; key <= 15; key++)
            users.Send(new Put(key, "", Length: 200_000));

        users.Deploy(Indexed, _ward.Leader);

        Assert.DoesNotContain(_ward.Leader.Group().Problems(), one => one.Message(true).Contains("paused"));
    }

    [Fact]
    public void An_index_build_leaves_the_end_of_the_states_limit_to_commands()
    {
        var users = new UserTables(_ward, nodes: 1, "raft.max-state-size = 1MiB");
        for (var key = 1; key <= 10; key++)
            users.Send(new Put(key, "", Length: 99_000));

        users.Deploy(Indexed, _ward.Leader);

        Assert.Contains(_ward.Leader.Group().Problems(), one => one.Message(true).Contains("paused, because the"));
    }

    [Fact]
    public void A_full_state_keeps_an_index_that_it_could_not_build_again()
    {
        var users = new UserTables(_ward, nodes: 1, "raft.max-state-size = 128KiB", Indexed);
        for (var key = 1; key <= 100; key++)
            users.Get(client => client.TrySend(new Put(key, $"{key}", Length: 900)));
        var rebuild = TableMessages.Request(TableRequestKind.RebuildIndex, "users:Email:unique"u8);

        var answer = Cluster.Wait(_ward.Leader.Group().Client.Execute(rebuild, Ward.Limit));

        Assert.Contains("Make room first", Assert.IsType<CommandAnswer.StateFull>(answer).Reason);
        Assert.Equal(1, users.Read(new Owner("1".PadRight(900))));
    }

    [Fact]
    public void Disks_that_fill_together_refuse_new_data_while_reads_and_deletions_go_on()
    {
        var users = new UserTables(_ward);
        users.Send(new Put(1, "ana", Length: 200_000));
        users.Send(new Put(2, "bob"));
        foreach (var node in Cluster.Nodes)
            node.ImagesOf(_ward.Group).FreeBytes = 50_000;
        _ward.Pass(5);

        var refused = users.Get(client => client.TrySend(new Put(3, "cem")), _ward.Follower).Outcome;

        Assert.Contains("the disks are almost full", Assert.IsType<CommandAnswer.StateFull>(refused).Reason);
        Assert.Contains(_ward.Leader.Group().Problems(), one => one.Code == ProblemCode.StateFull);
        Assert.Contains("bob", users.Read(new Show(2)));
        users.Send(new Put(1, "ana"));
        _ward.Pass(5);
        Assert.Equal(3, users.Send(new Put(3, "cem")));
    }

    [Fact]
    public void The_room_that_deletions_leave_inside_the_file_counts_as_free()
    {
        var users = new UserTables(_ward, nodes: 1);
        for (var key = 1; key <= 10; key++)
            users.Send(new Put(key, "", Length: 100_000));
        Cluster.Wait(_ward.Leader.Group().Client.TakeSnapshot(Ward.Limit));
        _ward.Leader.ImagesOf(_ward.Group).FreeBytes = 400_000;
        _ward.Pass(5);
        Assert.IsType<CommandAnswer.StateFull>(users.Get(client => client.TrySend(new Put(11, "cem"))).Outcome);

        users.Send(new Put(1, ""));
        Cluster.Wait(_ward.Leader.Group().Client.TakeSnapshot(Ward.Limit));
        _ward.Pass(5);

        Assert.Equal(11, users.Send(new Put(11, "cem")));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(1)]
    public void Changes_are_saved_before_they_or_their_log_outgrow_a_small_disk(int rows)
    {
        var users = new UserTables(_ward, nodes: 1);
        _ward.Leader.ImagesOf(_ward.Group).FreeBytes = 5 << 20;

        for (var key = 1; key <= 15; key++)
            users.Send(new Put(key % rows, $"{key}", Length: 200_000));

        Assert.NotEqual(0, Cluster.Wait(_ward.Leader.Group().Client.Status(Ward.Limit)).SnapshotIndex);
    }

    [Theory]
    [InlineData("", 10L << 30)]
    [InlineData("raft.max-state-size = 20GiB", long.MaxValue)]
    public void Tables_warn_above_the_measured_size_unless_an_operator_has_chosen_a_limit(string hocon, long warnsAbove)
    {
        _ = new UserTables(_ward, nodes: 1, hocon);

        Assert.Equal(warnsAbove, ((TableEngine)_ward.Leader.Group().Link.Tables!).Abilities.SupportedBytes);
    }

    [Fact]
    public void The_tables_report_a_log_that_a_view_has_kept_until_it_is_emptied()
    {
        var users = new UserTables(_ward, nodes: 1);
        var (group, tables) = (_ward.Leader.Group(), (TableEngine)_ward.Leader.Group().Link.Tables!);
        Commit(1);
        using (tables.Disk.OpenView())
            Commit(2);
        Assert.NotEqual(0, tables.Abilities.PinnedLogBytes!());

        tables.Abilities.EmptyLog!();

        Assert.Equal(0, tables.Abilities.PinnedLogBytes!());

        void Commit(int key)
        {
            users.Send(new Put(key, $"{key}"));
            Cluster.Wait(group.Client.TakeSnapshot(Ward.Limit));
            _ward.Pass(1);
        }
    }

    [Fact]
    public void A_backup_takes_no_snapshot_that_would_fill_the_disk()
    {
        var users = new UserTables(_ward, nodes: 1);
        var client = _ward.Leader.Group().Client;
        users.Send(new Put(1, "", Length: 250_000));
        _ward.Leader.ImagesOf(_ward.Group).FreeBytes = 17 << 20;

        var refused = Assert.ThrowsAny<Exception>(() => Cluster.Wait(client.Backup(Ward.Limit)));

        Assert.Contains("the disk has 17 MiB free", refused.Message);
        Assert.Equal(0, Cluster.Wait(client.Status(Ward.Limit)).SnapshotIndex);
    }

    [Fact]
    public void A_backup_does_not_wait_for_a_file_that_cannot_be_written()
    {
        var users = new UserTables(_ward, nodes: 1);
        Directory.CreateDirectory(Path.Combine(_ward.Leader.ImagesOf(_ward.Group).StateFolder!, "tables-1.db"));
        users.Send(new Put(1, "ana"));

        var refused = Assert.ThrowsAny<Exception>(() => Cluster.Wait(_ward.Leader.Group().Client.Backup(Ward.Limit)));

        Assert.Contains(Raft.Actors.Driver.WholeImages.NotWritten, refused.Message);
    }

    [RaftType("fill")]
    private sealed record Fill(int First) : IRaftCommand;

    private sealed record Listed([RaftIndex] string Email);
}
