using System.Diagnostics;

namespace Raft.Specs;

/// <summary>Waits in real time, for processes, sockets and browsers. Other specs use virtual time.</summary>
internal static class Wait
{
    /// <summary>Long enough for a busy machine. Only a failing spec waits that long.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    /// <summary>Checks a condition repeatedly until it holds. It can throw to end the wait early.</summary>
    /// <param name="what">The condition in words, such as "node-1 leads".</param>
    /// <param name="holds">The condition.</param>
    /// <param name="evidence">What helps to understand a timeout, such as the output of the processes.</param>
    /// <param name="limit">Replaces <see cref="Limit"/>.</param>
    /// <exception cref="TimeoutException">It did not hold in time.</exception>
    public static async Task Until(
        string what, Func<Task<bool>> holds, Func<string>? evidence = null, TimeSpan? limit = null)
    {
        limit ??= Limit;
        for (var clock = Stopwatch.StartNew(); !await holds(); await Task.Delay(Interval))
        {
            if (clock.Elapsed >= limit)
                throw new TimeoutException($"After {limit} it is not true that {what}.\n{evidence?.Invoke()}");
        }
    }

    /// <summary>The same for a condition that needs no request.</summary>
    public static Task Until(string what, Func<bool> holds, Func<string>? evidence = null, TimeSpan? limit = null) =>
        Until(what, () => Task.FromResult(holds()), evidence, limit);

    /// <summary>Looks repeatedly until there is a value, and returns it.</summary>
    public static async Task<T> For<T>(
        string what, Func<Task<T?>> look, Func<string>? evidence = null, TimeSpan? limit = null)
        where T : struct
    {
        T? seen = null;
        await Until(what, async () => (seen = await look()) is not null, evidence, limit);
        return seen!.Value;
    }

    /// <summary>Looks repeatedly until a value is the expected one, and returns it.</summary>
    public static async Task<T> For<T>(string what, Func<Task<T>> look, Func<T, bool> isExpected)
    {
        var seen = default(T)!;
        await Until(what, async () => isExpected(seen = await look()), () => $"{seen}");
        return seen;
    }

    /// <summary>Whether a task ends within a time, in whatever way.</summary>
    public static async Task<bool> Ends(Task task, TimeSpan within)
    {
        await task.WaitAsync(within).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
