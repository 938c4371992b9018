using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>One call of the function of a migration without <c>back</c>, which sees the hidden tables.</summary>
/// <param name="Version">The version of the migration.</param>
/// <param name="Hidden">All new tables of the copy.</param>
/// <param name="Targets">The names of those that the function may change.</param>
internal sealed record CopyCall(int Version, HiddenTables Hidden, string[] Targets)
{
    /// <summary>The rows that the function has looked at, and so cannot replace by accident.</summary>
    public SortedSet<Row> Seen { get; } = new(Row.Order);

    /// <summary>The rows that it has set, in their order.</summary>
    public List<(BoundTable Table, TableRow Row)> Written { get; } = [];
}
