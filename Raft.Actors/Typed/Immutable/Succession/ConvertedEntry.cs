namespace Raft.Actors.Machines;

/// <summary>
/// The entry of a command that was sent in the form of an earlier version. It has the reply in that form, because
/// sessions store replies, and a node whose release has deleted the conversions must store the same bytes.
/// </summary>
/// <param name="Payload">An ordinary entry with the converted command, or one that does nothing.</param>
/// <param name="Reply">The reply for the sender; null if the entry is an ordinary one.</param>
internal readonly record struct ConvertedEntry(ReadOnlyMemory<byte> Payload, ReadOnlyMemory<byte>? Reply)
{
    /// <summary>The most bytes of a reply, so that the entry stays about as large as its command.</summary>
    public const int MaxReplyBytes = 64 << 10;

    private const byte Mark = 0xE1;

    public static ConvertedEntry Read(ReadOnlyMemory<byte> payload)
    {
        if (payload.Span is not [Mark, ..])
            return new(payload, null);
        var from = new CompactReader(payload[1..]);
        var entry = new ConvertedEntry(from.Blob(), from.Blob());
        return from.Complete ? entry : new(payload, null);
    }

    public ReadOnlyMemory<byte> Write() => Reply is { } reply
        ? new CompactWriter(Payload.Length + reply.Length + 16).Byte(Mark).Blob(Payload.Span).Blob(reply.Span).Written
        : Payload;
}
