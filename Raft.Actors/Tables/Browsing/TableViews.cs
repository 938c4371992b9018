namespace Raft.Actors.Machines;

/// <summary>Asks for the row with a key, or else for at most so many after a page's token.</summary>
internal sealed record RowsRequest(string Table, string? Key, string? After, int Count)
{
    /// <summary>The name of an index, and the typed values with which its entries must begin; or null.</summary>
    public (string Index, string Values)? Search { get; init; }
}

/// <summary>Rows in the order of their keys or an index, and the token for the next page if there is one.</summary>
internal sealed record RowsPage(IReadOnlyList<string> Columns, IReadOnlyList<ShownRow> Items, string? Next);

/// <summary>A row for operators: its key, the beginning of each column's value, and its whole JSON.</summary>
internal sealed record ShownRow(string Key, IReadOnlyList<string?> Cells, string Json);

/// <summary>A property of a table's rows, and its stored type.</summary>
internal sealed record TableColumn(string Name, string Type);

/// <summary>A table, for operators.</summary>
/// <param name="Name">Its stored name.</param>
/// <param name="Rows">The number of its rows.</param>
/// <param name="Bytes">Their size, without indexes.</param>
/// <param name="Indexes">Its indexes.</param>
/// <param name="Work">The migrations and erasures that have not ended, and unfinished fills.</param>
/// <param name="Key">The type of its keys.</param>
/// <param name="Columns">The properties of its rows.</param>
internal sealed record TableSummary(
    string Name, long Rows, long Bytes, IReadOnlyList<TableWork> Indexes, IReadOnlyList<TableWork> Work, string Key,
    IReadOnlyList<TableColumn> Columns);

/// <summary>An index, or other work that passes through the rows of a table.</summary>
/// <param name="Name">The name of the index, or what the work is.</param>
/// <param name="State">ready, building, not activated, waiting, running or failed.</param>
/// <param name="RowsDone">The rows that it has passed, or null if it is not running.</param>
/// <param name="Problems">Why it has failed. They quote rows.</param>
internal sealed record TableWork(string Name, string State, long? RowsDone, IReadOnlyList<string> Problems);
