using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Specs.Pure.Typed;

namespace Raft.Specs.Simulation.Mutants;

/// <summary>Bugs in the failures, timers and effects of a <see cref="RaftMachine{TState}"/>.</summary>
internal static class TypedMutants
{
    public static IEnumerable<Mutant> All => new Mutant[]
    {
        new("appends a command that has failed", nameof(EntryDraft),
            "Command = TypedBytes.Failure(reason)", "Command = entry.Command"),
        new("fails a command that its leader has applied", nameof(MachineCore),
            "entry, isInLog: true", "entry, isInLog: false"),
        new("adopts the rehearsal of a replaced entry", nameof(MachineCore),
            "known.Context == context", "known.Context.Index == context.Index"),
        new("fires a timer early", nameof(EntryDraft), "FirstDue(clockMs,", "FirstDue(clockMs + 1,"),
        new("applies each result of an effect", nameof(EntryDraft), " when before.Agenda.Has(proposed.Effect)", ""),
        new("a snapshot has no timers", nameof(MachineCore), "Agenda.ReadFrom(image)", "Agenda.Empty"),
        new("continues the clock of an earlier leader", nameof(IdleClock),
            "term == _latest.Term", "term >= _latest.Term"),
    }.Select(mutant => mutant with { Spec = nameof(MachineCoreSpecs) }).Concat(OfStamps);

    private static IEnumerable<Mutant> OfStamps => new Mutant[]
    {
        new("lets the time of day go back", nameof(Agenda), "Math.Max(UtcMs, agreedMs", "Math.Max(1, agreedMs"),
        new("a snapshot has no time of day", nameof(Agenda), "At(from.ReadInt64())", "At(0 * from.ReadInt64())"),
        new("takes the time of day from a client", nameof(EntryDraft), "Stamp = null, ", ""),
        new("fires a timer for a UTC time early", nameof(EntryDraft), "(clockMs, utcMs)", "(clockMs, utcMs + 1)"),
    }.Select(mutant => mutant with { Spec = nameof(StampSpecs) });
}
