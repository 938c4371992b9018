namespace Raft.Actors.Machines;

/// <summary>One attempt of an effect.</summary>
/// <param name="Effect">The effect.</param>
/// <param name="Number">The number of the attempt, from 1.</param>
/// <param name="Result">The entry with its result, if the handler has succeeded and only the commit has not.</param>
internal sealed record EffectAttempt(PendingEffect Effect, int Number = 1, ReadOnlyMemory<byte> Result = default);

/// <summary>
/// Decides which effects a leader runs. Each type has its own places, and an effect that has failed gives up its place
/// during its pause. A retry may hang until its timeout, so retries get at most half of the places. First attempts
/// wait in order, because nothing tells which of them will hang.
/// </summary>
/// <param name="concurrencyOf">The number of places for a type of effect.</param>
/// <param name="shown">Gets the attempts for operators, or null.</param>
internal sealed class EffectQueue(Func<string, int> concurrencyOf, EffectAttempts? shown = null)
{
    private const long FirstPauseMs = 500, MaxPauseMs = 60_000;

    private readonly SortedDictionary<string, EffectLane> _lanes = new(StringComparer.Ordinal);
    private readonly Dictionary<EffectId, string> _problems = [];
    private EffectId _latest;
    private long? _startMs;

    /// <summary>The number of effects whose last attempt has failed.</summary>
    public int Failing => _problems.Count;

    /// <summary>The problem of one of them, or null.</summary>
    public string? Problem => _problems.Values.FirstOrDefault();

    /// <summary>The time at which a pause ends and a place is free, or <see cref="long.MaxValue"/>.</summary>
    public long DueMs => _lanes.Values.Select(lane => lane.DueMs).Append(long.MaxValue).Min();

    /// <summary>Returns the attempts that begin now. Call <see cref="Ended"/> for each.</summary>
    public List<EffectAttempt> Take(PendingWork work, long nowMs)
    {
        _startMs ??= nowMs;
        foreach (var effect in work.EffectsAfter(_latest))
        {
            Add(new EffectAttempt(effect), nowMs);
            _latest = effect.Id;
        }

        var begun = new List<EffectAttempt>();
        foreach (var lane in _lanes.Values)
        {
            while (lane.DueMs <= nowMs)
            {
                var next = lane.Dequeue(nowMs);
                if (work.Has(next.Effect.Id))
                {
                    lane.Began(next, nowMs);
                    begun.Add(next);
                    shown?.Set(next.Effect.Id, new(next.Number, true, _problems.GetValueOrDefault(next.Effect.Id)));
                }
                else
                    Forget(next.Effect.Id);     // the result of an earlier attempt has arrived, or it was given up
            }
        }

        return begun;
    }

    /// <summary>Ends an attempt. After a problem the next one follows, with twice the pause of the last one.</summary>
    public void Ended(EffectAttempt attempt, string? problem, long nowMs)
    {
        _lanes[attempt.Effect.Kind].Ended(attempt, problem is not null, nowMs);
        if (problem is null)
        {
            Forget(attempt.Effect.Id);
            return;
        }

        _problems[attempt.Effect.Id] = problem;
        var pauseMs = Math.Min(MaxPauseMs, FirstPauseMs << Math.Min(attempt.Number - 1, 16));
        shown?.Set(attempt.Effect.Id, new(attempt.Number, false, problem, pauseMs));
        Add(attempt with { Number = attempt.Number + 1 }, nowMs + pauseMs);
    }

    /// <summary>Makes a waiting effect the next one of its type.</summary>
    public void EndPause(EffectId id)
    {
        shown?.EndPause(id);
        foreach (var lane in _lanes.Values)
            lane.MoveToFront(id);
    }

    private void Forget(EffectId id)
    {
        _problems.Remove(id);
        shown?.Remove(id);
    }

    private void Add(EffectAttempt attempt, long dueMs)
    {
        var kind = attempt.Effect.Kind;
        if (!_lanes.TryGetValue(kind, out var lane))
            _lanes[kind] = lane = new EffectLane(concurrencyOf(kind), _startMs ?? 0);
        lane.Add(attempt, dueMs);
    }
}
