using System.Reflection;

namespace Raft.Actors.Machines;

/// <summary>One call of <c>Job</c>.</summary>
/// <param name="Range">Gets the command, and returns the rows to visit.</param>
/// <param name="Step">Gets the command, the key and the row.</param>
/// <param name="Code">The user's method behind that.</param>
/// <param name="RowType">The rows that the step takes.</param>
internal sealed record DeclaredJob(
    Func<object, TableScan> Range, Action<object, object, object> Step, MethodInfo Code, Type RowType)
{
    /// <summary>A job that has begun stays with its table, whatever range this release would give it.</summary>
    public bool Fits(TableAccess table) => table.RowType == RowType;

    /// <summary>The function can only read.</summary>
    public TableScan RangeIn(TableRelease release, TableTransaction tables, object command)
    {
        using var scope = new TableScope(release.Handlers, tables, PendingWork.Empty, null);
        return Range(command);
    }
}
