namespace Raft.Actors.Machines;

/// <summary>
/// A shard that has had a wrong backup, or was founded anew, can have other names and first defaults than the rest.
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
            $"it is unclear what was added to the tables after the backup ({string.Join("; ", differences)}). A shard "
            + "may have had a wrong backup, and the release an edited default. Name the right one in --defaults-from");
    }

    private static HashSet<string> FactsOf(CatalogBinding restored) => restored.Declared.Root.WithPaths()
        .Where(one => !CatalogReplies.IsOne(one.Path)).Select(one => TextOf(one.Path, one.Shape))
        .Concat(restored.Mismatch is null ? [] : ["a conflict with the release"]).ToHashSet();

    private static string TextOf(string path, Shape part) => path
        + (part.Default is { } json ? $" = {json}" : "") + (part.Kind == ShapeKind.Atom ? $" as {part}" : "");

    private static string Listed(List<string> all) => all.Count == 0
        ? "none of these"
        : string.Join(", ", all.Take(MaxShown)) + (all.Count > MaxShown ? $" and {all.Count - MaxShown} more" : "");
}
