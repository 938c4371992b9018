namespace Raft.Actors.Consensus;

/// <summary>
/// Decides when a batch or a round may begin while earlier ones are on their way. The network carries many at once, but
/// a disk or a processor handles one at a time, in the time that they need beyond the round trip. As many as fit into a
/// round trip by that time are only spread over it, and further ones follow each other by that time. If they queue up
/// somewhere, it grows, and they become fewer and larger.
/// </summary>
/// <param name="distance">The distance of a majority.</param>
internal sealed class Overlap(Distance distance)
{
    private const int MostInFlight = 16;

    /// <summary>Under load so many are evenly spread over a round trip. Fewer follow each other more closely.</summary>
    private const double PerRoundTrip = 14;

    /// <summary>Below this round trip a second batch would cost more time than it saves.</summary>
    private static readonly TimeSpan Near = TimeSpan.FromMilliseconds(3);

    private TimeSpan _work;                     // the mean time beyond the round trip
    private TimeSpan _beganAt;

    /// <summary>Whether a majority is in another zone or region.</summary>
    public bool IsFar => distance.RoundTrip >= Near;

    /// <summary>Whether the network takes at least a third of the time.</summary>
    public bool IsUseful => IsFar && FitsAfter(1);

    /// <summary>The time of the next one, or <see cref="TimeSpan.MaxValue"/> if it waits for an answer.</summary>
    /// <param name="inFlight">How many are on their way.</param>
    /// <param name="isFull">Whether it cannot grow by waiting. Then the leader works while the followers do.</param>
    public TimeSpan NextAt(int inFlight, bool isFull = false)
    {
        if (inFlight >= MostInFlight || !(isFull ? IsFar : IsUseful))
            return TimeSpan.MaxValue;
        var load = inFlight / PerRoundTrip;
        var share = distance.RoundTrip * (load * load / PerRoundTrip);
        return _beganAt + (isFull || FitsAfter(inFlight) || share > _work ? share : _work);
    }

    /// <summary>One begins.</summary>
    public void Began(TimeSpan now) => _beganAt = now;

    /// <summary>A majority has answered one.</summary>
    public void Ended(TimeSpan took) => _work += (took - distance.RoundTrip - _work) / 4;

    private bool FitsAfter(int inFlight) => distance.RoundTrip >= _work * (inFlight - 0.5);
}
