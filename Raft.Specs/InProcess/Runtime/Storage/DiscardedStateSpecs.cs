using Raft.Actors;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>What the files of a node keep about a state that is taken for wrong.</summary>
public sealed class DiscardedStateSpecs : IAsyncLifetime, IDisposable
{
    private readonly DiskGroup _group = new();
    private readonly DiskNode _node = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.DisposeAsync();

    public void Dispose() => _group.Dispose();

    [Theory]
    [InlineData("256MiB", 10, 0)]               // only a log
    [InlineData("256MiB", 10, 1)]               // an image in its record
    [InlineData("256MiB", 300_000, 1)]          // an image in a file
    [InlineData("1KiB", 300_000, 2)]            // changes of a state on the disk
    public async Task The_state_before_a_reset_can_be_started_also_after_a_later_repair(
        string memory, int bytes, int snapshots)
    {
        _group.Settings = $"state-memory = {memory}";
        _group.Start(1, 2, 3);
        await _group.Set(1, "first", new string('a', bytes));
        for (; snapshots > 0; snapshots--)
        {
            await _group.Snapshots();
            await _group.Set(1, "last", "early");
        }

        await Discard("before the reset", isReset: true, "snapshots.db-reset");
        await Discard("after the reset", isReset: false, "snapshots.db-damaged");
        var aside = Path.Combine(_group.FolderOf(1), "snapshots.db-reset", DiskNode.PersistenceId);
        var folder = Path.GetDirectoryName(_node.Snapshots)!;
        Directory.Delete(folder);
        Directory.Move(aside, folder);

        await _node.Recover();
        _node.Start(_group.Settings);

        Assert.Equal((bytes, "before the reset"), ((await _node.Get("first"))!.Length, await _node.Get("last")));
    }

    [Theory]
    [InlineData(7)]
    [InlineData(0)]
    public async Task A_verdict_outlasts_the_loss_of_its_mark_unless_it_has_ended(long last)
    {
        _node.Start();
        await _node.Settle();
        var images = PluginImages.Of(
            _node.System, "other", RaftSettings.Create(_node.System.Settings.Config.GetConfig("raft")));
        var mark = new HighWaterMark(1, 0, 9, 1, null, 1, 8) { DivergedAt = 7 };
        images.SaveMark(mark);
        images.SaveMark(mark with { DivergedAt = last });

        _node.Rows("DELETE FROM snapshot", _node.Snapshots);

        Assert.Equal(last, StateTrust.Of(images.LoadMark()).OutvotedAt);
    }

    private async Task<CommandAnswer> Reset()
    {
        // A leader refuses it.
        await _group[1].Client.TransferLeadership(new NodeId("n2"), DiskNode.MaxWait);
        return await _group[1].Client.Order(new ResetState(new NodeId("n1")), DiskNode.MaxWait);
    }

    private async Task Discard(string last, bool isReset, string aside)
    {
        await _group.Set(1, "last", last);
        await _group.Get(1, "last");
        if (isReset)
            await Wait.For("the reset is accepted", Reset, answer => answer is CommandAnswer.Committed);
        else
            _group[1].DiscardState("a file is damaged");
        await Wait.Until(
            "the state is aside", () => Task.FromResult(Directory.Exists(Path.Combine(_group.FolderOf(1), aside))));
        Assert.Equal(last, await _group.Get(1, "last"));
    }
}
