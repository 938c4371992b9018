using Raft.Specs.InProcess.Runtime.Storage;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>
/// The steps in which real nodes replace, move and delete their files. Windows refuses each of them for a file that is
/// still open, so <c>.ci/wine</c> runs these specs too.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FileHandlingSpecs
{
    private const string Needle = "a-text-that-stands-in-the-file-as-it-is";

    [Theory]
    [InlineData("auto", "image-*")]
    [InlineData("1KiB", "store-*.db")]
    public async Task A_follower_installs_a_snapshot_and_repairs_it_and_a_backup_is_restored(
        string stateMemory, string stateFile)
    {
        await using var cluster = ProcessCluster.Prepare(3);
        await File.AppendAllTextAsync(Path.Combine(cluster.Folder, "members.conf"), $$"""
            raft { state-memory = {{stateMemory}}, scrub-interval = 1s }
            raft.snapshot { every-entries = 10, retain-entries = 0, archive-share = 0 }
            """);
        for (var node = 1; node <= 3; node++)
            cluster.Start(node);
        var follower = (await cluster.Leader() % 3) + 1;
        await Set(cluster, "first", "1");
        await HasValue(cluster, follower, "first", "1");

        await InstallSnapshot(cluster, follower);
        await Repair(cluster, follower, stateFile);
        await BackUpAndRestore(cluster);
    }

    private static async Task InstallSnapshot(ProcessCluster cluster, int follower)
    {
        await cluster[follower].Kill();
        await Set(cluster, "large", new string('a', 300_000));
        await Set(cluster, "x", Needle);
        var missed = (await cluster.Status(await cluster.Leader()))!.LastIndex;
        await cluster.Until("the other nodes have dropped the entries that the follower missed", async () =>
        {
            await Set(cluster, "filler", "1");
            return (await Task.WhenAll(cluster.Running.Select(cluster.Status))).All(one => one?.SnapshotIndex > missed);
        });

        cluster.Start(follower);

        await HasValue(cluster, follower, "x", Needle);
        await cluster.Until("it has a snapshot", async () => (await cluster.Status(follower))?.SnapshotIndex > missed);
    }

    private static async Task Repair(ProcessCluster cluster, int follower, string stateFile)
    {
        var folder = Path.Combine(cluster.Data, $"node-{follower}");

        // A running node would only write its image again, and a starting one would load its state from the image.
        var restarts = stateFile == "image-*";
        if (restarts)
            await cluster[follower].Kill();
        Assert.Contains(true, Directory.GetFiles(folder, stateFile, SearchOption.AllDirectories)
            .Select(file => OpenFile.TryFlip(file, Needle)).ToList());

        if (restarts)
            cluster.Start(follower);

        await cluster.Until("the damaged file is aside", () => Task.FromResult(
            Directory.Exists(Path.Combine(folder, "snapshots.db-damaged"))));
        await Set(cluster, "after", "the repair");
        await HasValue(cluster, follower, "after", "the repair");
        await HasValue(cluster, follower, "x", Needle);
    }

    private static async Task BackUpAndRestore(ProcessCluster cluster)
    {
        var file = Path.Combine(cluster.Folder, "monday.raft");
        await using var restored = ProcessCluster.Prepare(1);

        await Run("backup", file, "--nodes", cluster.Nodes, "--timeout", "60s");
        await Run("restore", file, "--config", restored.ConfigOf(1), "--data", restored.Data);
        restored.Start(1);

        await HasValue(restored, 1, "x", Needle);
        await HasValue(restored, 1, "after", "the repair");
    }

    private static Task Set(ProcessCluster cluster, string key, string value) =>
        Run("set", key, value, "--nodes", cluster.Nodes, "--timeout", "60s");

    private static async Task Run(params string[] arguments)
    {
        var result = await CliRun.Run(arguments);
        Assert.True(result.Code == 0, $"raft {arguments[0]} ended with {result.Code}: {result.Error}");
    }

    private static Task HasValue(ProcessCluster cluster, int node, string key, string value) =>
        cluster.Until($"node-{node} has {key}", async () => await CliRun.Run(
            "get", key, "--consistency", "stale", "--nodes", $"{cluster.AddressOf(node)}") is { Code: 0 } read
            && read.Output.TrimEnd('\n') == value);
}
