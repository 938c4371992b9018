using Microsoft.Data.Sqlite;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Commands;

/// <summary>Commands of operators on the files of stopped nodes.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OfflineSpecs
{
    [Fact]
    public async Task The_log_of_a_stopped_node_shows_terms_votes_and_commands_and_a_flipped_byte_is_found_and_named()
    {
        await using var cluster = await ProcessCluster.Start(1);
        using (await cluster.Put(1, "ana", "4"))
            await cluster[1].Kill();

        var log = await Run(cluster, 1, "log");
        var part = await Run(cluster, 1, "log", "--from", "900");
        Flip(cluster.JournalOf(1));
        var damaged = await Run(cluster, 1, "log");
        var recovered = await Run(cluster, 1, "recover", "--members", "node-1=127.0.0.1:9001", "--yes");

        Assert.Equal(0, log.Code);
        Assert.Matches(@"^raft: read .*\.conf\n$", log.Error);
        Assert.Contains("\tbootstrapped\ta new disk, members node-1\n", log.Output, StringComparison.Ordinal);
        Assert.Contains("\tvote\tfor node-1 in term 1\n", log.Output, StringComparison.Ordinal);
        Assert.Contains("put ana = 4", log.Output, StringComparison.Ordinal);
        Assert.Contains("all checksums are correct", log.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("put ana", part.Output, StringComparison.Ordinal);
        Assert.Equal(1, damaged.Code);
        Assert.Contains("the data is damaged: ", damaged.Error, StringComparison.Ordinal);
        Assert.Contains("checksum", damaged.Error, StringComparison.Ordinal);
        Assert.Equal(1, recovered.Code);
    }

    [Fact]
    public async Task Offline_verbs_refuse_a_running_node_and_a_node_without_data()
    {
        await using var cluster = ProcessCluster.Prepare(2);
        cluster.Start(1);
        await cluster.Until("node-1 answers", async () => await cluster.Status(1) is not null);

        var running = await Run(cluster, 1, "log");
        var never = await Run(cluster, 2, "log");

        Assert.Equal(2, running.Code);
        Assert.Contains("in use by another node", running.Error, StringComparison.Ordinal);
        Assert.Equal(2, never.Code);
        Assert.Contains("never ran with this data folder", never.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(cluster.Data, "node-2")));
    }

    [LinuxFact]
    public async Task Recover_refuses_a_running_node_whose_lock_files_were_deleted()
    {
        await using var cluster = await ProcessCluster.Start(1);
        using (await cluster.Put(1, "ana", "4"))
            Array.ForEach(Directory.GetFiles(cluster.Data, "*.lock", SearchOption.AllDirectories), File.Delete);

        var first = await Run(cluster, 1, "recover", "--yes");
        var second = await Run(cluster, 1, "recover", "--yes");
        await cluster[1].Kill();
        var stopped = await Run(cluster, 1, "recover", "--yes");

        Assert.Equal((2, 2, 0), (first.Code, second.Code, stopped.Code));
        Assert.Contains("although its lock file is missing", second.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_entry_skipped_with_recover_has_no_effect_after_the_restart_of_the_node()
    {
        await using var cluster = await ProcessCluster.Start(1);
        using (await cluster.Put(1, "ana", "4")) { }
        var (_, wrong) = await cluster.Send(1, HttpMethod.Put, "/v1/kv/ana", "5");
        using (await cluster.Put(1, "bob", "6")) { }
        await cluster[1].Kill();

        var noCommand = await Run(cluster, 1, "recover", "--skip", "1");
        var index = $"{wrong.GetProperty("index")}";
        var done = await Run(cluster, 1, "recover", "--skip", index, "--note", "it was wrong");
        var log = await Run(cluster, 1, "log");
        cluster.Start(1);
        await cluster.Leader();

        Assert.Equal((2, 0), (noCommand.Code, done.Code));
        Assert.Contains("entry 1 is not a command", noCommand.Error, StringComparison.Ordinal);
        Assert.Contains($"\tskip\tentry {index} does nothing: ", log.Output, StringComparison.Ordinal);
        Assert.Contains(": it was wrong\n", log.Output, StringComparison.Ordinal);
        Assert.Equal(("4", "6"), (await cluster.Get(1, "ana"), await cluster.Get(1, "bob")));
    }

    [Fact]
    public async Task A_backup_is_restored_as_a_new_cluster()
    {
        await using var old = await ProcessCluster.Start(1);
        for (var n = 0; n < 20; n++)
            using (await old.Put(1, $"key-{n}", $"value-{n}")) { }
        var file = Path.Combine(old.Folder, "monday.raft");
        var backup = await CliRun.RunPatiently("backup", file, "--nodes", old.Nodes);
        Assert.Equal((0, ""), (backup.Code, backup.Error));

        await using var cluster = ProcessCluster.Prepare(3);
        for (var node = 1; node <= 3; node++)
        {
            var restored = await Run(cluster, node, "restore", file);
            Assert.Equal(0, restored.Code);
            cluster.Start(node);
        }
        // Wait until all of them run. The first process that opens a data folder locks it, and the restore must not be
        // the first one.
        await cluster.Leader();
        var again = await Run(cluster, 1, "restore", file);

        Assert.Equal(2, again.Code);
        for (var node = 1; node <= 3; node++)
            Assert.Equal("value-7", await cluster.Get(node, "key-7"));
        using (var put = await cluster.Put(2, "new", "yes"))
            Assert.True(put.IsSuccessStatusCode);
        Assert.Equal(0, (await CliRun.Run("hash", "--nodes", cluster.Nodes)).Code);
    }

    [Fact]
    public async Task One_survivor_is_recovered_as_a_new_cluster_and_other_nodes_join_it()
    {
        await using var cluster = await ProcessCluster.Start(3);
        using (await cluster.Put(1, "kept", "yes")) { }
        await cluster.Until("node-3 has it too", async () =>
            await cluster.Get(3, "kept", "?consistency=stale") == "yes");
        for (var node = 1; node <= 3; node++)
            await cluster[node].Kill();
        foreach (var lost in new[] { "node-1", "node-2" })
            Directory.Delete(Path.Combine(cluster.Data, lost), recursive: true);

        var members = $"node-3={cluster.PeerAddressOf(3)},node-1={cluster.PeerAddressOf(1)}";
        var unsure = await Run(cluster, 3, "recover", "--members", members);
        var sure = await Run(cluster, 3, "recover", "--members", members, "--yes", "--note", "the rack burned");
        var log = await Run(cluster, 3, "log");
        cluster.Start(3);
        cluster.Start(1, "--join");
        await cluster.Until("node-1 votes", async () =>
            (await CliRun.Run("members", "--nodes", cluster.Nodes)).Output.Contains(
                $"node-1\t{cluster.PeerAddressOf(1)}\tvoter", StringComparison.Ordinal));
        await cluster.Until("node-1 knows a leader", async () => (await cluster.Status(1))?.Leader is not null);

        Assert.Equal(2, unsure.Code);
        Assert.Contains("THIS CAN LOSE DATA", unsure.Error, StringComparison.Ordinal);
        Assert.Equal(0, sure.Code);
        Assert.Contains("the rack burned", log.Output, StringComparison.Ordinal);
        Assert.Equal("yes", await cluster.Get(1, "kept"));
        using var put = await cluster.Put(1, "new", "yes");
        Assert.True(put.IsSuccessStatusCode);
    }

    [Fact]
    public async Task Lost_nodes_that_come_back_do_not_join_the_recovered_cluster()
    {
        await using var cluster = await ProcessCluster.Start(3);
        using (await cluster.Put(1, "kept", "yes")) { }
        await cluster.Until("node-3 has it too", async () =>
            await cluster.Get(3, "kept", "?consistency=stale") == "yes");
        for (var node = 1; node <= 3; node++)
            await cluster[node].Kill();

        var recovered = await Run(
            cluster, 3, "recover", "--members", $"node-3={cluster.PeerAddressOf(3)}", "--yes", "--note", "by mistake");
        for (var node = 1; node <= 3; node++)
            cluster.Start(node);
        await cluster.Until("node-1 knows a leader", async () => (await cluster.Status(1))?.Leader is not null);
        using var old = await cluster.Put(1, "after", "old");
        await cluster.Until("node-3 leads, and knows that it is outnumbered", async () =>
            await cluster.Status(3) is { Leader: not null, OtherHistories: not null }
            && (await CliRun.Run("status", "--nodes", $"{cluster.AddressOf(3)}")).Error.Contains("[outnumbered]"));
        var refused = await cluster.Send(3, HttpMethod.Put, "/v1/kv/after?timeout=1s");

        Assert.Equal((0, true, 503), (recovered.Code, old.IsSuccessStatusCode, refused.Status));
        Assert.Equal(
            ("old", null), (await cluster.Get(1, "after"), await cluster.Get(3, "after", "?consistency=stale")));
        Assert.Equal("node-3", (await cluster.Status(3))!.Leader);
        Assert.Contains("of another history", cluster[3].Output + cluster[1].Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stopped_cluster_gets_new_addresses_and_keeps_its_data_and_members()
    {
        await using var cluster = await ProcessCluster.Start(3);
        using (await cluster.Put(1, "kept", "yes")) { }
        for (var node = 1; node <= 3; node++)
            await cluster[node].Kill();
        var file = Path.Combine(cluster.Folder, "members.conf");
        var members = await File.ReadAllTextAsync(file);
        for (var node = 1; node <= 3; node++)
            members = members.Replace(
                cluster.PeerAddressOf(node), $"127.0.0.1:{FreePort.Next()}", StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, members);

        for (var node = 1; node <= 3; node++)
            Assert.Equal(0, (await Run(cluster, node, "move")).Code);
        for (var node = 1; node <= 3; node++)
            cluster.Start(node);
        await cluster.Leader();

        Assert.Equal("yes", await cluster.Get(2, "kept"));
        using var put = await cluster.Put(3, "new", "yes");
        Assert.True(put.IsSuccessStatusCode);
    }

    private static Task<CliRun> Run(ProcessCluster cluster, int node, params string[] words) =>
        CliRun.Run([.. words, "--config", cluster.ConfigOf(node), "--data", cluster.Data]);

    /// <summary>Changes one bit of a record in the middle of the journal, as a broken disk would.</summary>
    private static void Flip(string journal)
    {
        using var connection = new SqliteConnection($"Data Source={journal};Pooling=False");
        connection.Open();
        using var read = connection.CreateCommand();
        read.CommandText = "SELECT ordering, payload FROM event_journal ORDER BY ordering DESC LIMIT 1";
        using var row = read.ExecuteReader();
        Assert.True(row.Read());
        var (ordering, payload) = (row.GetInt64(0), (byte[])row.GetValue(1));
        row.Close();
        payload[^1] ^= 1;
        using var write = connection.CreateCommand();
        write.CommandText = "UPDATE event_journal SET payload = $payload WHERE ordering = $ordering";
        write.Parameters.AddWithValue("$payload", payload);
        write.Parameters.AddWithValue("$ordering", ordering);
        Assert.Equal(1, write.ExecuteNonQuery());
    }
}
