using System.Text.Json.Nodes;
using Raft.Specs.Processes.Shipped;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Migration;

/// <summary>The data of a real etcd moves to real nodes.</summary>
public sealed class EtcdMoveSpecs
{
    private static readonly string[] Root = ["--user", "root:sésame"], Ana = ["--user", "ana:open"];

    [ProgramFact("etcd", "etcdctl")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Keys_leases_users_and_passwords_move_and_revisions_continue_above()
    {
        await using var etcd = await OldEtcd.Start();
        var lease = await Fill(etcd);
        var before = await OldEtcd.Everything(etcd.Address, Root);
        await using var cluster = ProcessCluster.Prepare(3);

        await etcd.MoveTo(cluster, Root);

        var nodes = cluster.Nodes;
        await cluster.Until("root logs in", async () => (await OldEtcd.Try(nodes, [.. Root, "get", "a"])).Code == 0);
        var after = await OldEtcd.Everything(nodes, Root);
        Assert.Equal(before.Keys, after.Keys);
        Assert.True(after.Revision > before.Revision);
        await Refused(nodes, "has been compacted", [.. Root, "watch", "a", $"--rev={before.Revision + 1}"]);
        await Refused(nodes, "authentication failed", "--user", "ana:closed", "get", "shop/1");
        await Refused(nodes, "permission denied", [.. Ana, "put", "a", "5"]);
        await OldEtcd.RunAt(nodes, [.. Ana, "put", "shop/1", "more"]);
        var written = JsonNode.Parse(await OldEtcd.RunAt(nodes, [.. Ana, "get", "shop/1", "-w", "json"]))!["kvs"]![0]!;
        Assert.Equal(2, (long)written["version"]!);
        Assert.True((long)written["mod_revision"]! > after.Revision);
        await BackupHasAll(cluster, before.Keys.Length);
        await OldEtcd.RunAt(nodes, [.. Root, "lease", "revoke", lease]);
        Assert.Equal("", await OldEtcd.RunAt(nodes, [.. Root, "get", "leased"]));
    }

    private static async Task<string> Fill(OldEtcd etcd)
    {
        var lease = (await etcd.Run("lease", "grant", "3600")).Split(' ')[1];
        string[] commands =
        [
            "put a 1", "put gone 1", "put a 2", "del gone", "compact 4 --physical", "put gone 2", "put a 3", "put b 1",
            "del b", $"put leased 1 --lease={lease}", $"put large {new string('v', 100_000)}", "put shop/1 some",
            "user add root:sésame", "user add ana:open", "user add cert --no-password", "user grant-role root root",
            "role add shop", "role grant-permission shop readwrite --prefix shop/", "user grant-role ana shop",
            "auth enable",
        ];
        foreach (var command in commands)
            await etcd.Run(command.Split(' '));
        return lease;
    }

    private static async Task BackupHasAll(ProcessCluster cluster, int keys)
    {
        var file = Path.Combine(cluster.Folder, "again.raft");
        await OldEtcd.RunAt($"{cluster.AddressOf(1)}", [.. Root, "snapshot", "save", file]);
        Assert.Matches(
            $"a valid backup: {keys} keys of .*, 1 lease, 3 users and [12] roles?",
            (await CliRun.Run("verify", file)).Output);
    }

    private static async Task Refused(string nodes, string error, params string[] arguments) =>
        Assert.Contains(error, (await OldEtcd.Try(nodes, arguments)).Printed, StringComparison.Ordinal);
}
