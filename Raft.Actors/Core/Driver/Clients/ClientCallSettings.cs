namespace Raft.Actors.Driver;

/// <summary>The settings of <see cref="ClientCalls"/>.</summary>
internal sealed record ClientCallSettings
{
    /// <summary>The number of nodes that get requests, at least 1: the local node, or several remote ones.</summary>
    public required int Nodes { get; init; }

    /// <summary>The time after which an unanswered request is sent again.</summary>
    public required TimeSpan Overdue { get; init; }

    /// <summary>
    /// The idle time after which a session is not used any more. It must be much shorter than the time after which the
    /// cluster ends an idle session.
    /// </summary>
    public required TimeSpan SessionIdleLimit { get; init; }

    /// <summary>
    /// Whether the owner calls <see cref="ClientCalls.LeaderChanged"/> after each leader change. The local node reports
    /// them.
    /// </summary>
    public bool ReportsLeaderChanges { get; init; }

    /// <summary>The largest message that the transport receives, in bytes; 0 if it is not known.</summary>
    public int FrameBytes { get; init; }

    /// <summary>The commands of a session are numbered from this value plus one.</summary>
    public long SequenceBase { get; init; }

    /// <summary>Requests are numbered from this value plus one.</summary>
    public long LastCall { get; init; }
}
