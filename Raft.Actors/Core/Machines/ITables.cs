using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>How a node's release relates to the catalog of its tables.</summary>
internal enum TableFit
{
    /// <summary>The catalog has all that the release declares.</summary>
    Fits,

    /// <summary>The release adds something, which the catalog must get before the node uses it.</summary>
    Undeclared,

    /// <summary>The release would misread the data.</summary>
    Incompatible,
}

/// <summary>What a node needs of a <c>RaftTableMachine</c>. It describes the applied state.</summary>
internal interface ITables
{
    TableFit Fit { get; }

    /// <summary>Why the release is incompatible, with the remedies; or null.</summary>
    string? Mismatch { get; }

    /// <summary>What a compatible release would change in an older backup, with the remedy; or null.</summary>
    string? Warning { get; }

    /// <summary>The command that adds what this release declares to the catalog.</summary>
    ReadOnlyMemory<byte> Declaration { get; }

    /// <summary>Whether the catalog is known to have that. A process without a replica learns it by asking.</summary>
    bool IsDeclared { get; set; }

    /// <summary>Why the leader has refused the last declaration of this process's client, or null.</summary>
    string? Refusal { get; set; }

    /// <summary>The name of this node, for refusals.</summary>
    NodeId Node { set; }

    /// <summary>The active and the newest version, and the running fills. The node adds the members.</summary>
    RaftVersions Versions { get; }

    /// <summary>
    /// A positive hash of the release's drops, fills and indexes. An activation and the drop of an index need the same
    /// on all members.
    /// </summary>
    int StepsHash { get; }

    /// <summary>The stored bytes of the catalog; none without a replica.</summary>
    ReadOnlyMemory<byte> Catalog { get; }

    /// <summary>Failed indexes and failing fills.</summary>
    IEnumerable<Symptom> Symptoms { get; }

    /// <summary>Names the defaults that this release is about to assume for restored data, or returns null.</summary>
    /// <param name="firstPosition">The position at which the last restore has begun the log, or 0.</param>
    string? WarningForRestored(long firstPosition);

    /// <summary>What this release would make of a whole image, beside the present shards of its set.</summary>
    /// <exception cref="InvalidDataException">It is no image of tables, or the shards disagree.</exception>
    InspectedTables Inspect(Stream image, IReadOnlyList<ShardCatalog> shards);

    /// <summary>Empties SQLite's log, which keeps all commits during a view. It is called like a commit.</summary>
    void EmptyLog();

    /// <summary>Whether the leader should propose <see cref="TableRequestKind.Chore"/>.</summary>
    bool HasChore(long clockMs, bool mayGrow = true);

    /// <summary>The problem of the build or the fill that would run next if there were room.</summary>
    IEnumerable<Symptom> Paused(string why);

    /// <summary>
    /// Like <see cref="IStateMachine.QueryInBackground"/>, but the function takes its view only when it runs, and also
    /// returns the position of the last command in that view.
    /// </summary>
    Func<(ReadOnlyMemory<byte> Result, long Position)>? QueryInBackground(ReadOnlyMemory<byte> query);

    /// <summary>Lists the tables for an operator. Any thread may call this, and it blocks.</summary>
    /// <exception cref="IOException">The node has no state now.</exception>
    IReadOnlyList<TableSummary> Summarize();

    /// <summary>Reads rows in the same way. Returns null if there is no such table.</summary>
    /// <exception cref="FormatException">The key or the token is not one of that table.</exception>
    RowsPage? Browse(RowsRequest asked);
}

/// <summary>The name of a shard, and its <see cref="ITables.Catalog"/>.</summary>
internal sealed record ShardCatalog(string Shard, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>It adds nothing to a backup, which then gets only what the running release declares.</summary>
    public static readonly ShardCatalog Release = new("release", default);
}

/// <summary>The tables of a backup under the running release.</summary>
/// <param name="Note">What an operator must know or do who restores them, or null.</param>
/// <param name="Mismatch">Why the release cannot use them, or null.</param>
/// <param name="Copy">Copies the image to a target, with what the shards have learned since the backup.</param>
internal sealed record InspectedTables(string? Note, string? Mismatch, Action<Stream, Stream> Copy);

/// <summary>The rows that an entry has changed, on their way to the readers of a feed.</summary>
internal interface IChangedRows
{
    /// <summary>The memory that they keep.</summary>
    long Bytes { get; }
}

/// <summary>Asks for the row with a key, or else for at most so many after a page's token.</summary>
internal sealed record RowsRequest(string Table, string? Key, string? After, int Count);

/// <summary>Rows in the order of their keys, and the token for the next page if there is one.</summary>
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
/// <param name="Work">The fills and erasures in progress.</param>
/// <param name="Key">The type of its keys.</param>
/// <param name="Columns">The properties of its rows.</param>
internal sealed record TableSummary(
    string Name, long Rows, long Bytes, IReadOnlyList<TableWork> Indexes, IReadOnlyList<TableWork> Work, string Key,
    IReadOnlyList<TableColumn> Columns);

/// <summary>An index, or other work that passes through the rows of a table.</summary>
/// <param name="Name">The name of the index, or what the work is.</param>
/// <param name="State">ready, building, running or failed.</param>
/// <param name="RowsDone">The rows that it has passed, or null if it is complete.</param>
/// <param name="Problems">Why it has failed. They quote rows.</param>
internal sealed record TableWork(string Name, string State, long? RowsDone, IReadOnlyList<string> Problems);
