using System.Diagnostics;
using System.Globalization;
using Raft.Specs.Processes;
using Raft.Specs.Tidy;

namespace Raft.Specs.Measure;

/// <summary>
/// <c>./raft measure embedded</c>: callers in the leader's own process write to a group of three processes, without
/// HTTP: bytes for the store, and typed commands. Groups of other libraries get the same loads by turns.
/// </summary>
internal static class EmbeddedWrites
{
    private const int Rounds = 3;
    private const int Seconds = 2;
    private const int WarmUpSeconds = 6;

    /// <summary>Measures this library, and the named ones. Returns the exit code.</summary>
    public static async Task<int> Run(string[] libraries)
    {
        var program = libraries.Length > 0 ? await BuildOthers() : "";
        List<(string Name, GroupProcesses Processes)> groups =
        [
            ("raft", new(1, "")), ("typed", new(1, "", isTyped: true)),
            .. libraries.Select(library => (library, new GroupProcesses(program, library))),
        ];
        try
        {
            // The JIT compilers of all processes share the cores, and a single caller takes other paths.
            foreach (var callers in new[] { 64, 1, 64, 1 })
            {
                foreach (var (_, processes) in groups)
                    await Write(processes, callers, WarmUpSeconds);
            }

            await Show("", groups);
            using var quiet = new CancellationTokenSource();
            for (var core = 0; core < Environment.ProcessorCount; core++)
                new Thread(() => Spin(quiet)) { IsBackground = true }.Start();
            await Show(", all cores busy", groups);
            await quiet.CancelAsync();
            return 0;
        }
        finally
        {
            foreach (var (_, processes) in groups)
                await processes.DisposeAsync();
        }
    }

    private static void Spin(CancellationTokenSource until)
    {
        while (!until.IsCancellationRequested)
            Thread.SpinWait(1);
    }

    private static async Task<string> BuildOthers()
    {
        var folder = Path.Combine(Repository.Root, "Raft.Specs", "Tools", "Measure", "OtherLibraries");
        await PackedBuild.Dotnet(folder, "build", "--configuration", "Release");
        return Path.Combine(folder, "bin", "Release", "net10.0", "OtherLibraries.dll");
    }

    private static async Task Show(string when, List<(string Name, GroupProcesses Processes)> groups)
    {
        foreach (var callers in new[] { 256, 64, 1 })
        {
            var rates = new List<(string Name, Rate Rate)>();
            for (var round = 0; round < Rounds; round++)
            {
                foreach (var (name, processes) in groups)
                    rates.Add((name, await Write(processes, callers, Seconds)));
            }

            Console.WriteLine($"{callers} {(callers == 1 ? "caller" : "callers")}{when} | " + string.Join(
                " | ", rates.GroupBy(one => one.Name, one => one.Rate)
                    .Select(library => $"{library.Key} {Rate.Median([.. library])}")));
        }
    }

    private static async Task<Rate> Write(GroupProcesses processes, int callers, int seconds)
    {
        var leader = processes.Running[Array.IndexOf(await processes.WaitForLeaders((_, _) => { }), 1)];
        var (known, before) = (leader.Output.Length, HostProcess.CpuOf(processes.Running));
        leader.Type($"{Callers.Order} {callers} {seconds}");
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < ProcessCluster.MaxWait; await Task.Delay(50))
        {
            if (leader.Output[known..].Split('\n').FirstOrDefault(line => line.StartsWith(
                Callers.Report, StringComparison.Ordinal)) is not { } report)
                continue;
            var seen = report.Split(' ')[1..].Select(word => double.Parse(word, CultureInfo.InvariantCulture)).ToList();
            Assert.True(seen[3] == 0, $"{seen[3]} writes were not committed: {leader.Error}");
            var cpu = (HostProcess.CpuOf(processes.Running) - before) / (seen[0] * seconds);
            return new Rate(seen[0], seen[1], seen[2], cpu.TotalMicroseconds);
        }

        throw new TimeoutException($"the callers did not finish: {leader.Error}");
    }
}
