using Raft.Actors.Memory;

namespace Raft.Actors.Driver;

/// <summary>
/// A thread-safe memory budget for large answers in transit between machines. The groups of an actor system share one
/// budget for the answers that they send, and another for those that they fetch. With a single one, two processes that
/// had filled it with outgoing answers could never fetch each other's, and would deadlock.
/// </summary>
/// <param name="budget">
/// The nominal limit in bytes. Callers of <see cref="TryTake"/> may allow a multiple of it.
/// </param>
internal sealed class AnswerMemory(long budget)
{
    private long _used;

    /// <summary>The nominal limit in bytes.</summary>
    public long Budget => budget;

    /// <summary>The bytes in use.</summary>
    public long Used => Interlocked.Read(ref _used);

    /// <summary>The budget of a process: a quarter of the share of clients, and at most 256 MiB.</summary>
    public static long BudgetOf(MemoryAmount process) => Math.Min(256L << 20, process.LimitOf(MemoryShare.Clients) / 4);

    /// <summary>
    /// Reserves memory if the total stays within a limit. If nothing is reserved, any size succeeds, because a state
    /// machine's result can be larger than the whole budget.
    /// </summary>
    public bool TryTake(long bytes, long limit)
    {
        for (var used = Used; used == 0 || used + bytes <= limit; used = Used)
        {
            if (Interlocked.CompareExchange(ref _used, used + bytes, used) == used)
                return true;
        }

        return false;
    }

    /// <summary>Returns memory that <see cref="TryTake"/> gave.</summary>
    public void Return(long bytes) => Interlocked.Add(ref _used, -bytes);
}
