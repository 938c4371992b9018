using System.Diagnostics;

namespace Raft.Specs.Tools.Chaos;

/// <summary>Counts the requests of clients while nodes restart, and keeps the failed ones and the longest.</summary>
internal sealed class RequestTally
{
    private readonly Lock _gate = new();
    private readonly List<string> _failures = [];
    private (TimeSpan Longest, TimeSpan LongestInAll, string LongestAt) _seen = (default, default, "");
    private long _requests;
    private long _moved;

    /// <summary>What happens now, for the failures.</summary>
    public string Phase { get; set; } = "";

    /// <summary>The number of requests so far.</summary>
    public long Requests => Interlocked.Read(ref _requests);

    /// <summary>Counts a request that has ended.</summary>
    /// <param name="took">How long its client waited.</param>
    /// <param name="problem">Why it failed, or null.</param>
    public void Add(TimeSpan took, string? problem = null)
    {
        lock (_gate)
        {
            _requests++;
            if (problem is not null)
                _failures.Add($"{Phase}: {problem}");
            if (took > _seen.Longest)
                _seen.Longest = took;
            if (took > _seen.LongestInAll)
                (_seen.LongestInAll, _seen.LongestAt) = (took, Phase);
        }
    }

    /// <summary>Sends a request and counts it. The caller checks the answer.</summary>
    public async Task<T> Time<T>(Func<Task<T>> request)
    {
        var clock = Stopwatch.StartNew();
        var answer = await request();
        Add(clock.Elapsed);
        return answer;
    }

    /// <summary>A client uses another node, because one accepted no connection.</summary>
    public void AddMove() => Interlocked.Increment(ref _moved);

    /// <summary>Forgets all requests until now.</summary>
    public void Reset()
    {
        lock (_gate)
        {
            _seen = (default, default, "");
            _failures.Clear();
            (_requests, _moved) = (0, 0);
        }
    }

    /// <summary>The longest time of a request since the last call.</summary>
    public TimeSpan TakeLongest()
    {
        lock (_gate)
        {
            var longest = _seen.Longest;
            _seen.Longest = default;
            return longest;
        }
    }

    /// <summary>All requests so far.</summary>
    /// <param name="restarts">The number of restarted processes.</param>
    public RestartResult Result(int restarts)
    {
        lock (_gate)
            return new RestartResult(restarts, _requests, _moved, [.. _failures], _seen.LongestInAll, _seen.LongestAt);
    }
}

/// <summary>What clients saw while nodes restarted.</summary>
/// <param name="Restarts">The number of restarted processes.</param>
/// <param name="Requests">The number of requests.</param>
/// <param name="Moved">How often a client used another node because one accepted no connection.</param>
/// <param name="Failures">The failed requests.</param>
/// <param name="LongestPause">The longest time of a request.</param>
/// <param name="LongestAt">The restart during which it was.</param>
internal sealed record RestartResult(
    int Restarts, long Requests, long Moved, IReadOnlyList<string> Failures, TimeSpan LongestPause, string LongestAt)
{
    /// <summary>The longest time that a request may take.</summary>
    public static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(300);

    public override string ToString() =>
        $"{Restarts} restarts, {Requests:N0} requests, "
        + (Moved > 0 ? $"{Moved:N0} times to another node, " : "")
        + $"{Failures.Count} failed, the longest took {LongestPause.TotalMilliseconds:F0} ms ({LongestAt})"
        + string.Concat(Failures.GroupBy(failure => failure).Take(20).Select(same => $"\n{same.Count()} × {same.Key}"));
}
