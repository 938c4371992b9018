using Akka.Actor;
using Akka.Event;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Backups;

/// <summary>
/// The log backup within a <see cref="BackupActor"/>, on whose thread it runs. It has a schedule of its own, and asks
/// for a full backup whenever its files do not begin at one.
/// </summary>
/// <remarks>
/// A new writer continues where its folder ends, so each folder is complete by itself, even after its volume was
/// replaced. Only for an application's target does it rely on what the last writer has told the members.
/// </remarks>
internal sealed class LogBackup(
    RaftGroup group, BackupDestination destination, BackupSchedule schedule, IActorRef self, ILoggingAdapter log)
{
    /// <summary>A try that hangs must end soon. After a slow one, the next may take twice as long.</summary>
    private static readonly TimeSpan FirstPatience = TimeSpan.FromSeconds(30);

    private readonly MemberCalls _calls = new(self);
    private readonly int _shards = group.Link.Shard?.Count ?? 1;

    // Null unless this process has stored the last file. The ends hold while the files behind them exist.
    private (LogEnds Ends, Basis Files)? _own;
    private IReadOnlyList<LogCursor>? _heard, _backup;
    private bool _hasFailed;
    private TimeSpan _patience = FirstPatience;

    public BackupSchedule Schedule => schedule;

    public bool NeedsBackup => _own?.Ends.NeedsBackup == true;

    public BackupReport Report(TimeSpan now) =>
        schedule.Report(now) with { Ends = destination.IsFolder ? null : _own?.Ends.Safe ?? _heard };

    public IEnumerable<Symptom> Symptoms(TimeSpan now) => _own?.Ends.Gaps is [_, ..] gaps
        ? schedule.Symptoms(now).Append(new(
            ProblemCode.BackupGap, group.Settings.Node,
            $"The log backup of {NamesOf(gaps)} has a gap, so later writes are not protected yet."))
        : schedule.Symptoms(now);

    public void Hear(NodeId member, BackupReport? report, TimeSpan now)
    {
        var before = schedule.Report(now).LastUnixMs;
        schedule.Hear(member, report);
        if (schedule.Report(now).LastUnixMs != before)
            (_own, _heard, _backup) = (null, report?.Ends, null);
    }

    public void Answered(ClientReturn answer) => _calls.Answered(answer);

    /// <summary>This process has stored a full backup.</summary>
    public void BackedUp(IReadOnlyList<LogCursor> backup)
    {
        _backup = backup;
        _own?.Ends.BackedUp(backup);
    }

    /// <summary>Writes the next file. The actor then gets a <see cref="Written"/> for <see cref="End"/>.</summary>
    public async Task Write((RaftGroup Shard, NodeId Node) leader, DateTimeOffset time, CancellationToken stop)
    {
        // A folder shows its full backups by itself, and may have lost one.
        (var own, var heard, _backup) = (_own, _heard, destination.IsFolder ? null : _backup);
        var stored = own is { } known ? CursorsOf(known.Ends) : null;
        var (written, failure) = await destination.Try(
            async cancel =>
            {
                var (files, ends) = await destination.InBackground(() => destination.IsFolder
                    ? EndsInFolder(own, time)
                    : (default, own?.Ends ?? LogEnds.From(heard, _shards))).ConfigureAwait(false);
                var (file, path, lack) = await new LogWriter(group, destination, _calls)
                    .Write(ends == own?.Ends ? stored! : CursorsOf(ends), leader, time, cancel).ConfigureAwait(false);
                return new Written(lack) { Stored = (ends, file, files.With(Path.GetFileName(path))) };
            },
            stop, _patience).ConfigureAwait(false);
        self.Tell(written ?? new Written(failure), ActorRefs.NoSender);
    }

    public void End(Written written, TimeSpan now)
    {
        if (written.Stored is var (ends, file, files))
            Note(ends, file, files);
        var taken = schedule.WritingFor(now);
        _patience = 2 * taken > FirstPatience ? 2 * taken : FirstPatience;
        if (written.Failure is not { } reason)
            schedule.Succeeded(now);
        else
            schedule.Failed(now, reason);
        if (written.Failure is not null && !_hasFailed)
            log.Warning(
                "The log backup of {0} has failed: {1}. Remove the cause; another try follows", destination.Name,
                written.Failure.TrimEnd('.'));
        else if (written.Failure is null && _hasFailed)
            log.Info("The log backup of {0} works again", destination.Name);
        _hasFailed = written.Failure is not null;
    }

    private (Basis Files, LogEnds Ends) EndsInFolder((LogEnds Ends, Basis Files)? own, DateTimeOffset now)
    {
        var (backups, logs) = destination.Folder.Names();
        return (Basis.In(backups, logs), own is var (ends, files) && files.IsIn(backups, logs)
            ? ends
            : destination.Folder.EndsOfLog(logs, now, _shards));
    }

    private void Note(LogEnds ends, LogFile file, Basis files)
    {
        var gaps = ends.Stored(file);
        ends.BackedUp(_backup ?? []);           // it may have ended while the folder was read
        _own = (ends, files);
        if (gaps.Count == 0)
            return;
        group.Link.Health.LogGaps += gaps.Count;
        log.Warning(
            "The log backup of {0} has a gap before {1}, because no member has those entries any more. The times "
            + "within it cannot be restored. A full backup protects the later ones",
            NamesOf(gaps.Select(gap => gap.Shard)), files.LastLog);
    }

    private LogCursor[] CursorsOf(LogEnds ends) => [.. Enumerable.Range(0, _shards).Select(shard => ends[shard])];

    private string NamesOf(IEnumerable<int> shards) => group.Link.Shard is { } first
        ? ShardPlace.Names(shards.Select(index => new ShardPlace(first.Name, index, first.Count)))
        : group.Name;

    /// <summary>The end of a try. A file can be stored although it lacks a shard.</summary>
    internal sealed record Written(string? Failure) : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public (LogEnds Ends, LogFile File, Basis Files)? Stored { get; init; }
    }

    /// <summary>The last full backup in a folder, the number of log files after it, and the last of those.</summary>
    internal readonly record struct Basis(string? Backup, int Logs, string? LastLog = null)
    {
        public static Basis In(List<string> backups, List<string> logs) =>
            new(backups.LastOrDefault(), CountAfter(backups.LastOrDefault(), logs));

        public Basis With(string log) => new(Backup, Logs + (string.CompareOrdinal(log, Backup) > 0 ? 1 : 0), log);

        /// <summary>Whether none has gone, as when somebody makes room on a full volume.</summary>
        public bool IsIn(List<string> backups, List<string> logs) =>
            logs.Contains(LastLog!) && (Backup is null || backups.Contains(Backup)) && CountAfter(Backup, logs) >= Logs;

        private static int CountAfter(string? backup, List<string> logs) =>
            logs.Count(log => string.CompareOrdinal(log, backup) > 0);
    }
}
