using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>How an effect has fared on the present leader.</summary>
/// <param name="Attempts">The number of attempts that have begun.</param>
/// <param name="IsRunning">Whether the last one still runs.</param>
/// <param name="Error">Why the last one that ended has failed, or null.</param>
/// <param name="PauseMs">What is left of the pause before the next attempt.</param>
internal readonly record struct EffectProgress(long Attempts, bool IsRunning, string? Error, long PauseMs = 0);

/// <summary>
/// The attempts of a leader's effects, for operators. They are not replicated, so another process asks the leader's
/// machine with a query. One thread may change them, and any may read them.
/// </summary>
internal sealed class EffectAttempts
{
    /// <summary>
    /// The first bytes of the queries and of their answers. No frame of <see cref="TypedBytes"/> has them. 0xEF is used
    /// up.
    /// </summary>
    private const byte ProgressMark = 0xEE, FailingMark = 0xED;

    private const int MaxErrorLength = 2000, MaxFailing = 1000;

    private readonly ConcurrentDictionary<EffectId, (EffectProgress Progress, long AtMs)> _effects = new();
    private volatile ImmutableSortedSet<(long Index, long Number)> _failing = [];

    /// <summary>The clock by which pauses end.</summary>
    public Func<long> NowMs { get; set; } = () => 0;

    /// <summary>Whether the group is on hold, which prevents all attempts.</summary>
    public bool IsHeld { get; init; }

    public static bool IsQuery(ReadOnlyMemory<byte> query) => query.Span is [ProgressMark or FailingMark, ..];

    public static ReadOnlyMemory<byte> QueryFor(IEnumerable<EffectId> ids) => ids.Aggregate(
        new CompactWriter().Byte(ProgressMark), (to, id) => to.Number(id.Index).Number(id.Number)).Written;

    /// <summary>Asks for a part of the effects whose last attempt has failed, the oldest first.</summary>
    public static ReadOnlyMemory<byte> QueryForFailing(long from, int count) =>
        new CompactWriter().Byte(FailingMark).Number(from).Number(count).Written;

    /// <summary>The progress of each effect of a query; null for any other answer.</summary>
    public static List<EffectProgress>? Read(ReadOnlyMemory<byte> answer)
    {
        if (answer.Span is not [ProgressMark, ..])
            return null;
        var (from, all) = (new CompactReader(answer[1..]), new List<EffectProgress>());
        while (from is { Complete: false, Broken: false })
            all.Add(new(
                from.Number(), from.Flag(), from.Text() is { Length: > 0 } error ? error : null, from.Number()));
        return all;
    }

    /// <summary>The number of all failing effects, and the requested ones; null for any other answer.</summary>
    public static (long Total, List<EffectId> Ids)? ReadFailing(ReadOnlyMemory<byte> answer)
    {
        if (answer.Span is not [FailingMark, ..])
            return null;
        var (from, ids) = (new CompactReader(answer[1..]), new List<EffectId>());
        var total = from.Number();
        while (from is { Complete: false, Broken: false })
            ids.Add(new(from.Number(), from.Number()));
        return (total, ids);
    }

    public bool IsRunning(EffectId id) => _effects.GetValueOrDefault(id).Progress.IsRunning;

    public void Set(EffectId id, EffectProgress progress)
    {
        _effects[id] = (progress, NowMs());
        if (progress.Error is not null)
            _failing = _failing.Add((id.Index, id.Number));
    }

    public void EndPause(EffectId id)
    {
        if (_effects.TryGetValue(id, out var known))
            Set(id, known.Progress with { PauseMs = 0 });
    }

    public void Remove(EffectId id)
    {
        _effects.TryRemove(id, out _);
        _failing = _failing.Remove((id.Index, id.Number));
    }

    public ReadOnlyMemory<byte> Answer(ReadOnlyMemory<byte> query)
    {
        var (from, to) = (new CompactReader(query[1..]), new CompactWriter().Byte(query.Span[0]));
        if (query.Span[0] == FailingMark)
            return WriteFailing(to, from.Number(), from.Number());
        var nowMs = NowMs();
        while (from is { Complete: false, Broken: false })
        {
            var id = new EffectId(from.Number(), from.Number());
            var ((attempts, isRunning, error, pauseMs), atMs) = _effects.GetValueOrDefault(id);
            error = error?.Length > MaxErrorLength ? $"{error[..MaxErrorLength]}…" : error;
            to.Number(attempts).Flag(isRunning).Blob(System.Text.Encoding.UTF8.GetBytes(error ?? ""));
            to.Number(Math.Clamp(atMs + pauseMs - nowMs, 0, pauseMs));
        }

        return to.Written;
    }

    private ReadOnlyMemory<byte> WriteFailing(CompactWriter to, long from, long count)
    {
        var all = _failing;
        to.Number(all.Count);
        var first = (int)Math.Clamp(from, 0, all.Count);
        for (var at = first; at < Math.Min(all.Count, first + Math.Min(count, MaxFailing)); at++)
            to.Number(all[at].Index).Number(all[at].Number);
        return to.Written;
    }
}
