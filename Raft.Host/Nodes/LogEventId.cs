namespace Raft.Host.Nodes;

/// <summary>
/// A kind of line in a node's log. Its id never changes, so alerts can use it. The hundreds are the topic: 0 the
/// process, 1 leadership, 2 peers, 9 Akka's own messages. A spec compares the table in docs/observe.md with this list.
/// </summary>
/// <param name="Id">The stable id.</param>
/// <param name="Name">The name of the event, in two or three words. It never changes.</param>
/// <param name="Importance">The level of the line.</param>
internal sealed record LogEventId(string Id, string Name, LogImportance Importance)
{
    public static readonly LogEventId Listens = new("R001", "node listens", LogImportance.Info);
    public static readonly LogEventId Stops = new("R002", "node stops", LogImportance.Info);
    public static readonly LogEventId CouldStart = new("R003", "node could start", LogImportance.Info);
    public static readonly LogEventId LeadershipTransferred = new("R004", "leadership transferred", LogImportance.Info);
    public static readonly LogEventId LeadershipNotTransferred =
        new("R005", "leadership not transferred", LogImportance.Warning);
    public static readonly LogEventId ControllerListening = new("R006", "controller listening", LogImportance.Info);
    public static readonly LogEventId ControllerCommand = new("R007", "controller command", LogImportance.Info);
    public static readonly LogEventId LessSecure = new("R008", "less secure", LogImportance.Warning);
    public static readonly LogEventId TokensRead = new("R009", "tokens changed", LogImportance.Info);
    public static readonly LogEventId TokensNotRead = new("R010", "tokens not changed", LogImportance.Warning);
    public static readonly LogEventId CertificatesRead = new("R011", "certificates changed", LogImportance.Info);
    public static readonly LogEventId CertificatesNotRead =
        new("R012", "certificates not changed", LogImportance.Warning);
    public static readonly LogEventId AuditFailed = new("R013", "audit log not written", LogImportance.Warning);
    public static readonly LogEventId ClassicListening = new("R014", "classic protocol listening", LogImportance.Info);
    public static readonly LogEventId CertificateExpires =
        new("R015", "certificate expires", LogImportance.Warning);
    // R016 is reserved, because users' filters may know it with another meaning.
    public static readonly LogEventId NoEffect = new("R017", "no effect", LogImportance.Warning);
    public static readonly LogEventId StopTimedOut = new("R018", "stop timed out", LogImportance.Warning);
    public static readonly LogEventId LinesDropped = new("R019", "lines dropped", LogImportance.Warning);
    public static readonly LogEventId OverLimit = new("R020", "request over a limit", LogImportance.Warning);
    public static readonly LogEventId Repair = new("R021", "repair", LogImportance.Warning);
    public static readonly LogEventId DataOpened = new("R022", "data opened", LogImportance.Info);
    public static readonly LogEventId ElectionWon = new("R101", "election won", LogImportance.Info);
    public static readonly LogEventId ElectionStarted = new("R102", "election started", LogImportance.Info);
    public static readonly LogEventId Follows = new("R103", "follows a leader", LogImportance.Info);
    public static readonly LogEventId LeaderLost = new("R104", "no leader known", LogImportance.Warning);
    public static readonly LogEventId PreVote = new("R105", "pre-vote started", LogImportance.Info);
    public static readonly LogEventId NoMember = new("R106", "not a member", LogImportance.Warning);
    public static readonly LogEventId Autopilot = new("R107", "autopilot acts", LogImportance.Info);
    public static readonly LogEventId Members = new("R108", "members changed", LogImportance.Info);
    public static readonly LogEventId DiskReplaced = new("R109", "disk replaced", LogImportance.Warning);
    public static readonly LogEventId PeerReached = new("R201", "peer reachable", LogImportance.Info);
    public static readonly LogEventId PeerLost = new("R202", "peer unreachable", LogImportance.Warning);
    public static readonly LogEventId AkkaWarning = new("R901", "warning", LogImportance.Warning);
    public static readonly LogEventId AkkaError = new("R902", "error", LogImportance.Error);

    /// <summary>All kinds.</summary>
    public static IReadOnlyList<LogEventId> All { get; } =
    [
        Listens, Stops, CouldStart, LeadershipTransferred, LeadershipNotTransferred, ControllerListening,
        ControllerCommand, LessSecure, TokensRead, TokensNotRead, CertificatesRead, CertificatesNotRead, AuditFailed,
        ClassicListening, CertificateExpires, NoEffect, StopTimedOut, LinesDropped, OverLimit, Repair,
        DataOpened, ElectionWon, ElectionStarted, Follows, LeaderLost, PreVote, NoMember, Autopilot, Members,
        DiskReplaced, PeerReached, PeerLost, AkkaWarning, AkkaError,
    ];
}
