using System.Diagnostics;
using Raft.Host.Bench;

namespace Raft.Specs.Tools.Measure;

/// <summary>What some callers have achieved. Each waits for one call at a time.</summary>
internal sealed record TimedCalls(long Done, long Failed, double Seconds, double P99Ms)
{
    public double PerSecond => Done / Seconds;

    /// <summary>Calls until both a time has passed and a number of calls have ended.</summary>
    public static async Task<TimedCalls> Run(int callers, double seconds, long least, Func<Task<bool>> call)
    {
        var (times, failed, clock) = (new LatencyHistogram(), 0L, Stopwatch.StartNew());
        await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Task.Run(async () =>
        {
            while (clock.Elapsed is var start && (start.TotalSeconds < seconds || times.Count + failed < least))
            {
                var isDone = await call();
                lock (times)
                {
                    if (isDone)
                        times.Add(clock.Elapsed - start);
                    else
                        failed++;
                }
            }
        })));
        return new(times.Count, failed, clock.Elapsed.TotalSeconds, times.Percentile(99).TotalMilliseconds);
    }
}
