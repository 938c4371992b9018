using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>The steps of a job are taken back with the command that has started it.</summary>
public sealed class UndoJobSpecs : UndoBench
{
    [Theory]
    [InlineData(true, 7)]
    [InlineData(false, 0)]
    public void The_steps_of_a_job_are_taken_back_exactly_if_its_start_is(bool isStartChosen, int rows)
    {
        StartJob(Wrong);
        var start = Index;
        FinishChores();
        Copy(10);

        var steps = Folder.Undo(Stored.Shards[0], start - 1, one => (one.Position == start) == isStartChosen);

        Assert.Equal(rows, Changes(steps).Count());
    }

    [Theory]
    [InlineData("itself", false, 1)]
    [InlineData("itself", true, 0)]
    [InlineData("with a row", false, 1)]
    [InlineData("with a row", true, 0)]
    [InlineData("from a job", false, 1)]
    [InlineData("from a job", true, 0)]
    public void The_id_of_a_job_is_freed_unless_one_of_its_steps_stays(string start, bool isEdited, int freed)
    {
        var items = Deploy<int>((release, table) =>
        {
            release.Visits((Raise _) => table.Seek().Through(9), (_, key, _) => table.Set(key, 7));
            release.Visits((Reprice _) => table.Seek(), (_, key, _) =>
            {
                if (start == "itself")
                    table.Set(key, 7);
                else if (key == 1)
                    release.Starts(new Raise());
            });
            release.On((Order _) =>
            {
                table.Set(100, 1);
                return (int)release.Starts(new Raise()).RowsDone;
            });
        });
        Load(items, 9, key => key <= 3 ? 7 : 0);
        BackUp(0);
        BatchUtcMs = Wrong * 1000;
        _ = start == "with a row" ? Send(new Order(1)) : Send(new Reprice("once")).Id;
        FinishChores();
        if (isEdited)
            DoAt(Wrong + 1, () => items.Set(9, 1));

        Assert.Equal(freed, Undo().SelectMany(one => one.Lines).Count(line => !line.Receipt.IsEmpty));
    }

    [Fact]
    public void A_job_that_still_runs_is_refused_until_it_is_cancelled()
    {
        var job = StartJob(Wrong);
        Request(TableRequestKind.Chore);
        Assert.Contains($"--cancel-job {job.Id}", Refusal(() => Undo()));

        Commit(JobMessages.Request(TableRequestKind.CancelJob, job.Id));

        Assert.Equal(["1: 2 -> 1", "2: 3 -> 2", "3: 4 -> 3"], Changes(Undo()).Order());
    }

    /// <summary>Its id stays used, because it may have taken more steps after the restore.</summary>
    [Fact]
    public void A_job_that_a_restore_has_interrupted_is_taken_back_as_far_as_it_has_come()
    {
        var items = Deploy<int>((release, table) =>
            release.Visits((Reprice _) => table.Seek(), (_, key, value) => table.Set(key, value + 1)));
        Load(items, 7, key => key);
        BackUp(0);
        var before = Index;
        Send(new Reprice("once"));
        Request(TableRequestKind.Chore);
        Copy(10);

        var steps = Folder.Undo(Stored.Shards[0], before, _ => true, hasSuccessor: true);

        Assert.Equal(["1: 2 -> 1", "2: 3 -> 2", "3: 4 -> 3"], Changes(steps).Order());
        Assert.All(steps.SelectMany(one => one.Lines), line => Assert.True(line.Receipt.IsEmpty));
    }

    private RaftJob StartJob(long seconds)
    {
        var items = Deploy<int>((release, table) =>
            release.Visits((Raise _) => table.Seek(), (_, key, value) => table.Set(key, value + 1)));
        Load(items, 7, key => key);
        BackUp(0);
        RaftJob job = null!;
        DoAt(seconds, () => job = Machine.Starts(new Raise()));
        return job;
    }

    [RaftType("raise")]
    private sealed record Raise : IRaftJob;

    [RaftType("reprice")]
    private sealed record Reprice([RaftOnce] string Id) : IRaftJob;

    [RaftType("order")]
    private sealed record Order([RaftOnce] int Id) : IRaftCommand<int>;
}
