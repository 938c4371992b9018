using Raft.Actors.Backups;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>Backups of an empty group suggest that its volumes are missing, and not that it is new.</summary>
internal static class EarlierBackups
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    /// <summary>The folders that have backups, by the name of their group or set. One that hangs has none.</summary>
    public static async Task<List<(string Name, string Folder)>> Find(List<RaftGroup> groups)
    {
        var search = groups[0].Time is ManualTime ? Task.FromResult(Search()) : Task.Run(Search);
        await ((Task)search).WaitAsync(Limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return search.IsCompletedSuccessfully ? search.Result : [];

        List<(string, string)> Search() =>
        [
            .. from one in groups.DistinctBy(NameOf)
               let path = one.Settings.Backups.Folder
               where Directory.Exists(path) && new BackupFolder(path, 1, one.Link.Shard?.Name ?? one.Judge.Group)
                   .LastTime(DateTimeOffset.MaxValue, _ => true) is not null
               select (NameOf(one), path),
        ];
    }

    /// <summary>The warning for an order that founds some groups, or null.</summary>
    public static string? Warning(List<(string Name, string Folder)> found, IReadOnlyList<string> founded) =>
        found.FindAll(one => founded.Contains(one.Name)) is [var (name, folder), ..]
            ? $"{folder} has backups of {name}, so it may not be new. If its data is lost, restore one of them. The "
                + "backups of an empty group will look newer, but do not replace them."
            : null;

    private static string NameOf(RaftGroup group) => group.Link.Shard?.Name ?? group.Name;
}
