using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Fires a state machine's timers by proposing a <em>tick</em>, a command that runs the next due timer. This happens on
/// the leader's own thread, so a busy application cannot delay it. The state machine ignores a tick that comes early or
/// twice. A timer whose command must wait holds up all later ones, and is tried again at growing intervals.
/// </summary>
internal sealed class DueTimers(INodeState node) : ICaller
{
    private const int MostTicks = 256;

    /// <summary>
    /// While a timer is pending, a tick is logged at least this often. After all nodes have stopped, the cluster's
    /// clock resumes from the last entry, so this bounds the time that a long timer can lose.
    /// </summary>
    private const long KeepClockMs = 600_000;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(1), RetryPause = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    private (object? Timer, long ClockMs, long? AheadMs) _fired;
    private TimeSpan _blockedPause;
    private TimeSpan _restsUntil;
    private int _unanswered;

    /// <summary>The time to call <see cref="Fire"/>.</summary>
    public TimeSpan DueAt { get; private set; } = TimeSpan.MaxValue;

    /// <summary>Recomputes <see cref="DueAt"/> from the state machine's timers.</summary>
    public void Update()
    {
        DueAt = TimeSpan.MaxValue;
        if (_unanswered > 0 || node.Abilities.PendingWork is not { } work || node.WorkingLeader is not { } leader
            || !work.HasTimers || node.Ledger.Configuration.IsOnHold)
            return;
        var clockMs = leader.ClockMs(node.Now);
        var dueMs = Math.Min(
            work.FirstDueMs is { } first ? Math.Min(first, node.Applier.ClockMs + KeepClockMs) : long.MaxValue,
            work.FirstUtcDueMs(AheadMs(clockMs)) ?? long.MaxValue);
        if (dueMs > clockMs + KeepClockMs)
            return;                             // each heartbeat is a turn, and looks again
        var at = node.Now + TimeSpan.FromMilliseconds(Math.Max(dueMs, clockMs) - clockMs);
        DueAt = at > _restsUntil ? at : _restsUntil;
    }

    /// <summary>Proposes a tick for each timer that is due.</summary>
    public void Fire(Action<ClientCall, ICaller> propose)
    {
        if (node.Now < DueAt)
            return;
        DueAt = TimeSpan.MaxValue;
        if (node.WorkingLeader is not { } leader || node.Ledger.Configuration.IsOnHold)
            return;
        var (work, clockMs) = (node.Abilities.PendingWork!, leader.ClockMs(node.Now));
        // Marked as forwarded, so that a node that has stepped down meanwhile refuses it.
        var tick = new ClientCall(0, new ClientCommand(work.Tick), 0) { IsForwarded = true };
        var aheadMs = AheadMs(clockMs);
        _fired = (work.FirstDue(clockMs, aheadMs), clockMs, aheadMs);
        _unanswered = _blockedPause > TimeSpan.Zero ? 1 : Math.Max(1, work.CountDue(clockMs, aheadMs, MostTicks));
        for (var left = _unanswered; left > 0; left--)
            propose(tick, this);
    }

    void ICaller.Answer(ClientAnswer answer)
    {
        if (_unanswered == 1)
            _blockedPause = answer is CommandAnswer.Failed && IsStillFirst()
                ? TimeSpan.FromTicks(Math.Clamp(2 * _blockedPause.Ticks, RetryPause.Ticks, LongestPause.Ticks))
                : TimeSpan.Zero;
        var until = node.Now + (_blockedPause > TimeSpan.Zero ? _blockedPause
            : answer is CommandAnswer.Committed or CommandAnswer.Failed ? Pause : RetryPause);
        (_restsUntil, _unanswered) = (until > _restsUntil ? until : _restsUntil, _unanswered - 1);
        Update();
    }

    private bool IsStillFirst() => _fired is ({ } timer, var clockMs, var aheadMs)
        && ReferenceEquals(timer, node.Abilities.PendingWork!.FirstDue(clockMs, aheadMs));

    private long? AheadMs(long clockMs) =>
        node.Abilities.PendingWork!.HasUtcTimers ? node.WallClock.Agreed(isForCommand: false) - clockMs : null;
}
