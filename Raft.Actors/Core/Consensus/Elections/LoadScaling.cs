namespace Raft.Actors.Consensus;

/// <summary>
/// The groups that share a node's process, and how they change its timing. When hundreds of groups start or lose a host
/// together, their elections overload the process. The elections then time out, and the next ones add to the load. So
/// many groups spread their elections over a longer time, and wait longer while the process is late with its work.
/// Only liveness depends on these times: a lease is as long as without them.
/// </summary>
/// <param name="Groups">The number of groups that have a node in the process.</param>
/// <param name="Lag">How long these nodes have recently waited for a thread, the journal or a peer.</param>
internal readonly record struct LoadScaling(int Groups, TimeSpan Lag)
{
    /// <summary>Fewer groups cannot overload a process with their elections, and keep their configured times.</summary>
    public const int Many = 8;

    /// <summary>An election waits several times: for the pre-vote, the journal, the vote, and a heartbeat.</summary>
    private const int WaitsInAnElection = 4;

    private const int MostDoublings = 3;

    /// <summary>Roughly the processor time that an election takes.</summary>
    private static readonly TimeSpan PerGroup = TimeSpan.FromMilliseconds(2);

    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan LongestTransactionInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>Whether the process has so many groups that these rules apply.</summary>
    public bool IsMany => Groups >= Many;

    /// <summary>How much longer a node waits for an answer or for its leader, because the process is late.</summary>
    public TimeSpan Patience => IsMany ? Shorter(Lag * WaitsInAnElection, Longest) : TimeSpan.Zero;

    /// <summary>The time over which the groups spread work that becomes due for all of them at once.</summary>
    public TimeSpan Spread => IsMany ? Shorter((PerGroup * Groups) + Patience, Longest) : TimeSpan.Zero;

    /// <summary>
    /// What a busy leader adds to its heartbeat interval, so that the heartbeats of a process do not grow with its
    /// groups. It is at most the idle pause, which the operator has accepted as a delay in noticing a silent leader.
    /// </summary>
    public TimeSpan HeartbeatDelay(ConsensusSettings settings) => Shorter(Spread, settings.IdlePause);

    /// <summary>
    /// How much longer a new commit index waits for a batch that can carry it. Under load, messages of its own would be
    /// half of the traffic of many groups.
    /// </summary>
    public TimeSpan CommitIndexDelay(ConsensusSettings settings) => Shorter(Patience, settings.HeartbeatInterval);

    /// <summary>
    /// The least time between the transactions of a shared journal. It is a small part of the lag, so it adds little to
    /// a write, and cannot keep the lag up when the load has ended.
    /// </summary>
    public TimeSpan TransactionInterval => IsMany ? Shorter(Lag / 4, LongestTransactionInterval) : TimeSpan.Zero;

    /// <summary>
    /// The factor for a candidate's timeout, after elections that have timed out. A majority had answered their
    /// pre-votes, so the other hosts are reachable, and may be overloaded although this one is not.
    /// </summary>
    public int Backoff(int timedOutElections) => IsMany ? 1 << Math.Min(timedOutElections, MostDoublings) : 1;

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
