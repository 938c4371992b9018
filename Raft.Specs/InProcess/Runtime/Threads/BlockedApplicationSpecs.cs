using Raft.Actors;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.Pure.Typed;

namespace Raft.Specs.InProcess.Runtime.Threads;

/// <summary>What a node does on its own threads, while a hook blocks the only thread of all other actors.</summary>
public sealed class BlockedApplicationSpecs : IDisposable
{
    private readonly TaskCompletionSource _free = new(), _fired = new();
    private readonly GroupHosts _host;
    private readonly RaftGroup _group;

    public BlockedApplicationSpecs()
    {
        _host = GroupHosts.Local("""
            akka.actor.default-dispatcher {
              executor = fork-join-executor
              fork-join-executor { parallelism-min = 1, parallelism-max = 1 }
            }
            raft.use-dispatcher = raft.group-dispatcher
            """);
        _group = _host[0].Start("diary", () => new Diary(text =>
        {
            if (text == "due")
                _fired.TrySetResult();
        }));
    }

    public void Dispose()
    {
        _free.SetResult();
        _host.Dispose();
    }

    [Fact]
    public async Task A_timer_fires()
    {
        await Block();

        await _group.Client.For<Diary>().Send(new Diary.Later("due", 0.1));

        await _fired.Task.WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task A_job_is_cancelled_on_another_thread_than_that_of_the_node()
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var cancelled = new TaskCompletionSource<(string?, bool)>(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = _group.Leadership.RunWhileLeader(async cancel =>
        {
            cancel.Register(() => cancelled.TrySetResult((Thread.CurrentThread.Name, _group.Leadership.IsLeader)));
            begun.TrySetResult();
            await Task.Delay(Timeout.Infinite, cancel);
        });
        await begun.Task.WaitAsync(Wait.Limit);
        await Block();

        _group.Suspend();

        Assert.Equal(("raft-callbacks", false), await cancelled.Task.WaitAsync(Wait.Limit));
    }

    private Task Block()
    {
        var blocks = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _group.Leadership.OnLeader(_ =>
        {
            blocks.TrySetResult();
            _free.Task.Wait();
        });
        return blocks.Task.WaitAsync(Wait.Limit);
    }
}
