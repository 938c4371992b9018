using Akka.Event;
using Raft.Actors.Node;
using Raft.Actors.Threads;
using Raft.Actors.Timing;

namespace Raft.Actors.Client;

/// <summary>Starts some work each time a node becomes the leader, and cancels it when that ends.</summary>
/// <param name="node">The node's leadership.</param>
/// <param name="role">Its role.</param>
/// <param name="time">The time of its actor system.</param>
/// <param name="log">The log.</param>
/// <param name="ended">Is cancelled when the node has stopped.</param>
internal sealed class LeaderWork(
    Leadership node, RoleView role, TimeProvider time, ILoggingAdapter log, CancellationToken ended)
{
    /// <summary>Returns true when the work has ended by itself, and false after a stop.</summary>
    /// <param name="work">The work.</param>
    /// <param name="runsOnHold">Whether it also runs while the group is on hold.</param>
    /// <param name="stop">Ends it.</param>
    public async Task<bool> Run(Func<CancellationToken, Task> work, bool runsOnHold, CancellationToken stop)
    {
        try
        {
            while (await node.WaitUntilLeader(Timeout.InfiniteTimeSpan, stop).ConfigureAwait(false))
            {
                var (leading, waits) = runsOnHold ? (role.Leading, false) : role.Working;
                var lost = new CancellationTokenSource();
                if (leading.IsCancellationRequested)
                    continue;
                using var stopped = stop.UnsafeRegister(_ => Cancel(lost), null);
                using var deposed = leading.UnsafeRegister(_ => Cancel(lost), null);
                var run = waits ? new TaskCompletionSource().Task.WaitAsync(lost.Token) : work(lost.Token);
                if (await IsDone(run, lost.Token).ConfigureAwait(false))
                    return true;
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
        }
        catch (Exception failed) when (!ended.IsCancellationRequested)
        {
            log.Warning(
                "A job of RunWhileLeader in group {0} has failed, and does not start again on this node: {1}. To keep "
                + "it running, catch the exception in the job", node.Group, failed.Message);
            throw;
        }

        return false;
    }

    private static async Task<bool> IsDone(Task work, CancellationToken cancelled)
    {
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancelled.IsCancellationRequested)
        {
        }

        return !cancelled.IsCancellationRequested;
    }

    /// <summary>A job's callbacks run neither on the node's thread nor on the pool, which may be blocked.</summary>
    private void Cancel(CancellationTokenSource job)
    {
        if (time is ManualTime manual)
            manual.Post(CancelNow);
        else
            WorkerThreads.Callbacks.Run(CancelNow);

        void CancelNow()
        {
            try
            {
                job.Cancel();
            }
            catch (AggregateException broken)
            {
                log.Error(broken, "A cancellation callback of a job in group {0} has failed", node.Group);
            }
        }
    }
}
