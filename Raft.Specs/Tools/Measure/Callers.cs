using System.Diagnostics;
using System.Globalization;
using System.Runtime;
using Raft.Host.Bench;

namespace Raft.Specs.Tools.Measure;

/// <summary>A node with callers in its process.</summary>
internal interface ICalledNode
{
    /// <summary>The number of groups. They are numbered from 0.</summary>
    int Groups { get; }

    /// <summary>The groups that this node leads.</summary>
    int[] Led();

    /// <summary>Replicates bytes. Returns whether they are committed.</summary>
    Task<bool> Write(int group, string key, byte[] value);

    /// <summary>Replicates a command that each node reads, and applies to a map.</summary>
    Task<bool> Send(int group, string key, string value);
}

/// <summary>Callers in the process of a node. Each waits for one write at a time, in a group that it leads.</summary>
internal static class Callers
{
    /// <summary>The first word of the line that starts them. Their total number and the seconds follow.</summary>
    public const string Raw = "write", Typed = "send";

    /// <summary>
    /// The first word of their report: writes, writes in a second, p50 and p99 in ms, failed writes, the bytes
    /// that the process has allocated, and the seconds that its JIT compiler has worked.
    /// </summary>
    public const string Report = "wrote";

    private const int Keys = 10_000;
    private const int ValueBytes = 128;

    /// <summary>
    /// Runs the callers for each order until the input ends. Any other line gets the number of groups that the node
    /// leads.
    /// </summary>
    public static void ReadCommands(ICalledNode node)
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        var (bytes, text) = (new byte[ValueBytes], new string('x', ValueBytes));
        while (Console.In.ReadLine() is { } line)
        {
            if (line.Split(' ') is not [(Raw or Typed) and var kind, var callers, var seconds])
            {
                Console.WriteLine(node.Led().Length);
                continue;
            }

            var led = node.Led();
            var run = Run(Number(callers) * led.Length / node.Groups, Number(seconds), kind == Raw
                ? key => node.Write(led[key % led.Length], $"key-{key}", bytes)
                : key => node.Send(led[key % led.Length], $"key-{key}", text));
            Console.WriteLine(run.GetAwaiter().GetResult());
        }
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static async Task<string> Run(int callers, int seconds, Func<int, Task<bool>> write)
    {
        var (times, failed) = (new LatencyHistogram(), 0);
        var (allocated, clock) = (GC.GetTotalAllocatedBytes(precise: true), Stopwatch.StartNew());
        var compiled = JitInfo.GetCompilationTime();
        await Task.WhenAll(Enumerable.Range(0, callers).Select(caller => Task.Run(async () =>
        {
            for (var i = caller; clock.Elapsed is var start && start.TotalSeconds < seconds; i += callers)
            {
                var isCommitted = await write(i % Keys);
                var took = clock.Elapsed - start;
                lock (times)
                {
                    if (isCommitted)
                        times.Add(took);
                    else
                        failed++;
                }
            }
        })).Append(Task.Delay(TimeSpan.FromSeconds(seconds))));
        return $"{Report} {times.Count} {times.Count / clock.Elapsed.TotalSeconds} "
            + $"{times.Percentile(50).TotalMilliseconds} {times.Percentile(99).TotalMilliseconds} {failed} "
            + $"{GC.GetTotalAllocatedBytes(precise: true) - allocated} "
            + $"{(JitInfo.GetCompilationTime() - compiled).TotalSeconds}";
    }
}
