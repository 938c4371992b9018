namespace Raft.Actors.Machines;

/// <summary>Why a command is applied. The numbers continue the first bytes of <see cref="TypedBytes"/>.</summary>
internal enum EntryCause : byte
{
    /// <summary>A client has sent it. The entry is only the command.</summary>
    Client = 0,

    /// <summary>The time has passed. If a timer is due, the leader appends <see cref="Timer"/> instead.</summary>
    Tick = 4,

    /// <summary>A timer fires.</summary>
    Timer = 5,

    /// <summary>An effect is done.</summary>
    Effect = 6,

    /// <summary>The command of a timer cannot be applied now, so it fires again later.</summary>
    Postponed = 7,

    /// <summary>A command has needed the time of day, and there was none. Its client can send it again.</summary>
    Deferred = 16,

    /// <summary>An operator sets the stored time of day to the agreed one, which is in the stamp.</summary>
    ResetTime = 17,

    /// <summary>An operator dismisses the unhandled failures up to the index in the effect's id.</summary>
    Dismiss = 18,
}

/// <summary>What a leader has read for a command, so that the other nodes and later replays get the same.</summary>
/// <param name="UtcMs">The time of day in Unix milliseconds, or 0.</param>
/// <param name="Seed">The random bytes from which its GUIDs follow, or none.</param>
internal sealed record Stamp(long UtcMs, ReadOnlyMemory<byte> Seed);

/// <summary>The payload of an entry in the log of a <see cref="RaftMachine{TState}"/>.</summary>
/// <param name="Cause">Why there is an entry.</param>
/// <param name="Command">
/// The command, or its <see cref="TypedBytes.Failure"/>. Empty if the timer has it, or if there is none. After a
/// failure it can be the command from a handler of <see cref="FailureHandlers"/>.
/// </param>
/// <param name="Timer">The name of the timer, or that of the <see cref="Operator"/>.</param>
/// <param name="Effect">The id of the effect.</param>
internal readonly record struct MachineEntry(
    EntryCause Cause, ReadOnlyMemory<byte> Command = default, string Timer = "", EffectId Effect = default)
{
    /// <summary>The first byte of a payload that has a stamp, and then one of the other forms.</summary>
    private const byte Stamped = 8;

    /// <summary>
    /// The first byte of a payload that has effects or a failure, and then one of the other forms. It needs
    /// <see cref="Protocol.FeatureLevel.Records"/>, as the causes from <see cref="EntryCause.Deferred"/> on do.
    /// </summary>
    private const byte Recorded = 31;

    /// <summary>The stamp, or null. It needs <see cref="Protocol.FeatureLevel.Stamps"/>.</summary>
    public Stamp? Stamp { get; init; }

    /// <summary>What the command has emitted on its leader, or no bytes: see <see cref="RecordedEffects"/>.</summary>
    public ReadOnlyMemory<byte> Effects { get; init; }

    /// <summary>What the entry adds to the list of failures, or null.</summary>
    public UnhandledFailure? Unhandled { get; init; }

    /// <summary>
    /// Who has ordered this for an effect, or null. With <see cref="EntryCause.Tick"/> it is retried now, and with
    /// <see cref="EntryCause.Effect"/> it is given up. All versions apply both alike, so they need no feature level.
    /// </summary>
    public string? Operator => Cause is EntryCause.Tick or EntryCause.Effect && Timer.Length > 0 ? Timer : null;

    /// <summary>
    /// For <see cref="EntryCause.Postponed"/>: whether the timer stays due, so that later ones wait. A node of version
    /// 0.8.0 moves it all the same, which changes no result: only a leader compares times.
    /// </summary>
    public bool KeepsOrder
    {
        get => Cause == EntryCause.Postponed && Effect.Number == 1;
        init => Effect = new(0, value ? 1 : 0);
    }

    public static MachineEntry Read(ReadOnlyMemory<byte> payload)
    {
        if (payload.Span is not [Recorded, ..])
            return ReadStamped(payload);
        var from = new CompactReader(payload[1..]);
        var effects = from.Blob();
        var (unhandled, rest) = (from.Flag() ? UnhandledFailure.Read(ref from) : null, from.Blob());
        return from.Complete
            ? ReadStamped(rest) with { Effects = effects, Unhandled = unhandled }
            : new MachineEntry(EntryCause.Client, payload);
    }

    public ReadOnlyMemory<byte> Write()
    {
        var rest = Stamp is null ? WritePlain() : new CompactWriter(Command.Length + Stamp.Seed.Length + 16)
            .Byte(Stamped).Number(Stamp.UtcMs).Blob(Stamp.Seed.Span).Blob(WritePlain().Span).Written;
        if (Effects.IsEmpty && Unhandled is null)
            return rest;
        var to = new CompactWriter(Effects.Length + rest.Length + 16).Byte(Recorded).Blob(Effects.Span);
        return (Unhandled?.WriteTo(to.Flag(true)) ?? to.Flag(false)).Blob(rest.Span).Written;
    }

    private static MachineEntry ReadStamped(ReadOnlyMemory<byte> payload)
    {
        if (payload.Span is not [Stamped, ..])
            return ReadPlain(payload);
        var from = new CompactReader(payload[1..]);
        var (stamp, rest) = (new Stamp(from.Number(), from.Blob()), from.Blob());
        return from.Complete ? ReadPlain(rest) with { Stamp = stamp } : new MachineEntry(EntryCause.Client, payload);
    }

    private static MachineEntry ReadPlain(ReadOnlyMemory<byte> payload)
    {
        var from = new CompactReader(payload);
        return (EntryCause)from.Byte() is >= EntryCause.Tick and var cause && Enum.IsDefined(cause)
            && new MachineEntry(cause, from.Blob(), from.Text(), new(from.Number(), from.Number())) is var entry
            && from.Complete
                ? entry
                : new MachineEntry(EntryCause.Client, payload);
    }

    private ReadOnlyMemory<byte> WritePlain() => Cause == EntryCause.Client ? Command : new CompactWriter()
        .Byte((byte)Cause).Blob(Command.Span).Text(Timer).Number(Effect.Index).Number(Effect.Number).Written;
}
