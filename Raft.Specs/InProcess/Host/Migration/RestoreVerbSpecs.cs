using System.Text.Json.Nodes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Migration;

/// <summary><c>raft verify</c> and <c>raft restore</c>, with both kinds of files.</summary>
public sealed class RestoreVerbSpecs : IDisposable
{
    private static readonly string Config = Path.Combine(Repository.Root, "hocon", "node-1.conf");
    private static readonly string Released = Path.Combine(Repository.Root, "Raft.Specs", "Released", "0.1.0");

    private readonly TempFolder _folder = TempFolder.Create("restore");

    private string Data => Path.Combine(_folder, "data");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Verify_counts_a_snapshot_of_etcd()
    {
        var file = Save(new EtcdModel { Leases = { [7] = 60 } }.Put("a", "1").Put("bb", "22", 7).Snapshot());

        Assert.Equal(
            new CliRun(0, $"{file} is a valid snapshot of etcd: 2 keys of 6 bytes at revision 3, 1 lease, 0 users and "
                + "0 roles\n", ""),
            await CliRun.Run("verify", file));
    }

    [Fact]
    public async Task Verify_counts_a_released_backup()
    {
        var done = await CliRun.Run("verify", Path.Combine(Released, "backup.raft"), "--json");

        var found = JsonNode.Parse(done.Output)!;
        Assert.Equal((0, "raft"), (done.Code, (string?)found["format"]));
        Assert.InRange((long)found["keys"]!, 1, (long)found["revision"]!);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_damaged_file_is_refused_before_anything_is_written(bool isOfEtcd)
    {
        var bytes = isOfEtcd
            ? new EtcdModel().Put("a", "1").Snapshot()
            : await File.ReadAllBytesAsync(Path.Combine(Released, "backup.raft"));
        bytes[bytes.Length / 2] ^= 1;
        var file = Save(bytes);

        Assert.All([await CliRun.Run("verify", file), await Restore(file)], done =>
        {
            Assert.Equal((2, ""), (done.Code, done.Output));
            Assert.Contains("is damaged", done.Error, StringComparison.Ordinal);
        });
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public async Task Without_a_place_for_the_data_both_kinds_of_restore_are_named()
    {
        var done = await CliRun.Run("restore", Path.Combine(Released, "backup.raft"), "--group", "bank-5");

        Assert.Equal(2, done.Code);
        Assert.Contains("add --nodes: a restore does not use $RAFT_NODES", done.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Verify_checks_the_zeros_and_the_hash_that_etcdctl_saves_after_a_backup()
    {
        var data = await File.ReadAllBytesAsync(Path.Combine(Released, "backup.raft"));
        byte[] padded = [.. data, .. new byte[(512 - (data.Length % 512)) % 512]];
        byte[] whole = [.. padded, .. System.Security.Cryptography.SHA256.HashData(padded)];

        Assert.Equal(0, (await CliRun.Run("verify", Save(whole))).Code);
        foreach (var damaged in (byte[][])[whole[..^1], [.. whole, 0], [.. whole[..^1], (byte)~whole[^1]]])
        {
            var done = await CliRun.Run("verify", Save(damaged));
            Assert.Equal(2, done.Code);
            Assert.Contains("the end of the file is damaged", done.Error, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("raft.max-command-size=2KiB", "the key 'large' has 3005 bytes with its value")]
    [InlineData("raft.max-state-size=2KiB", "raft.max-state-size is 2048")]
    public async Task Settings_that_are_too_small_for_the_keys_are_named(string setting, string problem)
    {
        var file = Save(new EtcdModel().Put("large", new string('v', 3000)).Snapshot());

        var done = await Restore(file, "--set", setting);

        Assert.Equal(2, done.Code);
        Assert.Contains(problem, done.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public async Task A_node_of_a_closed_cluster_needs_tokens_from_its_start_and_is_restored_only_once()
    {
        var file = Save(new EtcdModel { HasAuthentication = true }.Put("a", "1").Snapshot());

        Assert.StartsWith("node-1 holds etcd's 1 key", (await Restore(file)).Output, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(Data, "node-1", "needs-tokens")));
        Assert.Contains("is not empty", (await Restore(file)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_members_than_those_of_the_backup_get_a_warning()
    {
        var done = await Restore(Path.Combine(Released, "backup.raft"), "--set", "raft.members.node-9=127.0.0.1:9009");

        Assert.Equal(0, done.Code);
        Assert.Contains("empty the data folder and correct it", done.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("cluster-1.conf", "", null)]
    [InlineData("node-1.conf", "--set raft.join=on", null)]
    [InlineData("cluster-2.conf", "--members node-2=127.0.0.1:9002", "would be a cluster of its own")]
    [InlineData("cluster-2.conf", "--set raft.autopilot.bootstrap-expect=1", "would be a cluster of its own")]
    [InlineData("cluster-1.conf", "--set raft.autopilot.bootstrap-expect=1", null)]
    [InlineData("cluster-1.conf", "--members node-1=127.0.0.1:9001", null)]
    [InlineData("cluster-2.conf", "--members node-1=127.0.0.1:9001,node-2=127.0.0.1:9002", null)]
    public async Task A_restore_that_would_give_each_node_its_own_cluster_is_refused(
        string config, string options, string? refusal)
    {
        string[] files = [Path.Combine(Released, "backup.raft"), Save(new EtcdModel().Put("a", "1").Snapshot())];
        foreach (var file in files)
        {
            var done = await CliRun.Run(
            [
                "restore", file, "--config", Path.Combine(Repository.Root, "hocon", config),
                "--data", Path.Combine(Data, Path.GetFileName(file)),
                .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            ]);

            Assert.Equal(refusal is null ? 0 : 2, done.Code);
            Assert.Contains(refusal ?? "for a cluster of node-1", done.Output + done.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task With_autopilot_a_restored_node_awaits_the_expected_voters()
    {
        var done = await CliRun.Run(
            "restore", Path.Combine(Released, "backup.raft"), "--data", Data,
            "--config", Path.Combine(Repository.Root, "hocon", "cluster-2.conf"));

        Assert.Equal(0, done.Code);
        Assert.Contains("and 2 that autopilot adds", done.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_joins_takes_new_addresses_from_its_settings_too()
    {
        await Restore(Path.Combine(Released, "backup.raft"));

        var moved = await CliRun.Run(
            "move", "--config", Config, "--data", Data, "--set", "raft.join=on",
            "--set", "raft.members.node-2=127.0.0.1:9012");

        Assert.Contains("node-2=127.0.0.1:9012", moved.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_move_names_the_members_that_its_settings_do_not_list()
    {
        await Restore(Path.Combine(Released, "backup.raft"), "--members", "node-1=127.0.0.1:9001,far=127.0.0.1:9009");

        var moved = await CliRun.Run("move", "--config", Config, "--data", Data);

        Assert.Contains("the addresses of far have not changed", moved.Error, StringComparison.Ordinal);
    }

    private Task<CliRun> Restore(string file, params string[] more) =>
        CliRun.Run(["restore", file, "--config", Config, "--data", Data, .. more]);

    private string Save(byte[] bytes)
    {
        var file = Path.Combine(_folder, "saved");
        File.WriteAllBytes(file, bytes);
        return file;
    }
}
