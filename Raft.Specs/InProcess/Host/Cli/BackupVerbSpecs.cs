using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Host.Http;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>
/// <c>raft backup</c>: a file has all that was committed, and no newer backup is lost for an older one.
/// </summary>
public sealed class BackupVerbSpecs : HttpFixture, IDisposable
{
    private static readonly ClusterConfiguration Members =
        ClusterConfiguration.Of(new Member(new NodeId("node-2"), "127.0.0.1:9002"));

    private readonly TempFolder _folder = TempFolder.Create("backup");
    private string _timeout = "60s";            // for a busy machine

    public BackupVerbSpecs() => Status = Status! with { Configuration = Members };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_backup_is_written_to_a_new_file_and_never_overwrites_one()
    {
        var file = Path.Combine(_folder, "b.raft");
        HoldsUpTo(42);
        // Another user has put a link where a temporary file could be.
        var victim = file + ".victim";
        await File.WriteAllTextAsync(victim, "mine");
        if (!OperatingSystem.IsWindows())
            File.CreateSymbolicLink(file + ".0123abcd.part", victim);

        var first = await Backup(file);
        var second = await Backup(file);

        Assert.Equal(new CliRun(0, $"{file} holds everything up to 42, from node-2\n", ""), first);
        Assert.Equal(42, Raft.Actors.Client.Backup.Open(new MemoryStream(await File.ReadAllBytesAsync(file))).Index);
        Assert.Equal(2, second.Code);
        Assert.Equal("mine", await File.ReadAllTextAsync(victim));
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        Assert.Equal(2, (await Backup(_folder, "--every", "1h")).Code);
        Assert.Equal(2, (await Backup(file, "--keep", "2")).Code);
    }

    [Fact]
    public async Task The_download_catches_up_by_itself_because_a_load_balancer_may_choose_another_node()
    {
        HoldsUpTo(42);
        await Get("/v1/members");
        var ofTheFirstRequest = Operations.CatchUps;

        Assert.Equal(0, (await Backup(Path.Combine(_folder, "b.raft"))).Code);

        Assert.Equal((2 * ofTheFirstRequest) + 1, Operations.CatchUps);
    }

    [Fact]
    public async Task Another_member_is_asked_if_the_first_cannot_write_the_backup()
    {
        HoldsUpTo(42);
        var problem = $$"""{"title":"No","status":503,"detail":"{{Raft.Actors.Driver.WholeImages.NotWritten}}"}""";
        var full = 0;
        await using var first = await Member();
        await using var second = await Member();

        var result = await CliRun.RunPatiently(
            "backup", Path.Combine(_folder, "b.raft"), "--nodes", $"{first.Address},{second.Address}");

        Assert.Equal((0, ""), (result.Code, result.Error));

        Task<SpecProxy> Member() => SpecProxy.Start((proxy, context) =>
            context.Request.Path == "/v1/backup" && IsAskedFirst(context.Connection.LocalPort)
                ? SpecProxy.Answer(context, 503, "application/problem+json", problem)
                : proxy.Forward(context, Client.BaseAddress!));

        bool IsAskedFirst(int port) => (full = full == 0 ? port : full) == port;
    }

    [Fact]
    public async Task A_slow_status_is_no_obstacle_within_the_time_limit()
    {
        HoldsUpTo(42);
        Operations.Delay = TimeSpan.FromMilliseconds(800);

        Assert.Equal(0, (await Backup(Path.Combine(_folder, "b.raft"))).Code);
    }

    [Fact]
    public async Task A_backup_that_cannot_be_stored_leaves_no_part_of_it()
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder, "backups")).FullName;
        HoldsUpTo(42);

        var failed = await Backup(folder);       // a folder, and --keep is missing

        Assert.NotEqual(0, failed.Code);
        Assert.Equal([folder], Directory.GetFileSystemEntries(_folder));
    }

    [Fact]
    public async Task A_folder_keeps_the_latest_backups_and_those_that_are_ahead_of_the_new_one()
    {
        foreach (var index in new[] { 10, 30, 20 })
        {
            HoldsUpTo(index);
            Assert.Equal(0, (await Backup(_folder, "--keep", "2")).Code);
        }
        Assert.Equal([10, 20, 30], Kept());

        HoldsUpTo(31);
        await Backup(_folder, "--keep", "2");

        Assert.Equal([30, 31], Kept());
    }

    [Fact]
    public async Task Two_schedules_in_one_folder_delete_nothing_and_say_so()
    {
        foreach (var (index, keep, code) in new[] { (10, "7", 0), (20, "1", 2), (30, "1", 2), (40, "7", 2) })
        {
            HoldsUpTo(index);
            var run = await Backup(_folder, "--keep", keep);
            Assert.Equal((code, code != 0), (run.Code, run.Error.Contains("another schedule")));
        }

        Assert.Equal([10, 20, 30, 40], Kept());
    }

    [Fact]
    public async Task After_restores_a_folder_has_the_latest_of_each_history()
    {
        HoldsUpTo(10);
        var (monday, time) = (Operations.Image!, new DateTimeOffset(2026, 2, 2, 23, 0, 0, TimeSpan.Zero));
        var latest = (await SaveThree(monday, after: 900))[1..].ToList();

        foreach (var writes in new[] { 500, 5 })
        {
            time = time.AddMinutes(40);
            var restored = RestoredRecord.Of(
                monday, monday.Bootstrap with { Incarnation = 6 }, new([.. Members.Members.Values]), time);

            latest.AddRange((await SaveThree(restored with { History = new JoinedHistory(writes, 0) }, writes))[1..]);
            Assert.Equal(latest.Order(), Kept());
        }

        Assert.Contains("a recovery: 4.", (await Backup(_folder, "--keep", "2")).Error, StringComparison.Ordinal);
        Assert.Empty((await Backup(_folder, "--keep", "2", "--json")).Error);
    }

    [Fact]
    public async Task The_backups_of_a_cluster_that_started_empty_do_not_replace_those_with_the_data()
    {
        HoldsUpTo(0);
        var empty = Operations.Image!;

        await SaveThree(empty, after: 900);
        await SaveThree(empty with { Term = 7 }, after: 0);

        Assert.Equal([2, 3, 902, 903], Kept());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Another_history_deletes_no_backup_also_when_its_log_is_longer(bool firstHasIdentity)
    {
        HoldsUpTo(0);
        LedgerSnapshot Cluster(long number) => Operations.Image! with
        {
            History = number > 1 || firstHasIdentity ? new JoinedHistory(number, 0) : null,
            Snapshot = new SnapshotHeader(
                0, 0, 0, ClusterConfiguration.Of(new Member(new NodeId("node-2"), "a:1", Incarnation: number)), 0, 0),
        };

        await SaveThree(Cluster(1), after: 10);
        await SaveThree(Cluster(2), after: 900);

        Assert.Equal([12, 13, 902, 903], Kept());
    }

    [Fact]
    public async Task A_name_from_a_wrong_clock_does_not_make_a_backup_the_latest()
    {
        HoldsUpTo(10);
        await Backup(_folder, "--keep", "1");
        File.Move(Directory.GetFiles(_folder).Single(), Path.Combine(_folder, "raft-20991224T090000000Z.raft"));
        await File.WriteAllTextAsync(Path.Combine(_folder, "raft-20991224T100000000Z.raft"), "not a backup");

        HoldsUpTo(10);
        await Backup(_folder, "--keep", "1");

        Assert.Equal([10], Kept());
        Assert.Equal(2, Directory.GetFiles(_folder).Length);
        Assert.False(File.Exists(Path.Combine(_folder, "raft-20991224T090000000Z.raft")));
    }

    [Fact]
    public async Task A_node_without_a_leader_gives_a_backup_only_if_the_user_accepts_an_old_one()
    {
        var file = Path.Combine(_folder, "b.raft");
        HoldsUpTo(20);
        Operations.Behind = "no leader is known";

        _timeout = "2s";
        var refused = await Wait.For(
            "the last attempt gets its answer", () => Backup(file),
            one => !one.Error.Contains("respond", StringComparison.Ordinal));
        _timeout = "60s";
        var old = await Backup(file, "--consistency", "stale");

        Assert.Equal(3, refused.Code);
        Assert.Equal(
            "raft: No leader is known.\nraft: --consistency stale saves what one node has, which may be old\n",
            refused.Error);
        Assert.Equal((0, $"{file} holds everything up to 20, from node-2\n"), (old.Code, old.Output));
        Assert.Contains("lacks the acknowledged writes in its log", old.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_node_may_need_longer_for_a_backup_than_the_time_limit()
    {
        HoldsUpTo(7);
        (_timeout, Operations.BackupDelay) = ("4s", TimeSpan.FromSeconds(6));

        Assert.Equal(0, (await Backup(Path.Combine(_folder, "b.raft"))).Code);
    }

    [Fact]
    public async Task A_plain_download_is_a_backup_in_the_present_format()
    {
        HoldsUpTo(7);

        var answer = await Get("/v1/backup");

        Assert.StartsWith("raft backup 2\n", answer.Text, StringComparison.Ordinal);
        Assert.Equal(7, Raft.Actors.Client.Backup.Open(new MemoryStream(answer.Body)).Index);
    }

    [Fact]
    public async Task A_node_that_is_cut_off_gives_its_own_copy_only_on_request()
    {
        HoldsUpTo(7);
        Operations.Behind = "no leader is known";

        Assert.Equal(503, (await Get("/v1/backup")).Status);
        Assert.Equal(200, (await Get("/v1/backup?consistency=stale")).Status);
    }

    private void HoldsUpTo(int index) => Operations.Image = new LedgerSnapshot(
        new NodeBootstrapped("raft-demo", new NodeId("node-2"), 5, Members), 3, null,
        new SnapshotHeader(index, 3, 0, Members, 0, 0), [], default);

    /// <summary>A cluster elects a leader and takes writes. Returns the indexes of its three backups.</summary>
    private async Task<long[]> SaveThree(LedgerSnapshot start, int after)
    {
        long[] indexes = [.. Enumerable.Range(after + 1, 3).Select(writes => start.Snapshot.Index + writes)];
        foreach (var index in indexes)
        {
            var header = start.Snapshot with { Index = index, Term = start.Term + 1 };
            Operations.Image = start with { Term = header.Term, Snapshot = header };
            Assert.Equal(0, (await Backup(_folder, "--keep", "2")).Code);
        }

        return indexes;
    }

    private IEnumerable<long> Kept() => Directory.GetFiles(_folder)
        .Where(file => new FileInfo(file).Length > 20)
        .Select(file =>
        {
            using var backup = Raft.Actors.Client.Backup.Open(File.OpenRead(file));
            return backup.Index;
        })
        .Order();

    private Task<CliRun> Backup(string file, params string[] options) => CliRun.Run(
        ["backup", file, .. options, "--nodes", Client.BaseAddress!.ToString(), "--timeout", _timeout]);
}
