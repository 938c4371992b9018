namespace Raft.Actors.Timing;

/// <summary>Allows one log line in each interval for each subject, and counts the lines that it holds back.</summary>
/// <param name="clock">The monotonic clock.</param>
/// <param name="interval">The time between two lines about one subject; a minute by default.</param>
internal sealed class LogThrottle(Func<TimeSpan> clock, TimeSpan? interval = null)
{
    // Addresses can be forged, so the table needs a limit.
    internal const int MaxSubjects = 64;

    private readonly TimeSpan _interval = interval ?? TimeSpan.FromMinutes(1);
    private readonly Dictionary<object, (TimeSpan NextAt, long Skipped)> _subjects = [];

    /// <summary>Whether a line about a subject is allowed now.</summary>
    public bool Allows(object about) => Allows(about, out _);

    /// <summary>Whether a line about a subject is allowed now, and how many were skipped since the last one.</summary>
    public bool Allows(object about, out long skipped)
    {
        var now = clock();
        var isKnown = _subjects.TryGetValue(about, out var last);
        skipped = last.Skipped;
        if (!isKnown && !HasRoom(now))
            return false;
        var isDue = !isKnown || now >= last.NextAt;
        _subjects[about] = isDue ? (now + _interval, 0) : (last.NextAt, skipped + 1);
        return isDue;
    }

    private bool HasRoom(TimeSpan now)
    {
        if (_subjects.Count < MaxSubjects)
            return true;
        foreach (var (about, _) in _subjects.Where(subject => now >= subject.Value.NextAt).ToList())
            _subjects.Remove(about);
        return _subjects.Count < MaxSubjects;
    }
}
