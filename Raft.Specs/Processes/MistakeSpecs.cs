using Raft.Host.Api;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>Ordinary mistakes of an operator, with real processes.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class MistakeSpecs
{
    private const string Claim = "Two processes claim";

    [Fact]
    public async Task The_check_and_the_start_name_raft_add_for_a_node_that_is_only_in_the_settings()
    {
        await using var cluster = await ProcessCluster.Start(1, spare: 1);
        await cluster[1].Kill();
        string[] check = ["node", "--check", "--config", cluster.ConfigOf(1), "--data", cluster.Data];
        string[] edit = ["--set", $"raft.members.node-2={cluster.PeerAddressOf(2)}"];

        var (before, after) = (await CliRun.Run(check), await CliRun.Run([.. check, .. edit]));
        cluster.Start(1, edit);

        var remedy = $"raft add node-2 {cluster.PeerAddressOf(2)}";
        Assert.Equal((0, 0), (before.Code, after.Code));
        Assert.DoesNotContain("raft.members", before.Output, StringComparison.Ordinal);
        Assert.Contains(remedy, after.Output, StringComparison.Ordinal);
        await cluster[1].WaitForOutput(remedy);
    }

    [Fact]
    public async Task The_check_refuses_an_emptied_journal_until_a_recovery_finds_nothing_to_keep()
    {
        await using var cluster = await ProcessCluster.Start(1);
        await Write(cluster, 1, "key");
        var snapshots = Actors.Storage.RecordTable.OfSnapshots(Path.Combine(cluster.Data, "node-1", "snapshots.db"));
        await Wait.Until("the node has marked an entry", () =>
        {
            using var table = snapshots.Open();
            return Task.FromResult(table?.MarkOf("raft-kv-node-1") is { LastLogIndex: > 0 });
        });
        await cluster[1].Kill();
        var journal = Path.Combine(cluster.Data, "node-1", "journal.db");
        Actors.Storage.SqliteFile.Delete(journal);
        await File.WriteAllBytesAsync(journal, []);
        // As after another group has found the journal missing, and has created it.
        Directory.CreateDirectory(Path.Combine(cluster.Data, "node-1", "snapshots.db-journals"));
        string[] node = ["--config", cluster.ConfigOf(1), "--data", cluster.Data];

        var refused = await CliRun.Run(["node", "--check", .. node]);
        var recovery = await CliRun.Run(["recover", "--yes", .. node]);

        Assert.Equal((ExitCode.Usage, ExitCode.Done), (refused.Code, recovery.Code));
        Assert.Contains("is not the journal", refused.Error, StringComparison.Ordinal);
        Assert.Contains("now accepts its journal", recovery.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Done, (await CliRun.Run(["node", "--check", .. node])).Code);
    }

    [Fact]
    public async Task A_copy_of_a_member_is_reported_and_refused_and_a_restart_is_not()
    {
        await using var cluster = await ProcessCluster.Start(2);
        await cluster[2].Kill();
        var copied = Path.Combine(cluster.Folder, "copy");
        Folders.Copy(Path.Combine(cluster.Data, "node-2"), Path.Combine(copied, "node-2"));
        cluster.Start(2);
        await Write(cluster, 2, "before");
        var before = cluster[1].Output;

        await using var copy = HostProcess.Start(
            "node", "--config", cluster.ConfigOf(2), "--data", copied,
            "--set", $"raft.host.http.port={FreePort.Next()}",
            "--set", $"akka.remote.dot-netty.tcp.port={FreePort.Next()}",
            "--set", $"akka.remote.dot-netty.tcp.public-port={cluster.PeerAddressOf(2).Split(':')[1]}");

        await cluster[1].WaitForOutput(Claim);
        await Write(cluster, 2, "after");
        Assert.DoesNotContain(Claim, before, StringComparison.Ordinal);
        Assert.Matches($@"responds at {cluster.PeerAddressOf(2)}, .* from 127\.0\.0\.1:\d+", cluster[1].Output);
        Assert.DoesNotContain("cannot be reached", cluster[1].Output[before.Length..], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_whose_committed_entries_a_leader_contradicts_is_not_started_again()
    {
        await using var cluster = await ProcessCluster.Start(1, spare: 1);
        cluster.Start(2);
        Assert.Equal(0, (await CliRun.Run(
            "add", "node-2", cluster.PeerAddressOf(2), "--learner", "--nodes", cluster.Nodes, "--timeout", "1m")).Code);
        await Write(cluster, 2, "early");
        await cluster[1].Kill();
        var (folder, early) = (Path.Combine(cluster.Data, "node-1"), Path.Combine(cluster.Folder, "early"));
        Folders.Copy(folder, early);
        cluster.Start(1);
        for (var i = 0; i < 20; i++)
            await Write(cluster, 2, $"late-{i}");
        await Task.WhenAll(cluster[1].Kill(), cluster[2].Kill());

        // The only voter returns from an earlier copy of its folder, and reaches a later term.
        Directory.Delete(folder, recursive: true);
        Directory.Move(early, folder);
        cluster.Start(1);
        await Write(cluster, 1, "other");
        await cluster[1].Kill();
        cluster.Start(1);
        await Write(cluster, 1, "another");
        cluster.Start(2);

        Assert.Equal(ExitCode.Usage, await cluster[2].Exit(ProcessCluster.MaxWait));
        Assert.Contains("before you start it again", cluster[2].Error, StringComparison.Ordinal);
    }

    private static Task Write(ProcessCluster cluster, int node, string key) =>
        cluster.Until($"node-{node} has {key}", async () => await cluster.Status(node) is not null
            && (await cluster.Send(node, HttpMethod.Put, $"/v1/kv/{key}", "1")).Status == 200
            && (await cluster.Send(node, HttpMethod.Get, $"/v1/kv/{key}")).Status == 200);
}
