using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Runtime.Storage;
using Shop;

namespace Raft.Specs.InProcess.Samples;

/// <summary>The state machine of the documents whose state is in a database, in a node with real files.</summary>
public sealed class VisitsSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new() { OtherMachine = () => new Visits() };
    private readonly DiskNode _other = new() { OtherMachine = () => new Visits() };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        await _other.DisposeAsync();
    }

    [Fact]
    public async Task The_counts_continue_after_each_restart()
    {
        for (var life = 0; life < 3; life++)
        {
            _node.Start();
            Assert.Equal((life * 3) + 1, await Visit(_node, "home"));
            await _node.Snapshot();
            Assert.Equal((life * 3) + 2, await Visit(_node, "home"));
            await _node.Snapshot();
            Assert.Equal((life * 3) + 3, await Visit(_node, "home"));
            await _node.Stop();
        }

        Assert.Null((await _node.Check()).Damage);
        var machine = new Visits();
        await _node.Replay(machine);
        Assert.Equal(9, BitConverter.ToInt64(machine.Query("home"u8.ToArray()).Span));
    }

    [Fact]
    public async Task A_backup_has_all_counts_and_another_node_continues_with_them()
    {
        _node.Start();
        await Visit(_node, "home");
        await _node.Snapshot();
        await Visit(_node, "cart");
        using (var backup = await _node.Group.Client.Backup(DiskNode.MaxWait))
            await _other.Restore(backup);

        _other.Start();

        Assert.Equal(2, await Visit(_other, "home"));
        Assert.Equal(2, await Visit(_other, "cart"));
    }

    [Fact]
    public async Task A_lost_database_is_refused_and_the_reason_names_it()
    {
        _node.Start();
        for (var snapshots = 0; snapshots < 2; snapshots++)
        {
            await Visit(_node, "home");
            await _node.Snapshot();
        }

        await _node.Stop();
        Directory.Delete(_node.Snapshots + "-state", recursive: true);

        _node.Start();

        Assert.Contains("snapshots.db-state", await _node.ReasonOfEnd(), StringComparison.Ordinal);
    }

    private static async Task<long> Visit(DiskNode node, string page)
    {
        var answer = await node.Group.Client.Execute(System.Text.Encoding.UTF8.GetBytes(page), DiskNode.MaxWait);
        return BitConverter.ToInt64(Assert.IsType<CommandAnswer.Committed>(answer).Result.Span);
    }
}
