namespace Raft.Actors.Protocol;

/// <summary>
/// What the caller of a request can read. Clients of older versions do not tell it, so it follows from what only some
/// versions send.
/// </summary>
internal static class CallerVersion
{
    /// <summary>Version 0.0.1: one answer in a message, and only the answers of that version.</summary>
    public const int First = 0;

    /// <summary>Version 0.0.2: also several answers in a message.</summary>
    public const int Shared = 1;

    /// <summary>Version 0.1.0: tells its number, and knows <see cref="CommandAnswer.NeedsUpgrade"/>.</summary>
    public const int Numbered = 2;

    /// <summary>Version 0.2.0: also fetches a large answer in parts.</summary>
    public const int Parts = 3;

    /// <summary>What this code can read.</summary>
    public const int Present = Parts;

    /// <summary>
    /// The number before the first command of a session that a client opened for itself, since version 0.0.2.
    /// Version 0.0.1 begins with 1. Clients over HTTP may use only lower numbers, so they cannot take one of these.
    /// </summary>
    public const long SequenceBase = 1L << 55;

    /// <summary>The version of a call's sender.</summary>
    public static int Of(ClientCall call) => Math.Max(
        call.Version, call.Request is ClientCommand { Sequence: > SequenceBase } ? Shared : First);

    /// <summary>
    /// A call that arrived in a message with others. A client that sends such a message can read one. A node that
    /// forwards calls tells nothing about their client.
    /// </summary>
    public static ClientCall InBatch(ClientCall call) =>
        call is { IsForwarded: false, Version: < Shared } ? call with { Version = Shared } : call;

    /// <summary>
    /// Whether a node may forward a call in a message with others. A leader of version 0.0.1 cannot read it, and
    /// later ones may answer with a message that a client of version 0.0.1 cannot read.
    /// </summary>
    public static bool MayForwardInBatch(ClientCall call, int levelOfLeader) => levelOfLeader > 0 && Of(call) > First;

    /// <summary>The answer in the words that a version knows. It promises no more than the original.</summary>
    public static ClientAnswer Translate(ClientAnswer answer, int version) => (answer, version) switch
    {
        (CommandAnswer.NeedsUpgrade old, < Numbered) => new CommandAnswer.Refused(old.Reason),
        (CommandAnswer.StateFull full, First) => new CommandAnswer.Refused(full.Reason),
        (CommandAnswer.Failed failed, First) => new CommandAnswer.Refused(failed.Reason),
        (CommandAnswer.Forgotten forgotten, First) => new CommandAnswer.Refused(forgotten.Reason),
        _ => answer,
    };
}
