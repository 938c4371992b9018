namespace Raft.Actors.Machines;

/// <summary>
/// A command that starts a job, which changes any number of rows in small steps. It is a record with a
/// <c>[RaftType]</c>, for which the constructor of a <see cref="RaftTableMachine"/> calls <c>Job</c>.
/// </summary>
public interface IRaftJob : IRaftCommand<RaftJob>;

/// <summary>How far a job has come. The numbers are stored.</summary>
public enum RaftJobState
{
    /// <summary>It takes steps, or waits for its turn.</summary>
    Running = 0,

    /// <summary>
    /// It needs an index that is being built, a paused table, another release or room on the disks; or it is queued
    /// behind a job that has failed or waits.
    /// </summary>
    Waiting = 1,

    /// <summary>A row has failed, which <c>raft status</c> names. The job goes on by itself after a fix.</summary>
    Failed = 2,

    /// <summary>It has passed its last row.</summary>
    Done = 3,

    /// <summary>It was cancelled. The rows that were done stay changed.</summary>
    Cancelled = 4,
}

/// <summary>A job at one moment. <c>RaftJobs</c> has the calls that follow it.</summary>
/// <param name="Id">Identifies it in its group, or in the whole set.</param>
/// <param name="State">Its state.</param>
/// <param name="RowsDone">The rows that its committed steps have visited or removed.</param>
public sealed record RaftJob(long Id, RaftJobState State, long RowsDone);
