using System.Diagnostics;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>
/// Ends the leases of a key-value store in time, on the leader. Leases end by the cluster's clock, which only moves
/// with entries. So an idle cluster needs an entry when a lease is over, and a new term needs one that begins its
/// clock.
/// </summary>
internal sealed class LeaseKeeper(RaftClient client, Leadership leadership)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Runs while this node is the leader.</summary>
    public async Task Run(CancellationToken stop)
    {
        var (clock, running) = (new LeaseClock(), Stopwatch.StartNew());
        var (query, end) = (KeyValueCodec.Encode(new KeyValueQuery.NextEnd()),
            KeyValueCodec.Encode(new KeyValueCommand.EndLeases()));
        for (; ; await Task.Delay(Interval, stop).ConfigureAwait(false))
        {
            var answer = await client.Read(query, ReadConsistency.Stale, RequestTimeout, stop).ConfigureAwait(false);
            if (answer is ReadAnswer.Value { Result: var result }
                && KeyValueCodec.DecodeAnswer(result) is KeyValueAnswer.NextEnd next
                && clock.IsEntryDue(next, leadership.Term, running.Elapsed))
                await client.Execute(end, RequestTimeout, stop).ConfigureAwait(false);
        }
    }
}

/// <summary>Estimates the cluster's clock on the leader. The estimate is never ahead of the clock.</summary>
internal sealed class LeaseClock
{
    private long _term;
    private long _aheadMs;

    /// <summary>Whether the leases need an entry.</summary>
    /// <param name="next">When the next lease ends.</param>
    /// <param name="term">The present term.</param>
    /// <param name="now">The time since the start of this estimate.</param>
    public bool IsEntryDue(KeyValueAnswer.NextEnd next, long term, TimeSpan now)
    {
        if (next.EndMs == 0)
            return false;
        if (next.Term != term)
            return true;
        // The last command is older than this moment. So the clock is at least this far ahead of that time.
        var aheadMs = next.ClockMs - (long)now.TotalMilliseconds;
        _aheadMs = _term == term ? Math.Max(_aheadMs, aheadMs) : aheadMs;
        _term = term;
        return next.EndMs <= now.TotalMilliseconds + _aheadMs;
    }
}
