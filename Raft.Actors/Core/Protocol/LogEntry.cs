namespace Raft.Actors.Protocol;

/// <summary>The kind of a log entry.</summary>
public enum EntryKind
{
    /// <summary>The first entry of a new leader. Its commit also commits all entries before it (§8).</summary>
    NoOp = 0,

    /// <summary>A command for the state machine.</summary>
    Command = 1,

    /// <summary>A configuration of the cluster (§6).</summary>
    Configuration = 2,

    /// <summary>Opens a client session. The session's id is the position of this entry.</summary>
    OpenSession = 3,

    /// <summary>
    /// Raises the feature level of the log. The entry has the present members and the new level. A version that does
    /// not know this kind cannot read the entry, so it never applies the commands after it.
    /// </summary>
    Level = 4,

    /// <summary>
    /// Raises the feature level of RaftAkka that the log needs. Version 0.3.0 cannot read this entry.
    /// </summary>
    LibraryLevel = 5,
}

/// <summary>An entry of the replicated log. It is immutable.</summary>
public sealed record LogEntry
{
    /// <summary>The index in the log, from 1.</summary>
    public required long Index { get; init; }

    /// <summary>The term of the leader that created the entry.</summary>
    public required long Term { get; init; }

    /// <summary>The kind of the entry.</summary>
    public required EntryKind Kind { get; init; }

    /// <summary>
    /// The cluster's time in milliseconds at which the leader created the entry. It never decreases from entry to
    /// entry. It is the same on all nodes. Sessions and leases expire by it.
    /// </summary>
    public long ClockMs { get; init; }

    /// <summary>The client session of the command, or 0.</summary>
    public long Session { get; init; }

    /// <summary>The command's number in its session, or 0.</summary>
    public long Sequence { get; init; }

    /// <summary>
    /// The client has all answers of the session below this number, so the session does not need to store them any
    /// more.
    /// </summary>
    public long Acknowledged { get; init; }

    /// <summary>
    /// The command as bytes. For OpenSession: the idle time after which the session ends. For NoOp: the identity of the
    /// history, or nothing.
    /// </summary>
    public ReadOnlyMemory<byte> Payload { get; init; }

    /// <summary>
    /// The configuration, if <see cref="Kind"/> is Configuration, Level or LibraryLevel, and in the first entry of a
    /// cluster; otherwise null.
    /// </summary>
    public ClusterConfiguration? Configuration { get; init; }

    /// <summary>The size of the entry for limits in bytes: its payload and a fixed overhead.</summary>
    public int SizeBytes => Payload.Length + OverheadBytes;

    /// <summary>The fixed overhead of an entry in <see cref="SizeBytes"/>.</summary>
    internal const int OverheadBytes = 64;

    /// <summary>Compares all values, including the bytes of the payload.</summary>
    public bool Equals(LogEntry? other) =>
        other is not null && Index == other.Index && Term == other.Term && Kind == other.Kind
        && ClockMs == other.ClockMs && Session == other.Session
        && Sequence == other.Sequence && Acknowledged == other.Acknowledged
        && Payload.Span.SequenceEqual(other.Payload.Span) && Equals(Configuration, other.Configuration);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Index, Term, Kind, Payload.Length);

    /// <inheritdoc/>
    public override string ToString() => $"{Index}@{Term} {Kind}";
}
