using Microsoft.Data.Sqlite;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;
using Raft.Host.Http;
using Raft.Specs.InProcess.Tables;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.InProcess.Tables.UserTables;

namespace Raft.Specs.InProcess.Groups.Backups.Log;

/// <summary>The log backup of real nodes in virtual time, and the commands that read its files.</summary>
public sealed class LogBackupSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("log-backup");
    private readonly Ward _ward = new($"log-{Guid.NewGuid():N}"[..20]);
    private UserTables _users = null!;
    private int _written;

    private string Place => Path.Combine(_folder, "backups");

    private string Now => RestorePoint.TextOf(_ward.Cluster.UtcNow.ToUnixTimeMilliseconds());

    private string[] Backups => Files(".raft");

    public void Dispose()
    {
        _ward.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_log_continues_through_snapshots_elections_and_restarts_without_another_backup()
    {
        Start();
        Write(30);
        var early = Now;
        _ward.Pass(1);
        _ward.Cluster.Crash(_ward.Leader);
        Write(30);
        _ward.Restart(_ward.Leader);
        _ward.Pass(20);
        _ward.Cluster.Nodes.ToList().ForEach(node => _ward.Restart(node));
        Write(30);
        _ward.Pass(30);

        Assert.Single(Backups);
        Assert.Equal(("30", "90"), (await Export("--at", early), await Export("--at", "latest")));
        Assert.Contains("all files are valid", (await Raft(0, "verify", Place)).Output);
        Assert.All(_ward.Running, node => Assert.Empty(node.Group().Problems()));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_writer_that_has_just_got_a_snapshot_takes_the_entries_from_another_member()
    {
        Start();
        var (writer, bucket) = (_ward.Follower, new Bucket());
        foreach (var node in _ward.Cluster.Nodes.Except([writer]))
            _ward.Restart(node, settings => settings with { Backups = default });
        _ward.Cluster.Crash(writer);
        _ward.Cluster.WaitForLeader();
        _ward.Restart(writer, settings => ToTarget(settings, bucket));
        _ward.Pass(40);
        bucket.IsFull = true;
        Write(30);

        _ward.Type($"raft reset {writer.Name} --group {_ward.Group}");
        _ward.Pass(10);
        bucket.IsFull = false;
        _ward.Pass(20);

        Download(bucket);
        Assert.Equal(("30", 1), (await Export("--at", "latest"), Backups.Length));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_next_writer_continues_the_log_in_a_target_that_it_cannot_list()
    {
        Start();
        var bucket = new Bucket();
        _ward.Cluster.Nodes.ToList().ForEach(node => _ward.Restart(node, settings => ToTarget(settings, bucket)));
        _ward.Pass(30);
        Write(30);
        _ward.Pass(25);

        _ward.Cluster.Crash(_ward.Cluster.WaitForLeader());
        Write(30);
        _ward.Pass(30);

        Download(bucket);
        Assert.Equal(("60", 1), (await Export("--at", "latest"), Backups.Length));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_volume_that_has_lost_its_files_gets_a_full_backup_at_once()
    {
        Start();
        Write(30);
        _ward.Pass(30);

        Array.ForEach(Directory.GetFiles(Place), File.Delete);
        _ward.Pass(30);

        Assert.Equal("30", await Export("--at", "latest"));
    }

    [Fact]
    public async Task Log_files_without_their_full_backup_are_not_valid_and_get_a_new_one()
    {
        Start(nodes: 1);
        Write(5);
        _ward.Pass(30);

        File.Delete(Assert.Single(Backups));

        Assert.Contains("no full backup", (await Raft(2, "verify", Place)).Output);
        _ward.Pass(30);
        Assert.Equal("5", await Export("--at", "latest"));
    }

    [Fact]
    public async Task A_log_file_that_goes_missing_between_others_causes_a_full_backup()
    {
        Start(nodes: 1);
        var before = Files(".raftlog");
        Write(5);
        _ward.Pass(40);

        Array.ForEach(Files(".raftlog")[before.Length..^1], File.Delete);
        _ward.Pass(30);

        Assert.Equal(("5", 2), (await Export("--at", "latest"), Backups.Length));
    }

    [Fact]
    public async Task Undo_tells_of_commands_in_the_rest_of_the_second_at_which_its_range_ends()
    {
        Start(nodes: 1);
        var from = Now;
        Write(1);
        _ward.Pass(2 - (_ward.Cluster.UtcNow.Millisecond / 1000.0) + 0.2);
        var to = $"{Now[..^5]}Z";
        Write(2);
        _ward.Pass(20);

        var undo = await Raft(0, "undo", Place, "--from", from, "--to", to, "--output", NewFile());

        Assert.Contains("so 2 more such commands", undo.Error);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Commands_outrun_a_volume_that_is_away_and_then_a_delay_and_a_gap_are_reported()
    {
        using var metrics = new MetricsText(NodeMetrics.MeterName);
        Start(nodes: 1);
        _ward.Restart(_ward.Leader, settings => settings with { RetainEntries = 0 });
        _ward.Pass(20);
        Directory.Move(Place, $"{Place}-away");
        File.WriteAllText(Place, "");
        Write(30);
        var lost = Now;
        _ward.Pass(1);
        Write(30);
        _ward.Pass(30);
        Assert.Contains(_ward.Leader.Group().Problems(), problem => problem.Code == ProblemCode.BackupOverdue);
        Assert.Matches($"raft_backup_log_age_seconds{{group=\"{_ward.Group}\".*}} [3-9]\\d", metrics.Render());

        File.Delete(Place);
        Directory.Move($"{Place}-away", Place);
        _ward.Pass(30);

        Assert.Matches($"raft_backup_log_gaps_total{{group=\"{_ward.Group}\".*}} 1\n", metrics.Render());
        Assert.Equal(("60", 2), (await Export("--at", "latest"), Backups.Length));
        Assert.Contains("had a gap", (await Raft(2, "export", Place, "--at", lost, "--output", NewFile())).Error);
        Assert.Contains("a gap from position", (await Raft(0, "verify", Place)).Output);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Rotation_deletes_old_log_files_and_each_backup_that_stays_leads_to_the_next()
    {
        Start(every: "60s");
        var (first, future) = (Files(".raftlog")[0], $"{Place}/raft-29990101T000000000Z-{_ward.Group}.raftlog");
        File.Copy(first, future);
        for (var minute = 0; minute < 4; minute++)
        {
            Write(10);
            _ward.Pass(60);
        }

        Assert.False(File.Exists(first) || File.Exists(future));
        Assert.Contains("2 full backups, of which 1 follow", (await Raft(0, "verify", Place)).Output);
    }

    [Fact]
    public async Task A_folder_with_two_histories_lists_them_and_gives_the_one_that_is_named()
    {
        Start(nodes: 1);
        Write(5);
        _ward.Pass(20);
        var first = _ward.Leader.Group().KnownStatus().History!;
        _ward.Erase(_ward.Leader);
        Directory.Delete(_ward.Cluster.Folder, recursive: true);
        _ward.Restart(_ward.Leader);
        Write(2);
        _ward.Pass(30);

        var refused = await Raft(2, "export", Place, "--output", NewFile());

        Assert.Contains($"\n  {first}  can restore", refused.Error);
        Assert.Equal("5", await Export("--history", first));
        Assert.Equal("2", await Export("--history", _ward.Leader.Group().KnownStatus().History!));
        File.Delete(Backups[^1]);
        Assert.Contains("no full backup to begin at", (await Raft(2, "verify", Place)).Output);
    }

    [Fact]
    public async Task The_history_of_a_row_has_each_command_with_the_row_before_and_after()
    {
        Start(nodes: 1);
        _users.Send(new Put(1, "ana"));
        _ward.Pass(1);
        var (since, file) = (Now, NewFile());
        _users.Send(new Put(1, "eve"));
        _users.Send(new Put(2, "bob"));
        _ward.Pass(20);

        await Raft(0, "export", Place, "--changes-since", since, "--output", file);

        Assert.Equal(
            """1 put users 1 {"Email":"ana"} {"Email":"eve"}|1 put users 2 {"Email":"bob"}""",
            Query(file, $"""
                SELECT group_concat(concat_ws(' ', shard, command, table_name, key_json, before, after), '|')
                FROM _changes WHERE time >= '{since}' AND unixepoch(time) > 0 AND position > 0
                """));
    }

    [Fact]
    public async Task It_also_has_the_removal_of_a_row_that_was_gone_already()
    {
        _users = new UserTables(_ward, 1, Hocon("1h"), () => Release(
            email => email, (release, users) => release.On((Erase erase) => users.Remove(erase.Key))));
        _ward.Pass(30);
        Write(1);
        var (since, file) = (Now, NewFile());
        foreach (var key in (int[])[0, 0, 7])
            _users.Get(client => client.Send(new Erase(key)), _ward.Leader);
        _ward.Pass(20);

        await Raft(0, "export", Place, "--changes-since", since, "--output", file);

        Assert.Equal(
            "0 \"ana\" 1|0 1",
            Query(file, "SELECT group_concat(concat_ws(' ', key_json, before, after, version), '|') FROM _changes"));
    }

    [Fact]
    public async Task A_table_may_have_a_name_that_the_export_would_like_for_itself()
    {
        _users = new UserTables(_ward, 1, Hocon("1h"), () => Release(email => email, (release, _) =>
        {
            var gone = release.Has<int, int>("gone");
            release.On((Erase erase) =>
            {
                gone.Set(erase.Key, 1);
                return true;
            });
        }));
        _ward.Pass(30);
        var (since, file) = (Now, NewFile());
        _users.Get(client => client.Send(new Erase(7)), _ward.Leader);
        _ward.Pass(20);

        await Raft(0, "export", Place, "--changes-since", since, "--output", file);

        Assert.Equal("1 1", Query(file, "SELECT (SELECT count(*) FROM gone) || ' ' || count(*) FROM _changes"));
    }

    [Fact]
    public async Task Undo_lists_what_it_cannot_take_back_and_names_the_commands_of_a_range()
    {
        Start(nodes: 1);
        var (from, file) = (Now, NewFile());
        Write(2);
        var to = Now;
        _ward.Pass(1);
        _users.Send(new Put(0, "later"));
        _ward.Pass(20);
        string[] undo = ["undo", Place, "--from", from, "--to", to, "--output", file];

        var misspelt = await Raft(2, [.. undo, "--command", "Put"]);
        var partial = await Raft(1, undo);

        Assert.Contains("It has: put", misspelt.Error);
        Assert.Matches("cannot be taken back: put .* users 0 since.*\n.*takes back 1 of 2 commands", partial.Output);
        Assert.Contains("\"key\":1,\"before\":{\"Email\":\"ana\"},\"after\":null", Assert.Single(File.ReadLines(file)));
    }

    [Fact]
    public void Another_kind_of_state_machine_refuses_the_setting_by_its_name()
    {
        _ward.Boot(nodes: 1, Hocon("1h"));
        _ward.Pass(2);

        Assert.Contains(_ward.Cluster.Log, line => line.Contains("raft.backup.log") && line.Contains("only tables"));
        Assert.Null(RaftGroups.Get(_ward.Cluster.Nodes[0].System).Find(_ward.Group));
    }

    private static RaftSettings ToTarget(RaftSettings settings, Bucket bucket) =>
        settings with { Backups = settings.Backups with { Folder = null }, BackupTarget = bucket };

    private static async Task<CliRun> Raft(int code, params string[] arguments)
    {
        var result = await CliRun.Run(arguments);
        Assert.True(result.Code == code, $"{result}");
        return result;
    }

    private static string Query(string file, string sql)
    {
        using var database = new SqliteConnection($"Data Source={file};Pooling=false");
        database.Open();
        using var command = new SqliteCommand(sql, database);
        return $"{command.ExecuteScalar()}";
    }

    // A virtual disk has no archive, so only the entries that a node retains outlast its snapshots.
    private string Hocon(string every) => $$"""
        raft.backup { every = {{every}}, log = 10s, keep = 2, folder = "{{Place.WithSlashes()}}" }
        raft.snapshot.every-entries = 7
        """;

    private string[] Files(string extension) =>
        [.. Directory.GetFiles(Place).Where(one => one.EndsWith(extension, StringComparison.Ordinal)).Order()];

    private string NewFile() => Path.Combine(_folder, $"{Guid.NewGuid():N}");

    private void Start(int nodes = 3, string every = "1h")
    {
        _users = new UserTables(_ward, nodes, Hocon(every));
        _ward.Pass(30);
    }

    private void Write(int rows)
    {
        var leader = _ward.Cluster.WaitForLeader();
        for (var end = _written + rows; _written < end; _written++)
            _users.Get(client => client.Send(new Put(_written, "ana")), leader);
        _ward.Pass(0.1);
    }

    private void Download(Bucket bucket)
    {
        Array.ForEach(Directory.GetFiles(Place), File.Delete);
        foreach (var (name, bytes) in bucket.Saved)
            File.WriteAllBytes(Path.Combine(Place, name), bytes);
    }

    /// <summary>Returns the number of exported rows.</summary>
    private async Task<string> Export(params string[] options)
    {
        var file = NewFile();
        await Raft(0, ["export", Place, "--output", file, .. options]);
        return Query(file, "SELECT count(*) FROM users");
    }

    [RaftType("erase")]
    private sealed record Erase(int Key) : IRaftCommand<bool>;
}
