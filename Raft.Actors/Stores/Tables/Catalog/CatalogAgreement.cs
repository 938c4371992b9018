namespace Raft.Actors.Machines;

/// <summary>
/// A shard that has had a wrong backup, or was founded anew, can have other first defaults than the rest of its set.
/// Nothing stored tells which are right, so a restore that depends on the choice leaves it to the operator.
/// </summary>
internal static class CatalogAgreement
{
    private const int MaxShown = 10;

    /// <param name="outcomes">For each shard, the backup's catalog with what that shard alone would add.</param>
    /// <exception cref="InvalidDataException">They differ.</exception>
    public static void Check(IEnumerable<(string Shard, CatalogBinding Restored)> outcomes)
    {
        var sides = outcomes
            .GroupBy(one => FactsOf(one.Restored), one => one.Shard, HashSet<string>.CreateSetComparer()).ToList();
        if (sides.Count < 2)
            return;
        var differences = sides.Take(MaxShown).Select(side => $"{Listed([.. side])}: "
            + Listed([.. side.Key.Where(fact => !sides.TrueForAll(other => other.Key.Contains(fact)))]));
        throw new InvalidDataException(
            $"the shards disagree on the defaults that were added after the backup ({string.Join("; ", differences)}). "
            + "One may have had a wrong backup. Name a shard with the right ones in --defaults-from");
    }

    private static HashSet<string> FactsOf(CatalogBinding restored) => DefaultsIn(restored.Declared.Root, "")
        .Concat(restored.Mismatch is null ? [] : ["a conflict with the release"]).ToHashSet();

    private static IEnumerable<string> DefaultsIn(Shape shape, string path) => shape.Parts
        .SelectMany(part => DefaultsIn(part, part.PathIn(path)))
        .Concat(shape.Default is { } json ? [$"{path} = {json}"] : []);

    private static string Listed(List<string> all) => all.Count == 0
        ? "none of these"
        : string.Join(", ", all.Take(MaxShown)) + (all.Count > MaxShown ? $" and {all.Count - MaxShown} more" : "");
}
