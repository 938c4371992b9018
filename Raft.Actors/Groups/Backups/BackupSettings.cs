using Raft.Actors.Configuration;

namespace Raft.Actors.Backups;

/// <summary>The settings of scheduled backups, <c>raft.backup</c>.</summary>
/// <param name="Every">The interval, or zero for no schedule.</param>
/// <param name="Folder">The folder, or null.</param>
/// <param name="Keep">How many backups of the present history stay in the folder.</param>
/// <param name="Timeout">The time limit of one backup.</param>
internal readonly record struct BackupSettings(TimeSpan Every, string? Folder, int Keep, TimeSpan Timeout)
{
    public bool IsScheduled => Every > TimeSpan.Zero;

    /// <summary>The interval of the log backup, or zero for none.</summary>
    public TimeSpan Log { get; init; }

    public bool HasLog => Log > TimeSpan.Zero;

    public TimeSpan Shortest => HasLog && Log < Every ? Log : Every;

    /// <exception cref="RaftConfigException">A setting is not valid.</exception>
    public static BackupSettings Create(SettingsReader read, string folder)
    {
        var every = read.Span("backup.every", TimeSpan.Zero, TimeSpan.FromDays(30));
        if (every > TimeSpan.Zero && every < TimeSpan.FromSeconds(1))
            throw read.Bad("backup.every", "must be at least 1s, or 0s for no schedule");
        var log = read.Span("backup.log", TimeSpan.Zero, TimeSpan.FromHours(1));
        if (log > TimeSpan.Zero && log < TimeSpan.FromSeconds(1))
            throw read.Bad("backup.log", "must be at least 1s, or 0s for no log backup");
        if (log > TimeSpan.Zero && every == TimeSpan.Zero)
            throw read.Bad("backup.log", "the log continues full backups, so set raft.backup.every too");
        return new BackupSettings(
            every, string.IsNullOrWhiteSpace(folder) ? null : folder, read.Count("backup.keep", 1, 10_000),
            read.Span("backup.timeout", TimeSpan.FromSeconds(1), TimeSpan.FromDays(1)))
        {
            Log = log,
        };
    }

    /// <exception cref="RaftConfigException">Only the log of tables can be replayed without the user's code.</exception>
    public void CheckMachine(string group, Machines.IStateMachine machine)
    {
        if (HasLog && machine is not Machines.RaftTableMachine)
            throw new RaftConfigException(
                "raft.backup.log", FormattableString.Invariant($"{Log.TotalSeconds}s"),
                $"only tables have a log backup, and the state machine of {group} is no RaftTableMachine. Set it only "
                + "for the groups with tables");
    }

    /// <exception cref="RaftConfigException">A schedule has no destination, or two.</exception>
    public void CheckDestination(IRaftBackupTarget? target)
    {
        if (IsScheduled && Folder is null && target is null)
            throw new RaftConfigException(
                "raft.backup.folder", "(not set)", "raft.backup.every needs this folder, or an IRaftBackupTarget");
        if (IsScheduled && Folder is not null && target is not null)
            throw new RaftConfigException(
                "raft.backup.folder", Folder, "the application also has an IRaftBackupTarget: remove one of them");
    }
}
