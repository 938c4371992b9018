namespace Raft.Actors.Machines;

/// <summary>The library's own commands for tables. Leaders of other versions read these numbers.</summary>
internal enum TableRequestKind : byte
{
    /// <summary>Adds the schema that follows to the catalog.</summary>
    Declare = 0,

    /// <summary>Takes one step of the background work.</summary>
    Chore = 1,

    /// <summary>Drops the index whose name follows.</summary>
    DropIndex = 2,

    /// <summary>Builds the index whose name follows again.</summary>
    RebuildIndex = 3,

    /// <summary>A chore that only erases.</summary>
    CleanUp = 4,

    /// <summary>A <see cref="CorrectionOrder"/> follows.</summary>
    Correct = 5,

    // 6 is used up: version 0.8.0 sends it to raise the log's level.

    /// <summary>Has all members run a <see cref="RowAudit"/>.</summary>
    Audit = 7,

    /// <summary>Ends the problem of the property whose path follows: see <see cref="UnfinishedFills"/>.</summary>
    AcceptFill = 8,

    /// <summary>Cancels the application's job whose id follows as text.</summary>
    CancelJob = 9,

    /// <summary>No command, but the query for the state of such a job.</summary>
    AskJob = 10,
}

/// <summary>The frames of those commands.</summary>
internal static class TableMessages
{
    private const byte RequestMark = 0xE7;

    public static ReadOnlyMemory<byte> Request(TableRequestKind kind, ReadOnlySpan<byte> body = default) =>
        (byte[])[RequestMark, (byte)kind, .. body];

    /// <summary>Returns null for any other command.</summary>
    public static (TableRequestKind Kind, ReadOnlyMemory<byte> Body)? ReadRequest(ReadOnlyMemory<byte> command) =>
        command.Span is [RequestMark, var kind, ..] ? ((TableRequestKind)kind, command[2..]) : null;
}
