using Raft.Actors.Memory;

namespace Raft.Actors.Driver;

/// <summary>
/// Counts the memory of large answers on their way between machines. All groups of an actor system share one for the
/// answers that they send, and one for those that they fetch: with one for both, two full processes would wait for each
/// other. It is thread-safe.
/// </summary>
/// <param name="budget">The bytes that are usually in use at most.</param>
internal sealed class AnswerMemory(long budget)
{
    private long _used;

    /// <summary>The bytes that are usually in use at most.</summary>
    public long Budget => budget;

    /// <summary>The bytes in use.</summary>
    public long Used => Interlocked.Read(ref _used);

    /// <summary>The budget of a process: a quarter of the share of clients, and at most 256 MiB.</summary>
    public static long BudgetOf(long processBytes) => Math.Min(256L << 20, MemoryShare.Clients.Of(processBytes) / 4);

    /// <summary>
    /// Takes memory if the sum stays within a limit. An answer of any size gets it if there is no other, because a
    /// state machine's results have no limit.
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
