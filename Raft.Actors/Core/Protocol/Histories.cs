using System.Buffers.Binary;

namespace Raft.Actors.Protocol;

/// <summary>The history to which a disk belongs. A disk joins one history, and never leaves it.</summary>
/// <param name="Id">The committed identity of the history: a random number.</param>
/// <param name="Awaited">
/// A position that was committed when the disk joined, until its log reaches that position; then 0.
/// </param>
internal sealed record JoinedHistory(long Id, long Awaited);

/// <summary>What the sender of a peer message knows about its history.</summary>
/// <param name="Id">The identity that it has stored, or else the one that its log proposes, or else 0.</param>
/// <param name="Committed">A committed position if it has stored the identity; otherwise 0.</param>
/// <param name="ReceiverDisk">The incarnation that its configuration lists for the receiver, or 0.</param>
internal sealed record HistoryClaim(long Id, long Committed, long ReceiverDisk);

/// <summary>The answer to a node of another history, so that both sides can report the conflict.</summary>
/// <param name="Term">The sender's term. It means nothing in the receiver's history.</param>
internal sealed record OtherHistory(long Term) : PeerMessage(Term);

/// <summary>
/// The entry that proposes an identity is a no-op with a payload, because every earlier version stores that, passes it
/// on and ignores it.
/// </summary>
internal static class HistoryEntry
{
    /// <summary>Makes a no-op propose an identity.</summary>
    public static LogEntry Proposing(this LogEntry noOp, long id)
    {
        var payload = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(payload, id);
        return noOp with { Payload = payload };
    }

    /// <summary>The identity that an entry proposes, or null.</summary>
    public static long? ProposedId(this LogEntry entry) =>
        entry is { Kind: EntryKind.NoOp, Payload.Length: sizeof(long) }
            ? BinaryPrimitives.ReadInt64LittleEndian(entry.Payload.Span)
            : null;
}
