using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>The archive of the log in real files, with the default settings.</summary>
public sealed class ArchiveFolderSpecs : IDisposable
{
    private readonly DiskGroup _group = new();

    public void Dispose() => _group.Dispose();

    [Fact]
    public async Task After_snapshots_and_a_restart_of_the_others_a_follower_gets_entries_and_no_snapshot()
    {
        _group.Start(1, 2, 3);
        for (var key = 0; key < 8; key++)
            await _group.Set(1, $"large-{key}", new string('x', 500_000));
        await _group.Snapshots();
        var before = (await _group[3].Client.Status(DiskNode.MaxWait)).SnapshotIndex;
        await _group.Stop(3);
        await _group.Set(1, "missed", "1");
        foreach (var node in (int[])[1, 2])
        {
            await _group.Get(node, "missed");
            Assert.IsType<CommandAnswer.Committed>(
                await _group[node].Client.Order(TakeSnapshot.Instance, DiskNode.MaxWait));
        }

        await _group.Stop(1, 2);
        _group.Start(1, 2, 3);

        Assert.Equal("1", await _group.Get(3, "missed"));
        Assert.Equal(before, (await _group[3].Client.Status(DiskNode.MaxWait)).SnapshotIndex);
    }
}
