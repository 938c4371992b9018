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

    /// <summary>Builds the failed index whose name follows again.</summary>
    RebuildIndex = 3,

    /// <summary>A chore that only erases.</summary>
    CleanUp = 4,

    /// <summary>A <see cref="CorrectionOrder"/> follows. A leader of version 0.7.0 needs an upgrade for it.</summary>
    Correct = 5,

    /// <summary>Raises the log to the newest format, which version 0.7.0 cannot read.</summary>
    UpgradeFormat = 6,

    /// <summary>Has all members run a <see cref="RowAudit"/>.</summary>
    Audit = 7,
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
