namespace Raft.Actors.Protocol;

/// <summary>
/// What the caller of a request can read. Clients of older versions do not tell it, so it follows from what only some
/// versions send.
/// </summary>
internal static class CallerVersion
{
    /// <summary>The first version: one answer in a message, and only the answers of that version.</summary>
    public const int First = 0;

    /// <summary>The second version: also several answers in a message.</summary>
    public const int Shared = 1;

    /// <summary>This version, which tells its number.</summary>
    public const int Present = 2;

    /// <summary>
    /// The number before the first command of a session that a client opened for itself, since the second version. The
    /// first version begins with 1.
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
    /// Whether a node may forward a call in a message with others. A leader of the first version cannot read it, and
    /// later ones may answer with a message that a client of the first version cannot read.
    /// </summary>
    public static bool MayForwardInBatch(ClientCall call, int levelOfLeader) => levelOfLeader > 0 && Of(call) > First;

    /// <summary>The answer in the words that a version knows. It promises no more than the original.</summary>
    public static ClientAnswer Translate(ClientAnswer answer, int version) => (answer, version) switch
    {
        (CommandAnswer.NeedsUpgrade old, < Present) => new CommandAnswer.Refused(old.Reason),
        (CommandAnswer.StateFull full, First) => new CommandAnswer.Refused(full.Reason),
        (CommandAnswer.Failed failed, First) => new CommandAnswer.Refused(failed.Reason),
        (CommandAnswer.Forgotten forgotten, First) => new CommandAnswer.Refused(forgotten.Reason),
        _ => answer,
    };
}
