using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>
/// Ends the leases of a key-value store in time, on the leader. Leases end by the cluster's clock, which only moves
/// with entries. So an idle cluster needs an entry when a lease is over, and some before that for the clock of the next
/// leader. A new term needs one that begins its grace period.
/// </summary>
internal sealed class LeaseKeeper(RaftClient client, Leadership leadership)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Runs while this node is the leader.</summary>
    public async Task Run(CancellationToken stop)
    {
        var (clock, begun) = (new LeaseClock(), client.Time.GetTimestamp());
        var (query, end) = (KeyValueCodec.Encode(new KeyValueQuery.NextEnd()),
            KeyValueCodec.Encode(new KeyValueCommand.EndLeases()));
        while (true)
        {
            var answer = await client.Read(query, ReadConsistency.Stale, RequestTimeout, stop).ConfigureAwait(false);
            // One entry may not have room for all leases that are over, so the next one follows at once.
            var hasEnded = answer is ReadAnswer.Value { Result: var result }
                && KeyValueCodec.DecodeAnswer(result) is KeyValueAnswer.NextEnd next
                && clock.IsEntryDue(next, leadership.Term, client.Time.GetElapsedTime(begun))
                && await client.Execute(end, RequestTimeout, stop).ConfigureAwait(false) is CommandAnswer.Committed
                && next.EndMs <= next.ClockMs;
            if (!hasEnded)
                await Task.Delay(Interval, client.Time, stop).ConfigureAwait(false);
        }
    }
}
