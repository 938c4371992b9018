using Raft.Actors.Driver;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Begins and ends the jobs of an application. Each has a <see cref="JobRecord"/>. Until its turn comes it is in a
/// <see cref="JobQueue"/>, and from then on it is a <see cref="TableJob"/> like any background work.
/// </summary>
internal sealed class JobRecords(TableTransaction tables)
{
    private static readonly Row TotalsKey = MetaRows.Key(MetaKind.JobTotals);

    /// <summary>The id of the last job, and the number of those that have ended.</summary>
    private (long LastId, long Ended) Totals
    {
        get
        {
            var from = new CompactReader(tables.Rows.Find(TotalsKey)?.Value ?? default);
            return (from.Number(), from.Number());
        }

        set => tables.Rows.Put(TotalsKey.With(new CompactWriter().Number(value.LastId).Number(value.Ended).Written));
    }

    /// <summary>The place of a job's shard in its set.</summary>
    public static int ShardOf(long id, int shards) => (int)(Math.Max(0, id) % shards);

    /// <summary>Starts a job, which the present command takes back if it fails.</summary>
    /// <param name="job">The job without its order.</param>
    /// <param name="name">See <see cref="JobOrder.Name"/>.</param>
    /// <param name="command">See <see cref="JobRecord.Command"/>.</param>
    /// <param name="position">The position of the present entry. Positions never repeat, even after a restore.</param>
    /// <param name="shard">The group's place in its set, or null.</param>
    public TableJob Start(TableJob job, string name, ReadOnlyMemory<byte> command, long position, ShardPlace? shard)
    {
        if (!tables.HasSafeDefaults)
            throw tables.Fail(TableFailure.NotNow("a job needs RaftAkka 0.9.0 on all members"));
        var (index, count, totals) = (shard?.Index ?? 0, shard?.Count ?? 1, Totals);
        var least = Math.Max(position, totals.LastId + 1);
        var id = least + ((index + count - (least % count)) % count);
        job = job with { Order = new(id, name, tables.CommandName) };
        Totals = (id, totals.Ended);
        tables.Rows.Put(new JobRecord(job, RaftJobState.Running, command).ToRow());

        // Two jobs of one type could overwrite each other's rows. Removals cannot, so they pass one that has failed.
        var places = job.Kind == JobKind.Remove ? TableLimits.RunningRemovals : 1;
        if (tables.Jobs.Count(one => one.Lane == job.Lane) < places)
            tables.SetJobs([.. tables.Jobs, job]);
        else
            Enqueue(job);
        tables.CheckSize();
        return AsSeen(job);
    }

    /// <summary>Stores a job after a step. A failed removal goes back into its queue if another waits there.</summary>
    public void Keep(TableJob job)
    {
        var queue = new JobQueue(tables.Rows, job);
        var makesWay = job is { Kind: JobKind.Remove, Order.Halt: JobHalt.Failed } && queue.Length > 0;
        tables.SetJob(job, makesWay ? null : job);
        if (!makesWay)
            return;
        GivePlaceOf(job);
        tables.Rows.Put((Find(job.Order!.Id)! with { Job = job }).ToRow());
        queue.Add(job);
    }

    /// <summary>Ends a running job, has any notes erased that it has left, and gives its place to the next.</summary>
    public RaftJob End(TableJob job, RaftJobState state)
    {
        var notes = new JobNotes(tables.Rows, job.Order!);
        tables.SetJob(
            job, notes.IsEmpty ? null : new(JobKind.EraseIndex, notes.Id, $"the notes of job {job.Order!.Id}"));
        GivePlaceOf(job);
        return Remember(job, state);
    }

    /// <summary>Ends a job that may still wait for its turn. One that has ended stays as it is.</summary>
    /// <returns>The state afterwards.</returns>
    /// <exception cref="CommandFailedException">There is no such job.</exception>
    public RaftJob End(long id, RaftJobState state)
    {
        if (Running(id) is { } job)
            return End(job, state);
        var record = Find(id) ?? throw new CommandFailedException($"there is no job {id}");
        if (record.HasEnded)
            return StateOf(id)!;
        new JobQueue(tables.Rows, record.Job).Remove(record.Job);
        return Remember(record.Job, state);
    }

    /// <summary>Null for a job that is unknown, or that has ended long ago.</summary>
    public RaftJob? StateOf(long id) => Running(id) is { } job ? job.Shown
        : Find(id) is not { } record ? null
        : record.HasEnded ? new(id, record.State, record.Job.RowsDone)
        : AsSeen(record.Job).Shown;

    public ReadOnlyMemory<byte> CommandOf(JobOrder order) => Find(order.Id)!.Command;

    /// <summary>A job in a queue waits if none of those in front of it can take a step.</summary>
    private TableJob AsSeen(TableJob job) =>
        job.Order is { Halt: JobHalt.None } order
        && tables.Jobs.All(one => one.Lane != job.Lane || one.Order!.Halt != JobHalt.None)
            ? job with { Order = order with { Halt = JobHalt.Waits } }
            : job;

    private void GivePlaceOf(TableJob job)
    {
        var queue = new JobQueue(tables.Rows, job);
        if (queue.After(job) is not { } id)
            return;
        var next = Find(id)!.Job;
        queue.Remove(next);
        tables.SetJobs([.. tables.Jobs, next]);
    }

    private void Enqueue(TableJob job)
    {
        var queue = new JobQueue(tables.Rows, job);
        if (queue.Length >= TableLimits.QueuedJobs)
        {
            // A step that only waited would not be a problem in the status, and may be what that queue waits for.
            var reason = $"{TableLimits.QueuedJobs} jobs of the type {job.Order!.Name} wait already: see raft tables";
            throw tables.Fail(tables.IsJobStep ? CommandFailedException.TooLarge(reason) : TableFailure.NotNow(reason));
        }

        queue.Add(job);
    }

    /// <summary>Stores the outcome in a ring, and forgets the job that had its place there.</summary>
    private RaftJob Remember(TableJob job, RaftJobState state)
    {
        var (id, totals) = (job.Order!.Id, Totals);
        var place = MetaRows.Key(MetaKind.EndedJob, totals.Ended % TableLimits.RememberedJobs);
        if (tables.Rows.Find(place) is { } oldest)
            tables.Rows.Put(JobRecord.KeyOf(new CompactReader(oldest.Value).Number()));
        tables.Rows.Put(place.With(new CompactWriter().Number(id).Written));
        tables.Rows.Put(new JobRecord(job with { Cursor = default, End = default, Problems = [] }, state).ToRow());
        Totals = (totals.LastId, totals.Ended + 1);
        return new(id, state, job.RowsDone);
    }

    private TableJob? Running(long id) => tables.Jobs.FirstOrDefault(job => job.Order?.Id == id);

    private JobRecord? Find(long id) => JobRecord.Of(tables.Rows.Find(JobRecord.KeyOf(id)));
}
