namespace Raft.Actors.Machines;

/// <summary>One call of <c>Job</c>.</summary>
/// <param name="Range">Gets the command, and returns the rows to visit.</param>
/// <param name="Step">Gets the command, the key and the row.</param>
/// <param name="Code">The user's method behind that.</param>
internal sealed record DeclaredJob(Func<object, TableScan> Range, Action<object, object, object> Step, Delegate Code)
{
    /// <summary>
    /// Each step calls the function again, so that the range and the step always come from one release. It cannot read
    /// rows, or the range would move with them.
    /// </summary>
    /// <exception cref="InvalidOperationException">It reads rows.</exception>
    public TableScan RangeIn(TableRelease release, TableTransaction tables, object command)
    {
        using var scope = new TableScope(release.Handlers, tables, PendingWork.Empty, null);
        tables.IsBounding = true;
        try
        {
            return Range(command);
        }
        finally
        {
            tables.IsBounding = false;
        }
    }
}
