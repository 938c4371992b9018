using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Actors.Backups;

/// <summary>
/// Decides in each process whether it writes the next backup. The members tell each other the age of the last good
/// one, so it survives elections and restarts without an entry in the log. If that news is lost, the next backup comes
/// early, and never late. All times are of the process's monotonic clock.
/// </summary>
/// <param name="self">This process's node.</param>
/// <param name="every">The interval between two backups.</param>
/// <param name="what">What it writes, for messages.</param>
internal sealed class BackupSchedule(NodeId self, TimeSpan every, string what = "backup")
{
    private static readonly long MaxMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    // The answers of the present round. That of a member without a schedule is null.
    private readonly Dictionary<NodeId, BackupReport?> _answers = [];
    private TimeSpan _askedAt;
    private TimeSpan? _servesSince;
    private Moment? _last, _writing;
    private Failure? _failure;
    private long _roundsAble;
    private TimeSpan _lastDuration;
    private string? _undeleted;

    /// <summary>The length of a round, in which the process asks the other members and then decides.</summary>
    public TimeSpan Round { get; init; } = RoundFor(every);

    /// <summary>The age at which a backup is overdue. It leaves time for an election and for the writing.</summary>
    public TimeSpan Deadline { get; } = every + TimeSpan.FromSeconds(Math.Max(15, every.TotalSeconds / 2));

    /// <summary>Whether this process serves the group, or all shards of the set.</summary>
    public bool CanWrite { get; set; }

    public static TimeSpan RoundFor(TimeSpan every) => TimeSpan.FromSeconds(Math.Min(5, every.TotalSeconds / 4));

    /// <summary>The node serves. Before that no backup is missed, because the group may not be founded yet.</summary>
    public void Serves(TimeSpan now) => _servesSince ??= now;

    /// <summary>The group is on hold, so no backup is missed and none is tried again.</summary>
    public void Rests() => (_servesSince, _failure) = (null, null);

    public void BeginRound(TimeSpan now)
    {
        _answers.Clear();
        _askedAt = now;
        _roundsAble = CanWrite ? _roundsAble + 1 : 0;
    }

    /// <summary>Takes a member's answer. Its age counts from the question, so passing it on cannot lower it.</summary>
    public void Hear(NodeId member, BackupReport? report)
    {
        _answers[member] = report;
        if (report is { LastUnixMs: > 0, AgeMs: >= 0 } && Math.Max(report.LastUnixMs, report.AgeMs) <= MaxMs)
            Learn(report.LastUnixMs, _askedAt - TimeSpan.FromMilliseconds(report.AgeMs));
    }

    /// <summary>Takes note of a good backup, with its time of day and the moment at which it began.</summary>
    public void Learn(long unixMs, TimeSpan at)
    {
        if (_last is null || (unixMs != _last.UnixMs && at > _last.At))
            (_last, _undeleted) = (new Moment(unixMs, at), null);
        if (_last.At > _failure?.BeganAt)
            _failure = null;
    }

    /// <summary>At the end of a round: begins a backup if one is due and this process is its writer.</summary>
    /// <param name="now">The time.</param>
    /// <param name="unixMs">The time of day.</param>
    /// <param name="leader">The leader, or null.</param>
    /// <param name="isNeeded">Whether this process needs one now, because its log backup has none to begin at.</param>
    public bool TryBegin(TimeSpan now, long unixMs, NodeId? leader, bool isNeeded = false)
    {
        var isDue = _last is null || now + (Round / 2) >= _last.At + every;
        var isUnderWay = _writing is not null || _answers.Values.Any(report => report?.IsWriting == true);
        if (isUnderWay || now < _failure?.RetryAt || leader is null
            || !(isNeeded || (isDue && WriterUnder(leader.Value) == self)))
            return false;
        _writing = new Moment(Math.Max(1, unixMs), now);
        return true;
    }

    /// <summary>How long the present try has taken so far.</summary>
    public TimeSpan WritingFor(TimeSpan now) => now - _writing!.At;

    /// <param name="now">The time.</param>
    /// <param name="undeleted">Why the old backups could not be deleted, or null.</param>
    public void Succeeded(TimeSpan now, string? undeleted = null)
    {
        (_lastDuration, _undeleted) = (now - _writing!.At, undeleted);
        _last = _last?.At > _writing.At ? _last : _writing;
        _writing = null;
        _failure = null;
    }

    /// <summary>Each try costs a snapshot, so the pauses grow from 5 s to 5 minutes, or to the interval.</summary>
    public void Failed(TimeSpan now, string reason)
    {
        var seconds = Math.Min(2 * _failure?.PauseSeconds ?? 5, Math.Min(300, every.TotalSeconds));
        _failure = new Failure(reason, _writing!.At, now + TimeSpan.FromSeconds(seconds), seconds);
        _writing = null;
    }

    public BackupReport Report(TimeSpan now) => new(
        CanWrite && !IsStalled(now), _writing is not null && !IsStalled(now), _last?.UnixMs ?? 0,
        _last is null ? 0 : (long)Math.Ceiling((now - _last.At).TotalMilliseconds));

    public IEnumerable<Symptom> Symptoms(TimeSpan now)
    {
        if (_failure is not null)
            yield return new(ProblemCode.BackupFailing, self, $"The scheduled {what} has failed.")
            {
                Detail = _failure.Reason,
            };
        else if (IsStalled(now))
            yield return new(ProblemCode.BackupFailing, self, $"The scheduled {what} hangs, or is unusually slow.")
            {
                Advice = "Check the folder or the target of this node. Meanwhile another member writes, if one can.",
            };
        else if (_undeleted is not null)
            yield return new(ProblemCode.BackupFailing, self, "The old backups cannot be deleted.")
            {
                Detail = _undeleted,
                Advice = "Remove the cause, before the folder fills up. The new backup is stored.",
            };
        // A process that has just started knows only its own folder, until the others have answered.
        if (now - _servesSince > 2 * Round && now - (_last?.At ?? _servesSince) > Deadline)
            yield return new(ProblemCode.BackupOverdue, null, _last is null
                ? $"A {what} is overdue, and no good one is known."
                : $"A {what} is overdue. The last good one is from "
                    + $"{Numbering.TextOf(DateTimeOffset.FromUnixTimeMilliseconds(_last.UnixMs))}.");
    }

    /// <summary>Whether the others should stop waiting for the backup that this process writes.</summary>
    private bool IsStalled(TimeSpan now) =>
        now - _writing?.At is { } taken && taken > Deadline - every && taken > 2 * _lastDuration;

    /// <summary>
    /// The leader writes, unless it lacks the schedule or a shard. Then the first member that can takes its place. If
    /// none can, the leader tries, so that its failure tells the operator why.
    /// </summary>
    private NodeId? WriterUnder(NodeId leader)
    {
        if (leader != self && !_answers.ContainsKey(leader))
            return null;
        // For a round the others may still act on the answer that this one cannot. The next shows what they did.
        if (CanWrite && _roundsAble < 2 && _answers.Values.Any(report => report is not null))
            return null;
        var able = _answers.Where(answer => answer.Value?.CanWrite == true).Select(answer => answer.Key).ToList();
        if (CanWrite)
            able.Add(self);
        return able.Count == 0 || able.Contains(leader) ? leader : able.Min();
    }

    private sealed record Moment(long UnixMs, TimeSpan At);

    private sealed record Failure(string Reason, TimeSpan BeganAt, TimeSpan RetryAt, double PauseSeconds);
}
