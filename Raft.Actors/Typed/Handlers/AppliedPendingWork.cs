namespace Raft.Actors.Machines;

/// <summary>Shows a node the <see cref="PendingWork"/> after the last applied entry.</summary>
internal sealed class AppliedPendingWork(Func<HandlerHost> active) : IPendingWork
{
    public ReadOnlyMemory<byte> Tick { get; } = new MachineEntry(EntryCause.Tick).Write();

    /// <summary>The class whose handlers run now.</summary>
    public HandlerHost Active => active();

    public long MemoryBytes => Now.MemoryBytes;

    public bool HasTimers => Now.TimerCount > 0;

    public bool HasUtcTimers => !Now.UtcTimers.IsEmpty;

    public bool HasEffects => !Now.Effects.IsEmpty;

    public bool HasUnknownEffects => Now.Unknown > 0;

    public long UtcMs => Now.UtcMs;

    public FailureList Failures => Now.Failures;

    public long? FirstDueMs => Now.Timers.Min?.DueMs;

    private PendingWork Now => Active.Applied.PendingWork;

    public long? FirstUtcDueMs(long? aheadMs) => Now.UtcTimers.Min?.DueMs - aheadMs;

    public object? FirstDue(long clockMs, long? aheadMs) => Now.FirstDue(clockMs, clockMs + aheadMs);

    public int CountDue(long clockMs, long? aheadMs, int most) => Now.Timers.TakeWhile(one => one.DueMs <= clockMs)
        .Concat(Now.UtcTimers.TakeWhile(one => one.DueMs - aheadMs <= clockMs)).Take(most).Count();
}
