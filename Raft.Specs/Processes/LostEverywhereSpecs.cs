using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Runtime.Node;
using Raft.Specs.InProcess.Runtime.Storage;
using Raft.Testing.Simulation;

namespace Raft.Specs.Processes;

/// <summary>The journals lost their last events, and no other node has them. Nobody can send them again.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class LostEverywhereSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    /// <summary>The message names a section of repairs.md. This is its second way.</summary>
    [Fact]
    public async Task A_single_node_serves_clients_after_the_repair_that_its_own_message_names()
    {
        _node.Start();
        for (var i = 1; i <= 20; i++)
            await _node.Set("x", $"{i}");
        await Task.Delay(500);                  // the high-water mark is saved at most every 200 ms
        var (journal, log) = (Copy(_node.Journal), Copy(_node.Journal + "-wal"));
        await _node.Stop();
        log[log.Length / 2] ^= 1;
        File.WriteAllBytes(_node.Journal, journal);
        File.WriteAllBytes(_node.Journal + "-wal", log);
        _node.Start();
        Assert.Contains("repairs.md, \"A damaged disk\"", await _node.ReasonOfEnd());
        await _node.Stop();

        _node.Rows("PRAGMA wal_checkpoint(TRUNCATE)");
        _node.Start();

        Assert.IsType<CommandAnswer.Committed>(
            await _node.Group.Client.Execute(KeyValues.Put("y", "1"), TimeSpan.FromSeconds(15)));
    }

    /// <summary>A power failure, and disks that report a write before it is durable.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_cluster_whose_nodes_all_lost_their_last_entry_elects_a_leader(int nodes)
    {
        var cluster = new SimulatedCluster(nodes);
        cluster.Propose(cluster.Elect(), "write");
        cluster.Run(TimeSpan.FromSeconds(2));
        foreach (var node in cluster.All)
            node.Crash();
        foreach (var node in cluster.All)
            node.Disk.LoseLast(1);
        foreach (var node in cluster.All)
            cluster.Restart(node);

        cluster.Run(TimeSpan.FromMinutes(10));

        Assert.NotNull(cluster.Leader);
    }

    private static byte[] Copy(string file)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }
}
