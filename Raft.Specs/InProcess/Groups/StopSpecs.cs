using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Specs.InProcess.Runtime.Node;
using Raft.Specs.InProcess.Runtime.Storage;

namespace Raft.Specs.InProcess.Groups;

/// <summary>
/// An application continues after its node or its actor system has stopped. In real time: see <see cref="DiskNode"/>.
/// </summary>
public sealed class StopSpecs : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_stopped_group_can_start_again_in_the_same_actor_system()
    {
        _node.Start();
        await _node.Set("x", "1");
        var (groups, first) = (RaftGroups.Get(_node.System), _node.Group);
        Assert.Same(first, groups.Find("disk"));

        await first.Stop().WaitAsync(DiskNode.MaxWait);

        Assert.True(first.Stopped.IsCompletedSuccessfully);
        Assert.Null(groups.Find("disk"));
        var machine = new KeyValueMachine();
        var second = groups.Start("disk", first.Settings, () => machine);
        Assert.IsType<ReadAnswer.Value>(await second.Client.Barrier(DiskNode.MaxWait));
        Assert.Equal("1", KeyValues.ContentOf(machine)["x"]);
        Assert.True(await second.Leadership.WaitUntilLeader(DiskNode.MaxWait));
    }

    [Fact]
    public async Task Each_call_after_the_end_of_the_node_is_answered_immediately_with_the_reason()
    {
        _node.Start("snapshots.connection-string = \"\"");
        var client = _node.Group.Client;
        var early = client.Execute(KeyValues.Put("x", "1"), Hour);
        var reason = $"this node has stopped: {await _node.ReasonOfEnd()}";

        var late = client.Execute(KeyValues.Put("x", "1"), Hour);
        Assert.Equal(new CommandAnswer.NotCommitted(reason), await early.WaitAsync(DiskNode.MaxWait));
        Assert.Equal(new CommandAnswer.NotCommitted(reason), await late.WaitAsync(DiskNode.MaxWait));
        Assert.Equal(new ReadAnswer.Unavailable(reason), await client.Barrier(Hour).WaitAsync(DiskNode.MaxWait));
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => new ReplicatedContainers(client).Lock("door").Acquire().WaitAsync(DiskNode.MaxWait));
    }

    [Fact]
    public async Task A_call_that_arrives_before_the_news_of_that_end_gets_the_same_reason()
    {
        _node.Start("snapshots.connection-string = \"\"");
        var reason = $"this node has stopped: {await _node.ReasonOfEnd()}";
        var detour = new Actors.Client.FailoverRoute(
            () => _node.Group.Own, _node.System.DeadLetters, Actors.Node.Transport.Of(_node.System));
        detour.FollowRestart();

        var answer = detour.Send(new ClientCall(1, new ClientCommand(new byte[1]), 0, true), mayLeave: true);

        Assert.Equal(new CommandAnswer.NotCommitted(reason), answer);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_wait_for_a_leader_ends_with_the_node(bool endsSystem)
    {
        _node.Start();
        var (group, system) = (_node.Group, _node.System);
        var begun = new TaskCompletionSource();
        var work = group.Leadership.RunWhileLeader(async cancel =>
        {
            begun.SetResult();
            await new TaskCompletionSource().Task.WaitAsync(cancel);
        });
        var wait = group.Leadership.WaitUntilLeader(new NodeId("other"), Timeout.InfiniteTimeSpan);
        await begun.Task.WaitAsync(DiskNode.MaxWait);

        await (endsSystem ? system.Terminate() : group.Stop()).WaitAsync(DiskNode.MaxWait);

        await work.WaitAsync(DiskNode.MaxWait);
        Assert.False(await wait.WaitAsync(DiskNode.MaxWait));
        Assert.False(await group.Leadership.WaitUntilLeader(Hour).WaitAsync(DiskNode.MaxWait));
        Assert.Null(await group.Leadership.GetLeader(Hour).WaitAsync(DiskNode.MaxWait));
        await group.Leadership.RunWhileLeader(_ => Task.CompletedTask).WaitAsync(DiskNode.MaxWait);
    }

    [Fact]
    public async Task A_stopped_actor_system_has_no_leader()
    {
        _node.Start();
        var group = _node.Group;
        await _node.Stop();

        Assert.False(await group.Leadership.WaitUntilLeader(Hour).WaitAsync(DiskNode.MaxWait));
    }
}
