using Raft.Actors.Storage;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Specs.Library.Storage;

/// <summary>The lock that keeps two processes from running the same node.</summary>
public sealed class FileLockSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new();
    private readonly TempFolder _folder = TempFolder.Create("lock");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _folder.Dispose();
        return _node.DisposeAsync();
    }

    [Fact]
    public async Task A_node_does_not_start_while_another_process_has_its_journal()
    {
        using (FileLock.Take(_node.Journal + ".lock"))
        {
            File.WriteAllText(_node.Journal + ".pid", "4711");       // as if that process had taken it
            _node.Start();

            Assert.Contains("in use by another node (process 4711)", await _node.ReasonOfEnd());
            await _node.Stop();
        }

        _node.Start();
        await _node.Set("x", "1");
    }

    [Fact]
    public void Only_a_lock_of_another_process_is_reported_as_one()
    {
        var file = Path.Combine(_folder, "file");
        File.WriteAllText(file, "");

        // The lock cannot be created, as on a read-only disk.
        var problem = Record.Exception(() => FileLock.Take(Path.Combine(file, "node.lock")));

        Assert.IsAssignableFrom<IOException>(problem);
        Assert.IsNotType<FileLock.InUseException>(problem);
        using (FileLock.Take(Path.Combine(_folder, "node.lock")))
        {
            var second = Assert.Throws<UsageException>(() => DataFolder.Open(_folder));
            Assert.Contains($"in use by another node (process {Environment.ProcessId})", second.Message);
        }
    }
}
