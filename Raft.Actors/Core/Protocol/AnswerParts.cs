namespace Raft.Actors.Protocol;

/// <summary>
/// Replaces an answer that is too large for one message. The node keeps the answer, and the caller fetches it in parts.
/// <see cref="Start"/> and all parts together are the bytes of the answer, as a message would have them.
/// </summary>
/// <param name="Transfer">The node's random number for this answer.</param>
/// <param name="Manifest">The type of the answer.</param>
/// <param name="Start">The few bytes before the first part.</param>
/// <param name="Length">The bytes of all parts.</param>
/// <param name="PartBytes">The size of each part but the last.</param>
internal sealed record AnswerOffer(
    long Transfer, string Manifest, ReadOnlyMemory<byte> Start, long Length, int PartBytes) : ClientAnswer;

/// <summary>Requests one part of an offered answer. The node sends an <see cref="AnswerPart"/>.</summary>
/// <param name="Transfer">The number in the offer.</param>
/// <param name="Offset">The part's first byte; null only asks the node to keep the answer longer.</param>
internal sealed record FetchPart(long Transfer, long? Offset) : IClientRequest;

/// <summary>A part of an offered answer.</summary>
/// <param name="Transfer">The number in the offer.</param>
/// <param name="Offset">The part's first byte.</param>
/// <param name="Data">The part; empty if the caller only asked the node to keep the answer.</param>
/// <param name="IsGone">Whether the node does not have the answer, or no such part.</param>
internal sealed record AnswerPart(long Transfer, long Offset, ReadOnlyMemory<byte> Data, bool IsGone = false)
    : ClientAnswer;

/// <summary>The caller has an offered answer, or does not need it. There is no response.</summary>
/// <param name="Transfer">The number in the offer.</param>
internal sealed record ReleaseAnswer(long Transfer) : IClientRequest;

/// <summary>The sizes and times of answers in parts, on which a node and its caller agree.</summary>
internal static class AnswerParts
{
    /// <summary>The smallest <c>maximum-frame-size</c> that Akka.Remote allows.</summary>
    public const int SmallestFrame = 32_000;

    /// <summary>The largest part, and the largest answer that a caller who can fetch parts gets at once.</summary>
    public const int MaxPartBytes = 64 * 1024;

    /// <summary>The smallest part that a caller accepts. A frame always has room for more.</summary>
    public const int MinPartBytes = 1024;

    /// <summary>The time without a message from the other side after which a transfer ends.</summary>
    public static readonly TimeSpan Expiry = TimeSpan.FromSeconds(10);

    // Room for the paths of both actors, the fields around the part and the tag.
    private const int EnvelopeBytes = 8 * 1024;

    /// <summary>The size of a part that fits into the frames of both sides.</summary>
    /// <param name="ownFrame">The node's frame.</param>
    /// <param name="callersFrame">The caller's frame; 0 if it is not known.</param>
    public static int PartBytes(int ownFrame, int callersFrame) =>
        Math.Min(MaxPartBytes, Math.Max(SmallestFrame, Math.Min(ownFrame, callersFrame)) - EnvelopeBytes);
}
