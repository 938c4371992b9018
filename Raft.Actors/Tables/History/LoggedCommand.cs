using System.Text;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>What a result has done to a row of a user's table.</summary>
/// <param name="Name">The row's name in <see cref="TableHead.Data"/>.</param>
/// <param name="Before">The row that it has replaced, or null.</param>
/// <param name="After">The row that it has written, or null.</param>
internal sealed record LoggedRow(ReadOnlyMemory<byte> Name, TableRow? Before, TableRow? After)
{
    public ReadOnlyMemory<byte> Key => (Before ?? After)!.Value.Key;

    public bool IsSame => (Before, After) is ({ } one, { } other) && one.Json.Span.SequenceEqual(other.Json.Span);
}

/// <summary>The tables of one revision of a catalog, for a reader without the application's code.</summary>
internal sealed class StoredTables(TableCatalog catalog)
{
    private readonly Dictionary<long, BoundTable> _byId =
        catalog.Tables.ToDictionary(table => table.Id, table => BoundTable.Of(catalog, table, catalog.Root));

    public TableCatalog Catalog => catalog;

    /// <summary>The table of a row; null if it is a migration's hidden copy, or if it is dropped.</summary>
    public BoundTable? Of(ReadOnlyMemory<byte> name) => _byId.GetValueOrDefault(new CompactReader(name).Number());

    /// <summary>The JSON of a row with the properties that this catalog has, or null for no row.</summary>
    public ReadOnlyMemory<byte>? JsonOf(ReadOnlyMemory<byte> name, TableRow? row) =>
        row is { } known ? Of(name)!.Complete(known) : default(ReadOnlyMemory<byte>?);
}

/// <summary>One result in the log, with the rows that it has replaced.</summary>
/// <param name="Position">Its position.</param>
/// <param name="Result">The result.</param>
/// <param name="Old">The row that each of its rows has replaced, or null.</param>
/// <param name="Before">The tables before it. A later catalog may have other defaults, or drop a value.</param>
/// <param name="After">The tables after it.</param>
internal sealed record LoggedCommand(
    long Position, TableResult Result, Row?[] Old, StoredTables Before, StoredTables After)
{
    /// <summary>Its time of day in Unix milliseconds, or 0 if it has none.</summary>
    public long UtcMs => Result.Cause.Stamp?.UtcMs ?? 0;

    /// <summary>The stored name of its command, or what the library has done.</summary>
    public string Name { get; } = TypedBytes.NameIn(Result.Cause.Command) ?? "";

    public bool IsBackground => Name == TableChore.Name;

    public bool IsCorrection => Corrector.IsNameOfOne(Name);

    /// <summary>The rows that users see, without those that the library has only copied or written anew.</summary>
    public List<LoggedRow> Rows => field ??=
    [
        .. from change in Result.Rows.Zip(Old)
           let name = change.First.Name
           where change.First.Table.Number == TableHead.Data.Number && After.Of(name) is not null
               && !(IsBackground && Before.Of(name) is null)
           let row = new LoggedRow(name, RowOf(change.Second), RowOf(change.First))
           where (row.Before ?? row.After) is not null && !(IsBackground && IsSame(row))
           select row,
    ];

    /// <summary>The application's job of which it is a step, or null.</summary>
    public JobOrder? StepOf => Jobs is var (before, after)
        ? before.ExceptBy(after.Select(ProgressOf), ProgressOf).Select(job => job.Order)
            .FirstOrDefault(order => order!.Command == Name)
        : null;

    public IEnumerable<JobOrder> StartedJobs => OrdersIn(hasEnded: false);

    public IEnumerable<JobOrder> EndedJobs => OrdersIn(hasEnded: true);

    /// <summary>The names of the rows that it has removed although they did not exist.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> MissedRemovals =>
        from change in Result.Rows.Zip(Old)
        where change.First.Table.Number == TableHead.Data.Number && change.First.IsDeleted && !IsBackground
            && change.Second is not { IsDeleted: false }
        select change.First.Name;

    /// <summary>See <see cref="Receipts.UndoOf"/>.</summary>
    public ReadOnlyMemory<byte> Receipt => Receipts.UndoOf(Result.Rows);

    /// <summary>The timers and effects that it has begun or ended, each as a part of a sentence.</summary>
    public IEnumerable<string> Work =>
        from change in Result.Rows.Zip(Old)
        let row = change.First.IsDeleted ? change.Second : change.First
        where row is not null && MetaRows.KindOf(row) is MetaKind.Timer or MetaKind.Effect
        let hasEnded = change.First.IsDeleted
        select MetaRows.KindOf(row) == MetaKind.Timer
            ? $"{(hasEnded ? "ended" : "started")} the timer {Encoding.UTF8.GetString(row.Name.Span[1..])}"
            : $"{(hasEnded ? "ended" : "emitted")} the effect {TypedBytes.NameIn(row.Value)}";

    /// <summary>The running jobs of the application. Both lists are empty if it has changed none.</summary>
    private (List<TableJob> Before, List<TableJob> After) Jobs =>
        Array.FindIndex(Result.Rows, row => MetaRows.KindOf(row) == MetaKind.Jobs) is >= 0 and var at
            ? (JobsIn(Old[at]), JobsIn(Result.Rows[at]))
            : ([], []);

    private static (long Id, long RowsDone) ProgressOf(TableJob job) => (job.Order!.Id, job.RowsDone);

    private static List<TableJob> JobsIn(Row? row) =>
        row is { IsDeleted: false } ? [.. TableJob.ReadAll(row.Value).Where(job => job.Order is not null)] : [];

    private static TableRow? RowOf(Row? row) => row is { IsDeleted: false } ? TableRow.Of(row) : null;

    private IEnumerable<JobOrder> OrdersIn(bool hasEnded) =>
        Result.Rows.Select(JobRecord.Of).Where(job => job?.HasEnded == hasEnded).Select(job => job!.Order);

    private bool IsSame(LoggedRow row) => After.JsonOf(row.Name, row.Before) is { } before
        && After.JsonOf(row.Name, row.After) is { } after && before.Span.SequenceEqual(after.Span);
}
