using Raft.Actors;
using Raft.Actors.Backups;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;
using Raft.Host.Http;
using Raft.Testing;
using DiskFault = Raft.Testing.VirtualTime.Fault;

namespace Raft.Specs.InProcess.Groups.Backups;

/// <summary>Backups on a schedule, with real nodes and files in virtual time.</summary>
public sealed class ScheduledBackupSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("schedule");

    private string Hocon => $"raft.backup {{ every = 60s, keep = 2, folder = \"{Place.WithSlashes()}\" }}";

    private string Place => Path.Combine(_folder, "backups");

    private string[] Files => Directory.Exists(Place) ? [.. Directory.GetFiles(Place).Order()] : [];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_folder_keeps_the_latest_backups_and_the_last_has_all_writes()
    {
        using var ward = new Ward("rotated");
        ward.Start(hocon: Hocon);
        ward.Pass(100);
        var before = Files;
        ward.Count(7);

        ward.Pass(60);

        Assert.Equal([before[1], Files[1]], Files);
        using var last = Backup.Open(File.OpenRead(Files[1]));
        Assert.Equal(("rotated", ward.Leader.Group().KnownStatus().CommitIndex), (last.Group, last.Index));
    }

    [Fact]
    public void The_time_of_the_last_backup_survives_an_election_and_is_a_metric_of_each_node()
    {
        using var metrics = new MetricsText(NodeMetrics.MeterName);
        using var ward = new Ward("elected");
        ward.Start(hocon: Hocon);
        ward.Pass(30);
        File.Delete(Assert.Single(Files));

        ward.Cluster.Crash(ward.Leader);
        ward.Pass(30);

        Assert.Empty(Files);
        Assert.All(ward.Running, node => Assert.Matches(
            $"raft_backup_age_seconds{{group=\"elected\",node=\"{node}\"}} 4\\d", metrics.Render()));
        ward.Pass(25);
        Assert.Single(Files);
    }

    [Fact]
    public void A_crash_loop_rotates_no_backup_away_but_a_new_history_gets_its_own_at_once()
    {
        using var ward = new Ward("looping");
        var node = ward.Start(nodes: 1, hocon: Hocon.Replace("60s", "1h"));
        ward.Pass(20);

        ward.Restart(node);
        ward.Pass(20);
        Assert.Single(Files);

        ward.Erase(node);
        ward.Restart(node);
        ward.Pass(20);
        Assert.Equal(2, Files.Length);
    }

    [Fact]
    public void Without_a_majority_an_old_state_does_not_pass_for_a_new_backup()
    {
        using var ward = new Ward("lonely");
        ward.Start(hocon: Hocon);
        ward.Pass(30);

        ward.Cluster.Nodes.ToList().ForEach(ward.Cluster.Isolate);
        ward.Pass(100);

        Assert.Single(Files);
        Assert.All(ward.Running, node => Assert.Contains(
            node.Group().Problems(), problem => problem.Code == ProblemCode.BackupOverdue));
    }

    [Fact]
    public void A_slow_disk_does_not_stop_the_backups()
    {
        using var ward = new Ward("slow");
        ward.Start(nodes: 1, hocon: Hocon);
        ward.Pass(20);
        ward.Cluster.World.Disk.Faults.Rule = (_, _) => DiskFault.Slow(TimeSpan.FromSeconds(1.2));

        for (var end = ward.Cluster.Now + TimeSpan.FromSeconds(75); ward.Cluster.Now < end;)
            ward.Count();

        Assert.True(ward.Leader.Group().Own.CannotServe);
        Assert.Equal(2, Files.Length);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_set_is_one_file_from_a_host_with_all_shards_and_without_one_the_problem_says_so()
    {
        using var cluster = new RaftTestCluster(
            node => RaftGroups.Get(node.System).StartShards("bank", 4, () => new Ward.Counter()), hocon: Hocon);
        cluster.Advance(TimeSpan.FromSeconds(25));
        var leader = cluster.WaitForLeader("bank-1");

        Stop(leader, "bank-2");
        cluster.Advance(TimeSpan.FromSeconds(60));

        Assert.Equal(2, Files.Length);
        using var last = File.OpenRead(Files[1]);
        Assert.Equal(4, SetBackup.Open(last).Parts.Count);
        foreach (var (number, node) in cluster.Nodes.Except([leader]).Index())
            Stop(node, $"bank-{number + 3}");
        cluster.Advance(TimeSpan.FromSeconds(60));
        Assert.Contains("this one lacks bank-2", leader.Group("bank-1").Problems()[0].Message(withDetail: true));

        void Stop(TestNode node, string shard) => cluster.Wait(cluster.Start(() => node.Group(shard).Stop()));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void A_lower_number_to_keep_frees_room_while_backups_fail_if_the_latest_is_sound(bool isDamaged, int left)
    {
        using var ward = new Ward("crowded");
        var fails = false;
        var node = ward.Start(nodes: 1, hocon: Hocon, machine: _ => new Ward.Counter { LosesState = () => fails });
        ward.Pass(100);
        var before = Files;
        if (isDamaged)
            File.WriteAllBytes(before[1], File.ReadAllBytes(before[1])[..^1]);

        fails = true;
        ward.Restart(node, settings => settings with { Backups = settings.Backups with { Keep = 1 } });
        ward.Pass(100);

        Assert.Equal(before.TakeLast(left), Files);
    }

    [Fact]
    public void An_unmounted_volume_gets_no_backup_in_its_place_and_a_new_one_only_after_its_mark()
    {
        using var ward = new Ward("mounted");
        var node = ward.Start(nodes: 1, hocon: Hocon);
        ward.Pass(20);

        Directory.Move(Place, $"{Place}-away");
        Directory.CreateDirectory(Place);
        ward.Pass(70);

        Assert.Empty(Files);
        var problem = node.Group().Problems().First(one => one.Code == ProblemCode.BackupFailing);
        Directory.CreateDirectory(problem.Symptom.Detail!.Split("mkdir -p ")[1]);
        ward.Pass(60);
        Assert.NotEmpty(Files);
        Assert.Empty(node.Group().Problems());
    }

    [Fact]
    public void Beside_another_schedule_it_stores_its_backups_and_deletes_none()
    {
        using var ward = new Ward("shared");
        var daily = new BackupFolder(Place, 7, "shared") { Schedule = "keep-7" }.Mark;
        daily.Set();
        var node = ward.Start(nodes: 1, hocon: Hocon);

        ward.Pass(160);

        Assert.Equal(3, Files.Length);
        Assert.EndsWith(".raft-shared@keep-7", Assert.Single(node.Group().Problems()).Symptom.Detail);
        Directory.Delete(daily.Place);
        ward.Pass(60);
        Assert.Equal((2, 0), (Files.Length, node.Group().Problems().Count));
    }

    [Fact]
    public void The_order_to_found_a_group_warns_of_its_backups()
    {
        using (var lost = new Ward("refounded"))
        {
            lost.Start(nodes: 1, hocon: Hocon);
            lost.Pass(20);
        }

        using var empty = new Ward("refounded");
        empty.Boot(nodes: 1, hocon: $"{Hocon}\nraft.founders = none");

        var plan = empty.Cluster.Wait(
            empty.Cluster.Start(() => RaftBootstrap.Run(RaftGroups.Get(empty.Cluster.Nodes[0].System), dryRun: true)));

        Assert.Contains("has backups of refounded", plan.Warning);
    }

    [Fact]
    public void A_schedule_needs_exactly_one_destination()
    {
        using var ward = new Ward("aimless");
        var settings = ward.Start(nodes: 1, hocon: Hocon).Group().Settings;
        RaftSettings[] wrong =
        [
            settings with { BackupTarget = new Bucket() },
            settings with { Backups = settings.Backups with { Folder = null } },
        ];

        Assert.All(wrong, one => Assert.Equal("raft.backup.folder", Assert.Throws<RaftConfigException>(
            () => RaftGroups.Get(ward.Leader.System).Start("other", one, () => new Ward.Counter())).Key));
    }
}
