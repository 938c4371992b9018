using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables;
using Raft.Specs.Pure.Tables.Catalog;
using Raft.Specs.Pure.Tables.Handling;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs that the generated programs must find: at least one for each law of their model.</summary>
internal static class ProgramMutants
{
    public static readonly IReadOnlyList<Mutant> All =
    [
        // A read returns what was last set, and a search finds exactly the rows that match.
        Of("a search trusts an index whose values change", nameof(SharedIndexes),
            "if (!SortAlike(", "if (at < 0 && !SortAlike("),
        Of("the copy misses a write", nameof(TableHandlers),
            "MigrationCopy.In(release, tables)?.Follow(otherBytes);", ""),
        Of("an index that ignores case keeps it", nameof(IndexValues),
            "== column && !IsNull(value)", "== column && index.Id < 0"),

        // A job visits no row twice, and no new orphan is visible.
        Of("each step of a job begins with its first row", nameof(VisitedRows),
            "range.RowsAfter(done, MaxSorted)", "range.RowsAfter(default, MaxSorted)"),
        Of("a new child needs no parent", nameof(ReferenceChecks),
            "!link.IsRemoval && (!exists ||", "!link.IsRemoval && (_links.Count < 0 ||"),

        // No value is replaced or ignored for lack of its property, and only what is named is discarded.
        Of("an old leader ignores a chosen value", nameof(TableHandlers),
            "isChecked && foreign?.Chosen", "!isChecked && foreign?.Chosen"),
        Of("an old sender's default replaces a value", nameof(ForeignCommand),
            "Assumed.Count > 0 ?", "Assumed.Count < 0 ?"),
        OfCopies("a copied row loses a hidden value", nameof(RecordOrigins),
            "origin != one.Mark", "origin is null && origin != one.Mark"),
        OfCopies("a new record keeps the hidden values of the one that it replaces", nameof(RecordOrigins),
            "copied.Append(null)", "copied"),
        OfCopies("the copy of a constant passes as an update", nameof(RecordOrigins),
            "Code.Constants(type)", "Code.Constants(type).Take(0)"),
        OfCopies("items change places without their hidden values", nameof(HiddenMark), "++position", "position"),
        OfCopies("the code behind an interface makes no copy", nameof(HandlerCode),
            "_isUnknown ? []", "_isUnknown && record.IsValueType ? []"),
        OfCopies("an iterator makes no copy", nameof(HandlerCode),
            "method.IsConstructor && _created.Add(type)", "method.IsConstructor && _created.Add(type) && type.IsArray"),
        OfCopies("a new row is taken for a copy", nameof(HandlerCode),
            "!_cloned.Any(record.IsAssignableTo) ? null", "!_cloned.Any(record.IsAssignableTo) ? []"),
        Of("a null erases a value under another name", nameof(ForeignCommand),
            "return (isAsNew && gained.Exists(one => one.IsDefault))\n|| (", "return has is null && ("),
        Of("an old sender's default replaces a single value", nameof(ForeignCommand),
            "where isItem || ReferenceEquals(one.Place.Stored, shapes.Stored)", "where isItem"),
        Of("a migration discards what it has not named", nameof(MigrationCopy),
            "discards?.Compare(migration.Source.JsonOf(old), converter.OldForm(next));", ""),
        Of("a copy with a failing row is ready", nameof(MigrationCopy),
            "else if (!done.Problems.IsEmpty)", "else if (done.Problems.Length < 0)"),

        // A repeated request takes effect once, and its reply means the same.
        Of("a new command forgets the ids of the old one", nameof(Receipts),
            "tables.Catalog.Root.Find(old) : null", "tables.Catalog.Root.Find(old + old) : null"),
        Of("a reply has a default for a stored value", nameof(CallerShapes),
            "if (caller is null)", "if (own is not null || caller is null)"),

        // Until the switch, the old release finds every byte that nobody has changed.
        Of("Equals stands for the same stored value", nameof(RowConverter),
            "StoredJson.AreEqual(stored, visible, isExact: true)", "before.Equals(seen)"),
        Of("the release from before a removal cannot return", nameof(Removals),
            " || catalog.Removals.Knows(PrintOf(release))", ""),

        // A reused name never brings old values back.
        new("programs: a release that lacks a name removes nothing", nameof(Removals), "Since < later", "Since < 0")
        {
            Spec = nameof(RemovalSimulationSpecs),
        },
        new("programs: a rollback removes names", nameof(Removals), "Since < later", "Since < later || later > 0")
        {
            Spec = nameof(RemovalSimulationSpecs),
        },
    ];

    private static Mutant Of(string name, string type, string original, string replacement) =>
        new($"programs: {name}", type, original, replacement) { Spec = nameof(ProgramSimulationSpecs) };

    private static Mutant OfCopies(string name, string type, string original, string replacement) =>
        Of(name, type, original, replacement) with { Spec = nameof(CopySimulationSpecs) };
}
