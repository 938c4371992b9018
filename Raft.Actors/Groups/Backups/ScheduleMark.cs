using Raft.Actors.Storage;

namespace Raft.Actors.Backups;

/// <summary>
/// The mark that a schedule leaves among its backups: an empty, hidden folder such as <c>.raft-bank@nodes</c>. It tells
/// a volume from its empty mount point, and shows two schedules that each would delete the other's files.
/// </summary>
/// <param name="folder">The folder of the backups.</param>
/// <param name="label">What follows the time in their names.</param>
/// <param name="schedule">The name of the schedule.</param>
internal sealed class ScheduleMark(string folder, string label, string schedule)
{
    /// <summary>The name of the schedule that the nodes share, <c>raft.backup</c>.</summary>
    public const string OfNodes = "nodes";

    public string Place => Path.Combine(folder, $".raft{label}@{schedule}");

    public bool IsSet => Directory.Exists(Place);

    /// <summary>Why this schedule must delete nothing, or null.</summary>
    public string? Conflict => Directory.GetDirectories(folder, $".raft{label}@*")
        .FirstOrDefault(other => Path.GetFileName(other) != Path.GetFileName(Place)) is { } rival
        ? "another schedule has written backups of the same group there, and each would delete the other's. Give each "
            + $"a folder of its own. When this one is the only one left, remove the other's mark: rmdir {rival}"
        : null;

    public void Set() => DurableFile.MakeFolder(Place, isPrivate: false);
}
