using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// The part of the timers and effects in the comparison of nodes. It leaves out when a timer is due, because a release
/// may change a delay. An empty pending work has the hash 0.
/// </summary>
internal static class PendingWorkHash
{
    /// <summary>The share of a timer in <see cref="PendingWork.Outline"/>.</summary>
    public static ulong OutlineOf(PendingTimer timer) => FieldHash.Empty.And(timer.Name).Value;

    /// <summary>The share of an effect in <see cref="PendingWork.Outline"/>.</summary>
    public static ulong OutlineOf(PendingEffect effect) =>
        FieldHash.Empty.And(effect.Id.Index).And(effect.Id.Number).And(effect.IsUnknown).Value;

    /// <summary>The hash with all contents, and the bytes that it covers. It is slow, and thread-safe.</summary>
    public static (ulong Hash, long Bytes) Of(PendingWork work, Handlers handlers) => (
        FieldHash.Sum(work.Timers.Concat(work.UtcTimers), timer =>
            new FieldHash(OutlineOf(timer)).And(CommandAsToday(handlers, timer.Command).Span).Value)
        + FieldHash.Sum(work.Effects, effect =>
            new FieldHash(OutlineOf(effect)).And(EffectAsToday(handlers, effect.Effect).Span).Value),
        work.Bytes);

    /// <summary>
    /// A command as this release writes it. One from a snapshot has the bytes of the release that started its timer,
    /// perhaps with another order of its properties, and that is no difference.
    /// </summary>
    public static ReadOnlyMemory<byte> CommandAsToday(Handlers handlers, ReadOnlyMemory<byte> command) =>
        handlers.ReadCommand(command) is ({ } handler, { Value: { } known })
            ? handlers.Bytes.WriteJson(known, handler.Type, Purpose.Other)
            : command;

    /// <summary>An effect as this release writes it.</summary>
    public static ReadOnlyMemory<byte> EffectAsToday(Handlers handlers, ReadOnlyMemory<byte> effect) =>
        handlers.OfEffect(TypedBytes.NameIn(effect) ?? "") is { } handler
        && handlers.Bytes.ReadStored(effect, handler.Type).Value is { } known
            ? handlers.Bytes.WriteJson(known, handler.Type, Purpose.Other)
            : effect;
}
