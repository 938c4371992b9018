namespace Raft.Actors.Consensus;

/// <summary>
/// The time of a leader's next heartbeat. An idle leader sends fewer heartbeats and announces the pause to its
/// followers, so that hundreds of idle groups need little processor time. The next request ends the pause.
/// </summary>
/// <param name="settings">The settings of the consensus.</param>
/// <param name="electedAt">The time of the leader's election.</param>
internal sealed class HeartbeatPace(ConsensusSettings settings, TimeSpan electedAt)
{
    private TimeSpan _requestAt = electedAt;
    private TimeSpan _pausedUntil = electedAt;

    /// <summary>The time of the next heartbeat.</summary>
    public TimeSpan NextAt { get; private set; } = electedAt;

    /// <summary>
    /// The additional time that a follower waits for the next heartbeat: zero unless the leader is idle.
    /// </summary>
    public TimeSpan Pause { get; private set; }

    /// <summary>What a leader among many groups adds to its interval while it is not idle.</summary>
    public TimeSpan Delay { get; private set; }

    /// <summary>The additional time that followers are told to wait, for either reason.</summary>
    public TimeSpan Announced => Pause > Delay ? Pause : Delay;

    /// <summary>
    /// The time from which followers' silence counts against them. It does not count during an idle pause. But the
    /// pause ends when the next heartbeat is due, even if the leader's machine was suspended for longer.
    /// </summary>
    public TimeSpan ExpectsAnswersSince(TimeSpan now)
    {
        if (Pause == TimeSpan.Zero)
            return _pausedUntil;
        return now < NextAt ? now : NextAt;
    }

    /// <summary>Whether a follower has answered recently. During a pause its last answer may be older.</summary>
    public bool IsAnswered(Progress peer, TimeSpan now) =>
        peer.AnsweredAt is { } answered && now - answered < settings.ElectionTimeoutMin + Announced;

    /// <summary>A request arrived. It ends the pause.</summary>
    public void Resume(TimeSpan now)
    {
        _requestAt = now;
        if (Pause == TimeSpan.Zero)
            return;
        _pausedUntil = ExpectsAnswersSince(now);
        (Pause, NextAt) = (TimeSpan.Zero, now);
    }

    /// <summary>Plans the heartbeat after the one that is due now.</summary>
    /// <param name="now">The time.</param>
    /// <param name="hasWork">Whether entries, reads or followers still need this leader's messages.</param>
    /// <param name="delay">The new <see cref="Delay"/>.</param>
    public void Plan(TimeSpan now, bool hasWork, TimeSpan delay = default)
    {
        Delay = delay;
        _pausedUntil = ExpectsAnswersSince(now);
        Pause = hasWork || now - _requestAt < settings.ElectionTimeoutMax
            ? TimeSpan.Zero
            : settings.IdlePause;
        var interval = settings.HeartbeatInterval + Announced;
        NextAt = now + interval;
        // Align the heartbeat to a multiple of the interval, so that all idle groups of a process wake together. That
        // costs less CPU than waking for each one.
        if (Pause > TimeSpan.Zero)
            NextAt -= TimeSpan.FromTicks(NextAt.Ticks % interval.Ticks);
    }
}
