namespace Raft.Actors.Machines;

/// <summary>
/// The state machine that a group replicates. All nodes apply the same commands in the same order, so it must be
/// deterministic: it must not use a clock, random numbers or I/O, but only its state, the command and its context. Only
/// one thread at a time calls it.
/// </summary>
public interface IStateMachine
{
    /// <summary>The causes and remedies if a node cannot repeat what a command has done on its leader.</summary>
    internal const string WhyNotRepeatable = "Either this or an earlier handler is nondeterministic, because it uses "
        + "a clock, Guid.NewGuid, random numbers or other data outside the state: correct it, and continue from a "
        + "snapshot of a node that still runs. Or the leader had another version: start that one, and give a changed "
        + "command a new Version";

    /// <summary>Applies a committed command.</summary>
    /// <param name="context">The command's position in the log, and the cluster's time.</param>
    /// <param name="command">
    /// The command as bytes. They never change, so the state machine may keep them. If the state machine cannot read
    /// them, it must return an answer and not throw.
    /// </param>
    /// <returns>The answer for the client that sent the command.</returns>
    /// <exception cref="CommandFailedException">
    /// The state machine cannot carry out the command, and its state has not changed. Any other exception stops all
    /// nodes.
    /// </exception>
    ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command);

    /// <summary>
    /// Answers a query. It must not change the state. If this method throws, the caller gets the reason and the node
    /// continues.
    /// </summary>
    /// <param name="query">
    /// The query as bytes. It is never empty: the node answers an empty query itself (see
    /// <see cref="Protocol.ClientRead"/>).
    /// </param>
    /// <returns>The answer as bytes.</returns>
    ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query);

    /// <summary>
    /// Prepares a slow query, which would delay writes and heartbeats. Take an immutable view of the state, and return
    /// a function that answers from it. Another thread calls the function, while the state machine applies commands.
    /// </summary>
    /// <param name="query">The query as bytes.</param>
    /// <returns>The function, or null to answer with <see cref="Query"/>.</returns>
    Func<ReadOnlyMemory<byte>>? QueryInBackground(ReadOnlyMemory<byte> query) => null;

    /// <summary>
    /// Captures the state. This must be fast: return an immutable root, or a copy of a small state. Another thread
    /// writes its bytes later, while the state machine applies more commands.
    /// </summary>
    IMachineImage Capture();

    /// <summary>
    /// Replaces the whole state by an image that <see cref="IMachineImage.WriteTo"/> wrote on this or another node.
    /// </summary>
    /// <param name="image">The image as bytes.</param>
    void Restore(Stream image);

    /// <summary>Replaces the whole state, for a state machine that needs its position in the log.</summary>
    /// <param name="image">The image as bytes.</param>
    /// <param name="index">The position of the last entry that the image covers.</param>
    void Restore(Stream image, long index) => Restore(image);

    /// <summary>
    /// Returns a new, empty state machine without side effects, or null. The node tests each snapshot by restoring it
    /// into this instance, and deletes the log only if the instance then writes the same image. This needs the memory
    /// of a second state. Any thread calls this method.
    /// </summary>
    IStateMachine? CreateEmpty() => null;

    /// <summary>What else it can do. A node reads this once.</summary>
    internal MachineAbilities Abilities => new() { Hashed = this as IHashedState };

    /// <summary>
    /// The approximate size of the state in bytes, or 0 if the state machine does not measure it. It counts against
    /// <c>raft.max-state-size</c> and <c>raft.memory</c>. The node reads it often, so it must be fast.
    /// </summary>
    long StateBytes => 0;

    /// <summary>
    /// Whether a command can make the state larger. If the state has reached <c>raft.max-state-size</c>, the leader
    /// refuses such commands.
    /// </summary>
    /// <param name="command">The command as bytes.</param>
    bool MayGrow(ReadOnlyMemory<byte> command) => true;

    /// <summary>
    /// The highest feature level that this version of the state machine knows. Return a higher number in each release
    /// that has new commands, beginning with 3. During an upgrade the nodes have different levels. A command that needs
    /// more than the lowest of them is refused with <see cref="Protocol.CommandAnswer.NeedsUpgrade"/>. The levels up to
    /// 2 belong to this library.
    /// </summary>
    int Level => 2;

    /// <summary>
    /// The feature level that a command needs. When the first command of a level is appended, the log gets this level,
    /// and nodes with a lower one can no longer apply the log. This method is called several times for each command, so
    /// it must be fast.
    /// </summary>
    /// <param name="command">The command as bytes.</param>
    /// <returns>
    /// 0 if all versions know the command; <see cref="int.MaxValue"/> if this version cannot read it, so that the
    /// leader refuses it.
    /// </returns>
    int LevelOf(ReadOnlyMemory<byte> command) => 0;

    /// <summary>
    /// Asks to raise the log's feature level for an existing command whose behaviour this version changes. The new
    /// behaviour may apply only from that level on: see <see cref="CommandContext.Level"/>. The node calls this before
    /// it appends or forwards a command.
    /// </summary>
    /// <param name="command">The command as bytes.</param>
    /// <param name="logLevel">The level that the log has now.</param>
    LevelRequest RequestLevel(ReadOnlyMemory<byte> command, int logLevel) => default;
}

/// <summary>A feature level for a command that earlier versions can read too.</summary>
/// <param name="Level">The level, or 0. The leader raises the log to it if all members know it.</param>
/// <param name="IsRequired">
/// Whether the command is refused until all members know the level, because it would harm an earlier version.
/// </param>
public readonly record struct LevelRequest(int Level, bool IsRequired = false);

/// <summary>The position and the time of a command.</summary>
/// <param name="Index">
/// The command's index in the log, as clients see it. It grows by at least one from command to command, and jumps ahead
/// after a restore, so it never repeats. This API also calls it a position.
/// </param>
/// <param name="Term">The term of the leader that appended it.</param>
/// <param name="ClockMs">
/// The cluster's time in milliseconds. It is the same on all nodes and never decreases. It starts at 0 with the
/// cluster, and runs only while there is a leader, at the speed of the leader's clock. After a stop of all nodes it
/// continues from the last entry.
/// </param>
public readonly record struct CommandContext(long Index, long Term, long ClockMs = 0)
{
    /// <summary>
    /// The feature level of the log at this command. It is the same on all nodes and never decreases. If a new version
    /// applies an old command in another way, it must do so only from its own level on. It is 0 until a command has
    /// needed a level above 1.
    /// </summary>
    public int Level { get; init; }

    /// <summary>
    /// A number that grows when the state passes through a restore or a recovery. Commands can be lost then, so a
    /// counter in the state can repeat its values. Two restores of one backup have the same number: use
    /// <see cref="Index"/> for ids that must never repeat.
    /// </summary>
    public int Epoch => ClockedEpoch ?? (int)(Index >> 40);

    /// <summary>
    /// Infrastructure: use <see cref="Epoch"/> instead. This holds the epoch when it cannot be derived from
    /// <see cref="Index"/>, and is null otherwise. It is public only so that a serialized context keeps it.
    /// </summary>
    [System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
    [System.Text.Json.Serialization.JsonIgnore(
        Condition = System.Text.Json.Serialization.JsonIgnoreCondition.WhenWritingNull)]
    public int? ClockedEpoch { get; init; }

    /// <summary>
    /// In a command handler of a <c>RaftMachine</c>: the leader's time of day, in whole milliseconds. Use it in place
    /// of <c>DateTimeOffset.UtcNow</c>. It is the same on all nodes and throughout the command, and never decreases
    /// unless an operator resets it.
    /// <para>
    /// It needs a majority of the voters whose clocks are within 5 s of the leader's. Until then the command is not
    /// applied, and its client retries.
    /// </para>
    /// </summary>
    /// <exception cref="CommandFailedException">No majority confirms the leader's clock.</exception>
    /// <exception cref="InvalidOperationException">The caller is not this command's handler.</exception>
    [System.Text.Json.Serialization.JsonIgnore]
    [System.Runtime.Serialization.IgnoreDataMember]
    public DateTimeOffset UtcNow => CommandInputs.Of(this).UtcNow();

    /// <summary>
    /// For a command of a <c>RaftMachine</c>: a new random GUID, which is the same on all nodes. It does not repeat in
    /// other groups or after a restore. Whoever reads the log can compute it.
    /// </summary>
    /// <exception cref="InvalidOperationException">The caller is not this command's handler.</exception>
    public Guid NewGuid() => CommandInputs.Of(this).NewGuid();

    // The compiler's version would read UtcNow.
    private bool PrintMembers(System.Text.StringBuilder text)
    {
        text.Append(null, $"Index = {Index}, Term = {Term}, ClockMs = {ClockMs}, Level = {Level}, Epoch = {Epoch}");
        return true;
    }
}

/// <summary>The captured state of a state machine. It must be immutable.</summary>
public interface IMachineImage
{
    /// <summary>Writes the image. The same state must have the same bytes on all nodes.</summary>
    /// <param name="target">Gets the bytes.</param>
    void WriteTo(Stream target);
}

/// <summary>
/// Throw this in a state machine to reject a command or a query. The group continues, and the caller gets the reason
/// and the <see cref="Code"/> in the outcome, or as this exception from <c>IRaftClient.Send</c> and <c>Read</c>.
/// <para>
/// In a <c>RaftMachine</c>, a handler may throw any exception at any point, and its changes are discarded. Other state
/// machines must throw it before they change their state, and all nodes must throw it for the same command. Any other
/// exception stops their node, because its state is then unknown.
/// </para>
/// </summary>
/// <param name="reason">The reason for the client, as a sentence. <c>ToHttpResult</c> passes it on.</param>
public sealed class CommandFailedException(string reason) : Exception(reason)
{
    private const int MaxCodeLength = 100;

    /// <summary>
    /// The kind of the failure: one of the <see cref="Protocol.FailureCodes"/>, a code of your own, or null. It is cut
    /// to 100 characters.
    /// </summary>
    public string? Code
    {
        get => Kind?.Code;
        init => Kind = new(string.IsNullOrEmpty(value) ? null : value[..Math.Min(value.Length, MaxCodeLength)]);
    }

    /// <summary>The unique index that has refused a row with the code <c>duplicate</c>; otherwise null.</summary>
    public string? IndexName => Kind?.IndexName;

    /// <summary>Null for a reason of the library without a code, and for one whose author is unknown.</summary>
    internal Protocol.FailureDetails? Kind { get => IsTemporary ? null : field; set; } =
        Protocol.FailureDetails.Rejected;

    /// <summary>Whether a programmer must change the handler, so the node logs the failure.</summary>
    internal bool IsFault =>
        Kind is { IsFromLibrary: true, Code: Protocol.FailureCodes.TooLarge or Protocol.FailureCodes.Bug };

    /// <summary>Whether a limit of this library is the reason, and the same command can succeed later.</summary>
    /// <remarks>From <see cref="IStateMachine.Apply"/> it is no outcome, and the caller gets NotCommitted.</remarks>
    internal bool IsTemporary { get; init; }

    /// <summary>Whether the handler has asked for a time of day that no majority confirms.</summary>
    internal bool LacksTime { get; init; }

    /// <summary>Whether the timers are at their limit, so that only their firing makes room.</summary>
    internal bool LacksRoomForTimers { get; init; }

    /// <summary>The nodes whose release is the reason, so that the caller gets NeedsUpgrade; or null.</summary>
    internal IReadOnlyList<Protocol.NodeId>? TooOld { get; init; }

    /// <summary>A handler has exceeded a limit of the library.</summary>
    internal static CommandFailedException TooLarge(string reason) =>
        new(reason) { Kind = Protocol.FailureDetails.TooLarge };
}

/// <summary>An image does not restore the state that it was written from, so it must not replace the log.</summary>
internal sealed class UnrestorableStateException(string problem) : Exception(problem);
