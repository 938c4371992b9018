namespace Raft.Actors.Consensus;

/// <summary>
/// Estimates the network round trip to a majority, as the shortest time in which a recent heartbeat round was
/// confirmed. Disks and CPUs delay only some rounds, so the minimum reflects the network alone.
/// </summary>
internal sealed class Distance
{
    /// <summary>
    /// The window for the minimum. Old samples must expire, because the round trip grows when a nearby voter fails.
    /// That shows after at most two windows.
    /// </summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private TimeSpan? _latest;
    private TimeSpan? _before;
    private TimeSpan _since;

    /// <summary>The round trip, or zero until a round is answered.</summary>
    public TimeSpan RoundTrip => (_before < _latest ? _before : _latest) ?? TimeSpan.Zero;

    /// <summary>A majority has answered a round.</summary>
    public void Measured(TimeSpan took, TimeSpan now)
    {
        if (_latest is null || now - _since >= Period)
            (_before, _latest, _since) = (_latest, took, now);
        else if (took < _latest)
            _latest = took;
    }
}
