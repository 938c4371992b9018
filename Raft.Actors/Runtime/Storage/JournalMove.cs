namespace Raft.Actors.Storage;

/// <summary>
/// A journal must be a file in the folder of its snapshots, because a late mount or a clone of one disk would part a
/// voter's files. This tells an operator how to move any other there.
/// </summary>
internal static class JournalMove
{
    private static readonly string[] Endings = ["", .. SqliteFile.Companions, JournalNotes.RefusalsEnding];

    /// <summary>The refusal of a journal, or null if it is in its place. This changes no file.</summary>
    /// <param name="journal">Its full path.</param>
    /// <param name="folder">The folder of the snapshots, or null if that is not known.</param>
    public static string? RefusalOf(string journal, string? folder = null)
    {
        var isElsewhere = folder is not null && !AreSame(Path.GetDirectoryName(journal)!, folder);
        if (!isElsewhere && new FileInfo(journal).LinkTarget is null)
            return null;
        // SQLite also resolves the links in a relative target, but would create a missing file.
        var exists = OpenedFile.Exists(journal);
        var source = exists ? SqliteFile.TargetOf(journal) ?? journal : NativeFiles.Followed(journal).FullName;
        var place = isElsewhere ? FreePlace(Path.Combine(folder!, Path.GetFileName(journal))) : journal;
        List<string> steps = exists ? [] : [$"if the node has run before, mount the disk with {source}"];
        if (!isElsewhere)
            steps.Add($"delete the link {journal}");
        steps.AddRange(EndingsAt(place).Except([""]).Select(ending => $"move the leftover {place}{ending} away"));
        steps.AddRange((exists ? EndingsAt(source) : ["", "-wal", "-shm"])
            .Select(ending => $"move {source}{ending} to {place}{ending}"));
        if (isElsewhere)
            steps.Add($"set the journal's connection-string to \"{SqliteFile.ConnectionTo(place)}\"");
        return $"{journal} is {(isElsewhere ? "in another folder" : "a link")}, and a journal must be a file in the "
            + "folder of its snapshots. Stop the process, check that the right disk is mounted, and then: "
            + $"{string.Join("; ", steps)}. See \"Move a journal into its folder\" in data-folder.md";
    }

    private static bool AreSame(string folder, string other) =>
        folder == other || (NativeFiles.IdentityOf(folder) is { } identity && identity != NativeFiles.AnyIdentity
            && identity == NativeFiles.IdentityOf(other));

    private static IEnumerable<string> EndingsAt(string file) => Endings.Where(ending => Path.Exists(file + ending));

    /// <summary>The folder may have the journal of other groups, or an older copy, under the same name.</summary>
    private static string FreePlace(string wanted) => Enumerable.Range(2, 100)
        .Select(number => $"{Path.ChangeExtension(wanted, null)}-{number}{Path.GetExtension(wanted)}").Prepend(wanted)
        .FirstOrDefault(place => !EndingsAt(place).Any(), wanted);
}
