using Raft.Actors.Protocol;

namespace Raft.Actors.Metrics;

/// <summary>
/// Measures how long the state machine needs for the entries that are committed together. A node does nothing else
/// during this time: it sends no heartbeats.
/// </summary>
/// <param name="clock">The node's clock.</param>
internal sealed class ApplyTimes(Func<TimeSpan> clock)
{
    private TimeSpan? _began;
    private TimeSpan _last;
    private (long Index, TimeSpan Took) _slowest;

    /// <summary>The state machine applies an entry next.</summary>
    public void Applies()
    {
        if (_began is null)
            (_began, _slowest) = (_last = clock(), default);
    }

    /// <summary>An entry is applied.</summary>
    public void Applied(LogEntry entry)
    {
        var now = clock();
        if (now - _last >= _slowest.Took)
            _slowest = (entry.Index, now - _last);
        _last = now;
    }

    /// <summary>
    /// The turn ends. Returns the time for all its entries, and the slowest entry; null if there were none.
    /// </summary>
    public (TimeSpan Took, long SlowestIndex, TimeSpan Slowest)? End()
    {
        if (_began is not { } began)
            return null;
        _began = null;
        return (_last - began, _slowest.Index, _slowest.Took);
    }
}
