namespace Raft.Actors.Machines;

/// <summary>How an entry begins that holds the result of a command, and not the command.</summary>
internal static class ResultFrame
{
    /// <summary>The first bytes of each entry with a result. The last is the format.</summary>
    public static ReadOnlySpan<byte> Mark => [0xE8, (byte)'T', (byte)'A', (byte)'B', (byte)'L', 1];

    public static bool IsResult(ReadOnlyMemory<byte> payload) => payload.Span.StartsWith(Mark);

    /// <summary>What has led to a result, in the form of a <c>RaftMachine</c>'s entry. Other payloads stay.</summary>
    public static ReadOnlyMemory<byte> CauseOf(ReadOnlyMemory<byte> payload) =>
        IsResult(payload) ? new CompactReader(payload[Mark.Length..]).Blob() : payload;
}
