using System.Diagnostics;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;

namespace Raft.Specs.Tools.Released;

/// <summary>
/// Callers that count in a dictionary: each reads a number and writes the next one. Each has a number of its own, and
/// all share one under a lock. So a lost write, or a lock with two owners, shows as a number that was written twice.
/// </summary>
/// <param name="containers">The containers.</param>
/// <param name="rest">A longer pause between two rounds of a caller.</param>
/// <param name="report">Gets the lines <c>took MILLISECONDS [PROBLEM]</c> and <c>wrote KEY NUMBER</c>.</param>
internal sealed class ContainerLoad(ReplicatedContainers containers, TimeSpan rest, Action<string> report)
{
    /// <summary>The name of the dictionary.</summary>
    public const string Numbers = "numbers";

    /// <summary>The name of the lock, and the key that it protects.</summary>
    public const string Shared = "shared";

    private const int Callers = 4;

    // The pause between two rounds sets the rate of a load on real processes. No check waits for it.
    private static readonly TimeSpan Think = TimeSpan.FromMilliseconds(20);

    private readonly ReplicatedDictionary<string, int> _numbers = containers.Dictionary<string, int>(Numbers);

    /// <summary>Waits until the group answers. Then runs until the end, and finishes the rounds that began.</summary>
    /// <param name="name">Another name for each process.</param>
    /// <param name="end">Ends the callers.</param>
    public async Task Run(string name, CancellationToken end)
    {
        while (!end.IsCancellationRequested && !(await _numbers.Get(Shared, CancellationToken.None)).IsAnswered)
        {
        }

        await Task.WhenAll(Enumerable.Range(1, Callers).Select(caller => Work($"{name}-{caller}", end)));
    }

    private async Task Work(string caller, CancellationToken end)
    {
        var door = containers.Lock(Shared, caller);
        while (!end.IsCancellationRequested)
        {
            await Count(caller);
            var taken = await Time(() => door.TryAcquire(TimeSpan.FromMinutes(5)), answer => answer.Outcome);
            if (taken.Value is LockAnswer.Held held)
            {
                await Count(Shared);
                await Time(() => door.Release(held.Grant), answer => answer.Outcome);
            }

            await Task.Delay(Think + rest, CancellationToken.None);
        }
    }

    private async Task Count(string key)
    {
        var read = await Time(() => _numbers.Get(key), answer => answer.Outcome);
        var next = read.Value.Or(0) + 1;
        if (read.IsAnswered && (await Time(() => _numbers.Set(key, next), answer => answer.Outcome)).IsCommitted)
            report($"wrote {key} {next}");
    }

    private async Task<T> Time<T>(Func<Task<T>> request, Func<T, object> outcomeOf)
    {
        var clock = Stopwatch.StartNew();
        var answer = await request();
        var problem = outcomeOf(answer) is CommandAnswer.Committed or ReadAnswer.Value ? "" : $" {outcomeOf(answer)}";
        report($"took {clock.ElapsedMilliseconds}{problem}");
        return answer;
    }
}
