using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>A message to a peer.</summary>
/// <param name="To">The receiver.</param>
/// <param name="Message">The message.</param>
internal readonly record struct Outbound(NodeId To, PeerMessage Message);

/// <summary>A newly committed entry, with the ticket of its proposal.</summary>
/// <param name="Entry">The entry.</param>
/// <param name="Ticket">The ticket of the proposal, or 0 if no client of this node waits for the entry.</param>
internal readonly record struct CommittedEntry(LogEntry Entry, long Ticket);

/// <summary>An answer to a client's request that does not need the state machine.</summary>
/// <param name="Ticket">The ticket of the request.</param>
/// <param name="Outcome">A <see cref="CommandAnswer"/>, or a <see cref="ReadAnswer"/> for a read.</param>
internal readonly record struct Answer(long Ticket, ClientAnswer Outcome);

/// <summary>A confirmed read. The state machine may answer it when this turn's committed entries are applied.</summary>
/// <param name="Ticket">The ticket of the request.</param>
/// <param name="Index">The read index: the answer includes all entries up to here.</param>
internal readonly record struct ReadGrant(long Ticket, long Index);

/// <summary>A chunk of a snapshot that a follower needs. The driver reads its bytes and sends them.</summary>
/// <param name="To">The follower.</param>
/// <param name="Snapshot">The snapshot.</param>
/// <param name="Offset">The position of the first byte.</param>
/// <param name="Length">The number of bytes.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Round">The leader's latest round.</param>
internal readonly record struct ChunkWanted(
    NodeId To, SnapshotHeader Snapshot, long Offset, int Length, long Term, long Round);

/// <summary>
/// A leader's complete snapshot, which must replace the log. The driver reports it with
/// <see cref="SnapshotInstalled"/>.
/// </summary>
/// <param name="Header">The snapshot.</param>
/// <param name="Tail">The entries after the snapshot, if the log has the snapshot's last entry (§7).</param>
internal sealed record Install(SnapshotHeader Header, IReadOnlyList<LogEntry> Tail);

/// <summary>
/// The actions that follow from one message. Raft's safety depends on their order. The node sends the requests at once.
/// It makes the events durable. Only then it sends the promises, applies the committed entries and takes the next role.
/// </summary>
internal sealed class Turn
{
    private readonly Role _began;
    private readonly TimeSpan _now;
    // Each list is created when it gets its first item: most turns use one or two.
    private List<Outbound>? _requests;
    private List<Outbound>? _promises;
    private List<RaftEvent>? _events;
    private List<CommittedEntry>? _committed;
    private List<Answer>? _answers;
    private List<ReadGrant>? _reads;
    private List<ChunkWanted>? _chunks;
    private List<ArchivePart>? _archiveParts;
    private List<Decision>? _decisions;
    private bool _hasNewTermOrVote;
    private bool _areRequestsSent;
    private int _saved;

    internal Turn(Role role, TimeSpan now)
    {
        _began = role;
        _now = now;
        Role = role;
    }

    /// <summary>The time, on the node's monotonic clock.</summary>
    public TimeSpan Now => _now;

    /// <summary>
    /// Messages that do not depend on this turn's events. The node may send them before the events are durable.
    /// </summary>
    public IReadOnlyList<Outbound> Requests => OrNone(_requests);

    /// <summary>All events of the turn. The ledger has them already.</summary>
    public IReadOnlyList<RaftEvent> Events => OrNone(_events);

    /// <summary>
    /// Messages that are true only if this turn's events are durable. The node sends them after the write.
    /// </summary>
    public IReadOnlyList<Outbound> Promises => OrNone(_promises);

    /// <summary>The newly committed entries, to apply them in order.</summary>
    public IReadOnlyList<CommittedEntry> Committed => OrNone(_committed);

    /// <summary>Answers that do not need the state machine.</summary>
    public IReadOnlyList<Answer> Answers => OrNone(_answers);

    /// <summary>Reads to answer when the committed entries are applied.</summary>
    public IReadOnlyList<ReadGrant> Reads => OrNone(_reads);

    /// <summary>Chunks of snapshots to send.</summary>
    public IReadOnlyList<ChunkWanted> Chunks => OrNone(_chunks);

    /// <summary>Parts of the archive to read. The driver reports each with <see cref="ArchiveRead"/>.</summary>
    public IReadOnlyList<ArchivePart> ArchiveParts => OrNone(_archiveParts);

    /// <summary>The decisions with their reasons, for the log. Most turns have none.</summary>
    public IReadOnlyList<Decision> Decisions => OrNone(_decisions);

    /// <summary>
    /// A part of the leader's image to store, or null. The driver reports it with <see cref="PartStored"/>.
    /// </summary>
    public ImagePart? Part { get; private set; }

    /// <summary>A complete snapshot from the leader that must replace the log, or null.</summary>
    public Install? Install { get; private set; }

    /// <summary>Whether a follower needs a snapshot, and there is no whole image that can be sent.</summary>
    public bool WantsImage { get; private set; }

    /// <summary>
    /// A member whose message was ignored because it has another disk than the one with which it joined; or null.
    /// </summary>
    public NodeId? IncarnationMismatch { get; private set; }

    /// <summary>The role after this turn.</summary>
    public Role Role { get; private set; }

    /// <summary>Whether the turn changes the role.</summary>
    public bool ChangesRole => !ReferenceEquals(Role, _began);

    /// <summary>Whether the turn leaves the driver nothing to carry out.</summary>
    public bool IsEmpty => (_requests, _promises, _events, _committed, _answers, _reads, _decisions)
        is (null, null, null, null, null, null, null) && !ChangesRole && !WantsImage
        && (_chunks, _archiveParts, Part, Install, IncarnationMismatch) is (null, null, null, null, null);

    /// <summary>
    /// Whether the journal write in progress contains only a batch of entries: this turn's, or that of the turn which
    /// this one overtakes. Reads do not depend on those entries, and need not wait: see <see cref="Role.DuringWrite"/>.
    /// </summary>
    public bool IsWritingBatch { get; internal set; }

    /// <summary>
    /// The events that are not durable yet. Make them durable in one write, call <see cref="Saved"/>, and repeat until
    /// there are none, because durable events can lead to more events. Then send the promises.
    /// </summary>
    public IReadOnlyList<RaftEvent> Unsaved()
    {
        _areRequestsSent = true;
        if (_events is not { } events || _saved == events.Count)
            return [];
        return events.GetRange(_saved, events.Count - _saved);
    }

    /// <summary>All events of the turn are durable. So the leader counts its own entries for the majority.</summary>
    public void Saved()
    {
        (_saved, IsWritingBatch) = (Events.Count, false);
        Role.Durable(this);
    }

    /// <summary>
    /// Adds an event and applies it to the ledger. A turn is atomic, so no message leaves with the new state before the
    /// event is durable.
    /// </summary>
    internal void Record(RaftEvent happened)
    {
        if (happened is EntriesAppended appended)
            happened = Role.Replica.Complete(appended);
        Role.Replica.Ledger.Apply(happened);
        Add(ref _events, happened);
        _hasNewTermOrVote |= happened is TermStarted or VoteCast;
    }

    /// <summary>
    /// Sends a message that does not depend on this turn's events. If the turn has a new term or a vote, the message
    /// depends on them, so it becomes a promise.
    /// </summary>
    internal void Request(NodeId to, PeerMessage message)
    {
        if (_hasNewTermOrVote || _areRequestsSent)
            Promise(to, message);
        else
            Add(ref _requests, new(to, message));
    }

    /// <summary>Sends a message that is true only if this turn's events are durable.</summary>
    internal void Promise(NodeId to, PeerMessage message) => Add(ref _promises, new(to, message));

    internal void ExpectCommits(int count) => _committed ??= count > 0 ? new(count) : null;

    internal void Commit(LogEntry entry, long ticket) => Add(ref _committed, new(entry, ticket));

    internal void Answer(long ticket, ClientAnswer outcome) => Add(ref _answers, new(ticket, outcome));

    internal void Grant(long ticket, long index) => Add(ref _reads, new(ticket, index));

    internal void SendChunk(ChunkWanted chunk) => Add(ref _chunks, chunk);

    internal void ReadArchive(ArchivePart part) => Add(ref _archiveParts, part);

    internal void StorePart(ImagePart part) => Part = part;

    internal void InstallSnapshot(Install install) => Install = install;

    internal void WantImage() => WantsImage = true;

    internal void Note(Decision decision) => Add(ref _decisions, decision);

    internal void ReportIncarnationMismatch(NodeId peer) => IncarnationMismatch = peer;

    internal void Become(Role next)
    {
        Role.Leave(this);
        Role = next;
    }

    private static IReadOnlyList<T> OrNone<T>(List<T>? list) => list is null ? Array.Empty<T>() : list;

    private static void Add<T>(ref List<T>? list, T item) => (list ??= []).Add(item);
}
