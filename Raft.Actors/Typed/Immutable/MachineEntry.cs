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

    /// <summary>There is no room for the command of a timer, so it fires again later.</summary>
    Postponed = 7,
}

/// <summary>The payload of an entry in the log of a <see cref="RaftMachine{TState}"/>.</summary>
/// <param name="Cause">Why there is an entry.</param>
/// <param name="Command">
/// The command, or its <see cref="TypedBytes.Failure"/>. Empty if the timer has it, or if there is none.
/// </param>
/// <param name="Timer">The name of the timer.</param>
/// <param name="Effect">The id of the effect.</param>
internal readonly record struct MachineEntry(
    EntryCause Cause, ReadOnlyMemory<byte> Command = default, string Timer = "", EffectId Effect = default)
{
    public static MachineEntry Read(ReadOnlyMemory<byte> payload)
    {
        var from = new CompactReader(payload);
        return (EntryCause)from.Byte() is >= EntryCause.Tick and <= EntryCause.Postponed and var cause
            && new MachineEntry(cause, from.Blob(), from.Text(), new(from.Number(), from.Number())) is var entry
            && from.Complete
                ? entry
                : new MachineEntry(EntryCause.Client, payload);
    }

    public ReadOnlyMemory<byte> Write() => Cause == EntryCause.Client ? Command : new CompactWriter()
        .Byte((byte)Cause).Blob(Command.Span).Text(Timer).Number(Effect.Index).Number(Effect.Number).Written;
}
