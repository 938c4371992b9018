using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Runtime.Storage;

namespace Raft.Specs.InProcess.Groups;

/// <summary>
/// An application that embeds the library changes the members. In real time: see <see cref="DiskNode"/>.
/// </summary>
public sealed class MembersSpecs : IAsyncLifetime
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(1);

    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Learners_are_added_and_removed_and_a_stuck_promotion_can_be_aborted()
    {
        _node.Start();
        var (members, second) = (_node.Group.Client.Members, new NodeId("n2"));

        var added = await members.AddLearner(new Member(second, "localhost:2"), DiskNode.MaxWait);
        var before = Assert.IsType<CommandAnswer.Committed>(added).Index;
        Assert.IsNotType<CommandAnswer.Committed>(await members.Promote(second, Soon));       // no such node
        Assert.IsType<CommandAnswer.Committed>(await members.Abort(DiskNode.MaxWait));
        Assert.IsType<ReadAnswer.Value>(await _node.Group.Client.Barrier(DiskNode.MaxWait));
        Assert.Equal("1", await SetAndGet("1"));
        Assert.IsType<CommandAnswer.Committed>(await members.Remove(second, DiskNode.MaxWait));
        Assert.IsType<CommandAnswer.MembersChanged>(
            await members.AddLearner(new Member(second, "localhost:2"), DiskNode.MaxWait, expectedIndex: before));

        var status = await _node.Group.Client.Status(DiskNode.MaxWait);
        Assert.Equal([new NodeId("n1")], status.Configuration.Members.Keys);
    }

    private async Task<string?> SetAndGet(string value)
    {
        await _node.Set("x", value);
        return await _node.Get("x");
    }
}
