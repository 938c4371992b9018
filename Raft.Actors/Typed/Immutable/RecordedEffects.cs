using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// An effect acts on the world, so only the leader of its command may decide that it exists. That leader records the
/// effects in the entry, and all other nodes and later replays adopt them, whatever their own handler emits. An entry
/// without a record has no effects. If they do not fit, the record has only their number and a checksum. A node that
/// cannot reproduce that checksum keeps unknown effects under their ids: they never run there, and end as usual.
/// </summary>
internal static class RecordedEffects
{
    /// <summary>The most bytes that the length of an effect takes.</summary>
    private const int LengthBytes = 5;

    /// <summary>Adds the effects that a command has emitted on its leader to its entry.</summary>
    public static Drafted<MachineStep> Record(
        Drafted<MachineStep> draft, long index, ILeaderInputs? leader, Handlers handlers)
    {
        if (!draft.Step.HasEmitted || leader is not { Records: true })
            return draft;
        var roomBytes = Math.Min(leader.MaxCommandBytes - draft.Entry.Command.Length, leader.SpareBytes);
        var entry = draft.Entry with { Effects = Write(draft.Step.PendingWork, index, roomBytes) };
        return draft with { Entry = entry, Step = Adopt(draft.Step, index, entry.Effects, handlers) };
    }

    /// <summary>Records the effects that the command at an index has emitted.</summary>
    /// <param name="work">The pending work after the command.</param>
    /// <param name="index">The command's position.</param>
    /// <param name="roomBytes">How much its entry may grow.</param>
    public static ReadOnlyMemory<byte> Write(PendingWork work, long index, long roomBytes)
    {
        var effects = OwnIn(work, index).ConvertAll(own => own.Effect);
        var bytes = effects.Sum(effect => (long)effect.Length + LengthBytes);
        var isWhole = bytes <= roomBytes;
        var to = new CompactWriter(isWhole ? (int)bytes + 8 : 16).Number(effects.Count).Flag(isWhole);
        if (!isWhole)
            return to.Fixed(ChecksumOf(effects)).Written;
        effects.ForEach(effect => to.Blob(effect.Span));
        return to.Written;
    }

    /// <summary>Gives a step the effects of its entry's record, and notes if its handler has emitted others.</summary>
    /// <exception cref="InvalidDataException">The record is damaged.</exception>
    public static MachineStep Adopt(MachineStep step, long index, ReadOnlyMemory<byte> record, Handlers handlers)
    {
        var own = OwnIn(step.PendingWork, index);
        var emitted = own.ConvertAll(effect => effect.Effect);
        var recorded = Read(record, emitted);
        // The numbers have a gap if a handler has caught an exception of Emit.
        if (AreEqual(emitted, recorded) && (own.Count == 0 || own[^1].Id.Number == own.Count))
            return step;
        var work = own.Aggregate(step.PendingWork, (rest, effect) => rest.WithoutEffect(effect.Id));
        for (var i = 0; i < recorded.Count; i++)
            work = work.With(new PendingEffect(new(index, i + 1), recorded[i].ToArray()));     // see EntryRows
        var agrees = AreEqual(emitted, recorded.ConvertAll(effect => PendingWorkHash.EffectAsToday(handlers, effect)));
        return step with { PendingWork = work, Disagreement = agrees ? null : Explain(step, emitted, recorded) };
    }

    private static List<PendingEffect> OwnIn(PendingWork work, long index) => [.. work.EffectsAfter(new(index, 0))];

    /// <summary>The leader's effects. Each has no bytes if only a checksum is known, and it does not match.</summary>
    private static List<ReadOnlyMemory<byte>> Read(ReadOnlyMemory<byte> record, List<ReadOnlyMemory<byte>> emitted)
    {
        if (record.IsEmpty)
            return [];
        var from = new CompactReader(record);
        var (count, isWhole) = (from.Number(), from.Flag());
        var recorded = new List<ReadOnlyMemory<byte>>();
        while (recorded.Count < Math.Min(count, PendingWork.MaxEffects))
            recorded.Add(isWhole ? from.Blob() : default);
        var matches = !isWhole && from.Fixed() == ChecksumOf(emitted) && count == emitted.Count;
        return !from.Complete || recorded.Count != count
            ? throw new InvalidDataException("the record of its effects is damaged")
            : matches ? emitted : recorded;
    }

    private static long ChecksumOf(List<ReadOnlyMemory<byte>> effects) =>
        (long)effects.Aggregate(FieldHash.Empty, (hash, effect) => hash.And(effect.Span)).Value;

    private static bool AreEqual(List<ReadOnlyMemory<byte>> one, List<ReadOnlyMemory<byte>> other) =>
        one.Count == other.Count && one.Zip(other).All(pair => pair.First.Span.SequenceEqual(pair.Second.Span));

    private static string Explain(
        MachineStep step, List<ReadOnlyMemory<byte>> emitted, List<ReadOnlyMemory<byte>> recorded)
    {
        var (own, theirs) = (NamesOf(emitted), NamesOf(recorded));
        var start = $"the command '{TypedBytes.NameIn(step.CommandBytes)}' emits {own} here, but its leader emitted";
        return recorded is [{ IsEmpty: true }, ..]
            ? $"{start} others ({recorded.Count}), which were too large for its entry. This node cannot run them"
            : $"{start} {(own == theirs ? "them with other values" : theirs)}. Only the leader's effects run";
    }

    private static string NamesOf(List<ReadOnlyMemory<byte>> effects) => effects.Count switch
    {
        0 => "no effect",
        <= 5 => string.Join(", ", effects.Select(effect => $"'{TypedBytes.NameIn(effect)}'")),
        var many => $"{many} effects",
    };
}
