using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Reports a timer that leaders keep postponing, usually because their release cannot read its command. All later
/// timers wait behind it.
/// </summary>
internal sealed class BlockedTimers
{
    /// <summary>During a rollout, a short wait for the next leader is normal.</summary>
    private const long UsualWaitMs = 60_000;

    private PendingTimer? _timer;
    private long _sinceMs;

    public Symptom? Symptom { get; private set; }

    /// <summary>Looks at an applied result, and the state after it.</summary>
    public void Applied(MachineEntry cause, TableState state, long clockMs)
    {
        if (cause.Cause == EntryCause.Postponed && (_timer?.Name ?? cause.Timer) == cause.Timer)
        {
            // The build of an index ends by itself.
            if (_timer is null || state.Jobs.Any(job => job is { Kind: JobKind.Build, IsStuck: false }))
                _sinceMs = clockMs;
            _timer = state.Work.TimerOf(cause.Timer);
            Symptom = clockMs - _sinceMs < UsualWaitMs ? null
                : new(ProblemCode.TimersBlocked, null, "A timer is due, but the leader cannot run its command.")
                {
                    Detail = $"{cause.Timer}: {TypedBytes.ReasonIn(cause.Command)}",
                };
        }
        else if (_timer is { } watched && state.Work.TimerOf(watched.Name)?.DueMs != watched.DueMs)
            Clear();
    }

    public void Clear() => (_timer, Symptom) = (null, null);
}
