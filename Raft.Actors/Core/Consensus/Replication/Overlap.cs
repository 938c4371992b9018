namespace Raft.Actors.Consensus;

/// <summary>
/// Paces the pipelining of batches, or of read rounds, when the majority is far away. Waiting for each answer would
/// leave the nodes idle for a whole round trip, so the next batch may start while earlier ones are in flight.
/// <para>
/// The network carries many batches at once, but a disk or a CPU handles one at a time. That <em>work time</em> is
/// estimated as a batch's latency minus the round trip. While the work of the batches in flight fits into one round
/// trip, new ones are only spaced out a little. Beyond that, they start one work time apart. If batches queue up
/// somewhere, the estimate grows, so the leader sends fewer and larger ones.
/// </para>
/// </summary>
/// <param name="distance">The distance of a majority.</param>
internal sealed class Overlap(Distance distance)
{
    private const int MostInFlight = 16;

    /// <summary>
    /// Under load, about this many batches are spread evenly over one round trip. With fewer in flight, the gaps are
    /// shorter, so that light traffic is hardly delayed.
    /// </summary>
    private const double PerRoundTrip = 14;

    /// <summary>Below this round trip a second batch would cost more time than it saves.</summary>
    private static readonly TimeSpan Near = TimeSpan.FromMilliseconds(3);

    private TimeSpan _work;                     // the mean time beyond the round trip
    private TimeSpan _beganAt;

    /// <summary>Whether a majority is in another zone or region.</summary>
    public bool IsFar => distance.RoundTrip >= Near;

    /// <summary>
    /// Whether pipelining pays: the majority is far away, and the network causes at least a third of the latency.
    /// </summary>
    public bool IsUseful => IsFar && FitsAfter(1);

    /// <summary>
    /// When the next batch or round may start, or <see cref="TimeSpan.MaxValue"/> if it must wait for an answer.
    /// </summary>
    /// <param name="inFlight">How many have started and are not confirmed yet.</param>
    /// <param name="isFull">
    /// Whether the batch has its maximum size, so that waiting gains nothing. It then starts without regard to the work
    /// time, and the leader writes it while the followers write the previous one.
    /// </param>
    public TimeSpan NextAt(int inFlight, bool isFull = false)
    {
        if (inFlight >= MostInFlight || !(isFull ? IsFar : IsUseful))
            return TimeSpan.MaxValue;
        var load = inFlight / PerRoundTrip;
        var share = distance.RoundTrip * (load * load / PerRoundTrip);
        return _beganAt + (isFull || FitsAfter(inFlight) || share > _work ? share : _work);
    }

    /// <summary>Records that a batch or round has started.</summary>
    public void Began(TimeSpan now) => _beganAt = now;

    /// <summary>
    /// Records how long a majority took to confirm a batch or round, and updates the average work time.
    /// </summary>
    public void Ended(TimeSpan took) => _work += (took - distance.RoundTrip - _work) / 4;

    private bool FitsAfter(int inFlight) => distance.RoundTrip >= _work * (inFlight - 0.5);
}
