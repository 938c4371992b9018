namespace Raft.Actors.Machines;

/// <summary>
/// A state machine that can run commands before they are committed, without a change of its state. The leader then
/// appends the failure of a command instead of the command, so no node and no later version can apply it.
/// </summary>
internal interface IRehearsal
{
    /// <summary>Whether the log gets results, whose size and cost the commands of a batch do not show.</summary>
    bool WritesResults => false;

    /// <summary>Begins again from the applied state.</summary>
    void Begin();

    /// <summary>Runs the next command. It throws only if this node cannot continue.</summary>
    /// <param name="context">The context that the command will have.</param>
    /// <param name="command">The command.</param>
    /// <param name="isInLog">Whether an earlier leader has appended it, so that it cannot be replaced.</param>
    /// <param name="leader">The time of day and random numbers, or null if there are none.</param>
    Rehearsed Rehearse(
        CommandContext context, ReadOnlyMemory<byte> command, bool isInLog, ILeaderInputs? leader = null);
}

/// <summary>
/// What only the leader may read. A rehearsal puts what it has read into the payload, for the other nodes. A call
/// before the log has the level for such payloads gets a dummy, and the leader discards that rehearsal.
/// </summary>
internal interface ILeaderInputs
{
    const int SeedBytes = 16;

    /// <summary>Whether the log has the level <see cref="Protocol.FeatureLevel.Records"/> at this entry.</summary>
    bool Records { get; }

    /// <summary>Whether it has the level <see cref="Protocol.FeatureLevel.SafeDefaults"/>.</summary>
    bool HasSafeDefaults => false;

    /// <summary>The size up to which an entry reaches the followers.</summary>
    int MaxCommandBytes { get; }

    /// <summary>The bytes that rehearsals may still add to the present batch.</summary>
    long SpareBytes { get; }

    /// <summary>Why a result must not add data, or null.</summary>
    string? WhyFull => null;

    /// <summary>The time of day of a batch of results, or null. Unlike <see cref="UtcMs"/> it never warns.</summary>
    long? BatchUtcMs => null;

    /// <summary>The name of the log's history, as a status shows it; null if it has none yet.</summary>
    string? History => null;

    /// <summary>
    /// Whether the payload may get a command that needs a level of the state machine, because all members know it.
    /// </summary>
    bool MayUse(int level);

    /// <summary>The time of day in Unix milliseconds, or null if no majority confirms the leader's clock.</summary>
    long? UtcMs();

    /// <summary>New random bytes.</summary>
    byte[] NewSeed();
}

/// <summary>What a command will do.</summary>
/// <param name="Payload">What the log must have for it.</param>
/// <param name="Result">Its answer, if it succeeds.</param>
/// <param name="Failure">The reason if it fails, or null.</param>
/// <param name="Bug">The exception, if the failure is not on purpose.</param>
/// <param name="IsDeferred">Whether the failure is no outcome, so that a session does not store it.</param>
internal readonly record struct Rehearsed(
    ReadOnlyMemory<byte> Payload, ReadOnlyMemory<byte> Result, string? Failure, Exception? Bug,
    bool IsDeferred = false);
