using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables.Corrections;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the corrections of rows.</summary>
internal static class CorrectionMutants
{
    private const string Rows = nameof(CorrectionSpecs), Checks = nameof(CorrectionCheckSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("corrections: only the first row is compared", nameof(Corrector),
            "found.Find(one => !StoredJson.AreEqual(one.Json, one.Row.Before))",
            "found[..1].Find(one => !StoredJson.AreEqual(one.Json, one.Row.Before))") { Spec = Rows },
        new("corrections: a refused line keeps its first rows", nameof(Corrector),
            "IsDry || answer.Outcome is not (CorrectionOutcome.Applied or CorrectionOutcome.NoChange)", "IsDry")
        { Spec = Rows },
        new("corrections: a dry run changes rows", nameof(Corrector),
            "if (IsDry || answer.Outcome", "if (answer.Outcome") { Spec = Rows },
        new("corrections: a line leaves no receipt", nameof(Corrector), "receipt.Keep(default);", "") { Spec = Rows },
        new("corrections: equal lines share a receipt", nameof(CorrectionRun),
            "earlier.Written.IsEmpty ? 0 : HashOf(earlier)", "0") { Spec = Rows },
        new("corrections: a missing row counts as deleted", nameof(Corrector),
            "&& found.Any(one => one.Old is not null)", "") { Spec = Rows },
        new("corrections: rows cannot swap unique values", nameof(Corrector),
            ".Free(ValuesOf(row, json),", ".Free(default,") { Spec = Rows },
        new("corrections: a chain goes on after a conflict", nameof(CorrectionRun),
            "_blocked.TryAdd(row, open.Line.Number)", "_blocked.Remove(row)") { Spec = Rows },
        new("corrections: a line overtakes another", nameof(Corrector),
            "!order.After.All(earlier => ReceiptOf(earlier).Exists())", "order.After.IsDefault") { Spec = Rows },
        new("corrections: a dry run forgets a freed value", nameof(AssumedRows),
            "_freedBy.GetValueOrDefault(value.Hash)", "_freedBy.GetValueOrDefault(0)") { Spec = Rows },
        new("corrections: a dry run forgets a taken value", nameof(AssumedRows),
            "_takenBy.TryGetValue(value.Hash,", "_takenBy.TryGetValue(0,") { Spec = Rows },
        new("corrections: the end of a file is not checked", nameof(CorrectionRun),
            "in Batches()", "in Batches().Take(1)") { Spec = Checks },
        new("corrections: another history is accepted", nameof(CorrectionCheck),
            "CheckHistory(line);", "") { Spec = Checks },
        new("corrections: a table takes lines during the rollout of its migration", nameof(CorrectionCheck),
            "step.Kind == StepKind.Migrate", "step.Version < 0") { Spec = Checks },
        new("corrections: a line from before a switch is accepted", nameof(CorrectionCheck),
            "version >= last.Version", "version > 0") { Spec = Checks },
        new("corrections: a forgotten property gets its default", nameof(CorrectionCheck),
            "!before.TryGetProperty(part.Name, out var old)",
            "!before.TryGetProperty(part.Name, out var old) || !given.TryGetProperty(part.Name, out _)")
        { Spec = Checks },
        new("corrections: a row need not read back", nameof(CorrectionCheck),
            "StoredJson.AreEqual(after, stored)", "after.ValueKind == stored.ValueKind") { Spec = Checks },
        new("corrections: a row without after is deleted", nameof(Correction),
            "|| !row.TryGetProperty(\"after\", out _)", "") { Spec = nameof(CorrectionFileSpecs) },
    ];
}
