using Akka.Event;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>Runs a leader's service on one node, restarts it, and reports it while it fails.</summary>
/// <param name="group">The node.</param>
/// <param name="name">The name of the service.</param>
/// <param name="service">One run. The next one begins only when it has ended.</param>
internal sealed class LeaderJob(RaftGroup group, string name, Func<RaftLeaderContext, CancellationToken, Task> service)
{
    private const int MaxPauseSeconds = 30;

    /// <summary>A run that needs so long to stop is stuck.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly PlainLog _log = new(Logging.GetLogger(group.System, typeof(LeaderJob)));
    private readonly FailedRuns _failed = new();
    private int _pauseSeconds;

    /// <summary>Whether it is an <see cref="IInternalLeaderService"/>.</summary>
    public bool IsInternal { get; init; }

    /// <summary>Ends when the token is cancelled or the node stops, and the last run has ended.</summary>
    public Task Run(CancellationToken stop) => group.Leadership.RunOnThisNode(Lead, runsOnHold: IsInternal, stop);

    private async Task Lead(CancellationToken lost)
    {
        var leading = group.Link.Role.Leading;
        try
        {
            while (!await TryOnce(leading, lost).ConfigureAwait(false))
            {
                _pauseSeconds = Math.Clamp(2 * _pauseSeconds, 1, MaxPauseSeconds);
                await Pause(TimeSpan.FromSeconds(_pauseSeconds), lost).ConfigureAwait(false);
            }
        }
        finally
        {
            Recover();
        }

        await Pause(Timeout.InfiniteTimeSpan, lost).ConfigureAwait(false);
    }

    /// <summary>Returns whether the service is done for this term.</summary>
    private async Task<bool> TryOnce(CancellationToken leading, CancellationToken lost)
    {
        // The position includes this leader's first entry. If the node still leads afterwards, it includes no entry of
        // a later leader. The token of the service is cancelled on another thread, and could be too late to tell.
        var barrier = await group.Client.Barrier(group.Settings.AskTimeout, lost).ConfigureAwait(false);
        if (barrier is not ReadAnswer.Value applied || leading.IsCancellationRequested)
            return false;
        var began = group.Time.GetTimestamp();
        try
        {
            await Watch(service(new RaftLeaderContext(group, applied.AppliedIndex), lost), lost).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is not OperationCanceledException || !lost.IsCancellationRequested)
        {
            _failed.Add(group.Time.GetElapsedTime(began));
            _log.Error(failure, "The service {0} has failed. It starts again on the leader of {1}", name, group.Name);
            group.Link.Health.Report(this, [Problem("fails") with { Detail = failure.Message }]);
            return false;
        }
    }

    private async Task Watch(Task run, CancellationToken lost)
    {
        await run.WaitAsync(_failed.Proof, group.Time, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!run.IsCompleted)
            Recover();
        await run.WaitAsync(lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await run.WaitAsync(Patience, group.Time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!run.IsCompleted)
        {
            var stuck = Problem("ignores its cancellation, and may run beside that of the next leader") with
            {
                Advice = "Restart this process, and pass the service's CancellationToken to all its waits.",
            };
            _log.Warning("Group {0}: {1} {2}", group.Name, stuck.Sentence, stuck.Advice);
            group.Link.Health.Report(this, [stuck]);
        }

        await run.ConfigureAwait(false);
    }

    // A cancelled Task.Delay would continue on the thread pool, which virtual time cannot wait for.
    private async Task Pause(TimeSpan time, CancellationToken lost)
    {
        await new TaskCompletionSource().Task.WaitAsync(time, group.Time, lost)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lost.ThrowIfCancellationRequested();
    }

    private void Recover()
    {
        _pauseSeconds = 0;
        group.Link.Health.Report(this, []);
    }

    private Symptom Problem(string what) =>
        new(ProblemCode.ServiceFailing, group.Settings.Node, $"The leader's service {name} {what}.");
}
