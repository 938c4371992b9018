namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Backups whose callers do not wait for them, with real files.</summary>
public sealed class AbandonedBackupSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task The_image_of_an_abandoned_backup_is_deleted_like_all_others()
    {
        _node.Start();
        for (var n = 0; n < 10; n++)
        {
            await _node.Set("x", new string((char)('a' + n), 600_000));
            using var gone = new CancellationTokenSource();
            var backup = _node.Group.Client.Backup(DiskNode.MaxWait, gone.Token);
            await gone.CancelAsync();
            try
            {
                (await backup).Dispose();       // it was faster
            }
            catch (OperationCanceledException)
            {
            }

            await _node.Snapshot();             // also waits until the node has answered the backup
        }

        await _node.Set("x", "small");
        await _node.Snapshot();
        await _node.Set("y", "small");
        await _node.Snapshot();
        // Images are deleted in the background.
        Assert.True(
            SpinWait.SpinUntil(() => _node.Images.Count <= 2, DiskNode.MaxWait), string.Join(", ", _node.Images));
    }
}
