namespace Raft.Actors.Machines;

/// <summary>Tells an operator how the tables of a restored shard will differ from what the release expects.</summary>
internal static class RestoreNote
{
    /// <summary>Returns sentences, or null if nothing differs.</summary>
    /// <param name="backup">The catalog in the backup.</param>
    /// <param name="restored">The catalog that the shard will have, under the running release.</param>
    public static string? Of(TableCatalog backup, CatalogBinding restored) =>
        string.Join(' ', Sentences(backup, restored.Declared, restored.Schema)) is [_, ..] note ? note : null;

    private static IEnumerable<string> Sentences(TableCatalog backup, TableCatalog next, TableSchema release)
    {
        if (next.Version < release.Newest)
            yield return $"The backup has version {next.Version} of the tables. If a later one was active, activate it "
                + "again at once: until then, the shard lacks its migrations and drops, and a table with a new "
                + "key refuses requests.";

        var defaults = FirstDefaults.NewIn(backup.Root, next.Root).Select(one => $"{one.Path} = {one.Json}").ToList();
        if (defaults.Count > 0)
            yield return $"The data of the backup gets the defaults {Listed(defaults)}.";

        var indexes = backup.Indexes.Where(index => index.IsUnique && release.Root.Find(index.Table) is not null)
            .Select(index => index.Name).Except(release.Indexes.Select(index => index.Name)).ToList();
        if (indexes.Count > 0)
            yield return $"The backup has unique indexes that this release does not declare: {Listed(indexes)}. If you "
                + "had dropped one, drop it again with raft tables --drop-index, or it will refuse rows.";
    }

    private static string Listed(List<string> all) => string.Join(", ", all);
}
