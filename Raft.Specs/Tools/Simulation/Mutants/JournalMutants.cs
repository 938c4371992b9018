using Raft.Actors.Storage.State;
using Raft.Persistence.Machine;
using Raft.Specs.Pure.Persistence;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the state machine of the journal for Akka.Persistence.</summary>
internal static class JournalMutants
{
    private const string Simulated = nameof(JournalSimulationSpecs), Rules = nameof(JournalMachineSpecs);
    private const string Files = nameof(JournalFileSpecs), Lives = nameof(JournalLifeSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("a persistent actor writes after any higher number", nameof(JournalWriter),
            "known != head.Highest", "known < head.Highest") { Spec = Simulated },
        new("a persistent actor is not fenced after a delete of all events", nameof(JournalWriter),
            "known != head.Highest", "known != head.Highest && (head.DeletedTo == 0 || head.DeletedTo < head.Highest)")
        { Spec = Rules },
        new("a persistent actor's rejected number is free for another", nameof(JournalWriter),
            "Raise(append.Id, append.Last,", "Raise(append.Id, number,") { Spec = Simulated },
        new("a persistent actor's offsets repeat after a restore", nameof(JournalWriter),
            "if (epochs > 0)", "if (epochs < 0)") { Spec = Simulated },
        new("a persistent actor writes during an import", nameof(JournalWriter),
            "Append or DeleteEvents or DeleteSnapshots or", "DeleteEvents or DeleteSnapshots or") { Spec = Rules },
        new("a persistent actor writes into the next life of its id", nameof(JournalWriter),
            "head.Born > guard.KnownAt", "head.Born < 0") { Spec = Lives },
        new("a persistent actor forgets events that it has not seen", nameof(JournalWriter),
            "highest != expect.Highest", "highest < expect.Highest") { Spec = Lives },
        new("a persistent actor survives a restore", nameof(JournalLives),
            "knownAt < EpochStart", "knownAt < 0") { Spec = Lives },
        new("a persistent actor's forgotten id keeps its snapshots", nameof(JournalDeletes),
            "(id, Interval.All, Interval.All)", "(id, new(0, 1), Interval.All)") { Spec = Lives },
        new("a persistent actor's forgotten id stays in the list", nameof(JournalIds),
            "SweepIn(view) is null ?", "listed is not null ?") { Spec = Lives },
        new("a persistent actor's delete hides its later events", nameof(JournalDeletes),
            "Math.Min(delete.UpTo, head.Highest)", "Math.Min(delete.UpTo, head.Highest + 1)") { Spec = Simulated },
        new("a persistent actor's delete skips an event between two steps", nameof(JournalDeletes),
            "number.Number - 1", "number.Number") { Spec = Simulated },
        new("a persistent actor recovers half of a delete", nameof(JournalReader),
            "head.DeletedTo + 1", "1") { Spec = Simulated },
        new("a persistent actor's event falls between two pages", nameof(JournalReader),
            "row.Number - 1", "row.Number") { Spec = Simulated },
        new("a persistent actor gets a part of a snapshot", nameof(JournalParts),
            "whole.Parts.Count == whole.Expected", "whole.Parts.Count > 0") { Spec = Simulated },
        new("a persistent actor's replaced snapshot keeps its room", nameof(JournalParts),
            "Remove(SnapshotEntry.Read(old.Value).Parts);", "Remove(default);") { Spec = Rules },
        new("a persistent actor's deleted row returns from the disk", nameof(RowLayer),
            "old is { IsNew: true }", "old is not null") { Spec = Simulated },
        new("a persistent actor's rows are invisible during their commit", nameof(RowView<>),
            "Recent.Find(key) ?? Captured?.Find(key)", "Recent.Find(key)") { Spec = Simulated },
        new("a persistent actor's rows are lost with a snapshot that was not saved", nameof(RowStore<>),
            "_captured!.Copy()", "new RowLayer(THead.Layout)") { Spec = Files },
        new("a persistent actor's query sees a commit after its view", nameof(RowStore<>),
            "reader?.Database.BeginView();", "reader?.Database.Run(\"BEGIN\");") { Spec = Files },
        new("a persistent actor's missing row is not noticed at the start", nameof(RowView<>),
            "sum != Head.Rows", "sum.Bytes < 0") { Spec = Files },
    ];
}
