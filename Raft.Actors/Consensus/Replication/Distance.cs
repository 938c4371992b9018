namespace Raft.Actors.Consensus;

/// <summary>
/// How far a majority is from the leader: the shortest time in which it has recently answered a round. Disks and
/// processors delay only some rounds, so the shortest one shows the network.
/// </summary>
internal sealed class Distance
{
    /// <summary>The distance grows when a near voter fails. It is noticed after at most twice this time.</summary>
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
