using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>Follows jobs as a client does. A step has three rows.</summary>
public abstract class JobBench : TableBench
{
    private protected RaftJob? StateOf(RaftJob job) =>
        JobMessages.Read(Engine.Query(JobMessages.Request(TableRequestKind.AskJob, job.Id)));

    private protected RaftJob Cancel(RaftJob job) =>
        JobMessages.Read(Commit(JobMessages.Request(TableRequestKind.CancelJob, job.Id)))!;

    private protected RaftJob Start(Func<RaftJob> handler)
    {
        RaftJob job = null!;
        Do(() => job = handler());
        return job;
    }

    private protected void Step() => Request(TableRequestKind.Chore);

    /// <summary>Takes steps until the job has visited a row. It may have to note its rows first.</summary>
    private protected void Begin(RaftJob job)
    {
        for (var left = 1000; StateOf(job) is { State: RaftJobState.Running, RowsDone: 0 }; Step())
            Assert.True(--left > 0, "the job visits no row");
    }

    private protected (RaftJobState State, long RowsDone) Finish(RaftJob job)
    {
        ClockMs += 10_000;
        FinishChores();
        return (StateOf(job)!.State, StateOf(job)!.RowsDone);
    }
}
