using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// The effects of a <see cref="NodeDriver"/>. In a process an actor implements them, in the specs the simulation. No
/// method calls the driver before it returns: results follow later, on the node's thread.
/// </summary>
internal interface INodeEffects
{
    /// <summary>The time, on the node's monotonic clock.</summary>
    TimeSpan Now { get; }

    /// <summary>The time of day. It can be wrong and can jump, so only <see cref="WallClock"/> reads it.</summary>
    DateTimeOffset UtcNow { get; }

    /// <summary>
    /// Saves the high-water marks of all nodes that share a snapshot store in one write. Null if no other node shares
    /// the store, or if it cannot do that.
    /// </summary>
    IMarkSharing? MarkSharing => null;

    /// <summary>What the node's process has observed outside of its turns, for its status.</summary>
    IEnumerable<Symptom> Symptoms => [];

    /// <summary>What the node's process knows of scheduled backups, for its status; or null.</summary>
    BackupReport? Backups => null;

    /// <summary>The groups of the node's process, and its load.</summary>
    LoadScaling LoadScaling => default;

    /// <summary>
    /// How long the application's thread pool has kept a trivial probe task waiting. Each call queues a new probe
    /// unless one is waiting.
    /// </summary>
    TimeSpan PoolDelay() => TimeSpan.Zero;

    /// <summary>The time that each of the journal's last few writes has taken at least, or zero.</summary>
    TimeSpan WriteDelay => TimeSpan.Zero;

    /// <summary>Sends a message to a peer. The message may be lost, because Raft sends it again.</summary>
    void Send(NodeId to, PeerMessage message);

    /// <summary>Sends a message back to where another one came from, which may be no member's address.</summary>
    void Reply(Received to, PeerMessage message) => Send(to.From, message);

    /// <summary>
    /// Remembers the connection of a peer whose message has passed <see cref="PeerGate"/>, so that replies reach it
    /// even if the configuration does not have its address.
    /// </summary>
    void RecordSender(Received received)
    {
    }

    /// <summary>Forwards a client's request to the leader, which answers the caller directly.</summary>
    void Forward(NodeId leader, ClientCall call, ICaller caller);

    /// <summary>
    /// Makes events durable, all or none, and then calls <see cref="NodeDriver.Written"/>. There is one write at a
    /// time.
    /// </summary>
    void Write(IReadOnlyList<RaftEvent> events);

    /// <summary>Saves a snapshot. It replaces the journal's events up to <paramref name="position"/>.</summary>
    /// <param name="snapshot">The snapshot. Its image is in the image store already.</param>
    /// <param name="position">The number of the last event that it covers.</param>
    /// <param name="done">Called with the exception, or null.</param>
    void SaveSnapshot(LedgerSnapshot snapshot, long position, Action<Exception?> done);

    /// <summary>
    /// Deletes the journal's events up to a number. A failure is only logged, because the next snapshot deletes them
    /// too.
    /// </summary>
    void DeleteEvents(long upTo, Action done);

    /// <summary>Deletes the snapshots that cover only events up to a number.</summary>
    void DeleteSnapshots(long upTo);

    /// <summary>Runs long work on another thread, and then calls <paramref name="done"/>.</summary>
    /// <param name="work">The work. It must not use the driver.</param>
    /// <param name="done">Called on the node's thread, with the exception or null.</param>
    void Background(Action work, Action<Exception?> done);

    /// <summary>The same for a query, which may have to wait for those of its kind in other shards.</summary>
    void Query(string kind, Action work, Action<Exception?> done) => Background(work, done);

    /// <summary>
    /// Sets the timer that calls <see cref="NodeDriver.Wake"/>. This replaces the timer's earlier time. If the time is
    /// now or earlier, the call comes after all messages that have arrived already.
    /// </summary>
    void WakeAt(TimeSpan at);

    /// <summary>The members, or their addresses, may have changed.</summary>
    void UpdateMembers(ClusterConfiguration configuration);

    /// <summary>
    /// Starts the node again from its disk, with a new driver, a new state machine and the same <see cref="Repairs"/>.
    /// The driver is suspended already.
    /// </summary>
    void Restart();

    /// <summary>
    /// Stops the node, because it could otherwise break a promise to another node or a client. The next start uses only
    /// the data in the journal.
    /// </summary>
    /// <param name="reason">The reason, as a sentence.</param>
    /// <param name="cause">The exception, or null.</param>
    void Stop(string reason, Exception? cause);

    /// <summary>Stops the node because its storage has failed or hangs, which a restart can cure.</summary>
    void StopForStorage(string reason, Exception? cause) => Stop(reason, cause);
}

/// <summary>Saves the high-water marks of several nodes with one write.</summary>
internal interface IMarkSharing
{
    /// <summary>Saves a mark.</summary>
    /// <param name="mark">The mark.</param>
    /// <param name="within">The longest wait for other marks.</param>
    /// <param name="done">Called on the node's thread, with the exception or null.</param>
    void Share(HighWaterMark mark, TimeSpan within, Action<Exception?> done);
}

/// <summary>The caller that waits for the answer to a request.</summary>
internal interface ICaller
{
    /// <summary>Identifies the client that has numbered the call, or is null.</summary>
    object? Client => null;

    /// <summary>Whether that client runs in the node's process.</summary>
    bool IsInProcess => true;

    /// <summary>Sends the answer. Called once for each request.</summary>
    void Answer(ClientAnswer answer);

    /// <summary>
    /// Replaces <see cref="Answer"/> for a resent read whose earlier try gets the answer. To the client, this try is a
    /// lost message.
    /// </summary>
    void Dismiss()
    {
    }
}
