using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the ranges of tables, and in what their catalog records.</summary>
internal static class CatalogMutants
{
    private const string Ranges = nameof(SqlRangeSpecs), Facts = nameof(CatalogFactSpecs);
    private const string Defaults = nameof(DeclaredDefaultSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("ranges: an upper bound matches a null in a later part", nameof(TableScan),
            "Gaps.AddRange(gaps)", "Gaps.AddRange(gaps.Take(1))") { Spec = Ranges },
        new("ranges: an upper bound matches NaN", nameof(TableScan),
            "nameof(Double) or nameof(Single)", "nameof(Single)") { Spec = Ranges },
        new("tables: a stored local time cannot be kept", nameof(TableTransaction),
            "_storedFaults?.Contains(fault.Identity) != true", "fault is not null") { Spec = nameof(ValueFaultSpecs) },
        new("catalog: an enum is renumbered unnoticed", nameof(CatalogFacts),
            "stored.Numbers.AddRange(added)", "stored.Numbers") { Spec = Facts },
        new("catalog: stale facts lock out a running release", nameof(CatalogFacts),
            "Number() == position", "Number() <= position") { Spec = Facts },
        new("catalog: facts outlive a result of 0.7.0", nameof(CatalogFacts),
            "!isConfirmed && hadFacts", "!isConfirmed && hadFacts && position < 0") { Spec = Facts },
        new("catalog: a combination loses its unnamed bit", nameof(StoredFlags),
            "{ IsCombination: true }", "{ IsChoice: true }") { Spec = Facts },
        new("catalog: a property moves into a new subclass unnoticed", nameof(CatalogMerge),
            "own.Find(one.Part.Name) is null", "own.Find(one.Part.Name) is not null") { Spec = Facts },
        new("catalog: a key has the path of its row", nameof(Shape),
            "? path + KeyMark", "? path") { Spec = nameof(KeyPathSpecs) },
        new("catalog: a default locks out a running release", nameof(CatalogMerge),
            "!_addsName", "ReferenceEquals(root, _catalog.Root)") { Spec = Defaults },
        new("catalog: a command gets another constructor's value", nameof(ShapePair),
            " && !own.HasOtherFallback", "") { Spec = Defaults },
    ];
}
