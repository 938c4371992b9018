namespace Raft.Actors.Node;

/// <summary>
/// Decides how many bytes may be under way to a host: as many as its link delivers in two round trips and a short wait.
/// That keeps a distant link full, and the queue before a slow one short. It learns from probes, which follow the data
/// through the same connection, so a response confirms everything before its probe.
/// </summary>
internal sealed class LinkBudget
{
    private const long LeastBytes = 256 << 10, ProbeEveryBytes = LeastBytes / 2;
    private const int MostGrowth = 4, MostProbes = 4096;

    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(200), LongestTrip = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan ProbeAgainAfter = TimeSpan.FromSeconds(0.5), StaleAfter = TimeSpan.FromSeconds(5);

    private readonly List<Probe> _probes = [];
    private long _sent, _probed, _confirmed, _budget = LeastBytes;
    private TimeSpan _roundTrip = LongestTrip;
    private TimeSpan? _confirmedAt;

    public long Bytes => _budget;

    /// <summary>Whether one more message may leave, whatever its size.</summary>
    public bool HasRoom => _sent - _confirmed < _budget;

    /// <summary>
    /// Forgets the link's speed if bulk data begins after a pause. It then returns true, and a probe must go ahead of
    /// the data to measure the empty link.
    /// </summary>
    public bool BeginsAnew(long bytes, TimeSpan now)
    {
        if (_probes.Count > 0 || _sent + bytes - _probed < ProbeEveryBytes || now - _confirmedAt < StaleAfter)
            return false;
        (_budget, _roundTrip) = (LeastBytes, LongestTrip);
        return true;
    }

    public void Sent(long bytes) => _sent += bytes;

    /// <summary>Whether enough has been sent for the next probe, or the last one may be lost.</summary>
    public bool NeedsProbe(TimeSpan now) =>
        _sent - _probed >= ProbeEveryBytes || (!HasRoom && now - _probes[^1].At >= ProbeAgainAfter);

    public void Probed(long number, TimeSpan now)
    {
        if (_probes.Count == 0)
            _confirmedAt = now;                 // the time without data says nothing about the link
        if (_probes.Count == MostProbes)
            _probes.RemoveAt(0);
        _probes.Add(new(number, now, _probed = _sent, _confirmed, _confirmedAt!.Value));
    }

    /// <summary>Takes the response to a probe. One with an unknown number has no effect.</summary>
    public void Confirmed(long number, TimeSpan now)
    {
        var at = _probes.FindIndex(one => one.Number == number);
        if (at < 0)
            return;
        var probe = _probes[at];
        _probes.RemoveRange(0, at + 1);
        (_confirmed, _confirmedAt) = (probe.Sent, now);
        if (now - probe.At < _roundTrip)
            _roundTrip = now - probe.At;
        var growth = Math.Min(MostGrowth, ((2 * _roundTrip) + Wait) / (now - probe.ConfirmedAt));
        var measured = Math.Max(LeastBytes, (long)((probe.Sent - probe.Confirmed) * growth));
        // A prompt response shows only that the link carries at least this much.
        _budget = growth > 1 ? Math.Max(_budget, measured) : measured;
    }

    /// <summary>A probe, with the totals at the time when it left.</summary>
    private readonly record struct Probe(long Number, TimeSpan At, long Sent, long Confirmed, TimeSpan ConfirmedAt);
}
