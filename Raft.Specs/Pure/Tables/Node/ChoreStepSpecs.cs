using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Node;

/// <summary>Where the step of a job ends.</summary>
public sealed class ChoreStepSpecs : TableBench
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(5, 6)]
    public void A_step_ends_with_its_time_and_takes_at_least_one_row(int rowsInTime, int done)
    {
        Load(Deploy<Plain>(), 9, key => new(key));
        Deploy<Indexed>();
        var view = Engine.Disk.Rows.View;
        var state = TableState.Empty(Engine.Schema)
            .After([.. view.From(Actors.Storage.State.Row.Key(TableHead.Meta))], view.Head.Position);

        // Each row takes one tick. The clock is read twice before the first.
        var readings = -1;
        var tables = new TableTransaction(new(view), state)
        {
            RowsOfAChore = 99,
            Clock = new(() => TimeSpan.FromTicks(Math.Max(0, readings++)), TimeSpan.FromTicks(rowsInTime)),
        };

        new TableChore(Engine.Release, tables, ClockMs).Run(mayGrow: true);

        Assert.Equal(done, tables.Jobs.Single().RowsDone);
    }

    [Fact]
    public void Steps_build_on_those_that_are_not_applied_yet()
    {
        Load(Deploy<Plain>(), 9, key => new(-key));
        var items = Deploy<Indexed>();

        for (var step = 0; step < 3; step++)
            Append(TableMessages.Request(TableRequestKind.Chore));
        for (var step = 0; step < 3; step++)
            ApplyNext();

        Assert.Equal([9, 8, 7, 6, 5, 4, 3, 2, 1], Keys(() => items.Seek(row => row.Value)));
    }

    [Fact]
    public void Rows_that_fail_between_two_savepoints_are_named_and_no_other_is()
    {
        Load(Deploy<Plain>(), 600, key => new(key));
        Deploy<Wider>((release, table) => release.Migrates(
            table, (Plain old) => old.Value is 4 or 255 or 256 or 511 ? null! : new Wider(old.Value),
            row => new((int)row.Amount)));
        Engine.RowsOfAChore = 1000;

        Assert.Equal(["4,", "255,", "256,", "511,"], Try().Select(failure => failure.Split(' ')[6]));
    }

    [Fact]
    public void The_rows_since_the_last_savepoint_are_done_again_after_a_failure()
    {
        var failures = 1;
        Load(Deploy<Plain>(), 300, key => new(key));
        var items = Deploy<Wider>((release, table) => release.Migrates(
            table, (Plain old) => old.Value == 200 && failures-- > 0 ? null! : new Wider(old.Value),
            row => new((int)row.Amount)));
        Engine.RowsOfAChore = 1000;

        Activate();

        Assert.Equal(Enumerable.Range(1, 300), Keys(() => items.Seek()));
    }

    public sealed record Plain(int Value);

    public sealed record Indexed([property: RaftIndex] int Value);

    public sealed record Wider(long Amount);
}
