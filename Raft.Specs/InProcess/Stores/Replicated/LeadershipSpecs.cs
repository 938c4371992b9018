using System.Collections.Concurrent;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Stores.Replicated;

/// <summary>Events and waits for leadership.</summary>
public sealed class LeadershipSpecs(SharedGroup shared) : IClassFixture<SharedGroup>
{
    private static readonly NodeId Me = new("h0");

    [Fact]
    public async Task Hooks_are_called_each_time_the_node_becomes_leader_or_steps_down()
    {
        var leadership = shared.Group.Leadership;
        var called = new BlockingCollection<string>();
        Assert.True(await leadership.WaitUntilLeader(SharedGroup.MaxWait));
        using var leads = leadership.OnLeader(term => called.Add($"leads {term}"));
        using var follows = leadership.OnFollower(_ => called.Add("follows"));
        var before = Next(called);

        shared.Group.StepDown();

        Assert.StartsWith("leads ", before, StringComparison.Ordinal);
        Assert.Equal("follows", Next(called));
        Assert.StartsWith("leads ", Next(called), StringComparison.Ordinal);
        Assert.Equal(Me, await leadership.GetLeader(SharedGroup.MaxWait));
        Assert.True(await leadership.WaitUntilLeader(Me, SharedGroup.MaxWait));
    }

    [Fact]
    public async Task OnChange_reports_the_loss_of_a_leader_and_the_next_leader()
    {
        var leadership = shared.Group.Leadership;
        Assert.True(await leadership.WaitUntilLeader(SharedGroup.MaxWait));
        var known = new BlockingCollection<string>();
        using var hook = leadership.OnChange(leader => known.Add(leader?.Value ?? "none"));

        shared.Group.StepDown();

        Assert.Equal(["none", "h0"], [Next(known), Next(known)]);
    }

    [Fact]
    public async Task A_hook_that_throws_harms_nobody_and_one_that_was_ended_is_called_no_more()
    {
        var leadership = shared.Group.Leadership;
        Assert.True(await leadership.WaitUntilLeader(SharedGroup.MaxWait));
        var called = new BlockingCollection<string>();
        using var broken = leadership.OnLeader(_ => throw new InvalidOperationException("of a spec"));
        leadership.OnLeader(_ => called.Add("ended")).Dispose();
        using var good = leadership.OnFollower(_ => called.Add("good"));

        shared.Group.StepDown();

        Assert.Equal(["ended", "good"], [Next(called), Next(called)]);
    }

    [Fact]
    public async Task A_wait_for_a_node_that_does_not_lead_ends_with_its_time() =>
        Assert.False(await shared.Group.Leadership.WaitUntilLeader(new NodeId("b"), TimeSpan.FromMilliseconds(1)));

    [Fact]
    public async Task A_suspended_node_neither_leads_nor_serves_and_does_both_after_it_resumes()
    {
        var leadership = shared.Group.Leadership;
        var value = shared.Containers.Value<int>("kept");
        await value.Set(4);
        Assert.True(await leadership.WaitUntilLeader(SharedGroup.MaxWait));
        var ceased = new TaskCompletionSource();
        using var follows = leadership.OnFollower(_ => ceased.TrySetResult());

        shared.Group.Suspend();
        await ceased.Task.WaitAsync(SharedGroup.MaxWait);
        var none = await shared.Group.Client.Read(
            default, ReadConsistency.Linearizable, TimeSpan.FromMilliseconds(50));
        shared.Group.Resume();

        Assert.Equal(new ReadAnswer.Unavailable("this node is suspended"), none);
        Assert.Equal(4, (await value.Get()).Value.Value);
        Assert.False(shared.Group.Stopped.IsCompleted);
    }

    [Fact]
    public async Task Of_several_commands_to_suspend_and_resume_the_last_one_counts()
    {
        var value = shared.Containers.Value<int>("hasty");
        await value.Set(5);

        for (var times = 0; times < 3; times++)
        {
            shared.Group.Suspend();
            shared.Group.Resume();
        }

        Assert.Equal(5, (await value.Get()).Value.Value);
        Assert.False(shared.Group.Stopped.IsCompleted);
    }

    [Fact]
    public async Task Work_is_cancelled_when_the_node_steps_down_and_starts_again_when_it_leads_again()
    {
        var events = new BlockingCollection<string>();
        using var stop = new CancellationTokenSource();
        var running = shared.Group.Leadership.RunWhileLeader(Work, stop.Token);
        Assert.Equal("begins", Next(events));

        shared.Group.StepDown();

        Assert.Equal(["cancelled", "begins"], [Next(events), Next(events)]);
        await stop.CancelAsync();
        await running.WaitAsync(SharedGroup.MaxWait);
        Assert.Equal("cancelled", Next(events));

        async Task Work(CancellationToken cancel)
        {
            events.Add("begins", CancellationToken.None);
            var cancelled = new TaskCompletionSource();
            await using var registration = cancel.Register(cancelled.SetResult);
            await cancelled.Task;
            events.Add("cancelled", CancellationToken.None);
            cancel.ThrowIfCancellationRequested();
        }
    }

    [Fact]
    public async Task Work_that_ends_by_itself_is_not_begun_again_and_its_exception_is_the_callers()
    {
        var times = 0;

        await shared.Group.Leadership.RunWhileLeader(_ => Task.FromResult(times++)).WaitAsync(SharedGroup.MaxWait);
        var broken = shared.Group.Leadership.RunWhileLeader(_ => throw new InvalidOperationException("of a spec"));

        Assert.Equal(1, times);
        await Assert.ThrowsAsync<InvalidOperationException>(() => broken.WaitAsync(SharedGroup.MaxWait));
    }

    private static string Next(BlockingCollection<string> called) =>
        called.TryTake(out var what, SharedGroup.MaxWait) ? what : "nothing in time";
}
