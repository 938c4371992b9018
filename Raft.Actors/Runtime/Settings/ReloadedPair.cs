namespace Raft.Actors.Configuration;

/// <summary>
/// A value of two parts that reload separately. A file that cannot be used then holds back only its own part: for
/// example, a revocation takes effect while the node's next certificate waits to become valid.
/// </summary>
/// <typeparam name="TFirst">The type of one part.</typeparam>
/// <typeparam name="TSecond">The type of the other part.</typeparam>
/// <typeparam name="T">The type of the value.</typeparam>
internal sealed class ReloadedPair<TFirst, TSecond, T>(
    IReloaded<TFirst> first, IReloaded<TSecond> second, Func<TFirst, TSecond, T> join) : IReloaded<T>
    where TFirst : class
    where TSecond : class
{
    private volatile Joined? _last;

    public Action<string?> Changed
    {
        set => (first.Changed, second.Changed) = (value, value);
    }

    public string? Problem => (first.Problem, second.Problem) switch
    {
        ({ } one, { } other) => $"{one}; {other}",
        var (one, other) => one ?? other,
    };

    public T Current()
    {
        var (one, other, last) = (first.Current(), second.Current(), _last);
        if (last is null || !ReferenceEquals(one, last.First) || !ReferenceEquals(other, last.Second))
            _last = last = new Joined(one, other, join(one, other));
        return last.Value;
    }

    private sealed record Joined(TFirst First, TSecond Second, T Value);
}
