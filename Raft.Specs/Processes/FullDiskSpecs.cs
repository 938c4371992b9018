using System.Diagnostics;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>A spec that fills a small disk. It is skipped with a reason if it cannot mount one.</summary>
public sealed class SmallDiskFactAttribute : FactAttribute
{
    private static readonly Lazy<string?> Reason = new(() =>
    {
        using var folder = TempFolder.Create("disk");
        using var disk = new SmallDisk(folder);
        return disk.Mount() is { } problem ? $"No small disk can be mounted here: {problem}" : null;
    });

    public SmallDiskFactAttribute() => Skip = Reason.Value;
}

/// <summary>A node process with a full disk.</summary>
public sealed class FullDiskSpecs
{
    [SmallDiskFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_node_whose_disk_is_full_stops_with_one_clear_line_and_catches_up_once_there_is_space()
    {
        await using var cluster = ProcessCluster.Prepare(3);
        using var disk = new SmallDisk(Path.Combine(cluster.Data, "node-3"));
        Assert.Null(disk.Mount());
        for (var node = 1; node <= 3; node++)
            cluster.Start(node);
        await cluster.Leader();

        disk.Fill();
        var acknowledged = 0;
        // Until the disk of node-3 is full. Node-3 must later have the writes that the others acknowledge in this time.
        // A write may fail during an election.
        for (var clock = Stopwatch.StartNew(); !cluster[3].HasExited && clock.Elapsed < ProcessCluster.MaxWait;)
        {
            using var put = await cluster.Put(1, $"key-{acknowledged}", new string('v', 4096));
            acknowledged += put.IsSuccessStatusCode ? 1 : 0;
        }

        Assert.Equal(3, await cluster[3].Exit(ProcessCluster.MaxWait));
        var line = Assert.Single(cluster[3].Error.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Matches(
            @"^raft: node-3 failed: .*\w'?\. The disk is full \(\d+ bytes are free in .*node-3\): free some space, ",
            line);

        disk.Free();
        cluster.Start(3);
        await cluster.Until("node-3 has the writes from its absence", async () =>
            await cluster.Status(3) is not null
            && await cluster.Get(3, $"key-{acknowledged - 1}", "?consistency=stale") is not null);
        for (var key = 0; key < acknowledged; key++)
            Assert.NotNull(await cluster.Get(3, $"key-{key}", "?consistency=stale"));
    }
}
