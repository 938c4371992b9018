using System.ComponentModel;
using System.Runtime.Serialization;

namespace Raft.Actors.Protocol;

/// <summary>
/// This version cannot read a message or a record: it is not from a Raft node, or it has a newer format. Akka.Remote
/// drops such a message with a warning. If a journal or a snapshot store has such a record, the node does not start.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class UnreadableMessageException : SerializationException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="manifest">The manifest of the bytes.</param>
    /// <param name="why">The problem, as a sentence.</param>
    /// <param name="cause">The exception of the reader, or null.</param>
    public UnreadableMessageException(string manifest, string why, Exception? cause = null)
        : base($"cannot read the message with manifest '{manifest}': {why}", cause) => Manifest = manifest;

    /// <summary>The manifest of the bytes.</summary>
    public string Manifest { get; }
}

/// <summary>A record of the journal or of the snapshot store is damaged: its checksum is wrong.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CorruptRecordException : SerializationException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="manifest">The manifest of the record.</param>
    /// <param name="why">The problem, as a sentence.</param>
    public CorruptRecordException(string manifest, string why)
        : this(manifest, why, null, null)
    {
    }

    private CorruptRecordException(string manifest, string why, string? position, Exception? cause)
        : base($"damaged record with manifest '{manifest}'{(position is null ? "" : $" at {position}")}: {why}", cause)
    {
        Manifest = manifest;
        Why = why;
        Position = position;
    }

    /// <summary>The manifest of the record, which is the name of its type.</summary>
    public string Manifest { get; }

    /// <summary>The problem.</summary>
    public string Why { get; }

    /// <summary>
    /// The place of the record, such as <c>journal of node-1, sequence number 42</c>, or null if it is not known.
    /// </summary>
    public string? Position { get; }

    /// <summary>Returns the same exception with the place of the record.</summary>
    internal CorruptRecordException At(string position) => new(Manifest, Why, position, this);
}
