using System.Collections.Concurrent;

namespace Raft.Actors.Machines;

/// <summary>How an effect has fared on the present leader.</summary>
/// <param name="Attempts">The number of attempts that have begun.</param>
/// <param name="IsRunning">Whether the last one still runs.</param>
/// <param name="Error">Why the last one that ended has failed, or null.</param>
internal readonly record struct EffectProgress(long Attempts, bool IsRunning, string? Error);

/// <summary>
/// The attempts of a leader's effects, for operators. They are not replicated, so another process asks the leader's
/// machine with a query. It is thread-safe.
/// </summary>
internal sealed class EffectAttempts
{
    /// <summary>The first byte of the query and of its answer. No frame of <see cref="TypedBytes"/> has it.</summary>
    private const byte Mark = 0xEF;

    private const int MaxErrorLength = 2000;

    private readonly ConcurrentDictionary<EffectId, EffectProgress> _effects = new();

    public static bool IsQuery(ReadOnlyMemory<byte> query) => query.Span is [Mark, ..];

    public static ReadOnlyMemory<byte> QueryFor(IEnumerable<EffectId> ids) => ids
        .Aggregate(new CompactWriter().Byte(Mark), (to, id) => to.Number(id.Index).Number(id.Number)).Written;

    /// <summary>The progress of each effect of a query; null if a version without this query has answered.</summary>
    public static List<EffectProgress>? Read(ReadOnlyMemory<byte> answer)
    {
        if (!IsQuery(answer))
            return null;
        var (from, all) = (new CompactReader(answer[1..]), new List<EffectProgress>());
        while (from is { Complete: false, Broken: false })
            all.Add(new(from.Number(), from.Flag(), from.Text() is { Length: > 0 } error ? error : null));
        return all;
    }

    public void Set(EffectId id, EffectProgress progress) => _effects[id] = progress;

    public void Remove(EffectId id) => _effects.TryRemove(id, out _);

    public ReadOnlyMemory<byte> Answer(ReadOnlyMemory<byte> query)
    {
        var (from, to) = (new CompactReader(query[1..]), new CompactWriter().Byte(Mark));
        while (from is { Complete: false, Broken: false })
        {
            var (attempts, isRunning, error) = _effects.GetValueOrDefault(new(from.Number(), from.Number()));
            error = error?.Length > MaxErrorLength ? $"{error[..MaxErrorLength]}…" : error;
            to.Number(attempts).Flag(isRunning).Blob(System.Text.Encoding.UTF8.GetBytes(error ?? ""));
        }

        return to.Written;
    }
}
