using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Runtime.Node;
using Raft.Specs.InProcess.Runtime.Storage;

namespace Raft.Specs.Processes;

/// <summary>The journals lost their last events, and no other node has them. Nobody can send them again.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class LostEverywhereSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    /// <summary>The message names a section of repairs.md. This is its second way, which loses entries.</summary>
    [Fact]
    public async Task A_single_node_serves_clients_after_the_repair_and_the_recovery_that_its_messages_name()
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
        await Wait.Until("it reports the loss", () => _node.Group.Problems().Any(
            one => one.Code == ProblemCode.EntriesLost && one.Remedy.Contains("raft recover")));
        await _node.Stop();

        await _node.Recover();
        _node.Start();

        Assert.IsType<CommandAnswer.Committed>(
            await _node.Group.Client.Execute(KeyValues.Put("y", "1"), DiskNode.MaxWait));
    }

    private static byte[] Copy(string file)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }
}
