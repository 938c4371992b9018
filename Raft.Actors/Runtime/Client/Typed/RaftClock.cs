using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>The stored time of day of a <see cref="RaftMachine{TState}"/>.</summary>
public static class RaftClock
{
    /// <summary>
    /// Resets <see cref="CommandContext.UtcNow"/> to the time that a majority of the voters agrees on, in the group or
    /// in all shards. That time never goes back by itself. So if the machines' clocks were ahead and have been
    /// corrected, it stands still until they catch up, or until you call this.
    /// <para>
    /// Later commands then see an earlier time than some previous ones did. The state and the timers are not changed.
    /// </para>
    /// </summary>
    /// <param name="client">The client.</param>
    /// <param name="cancel">Cancels the wait, but not the order.</param>
    /// <returns>
    /// How far the time has gone back, or zero if it was not ahead. With shards, the largest such step.
    /// </returns>
    /// <exception cref="RaftRequestException">
    /// No majority agrees on a time, or the outcome is unknown. You can call it again.
    /// </exception>
    /// <exception cref="ArgumentException">The client is not one of this library.</exception>
    public static async Task<TimeSpan> ResetUtcNow(
        this IRaftClient<RaftMachine> client, CancellationToken cancel = default)
    {
        var own = client as MachineClient ?? throw new ArgumentException("It is no client of a group", nameof(client));
        var mostMs = 0L;
        foreach (var group in await own.Groups(cancel).ConfigureAwait(false))
        {
            var order = group.Execute(AdminRequests.ResetTime("the application"), own.Timeout, cancel);
            mostMs = await order.ConfigureAwait(false) switch
            {
                CommandAnswer.Committed done => Math.Max(mostMs, AdminRequests.AmountIn(done)),
                CommandAnswer.Failed failed => throw new CommandFailedException(failed.Reason),
                var other => throw new RaftRequestException(other),
            };
        }

        return TimeSpan.FromMilliseconds(mostMs);
    }
}
