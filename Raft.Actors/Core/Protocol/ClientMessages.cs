namespace Raft.Actors.Protocol;

/// <summary>A client's request. The node always answers its sender.</summary>
public interface IClientRequest
{
}

/// <summary>A request with a given type of answer.</summary>
/// <typeparam name="TAnswer">The type of the answer.</typeparam>
public interface IClientRequest<TAnswer> : IClientRequest
    where TAnswer : ClientAnswer
{
}

/// <summary>The answer to an <see cref="IClientRequest"/>.</summary>
public abstract record ClientAnswer
{
    /// <summary>The cause of a refusal. Users cannot see it, so it has no part in equality.</summary>
    [field: NotData]
    internal RefusalCode Code { get; init; }

    /// <summary>
    /// The kind of a failed command or query, if it has one. A query that has one fails in each try. It has no part in
    /// equality.
    /// </summary>
    [field: NotData]
    [System.Text.Json.Serialization.JsonIgnore]
    public FailureDetails? FailureDetails { get; init; }

    /// <inheritdoc/>
    public virtual bool Equals(ClientAnswer? other) => EqualityContract == other?.EqualityContract;

    /// <inheritdoc/>
    public override int GetHashCode() => EqualityContract.GetHashCode();

    /// <summary>Prints nothing, so that an answer shows only the members of its own type.</summary>
    protected virtual bool PrintMembers(System.Text.StringBuilder builder) => false;
}

/// <summary>
/// There is no answer, because the node did not answer in time or does not have the requested data. Nothing was
/// changed.
/// </summary>
/// <param name="Reason">The reason, as a sentence.</param>
internal sealed record NoAnswer(string Reason) : ClientAnswer;

/// <summary>Replicates a command and applies it. The answer is a <see cref="CommandAnswer"/>.</summary>
/// <param name="Command">The command as bytes, in the format of the state machine.</param>
public sealed record ClientCommand(ReadOnlyMemory<byte> Command) : IClientRequest<CommandAnswer>
{
    /// <summary>The session of the command, which makes a retry safe; or 0 for none.</summary>
    public long Session { get; init; }

    /// <summary>The command's number in its session, from 1. A repeated number gets the first answer again.</summary>
    public long Sequence { get; init; }

    /// <summary>All answers of the session below this number have arrived.</summary>
    public long Acknowledged { get; init; }
}

/// <summary>
/// Opens a session, in which commands can be retried safely. The answer is a <see cref="CommandAnswer"/>. Its index is
/// the session's id.
/// </summary>
public sealed record OpenSession : IClientRequest<CommandAnswer>
{
    /// <summary>The single instance.</summary>
    public static readonly OpenSession Instance = new();
}

/// <summary>
/// A request with a number from the caller. The answer has the same number. A request without this envelope gets an
/// answer without one.
/// </summary>
/// <param name="Call">The caller's number.</param>
/// <param name="Request">The request. It must not be another call.</param>
/// <param name="TimeoutMs">The time for which a node without a leader may keep the request, in milliseconds.</param>
/// <param name="IsForwarded">Whether another node forwarded the request. It is not forwarded twice.</param>
internal sealed record ClientCall(long Call, IClientRequest Request, int TimeoutMs, bool IsForwarded = false)
    : IClientRequest
{
    /// <summary>The size of the command or query, in bytes. All other requests are small.</summary>
    public int PayloadBytes() => Request switch
    {
        ClientCommand command => command.Command.Length,
        ClientRead read => read.Query.Length,
        _ => 0,
    };

    /// <summary>The W3C traceparent of the request if it is traced; otherwise null.</summary>
    public string? TraceParent { get; init; }

    /// <summary>Tells nodes of version 0.8.0 that the caller reads batches and answers in parts.</summary>
    public int Version { get; init; }

    /// <summary>The largest message that the caller's transport receives, in bytes; 0 if it is not known.</summary>
    public int FrameBytes { get; init; }

    /// <summary>The name of the history that the client or the forwarding node expects, or 0.</summary>
    public long History { get; init; }

    /// <summary>The number of shards among which the client has chosen this group, or 0.</summary>
    public int Shards { get; init; }

    /// <summary>The group's position among those shards, from 1; or 0.</summary>
    public int ShardNumber { get; init; }

    /// <summary>
    /// The version of the rights under which a server has allowed the request, or 0. A state with other rights answers
    /// <see cref="RightsChanged"/>.
    /// </summary>
    public long Rights { get; init; }

    /// <summary>
    /// Whether a node that forwards the request should also pass the answer on, because the leader may be unable to
    /// reach the caller.
    /// </summary>
    public bool WantsRelay { get; init; }

    /// <summary>How much longer the caller of a read waits, in milliseconds; 0 if it is not known.</summary>
    public int DeadlineMs { get; init; }
}

/// <summary>The state has other rights than those that were checked, so this try had no effect.</summary>
internal sealed record RightsChanged : ClientAnswer
{
    public const string Reason = "the rights of clients have changed during the request";

    /// <summary>The single instance.</summary>
    public static readonly RightsChanged Instance = new();
}

/// <summary>The answer to a <see cref="ClientCall"/>.</summary>
/// <param name="Call">The caller's number.</param>
/// <param name="Answer">The answer.</param>
internal sealed record ClientReturn(long Call, ClientAnswer Answer)
{
    /// <summary>Tells clients of version 0.8.0 that the sender reads a <see cref="CallBatch"/>.</summary>
    public bool ReadsBatches { get; init; }

    /// <summary>
    /// The size of the result, in bytes; null for the rare other answers, whose reasons and data can have any size.
    /// </summary>
    public int? PayloadBytes() => Answer switch
    {
        CommandAnswer.Committed committed => committed.Result.Length,
        ReadAnswer.Value value => value.Result.Length,
        _ => null,
    };
}

/// <summary>The calls of one caller that share a message.</summary>
/// <param name="Calls">The calls, in order.</param>
internal sealed record CallBatch(IReadOnlyList<ClientCall> Calls) : IClientRequest
{
    /// <summary>The message for some calls.</summary>
    public static object Of(IReadOnlyList<ClientCall> calls) => calls.Count == 1 ? calls[0] : new CallBatch(calls);
}

/// <summary>The answers for one caller that share a message.</summary>
/// <param name="Returns">The answers, in order.</param>
internal sealed record ReturnBatch(IReadOnlyList<ClientReturn> Returns)
{
    /// <summary>The message for some answers.</summary>
    public static object Of(IReadOnlyList<ClientReturn> returns) =>
        returns.Count == 1 ? returns[0] : new ReturnBatch(returns);
}

/// <summary>The consistency of a read.</summary>
public enum ReadConsistency
{
    /// <summary>
    /// The answer includes every write that was acknowledged before the read began (ReadIndex, §6.4 of the thesis).
    /// </summary>
    Linearizable,

    /// <summary>
    /// Like Linearizable, if the speeds of the nodes' clocks differ by at most <c>raft.max-clock-drift</c>. The leader
    /// answers during its lease without a round trip.
    /// </summary>
    Lease,

    /// <summary>The answer is from the present state of this node, which may be old.</summary>
    Stale,
}

/// <summary>
/// Queries the state machine. The answer is a <see cref="ReadAnswer"/>. If the state machine throws, a node answers
/// <see cref="CommandAnswer.Refused"/>, and <see cref="Client.RaftClient"/> answers
/// <see cref="ReadAnswer.Unavailable"/> at once.
/// </summary>
/// <param name="Query">
/// The query as bytes, in the format of the state machine. An empty query is a barrier: the state machine does not get
/// it, and the answer has only the applied index.
/// </param>
/// <param name="Consistency">The consistency of the answer.</param>
public sealed record ClientRead(ReadOnlyMemory<byte> Query, ReadConsistency Consistency) : IClientRequest<ReadAnswer>
{
    /// <summary>
    /// For stale reads: how old the data may be, in milliseconds; 0 for no limit. The age is the time since the node
    /// last had everything that its leader had committed.
    /// <para>
    /// The data can be older than that, for two reasons. The transit time of the leader's message is not counted. And a
    /// leader that has lost its majority takes about <c>raft.election-timeout.max</c> to notice, while a new leader may
    /// already commit entries.
    /// </para>
    /// </summary>
    public int MaxStalenessMs { get; init; }

    /// <summary>
    /// For stale reads: an entry that the answer must include, such as the caller's last write; null for any. If the
    /// node does not get the entry within an election timeout, it answers <see cref="ReadAnswer.Unavailable"/>.
    /// </summary>
    public long? MinIndex { get; init; }
}

/// <summary>The outcome of a command. Every command gets exactly one answer.</summary>
public abstract record CommandAnswer : ClientAnswer
{
    private CommandAnswer()
    {
    }

    /// <summary>The command is committed and applied.</summary>
    /// <param name="Index">
    /// The command's position: its log index as clients see it. Positions jump ahead after a restore, so they never
    /// repeat.
    /// </param>
    /// <param name="Term">The term of the leader that appended it.</param>
    /// <param name="Result">The answer of the state machine.</param>
    public sealed record Committed(long Index, long Term, ReadOnlyMemory<byte> Result) : CommandAnswer;

    /// <summary>
    /// The command is committed, but the state machine could not carry it out. The state has not changed. If the
    /// command is sent again with the same number, the answer is the same.
    /// </summary>
    /// <param name="Index">The command's position in the log.</param>
    /// <param name="Term">The term of the leader that appended it.</param>
    /// <param name="Reason">The reason, from the state machine.</param>
    public sealed record Failed(long Index, long Term, string Reason) : CommandAnswer;

    /// <summary>
    /// The command was refused, because it could make the state larger, and the state has reached
    /// <c>raft.max-state-size</c>, or the disks are almost full. Reads and deletes still work.
    /// </summary>
    /// <param name="Reason">The size and the limit, as a sentence.</param>
    public sealed record StateFull(string Reason) : CommandAnswer;

    /// <summary>The command is not committed and never will be. It is safe to send it again.</summary>
    /// <param name="Reason">The reason, as a sentence.</param>
    public sealed record NotCommitted(string Reason) : CommandAnswer;

    /// <summary>The outcome is unknown: the command may be committed, now or later.</summary>
    /// <param name="Reason">The reason, as a sentence.</param>
    public sealed record Unknown(string Reason) : CommandAnswer;

    /// <summary>The command was refused, because too many requests are waiting. Try again later.</summary>
    /// <param name="Reason">A sentence that names the limit.</param>
    public sealed record Busy(string Reason) : CommandAnswer;

    /// <summary>
    /// The command's session does not exist: it was never opened, or it has expired. This try was not applied. An
    /// earlier try may have been applied.
    /// </summary>
    /// <param name="Reason">A sentence that names the session.</param>
    public sealed record NoSession(string Reason) : CommandAnswer;

    /// <summary>The command was applied, but its answer is no longer stored. It was not applied again.</summary>
    /// <param name="Reason">A sentence that names the command.</param>
    public sealed record Forgotten(string Reason) : CommandAnswer;

    /// <summary>
    /// The members have changed since the caller read them, so the request was refused. Read the members again.
    /// </summary>
    /// <param name="ConfigurationIndex">The index of the current configuration.</param>
    public sealed record MembersChanged(long ConfigurationIndex) : CommandAnswer;

    /// <summary>
    /// The command was refused and not applied, because some nodes have a version that cannot apply it. Upgrade them,
    /// and send it again.
    /// </summary>
    /// <param name="Reason">The problem, as a sentence.</param>
    /// <param name="Nodes">The nodes to upgrade.</param>
    public sealed record NeedsUpgrade(string Reason, IReadOnlyList<NodeId> Nodes) : CommandAnswer
    {
        internal static NeedsUpgrade Of(params IReadOnlyList<NodeId> nodes) => new(
            $"the version of {string.Join(", ", nodes)} cannot apply this command: upgrade all nodes first", nodes);

        /// <inheritdoc/>
        public bool Equals(NeedsUpgrade? other) =>
            other is not null && Reason == other.Reason && Nodes.SequenceEqual(other.Nodes);

        /// <inheritdoc/>
        public override int GetHashCode() => HashCode.Combine(Reason, Nodes.Count);

        /// <inheritdoc/>
        public override string ToString() =>
            $"NeedsUpgrade {{ Reason = {Reason}, Nodes = {string.Join(", ", Nodes)} }}";
    }

    /// <summary>The command is not valid, for example because it is too large. Do not send it again.</summary>
    /// <param name="Reason">The problem, as a sentence.</param>
    public sealed record Refused(string Reason) : CommandAnswer;
}

/// <summary>The answer to a read.</summary>
public abstract record ReadAnswer : ClientAnswer
{
    private ReadAnswer()
    {
    }

    /// <summary>The state machine's answer.</summary>
    /// <param name="Result">The answer as bytes, in the format of the state machine.</param>
    /// <param name="AppliedIndex">The last entry that the answer includes.</param>
    public sealed record Value(ReadOnlyMemory<byte> Result, long AppliedIndex) : ReadAnswer;

    /// <summary>
    /// The node could not answer with the requested consistency. Try again, unless the query itself has failed and the
    /// answer has a <see cref="ClientAnswer.FailureDetails"/>.
    /// </summary>
    /// <param name="Reason">The reason, as a sentence.</param>
    public sealed record Unavailable(string Reason) : ReadAnswer;

    /// <summary>The read was refused, because too many reads are waiting. Try again later.</summary>
    /// <param name="Reason">A sentence that names the limit.</param>
    public sealed record Busy(string Reason) : ReadAnswer;
}

/// <summary>Requests the <see cref="NodeStatus"/> of a node.</summary>
internal sealed record GetStatus : IClientRequest<NodeStatus>
{
    /// <summary>The single instance.</summary>
    public static readonly GetStatus Instance = new();
}
