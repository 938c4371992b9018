using Attempts = System.Collections.Generic.PriorityQueue<Raft.Actors.Machines.EffectAttempt, (long DueMs, long, long)>;

namespace Raft.Actors.Machines;

/// <summary>
/// The places for one type of effect, and the attempts that wait for them. Retries may use half of the places. A single
/// place cannot be divided, so there a first attempt goes next after each retry.
/// <para>
/// A new leader does not know which effects have failed before. So an attempt that fails slowly moves those that the
/// leader has inherited to the retries.
/// </para>
/// </summary>
internal sealed class EffectLane(int places, long inheritedAtMs)
{
    private const long SlowMs = 1000;

    private readonly Attempts _first = new(), _retries = new();
    private readonly Dictionary<EffectId, (long AtMs, bool IsRetry)> _running = [];
    private int _retrying;
    private bool _wasRetry;

    /// <summary>The time at which an attempt is due and has a place, or <see cref="long.MaxValue"/>.</summary>
    public long DueMs => _running.Count < places ? Math.Min(DueOf(_first), RetryDueMs) : long.MaxValue;

    private long RetryDueMs => _retrying < Math.Max(1, places / 2) ? DueOf(_retries) : long.MaxValue;

    public void Add(EffectAttempt attempt, long dueMs) =>
        (attempt.Number == 1 ? _first : _retries).Enqueue(
            attempt, (dueMs, attempt.Effect.Id.Index, attempt.Effect.Id.Number));

    /// <summary>Removes the next attempt. Call it only if <see cref="DueMs"/> is reached.</summary>
    public EffectAttempt Dequeue(long nowMs)
    {
        _wasRetry = DueOf(_first) > (_wasRetry && places == 1 ? nowMs : RetryDueMs - 1);
        return (_wasRetry ? _retries : _first).Dequeue();
    }

    /// <summary>The attempt that was removed last begins.</summary>
    public void Began(EffectAttempt attempt, long nowMs)
    {
        _running[attempt.Effect.Id] = (nowMs, _wasRetry);
        _retrying += _wasRetry ? 1 : 0;
    }

    public void Ended(EffectAttempt attempt, bool hasFailed, long nowMs)
    {
        _running.Remove(attempt.Effect.Id, out var began);
        _retrying -= began.IsRetry ? 1 : 0;
        while (hasFailed && nowMs - began.AtMs > SlowMs && DueOf(_first) <= inheritedAtMs
            && _first.TryDequeue(out var waiting, out var order))
            _retries.Enqueue(waiting, order);
    }

    /// <summary>Makes an effect due, and the first of its queue, if it waits here.</summary>
    public void MoveToFront(EffectId id)
    {
        foreach (var queue in (Attempts[])[_first, _retries])
        {
            if (queue.UnorderedItems.FirstOrDefault(one => one.Element.Effect.Id == id).Element is { } waiting
                && queue.Remove(waiting, out _, out _, ReferenceEqualityComparer.Instance))
                Add(waiting, 0);
        }
    }

    private static long DueOf(Attempts queue) => queue.TryPeek(out _, out var first) ? first.DueMs : long.MaxValue;
}
