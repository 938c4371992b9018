using System.Diagnostics;
using System.Globalization;
using Raft.Host.Bench;

namespace Raft.Specs.Measure;

/// <summary>Callers in the process of a node. Each waits for one write at a time.</summary>
internal static class Callers
{
    /// <summary>The first word of the line that starts them. Their number and the seconds follow.</summary>
    public const string Order = "write";

    /// <summary>The first word of their report: writes in a second, p50 and p99 in ms, and failed writes.</summary>
    public const string Report = "wrote";

    private const int Keys = 10_000;
    private const int ValueBytes = 128;

    /// <summary>Reads lines until the input ends, and runs the callers for each order.</summary>
    /// <param name="printLeads">Answers each other line with the number of groups that this node leads.</param>
    /// <param name="write">Writes a key, and returns whether it is committed.</param>
    public static void ReadCommands(Action printLeads, Func<string, byte[], Task<bool>> write)
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        while (Console.In.ReadLine() is { } line)
        {
            if (line.Split(' ') is [Order, var callers, var seconds])
                Console.WriteLine(Run(Number(callers), Number(seconds), write).GetAwaiter().GetResult());
            else
                printLeads();
        }
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static async Task<string> Run(int callers, int seconds, Func<string, byte[], Task<bool>> write)
    {
        var (total, failed, clock) = (new LatencyHistogram(), 0, Stopwatch.StartNew());
        await Task.WhenAll(Enumerable.Range(0, callers).Select(caller => Task.Run(async () =>
        {
            var (times, value) = (new LatencyHistogram(), new byte[ValueBytes]);
            for (var i = caller; clock.Elapsed is var start && start.TotalSeconds < seconds; i += callers)
            {
                if (await write($"key-{i % Keys}", value))
                    times.Add(clock.Elapsed - start);
                else
                    Interlocked.Increment(ref failed);
            }

            lock (total)
                total.Add(times);
        })));
        return $"{Report} {total.Count / clock.Elapsed.TotalSeconds} {total.Percentile(50).TotalMilliseconds} "
            + $"{total.Percentile(99).TotalMilliseconds} {failed}";
    }
}
