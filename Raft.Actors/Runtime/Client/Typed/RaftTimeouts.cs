using Raft.Actors.Client;

namespace Raft.Actors.Machines;

/// <summary>Calls that may take more or less time than their client allows.</summary>
public static class RaftTimeouts
{
    /// <summary>
    /// Returns the same client with another time limit for each command and query, including its retries. That costs
    /// little, so you can do it for a single call. The original keeps its limit.
    /// </summary>
    /// <param name="client">The client.</param>
    /// <param name="timeout">A positive time, or <see cref="Timeout.InfiniteTimeSpan"/>.</param>
    /// <exception cref="ArgumentException">The client is not from this library.</exception>
    public static IRaftClient<TMachine> WithTimeout<TMachine>(this IRaftClient<TMachine> client, TimeSpan timeout)
        where TMachine : RaftMachine
    {
        if (timeout != Timeout.InfiniteTimeSpan)
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero);
        var own = client as MachineClient ?? throw new ArgumentException("It is no client of a group", nameof(client));
        return (IRaftClient<TMachine>)own.With(timeout);
    }
}
