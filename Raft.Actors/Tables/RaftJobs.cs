using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>Follows the jobs of a <see cref="RaftTableMachine"/>, in a group or in any shard of a set.</summary>
public static class RaftJobs
{
    private static readonly TimeSpan FirstPoll = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LastPoll = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Starts a job in each shard of a set, one after the other, and returns the jobs in that order. The key of the
    /// command must be empty. If one start fails, the call throws, and the jobs of the earlier shards go on.
    /// </summary>
    /// <exception cref="CommandFailedException">The handler threw.</exception>
    /// <exception cref="RaftRequestException">A start was refused, or its outcome is unknown.</exception>
    /// <exception cref="ArgumentException">The client is not from this library.</exception>
    public static async Task<IReadOnlyList<RaftJob>> SendAll(
        this IRaftClient<RaftTableMachine> client, IRaftCommand<RaftJob> start, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(start);
        var own = Own(client);
        List<RaftJob> jobs = [];
        foreach (var shard in await own.Groups(cancel).ConfigureAwait(false))
            jobs.Add(await own.SendTo(shard, start, cancel).ConfigureAwait(false));
        return jobs;
    }

    /// <summary>
    /// Returns the state and the progress of a job; or null if there is no such job. A group remembers its last 10,000.
    /// </summary>
    /// <exception cref="RaftRequestException">The group could not answer.</exception>
    /// <exception cref="ArgumentException">The client is not from this library.</exception>
    public static async Task<RaftJob?> GetJob(
        this IRaftClient<RaftTableMachine> client, long id, CancellationToken cancel = default)
    {
        var (group, limit) = await GroupOf(client, id, cancel).ConfigureAwait(false);
        var query = JobMessages.Request(TableRequestKind.AskJob, id);
        return await group.Read(query, ReadConsistency.Linearizable, limit, cancel).ConfigureAwait(false) switch
        {
            ReadAnswer.Value answer => JobMessages.Read(answer.Result),
            var other => throw new RaftRequestException(other),
        };
    }

    /// <summary>Returns when a job is done, however long that takes, and also across elections.</summary>
    /// <param name="client">The client. Its time limit applies to each question about the job.</param>
    /// <param name="id">The job.</param>
    /// <param name="cancel">Cancels the wait, but not the job.</param>
    /// <exception cref="RaftJobException">The job has failed at a row, was cancelled, or is unknown.</exception>
    /// <exception cref="RaftRequestException">The group could not answer. The job goes on when it can.</exception>
    /// <exception cref="ArgumentException">The client is not from this library.</exception>
    public static async Task<RaftJob> WaitForJob(
        this IRaftClient<RaftTableMachine> client, long id, CancellationToken cancel = default)
    {
        var (group, _) = await GroupOf(client, id, cancel).ConfigureAwait(false);
        for (var pause = FirstPoll; ; pause = pause * 2 < LastPoll ? pause * 2 : LastPoll)
        {
            var job = await client.GetJob(id, cancel).ConfigureAwait(false);
            if (job is { State: RaftJobState.Done })
                return job;
            if (job is not { State: RaftJobState.Running or RaftJobState.Waiting })
                throw new RaftJobException(id, job);
            await Task.Delay(pause, group.Time, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Ends a job after its present step, and returns its final state. The rows that it has done stay changed, and a
    /// job that has ended stays as it is.
    /// </summary>
    /// <exception cref="CommandFailedException">There is no such job.</exception>
    /// <exception cref="RaftRequestException">It was refused, or its outcome is unknown. Repeat it.</exception>
    /// <exception cref="ArgumentException">The client is not from this library.</exception>
    public static async Task<RaftJob> CancelJob(
        this IRaftClient<RaftTableMachine> client, long id, CancellationToken cancel = default)
    {
        var (group, limit) = await GroupOf(client, id, cancel).ConfigureAwait(false);
        var request = JobMessages.Request(TableRequestKind.CancelJob, id);
        return await group.Execute(request, limit, cancel).ConfigureAwait(false) switch
        {
            CommandAnswer.Committed done => JobMessages.Read(done.Result)!,
            CommandAnswer.Failed failed => throw new CommandFailedException(failed.Reason),
            var other => throw new RaftRequestException(other),
        };
    }

    private static MachineClient Own(IRaftClient<RaftTableMachine> client) =>
        client as MachineClient ?? throw new ArgumentException("It is no client of a group", nameof(client));

    private static async Task<(RaftClient Group, TimeSpan Limit)> GroupOf(
        IRaftClient<RaftTableMachine> client, long id, CancellationToken cancel)
    {
        var own = Own(client);
        var all = (await own.Groups(cancel).ConfigureAwait(false)).ToList();
        return (all[JobRecords.ShardOf(id, all.Count)], own.Timeout);
    }
}

/// <summary>A job for which somebody waits will not be done by itself.</summary>
public sealed class RaftJobException : Exception
{
    internal RaftJobException(long id, RaftJob? job)
        : base(job?.State switch
        {
            null => $"There is no job {id}, or it has ended long ago.",
            RaftJobState.Cancelled => $"The job {id} was cancelled after {job.RowsDone} rows.",
            _ => $"The job {id} has failed after {job.RowsDone} rows. raft status names the cause, and the job goes on "
                + "after a fix.",
        }) => Job = job;

    /// <summary>The job, or null if it is unknown.</summary>
    public RaftJob? Job { get; }
}
