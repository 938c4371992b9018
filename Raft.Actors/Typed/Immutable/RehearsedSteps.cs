namespace Raft.Actors.Machines;

/// <summary>
/// Limits the memory of the steps that wait for their commit or for a reader. Consecutive states share most of their
/// objects, and nobody knows how many. But a step can hold no more than its handler has allocated.
/// </summary>
/// <param name="Allocated">The bytes that this thread has allocated so far. No result may depend on them.</param>
/// <param name="MostBytes">What the steps in one queue may have allocated.</param>
internal sealed record StepBudget(Func<long> Allocated, Func<long> MostBytes)
{
    /// <summary>For simulations and virtual time, whose runs must repeat exactly.</summary>
    public static readonly StepBudget Unlimited = new(() => 0, () => long.MaxValue);
}

/// <summary>
/// The steps that a leader has computed before their commit. Those beyond the <see cref="StepBudget"/> are not kept,
/// and the leader computes them again, as a follower does.
/// </summary>
internal sealed class RehearsedSteps
{
    private readonly Queue<(CommandContext Context, MachineStep? Step)> _waiting = new();
    private long _bytes;

    /// <summary>The last rehearsed step, or null.</summary>
    public MachineStep? Latest { get; private set; }

    public void Add(CommandContext context, MachineStep step, long mostBytes)
    {
        var kept = _bytes < mostBytes ? step : null;
        _bytes += kept?.AllocatedBytes ?? 0;
        _waiting.Enqueue((context, kept));
        Latest = step;
    }

    /// <summary>The step of the next committed entry, or null if it has to be computed.</summary>
    public MachineStep? Take(CommandContext context)
    {
        // The same index and term mean the same log up to here (§5.3).
        if (!_waiting.TryDequeue(out var known) || known.Context != context)
        {
            Clear();
            return null;
        }

        _bytes -= known.Step?.AllocatedBytes ?? 0;
        // With the latest step, the applied state and the next rehearsed one share their objects again.
        return _waiting.Count == 0 ? Latest : known.Step;
    }

    public void Clear()
    {
        _waiting.Clear();
        _bytes = 0;
        Latest = null;
    }
}
