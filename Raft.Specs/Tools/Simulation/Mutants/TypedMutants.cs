using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Specs.Pure.Core.Consensus;
using Raft.Specs.Pure.Typed;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the failures, timers and effects of a <see cref="RaftMachine{TState}"/>.</summary>
internal static class TypedMutants
{
    public static IEnumerable<Mutant> All => new Mutant[]
    {
        new("appends a command that has failed", nameof(EntryDraft<>),
            "Command = EntryRules.FailureFor(leader, reason, step.FailureDetails)", "Command = entry.Command"),
        new("fails a command that its leader has applied", nameof(MachineCore),
            "entry, isInLog: true", "entry, isInLog: false"),
        new("adopts the rehearsal of a replaced entry", nameof(RehearsedSteps),
            "known.Context != context", "known.Context.Index != context.Index"),
        new("fires a timer early", nameof(EntryDraft<>), "FirstDue(clockMs,", "FirstDue(clockMs + 1,"),
        new("applies each result of an effect", nameof(EntryDraft<>),
            " when before.PendingWork.Has(proposed.Effect)", ""),
        new("a snapshot has no timers", nameof(MachineCore), "PendingWork.ReadFrom(image)", "PendingWork.Empty"),
        new("continues the clock of an earlier leader", nameof(IdleClock),
            "term == _latest.Term", "term >= _latest.Term"),
    }.Select(mutant => mutant with { Spec = nameof(MachineCoreSpecs) })
        .Concat([.. OfStamps, .. OfEffects, .. OfFailures]);

    private static IEnumerable<Mutant> OfStamps => new Mutant[]
    {
        new("lets the time of day go back", nameof(PendingWork), "Math.Max(UtcMs, agreedMs", "Math.Max(1, agreedMs"),
        new("a snapshot has no time of day", nameof(PendingWork), "At(from.ReadInt64())", "At(0 * from.ReadInt64())"),
        new("takes the time of day from a client", nameof(EntryDraft<>), "Stamp = null, ", ""),
        new("fires a timer for a UTC time early", nameof(EntryDraft<>), "(clockMs, utcMs)", "(clockMs, utcMs + 1)"),
        new("judges a timer by the stored time of day", nameof(PendingWork),
            "utcMs - UtcTimers", "Math.Max(UtcMs, utcMs ?? 0) - UtcTimers"),
        new("gives a command an unconfirmed time of day", nameof(HandlerScope), "agreedMs is null", "agreedMs < 0"),
    }.Select(mutant => mutant with { Spec = nameof(StampSpecs) });

    private static IEnumerable<Mutant> OfEffects => new Mutant[]
    {
        new("keeps effects that are not recorded", nameof(MachineCore), " || (records && step.HasEmitted)", ""),
        new("records effects before the level", nameof(RecordedEffects),
            "leader is not { Records: true }", "leader is null"),
        new("believes any checksum of effects", nameof(RecordedEffects), "== ChecksumOf(emitted)", "!= 0"),
        new("takes recorded effects from a client", nameof(EntryDraft<>), "Effects = default, ", ""),
        new("compares when timers are due", nameof(PendingWorkHash), "And(timer.Name)", "And(timer.DueMs)"),
    }.Select(mutant => mutant with { Spec = nameof(RecordedEffectSpecs) });

    private static IEnumerable<Mutant> OfFailures => new Mutant[]
    {
        new("a snapshot has no unhandled failures", nameof(PendingWork), " && Failures.Count == 0", ""),
        new("appends a handler's command that a member cannot read", nameof(EntryDraft<>),
            "LevelIn(command)) == false", "LevelIn(default)) == false"),
        new("dismisses failures that nobody has seen", nameof(FailureList), "failure.Index <= index", "index > 0"),
    }.Select(mutant => mutant with { Spec = nameof(FailureHandlerSpecs) });

    private static IEnumerable<Mutant> OfSuccessors => new Mutant[]
    {
        new("appends commands during a conversion", nameof(LogAppender), " || replica.HoldsCommands", ""),
        new("commits an activation before its conversion", nameof(Replica), "index), i - 1);", "index), i);"),
        new("a leader that converts counts as up to date", nameof(Leader),
            "if (Log.TermAt(Replica.CommitIndex) != Ledger.Term)", "if (Replica.CommitIndex < 0)"),
    }.Select(mutant => mutant with { Spec = nameof(HeldEntrySpecs) });
}
