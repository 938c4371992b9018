using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the ranges of tables, and in what their catalog records.</summary>
internal static class CatalogMutants
{
    private const string Ranges = nameof(SqlRangeSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("ranges: an upper bound matches a null in a later part", nameof(TableScan),
            "Gaps.AddRange(gaps)", "Gaps.AddRange(gaps.Take(1))") { Spec = Ranges },
        new("ranges: an upper bound matches NaN", nameof(TableScan),
            "nameof(Double) or nameof(Single)", "nameof(Single)") { Spec = Ranges },
        new("tables: each local time gets a warning", nameof(LocalTimes),
            "&& _found.Add(path)", "&& (_found.Add(path) || path.Length > 0)") { Spec = nameof(LocalTimeSpecs) },
    ];
}
