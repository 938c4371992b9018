using System.Globalization;

namespace Raft.Specs.Tools.Measure;

/// <summary>The CPU time of some processes and their children, and what Linux has written to all disks.</summary>
internal readonly record struct ProcessUsage(double CpuSeconds, long WrittenBytes)
{
    private const double TicksPerSecond = 100;

    /// <summary>How long the processes must be idle to count as quiet.</summary>
    public static TimeSpan Look => TimeSpan.FromMilliseconds(300);

    /// <summary>The machine, because ratios to other systems depend on it.</summary>
    public static string Processor =>
        $"{Environment.ProcessorCount} cores of " + (File.ReadLines("/proc/cpuinfo")
            .FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(": ")[^1]
            ?? "an unknown processor");

    /// <summary>Waits until background work has ended, so that it counts here and slows no rival.</summary>
    public static async Task<ProcessUsage> WhenQuiet(int[] processes)
    {
        var last = Of(processes);
        for (var look = 0; look < 100; look++)
        {
            await Task.Delay(Look);
            (var before, last) = (last, Of(processes));
            if (last.CpuSeconds - before.CpuSeconds < 0.06)
                break;
        }

        return last;
    }

    private static ProcessUsage Of(int[] processes)
    {
        var ticks = 0L;
        foreach (var folder in Directory.GetDirectories("/proc").Where(one => char.IsAsciiDigit(one[^1])))
        {
            try
            {
                // After the name come the state and the parent. The four times include the children that have ended.
                var fields = File.ReadAllText($"{folder}/stat").Split(") ")[^1].Split(' ');
                if (!processes.Any(id => folder == $"/proc/{id}" || id == Number(fields[1])))
                    continue;
                ticks += fields[11..15].Sum(Number);
            }
            catch (IOException)
            {
                // It has just ended.
            }
        }

        // The count of a process includes all of a large page in the cache, even if only a block of it is written.
        var kibibytes = Number(File.ReadAllText("/proc/vmstat").Split("\npgpgout ")[1].Split('\n')[0]);
        return new(ticks / TicksPerSecond, kibibytes << 10);
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
