using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>What one step of any job does.</summary>
/// <param name="Job">The job as the step begins it.</param>
/// <param name="Rows">The rows that are left, in their order.</param>
/// <param name="Handle">Does the work for one of them. It returns a violation to report, or null.</param>
internal sealed record JobPlan(TableJob Job, IEnumerable<Row> Rows, Func<Row, string?> Handle)
{
    /// <summary>Whether one of those rows has work now, or null if all have. It may note one for later.</summary>
    public Func<Row, bool>? Includes { get; init; }

    /// <summary>Returns the job's cursor after one of those rows.</summary>
    public Func<Row, ReadOnlyMemory<byte>> CursorAt { get; init; } = row => row.Name;

    /// <summary>A pass through stored rows, from the job's cursor to the row that was the last when it began.</summary>
    public static JobPlan Through(
        TableTransaction tables, TableJob job, RowTable stored, byte[] prefix, Func<Row, string?> handle)
    {
        job = WithEnd(tables, job, stored, prefix);
        return new(
            job, tables.Rows.WithPrefix(stored, prefix, job.Cursor).TakeWhile(row => !job.EndsBefore(row)), handle);
    }

    /// <summary>Gives a job that has no end yet the last of some stored rows.</summary>
    public static TableJob WithEnd(TableTransaction tables, TableJob job, RowTable stored, byte[] prefix) =>
        job.End.IsEmpty && tables.Rows.Between(stored, prefix, KeyBytes.After(prefix), true, tables.Rows.Changes)
            .FirstOrDefault() is { } last
            ? job with { End = last.Name }
            : job;
}
