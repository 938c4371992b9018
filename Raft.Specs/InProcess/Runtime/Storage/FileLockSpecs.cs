using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Host.Configuration;
using Raft.Host.Nodes;
using Raft.Specs.InProcess.Runtime.Node;

namespace Raft.Specs.InProcess.Runtime.Storage;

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

    [Theory]
    [InlineData("4711", "process 4711")]                            // an earlier version
    [InlineData("{0}\nshop-7d4b\n", "process {0} on shop-7d4b")]    // a container, in which it has our id
    public async Task A_node_opens_no_file_while_another_process_has_its_journal(string note, string holder)
    {
        using (FileLock.Take(_node.Journal + ".lock"))
        {
            File.WriteAllText(_node.Journal + ".pid", note.Replace("{0}", $"{Environment.ProcessId}"));
            _node.Start();

            Assert.Contains(
                $"in use by another node ({holder.Replace("{0}", $"{Environment.ProcessId}")})",
                await _node.ReasonOfEnd());
            Assert.False(File.Exists(_node.Snapshots));
            await _node.Stop();
        }

        _node.Start();
        await _node.Set("x", "1");
    }

    [Fact]
    public async Task A_node_does_not_start_without_its_lock()
    {
        Directory.CreateDirectory(_node.Journal + ".lock");

        _node.Start();

        Assert.Contains("Its lock was not taken", await _node.ReasonOfEnd());
    }

    [Fact]
    public async Task Two_actor_systems_of_a_process_can_share_a_journal_but_not_a_node()
    {
        _node.Start();
        await _node.Set("x", "1");
        var config = _node.System.Settings.Config;
        var settings = RaftSettings.Create(config.GetConfig("raft"));
        var second = ActorSystem.Create("second", config);
        try
        {
            var copy = RaftGroups.Get(second).Start("disk", settings, () => new KeyValueMachine());
            var other = RaftGroups.Get(second).Start("other", settings, () => new KeyValueMachine());

            var refused = await Assert.ThrowsAsync<RaftNodeFailedException>(
                () => copy.Stopped.WaitAsync(DiskNode.MaxWait));
            Assert.Contains("(raft-disk-n1 in the actor system hosts of this process)", refused.Message);
            Assert.IsType<CommandAnswer.Committed>(
                await other.Client.Execute(KeyValues.Put("y", "2"), DiskNode.MaxWait));
            Assert.Contains("in use by another node", (await _node.Check()).Damage);
        }
        finally
        {
            await second.Terminate().WaitAsync(DiskNode.MaxWait);
        }

        await _node.Set("x", "2");
    }

    [Fact]
    public async Task The_lock_outlasts_its_node_while_a_thread_of_that_node_writes()
    {
        _node.Start();
        await _node.Settle();
        var held = NodeLock.Take(_node.System, _node.System.Settings.Config.GetConfig("raft.journal"), "slow")!;
        var write = held.Holding(() => { });
        held.Dispose();
        await _node.Stop();

        Assert.Throws<FileLock.InUseException>(() => FileLock.Take(_node.Journal + ".lock"));
        write();
        await Wait.Until("the lock is free", () => Record.Exception(FreeLock) is null);

        void FreeLock() => FileLock.Take(_node.Journal + ".lock").Dispose();
    }

    [Theory]
    [InlineData("file:a%20b.db?cache=private", "a b.db")]
    [InlineData("file:shared?mode=memory&cache=shared", null)]
    [InlineData("file::memory:", null)]
    [InlineData("data/../a.db", "a.db")]
    public void The_lock_lies_beside_the_file_that_SQLite_opens(string source, string? file) => Assert.Equal(
        file is null ? null : Path.GetFullPath(file),
        SqliteFile.FullPathOf($"connection-string = \"Data Source={source}\"", "raft.journal"));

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
