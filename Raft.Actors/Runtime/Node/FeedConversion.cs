using Raft.Actors.Machines;

namespace Raft.Actors.Node;

/// <summary>
/// Converts states for all readers of a successor that is not active yet. They share the latest result, and the
/// conversion rests after each, so that a large state takes at most a quarter of a core. The user's function is still
/// unproven and runs on every node, so its exception must not reach a reader: that could end all hosts at once.
/// </summary>
internal sealed class FeedConversion(Func<object, object> convert, TimeProvider time)
{
    private readonly Lock _gate = new();
    private volatile Result? _latest;

    /// <summary>Why the latest state could not be converted, or null.</summary>
    public Exception? Failure => _latest?.Failure;

    /// <summary>Whether a reader must wait for a state with at least this position.</summary>
    public bool Delays(long least) => _latest is { } latest && latest.Index < least && IsFresh(latest);

    /// <summary>Converts a state, unless another reader has just converted one that will do.</summary>
    /// <param name="present">The state of the active class.</param>
    /// <param name="least">The lowest position that the reader accepts.</param>
    /// <returns>The position, and the converted state or null after a failure.</returns>
    public (long Index, object? State) Of(RaftChange<object> present, long least)
    {
        lock (_gate)
        {
            if (_latest is { } known)
            {
                if (ReferenceEquals(known.Source.Target, present.State))
                    return (present.Index, known.State);
                if (known.Index > present.Index || (known.Index >= least && IsFresh(known)))
                    return (known.Index, known.State);
            }

            _latest = Run(present);
            return (present.Index, _latest.State);
        }
    }

    private bool IsFresh(Result result) => time.GetElapsedTime(result.Begun) < result.Took * 4;

    private Result Run(RaftChange<object> present)
    {
        var result = new Result(present.Index, new WeakReference(present.State), time.GetTimestamp());
        try
        {
            result = result with { State = convert(present.State) };
        }
        catch (Exception broken)
        {
            result = result with { Failure = broken };
        }

        return result with { Took = time.GetElapsedTime(result.Begun) };
    }

    private sealed record Result(long Index, WeakReference Source, long Begun)
    {
        public object? State { get; init; }

        public Exception? Failure { get; init; }

        public TimeSpan Took { get; init; }
    }
}
