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
}

/// <summary>The frames of a <c>RaftTableMachine</c>, as far as code without such a machine needs them.</summary>
internal static class TableMessages
{
    private const byte RequestMark = 0xE7;

    /// <summary>The first bytes of each entry that a leader of tables has written. The last is the format.</summary>
    public static ReadOnlySpan<byte> ResultMark => [0xE8, (byte)'T', (byte)'A', (byte)'B', (byte)'L', 1];

    public static ReadOnlyMemory<byte> Request(TableRequestKind kind, ReadOnlySpan<byte> body = default) =>
        (byte[])[RequestMark, (byte)kind, .. body];

    /// <summary>Returns null for any other command.</summary>
    public static (TableRequestKind Kind, ReadOnlyMemory<byte> Body)? ReadRequest(ReadOnlyMemory<byte> command) =>
        command.Span is [RequestMark, var kind, ..] ? ((TableRequestKind)kind, command[2..]) : null;

    public static bool IsResult(ReadOnlyMemory<byte> payload) => payload.Span.StartsWith(ResultMark);

    /// <summary>What has led to a result, in the form of a <c>RaftMachine</c>'s entry. Other payloads stay.</summary>
    public static ReadOnlyMemory<byte> CauseOf(ReadOnlyMemory<byte> payload) =>
        IsResult(payload) ? new CompactReader(payload[ResultMark.Length..]).Blob() : payload;
}
