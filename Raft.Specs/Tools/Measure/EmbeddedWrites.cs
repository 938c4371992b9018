using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Raft.Actors.Hosting;
using Raft.Host.Configuration;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure embedded</c>: callers in a leader's own process write to groups in three processes, without HTTP:
/// raw bytes, and typed commands that each node applies. Other libraries get the same loads by turns. They
/// run one after the other, because the idle processes of several would take half of a small machine.
/// </summary>
/// <param name="others">Some of <see cref="Others"/>.</param>
/// <param name="rounds">How often each load runs.</param>
internal sealed class EmbeddedWrites(string[] others, int rounds)
{
    public static readonly string[] Others = ["dotnext", "kommander", Release.Last.Version];
    public static readonly string[] Parts = [Typed, Raw, Sharded];

    private const string Own = "raft", Typed = "typed", Raw = "raw", Sharded = "shards";
    private const int Seconds = 2, MostWarmUps = 15, Shards = 32;

    // What the actor system of AddRaftGroup has.
    private const string Hosted = """
        akka.remote.use-passive-connections = off
        akka.remote.dot-netty.tcp.transport-class = "Raft.Actors.Remoting.RaftTcpTransport, Raft.Actors"

        """;

    private readonly Dictionary<string, string> _programs = [];

    /// <summary>Measures one part, or with null all. Returns the exit code.</summary>
    public async Task<int> Run(string? part)
    {
        if (part is not null && !Parts.Contains(part))
            throw new UsageException($"--part {part}: name one of {string.Join(", ", Parts)}");
        using var folder = TempFolder.Create("embedded");
        foreach (var library in others.Prepend(Own))
            _programs[library] = await Build(library, Path.Combine(folder, library));
        if (part is null or Typed)
            await Measure(1, Callers.Typed, others, [256, 64, 1]);
        if (part is null or Raw)
            await Measure(1, Callers.Raw, others, [256, 64, 1]);
        if (part is null or Sharded)
            await Measure(Shards, Callers.Typed, [.. others.Except(["dotnext"])], [1024, 64]);
        return 0;
    }

    private static bool IsOurs(string library) => library == Own || library == Release.Last.Version;

    private static async Task<string> Build(string library, string folder)
    {
        var source = Path.Combine(Repository.Root, "Raft.Specs", "Tools", "Measure");
        if (!IsOurs(library))
        {
            await PackedBuild.Dotnet(Path.Combine(source, "OtherLibraries"), "build", "--configuration", "Release");
            return Path.Combine(source, "OtherLibraries", "bin", "Release", "net11.0", "OtherLibraries.dll");
        }

        string[] files = ["GroupsMember.cs", "Callers.cs", "../../../Raft.Host/Bench/LatencyHistogram.cs"];
        var program = (library == Own ? ProductBuild.Present : await Release.Of(library).Build()).Compile(
            folder, nameof(GroupsMember),
            [
                .. files.Select(file => File.ReadAllText(Path.Combine(source, file))),
                $"return {typeof(GroupsMember).FullName}.Run(args[0]);",
            ]);
        // All libraries run with the defaults of .NET, and not with the tuning of the raft program.
        var framework = new { name = "Microsoft.AspNetCore.App", version = $"{Environment.Version.Major}.0.0" };
        await File.WriteAllTextAsync(
            Path.ChangeExtension(program, "runtimeconfig.json"),
            JsonSerializer.Serialize(new { runtimeOptions = new { framework } }));
        return program;
    }

    private static void Spin(CancellationTokenSource until)
    {
        while (!until.IsCancellationRequested)
            Thread.SpinWait(1);
    }

    /// <summary>
    /// A node's code is compiled up to three times, for a minute on two cores. Meanwhile it is slow, and its compiler
    /// slows down the other libraries too. Few and many callers take different paths.
    /// </summary>
    private static async Task WarmUp(Entrant entrant, int[] crowds)
    {
        for (var (turn, calm) = (0, 0); calm < 2 * crowds.Length; turn++)
        {
            if (turn == MostWarmUps * crowds.Length)
            {
                Console.WriteLine($"the compiler of {entrant} is still busy after the warm-up");
                return;
            }

            var seen = await entrant.Write(crowds[turn % crowds.Length]);
            calm = seen.CompiledSeconds < Seconds / 10.0 ? calm + 1 : 0;
        }
    }

    private async Task Measure(int groups, string load, string[] rivals, int[] crowds)
    {
        await using var ours = Start(Own, groups, load);
        var own = new Entrant(Own, load, ours);
        await WarmUp(own, [crowds[0], crowds[^1]]);
        if (rivals.Length == 0)
            await Show([own]);
        foreach (var rival in rivals)
        {
            await using var theirs = Start(rival, groups, load);
            var other = new Entrant(rival, load, theirs);
            await WarmUp(other, [crowds[0], crowds[^1]]);
            // The raw load shows what the commands cost another library.
            await Show(IsOurs(rival) || load == Callers.Raw || groups > 1
                ? [own, other]
                : [own, other, other with { Load = Callers.Raw }]);
        }

        async Task Show(Entrant[] entrants)
        {
            foreach (var callers in crowds)
                await Compare(groups > 1 ? $", {groups} shards" : "", entrants, callers);
            if (groups > 1 || load == Callers.Raw)
                return;
            using var quiet = new CancellationTokenSource();
            for (var core = 0; core < Environment.ProcessorCount; core++)
                new Thread(() => Spin(quiet)) { IsBackground = true }.Start();
            await Compare(", all cores busy", [.. entrants.Take(2)], 64);
            await quiet.CancelAsync();
        }
    }

    private GroupProcesses Start(string library, int groups, string load) => IsOurs(library)
        ? new(
            groups, $"{Hosted}{HostedSystem.Ticks}\ntyped = {(load == Callers.Typed ? "on" : "off")}",
            _programs[library])
        : new(_programs[library], library, groups);

    /// <summary>Prints medians. Each ratio is of runs in a row, because the speed of the machine changes.</summary>
    private async Task Compare(string when, Entrant[] entrants, int callers)
    {
        var seen = entrants.ToDictionary(entrant => entrant, _ => new List<Seen>());
        for (var round = 0; round < rounds; round++)
        {
            foreach (var entrant in entrants)
                seen[entrant].Add(await entrant.Write(callers));
        }

        Console.WriteLine($"{callers} {(callers == 1 ? "caller" : "callers")}{when}");
        var own = seen[entrants[0]];
        foreach (var (entrant, runs) in seen)
        {
            List<double> ratios = [.. own.Zip(runs, (ours, theirs) => ours.Rate.PerSecond / theirs.Rate.PerSecond)];
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"  {entrant,-16} {Rate.Median([.. runs.Select(run => run.Rate)])}, "
                + $"{Rate.Median(runs.Select(run => run.Bytes)):N0} bytes") + (own == runs ? "" : string.Create(
                CultureInfo.InvariantCulture,
                $"; {Own} has {Rate.Median(ratios):F2} times that rate ({ratios.Min():F2} to {ratios.Max():F2})")));
        }
    }

    /// <summary>The result of a load in all processes. The CPU time and the bytes are for one write.</summary>
    private sealed record Seen(Rate Rate, double Bytes, double CompiledSeconds);

    /// <summary>A library with one of the loads of <see cref="Callers"/>.</summary>
    private sealed record Entrant(string Library, string Load, GroupProcesses Processes)
    {
        public override string ToString() => $"{Library} {(Load == Callers.Raw ? "raw" : "typed")}";

        public async Task<Seen> Write(int callers)
        {
            await Processes.WaitForLeaders((_, _) => { });
            var before = HostProcess.CpuOf(Processes.Running);
            var reports = await Task.WhenAll(Processes.Running.Select(one => Order(one, $"{callers} {Seconds}")));
            var (cpu, writes) = (HostProcess.CpuOf(Processes.Running) - before, reports.Sum(seen => seen[0]));
            var busiest = reports.MaxBy(seen => seen[0])!;
            return new Seen(
                new Rate(reports.Sum(seen => seen[1]), busiest[2], busiest[3], cpu.TotalMicroseconds / writes),
                reports.Sum(seen => seen[5]) / writes, reports.Sum(seen => seen[6]));
        }

        private async Task<List<double>> Order(HostProcess process, string size)
        {
            var known = process.Output.Length;
            process.Type($"{Load} {size}");
            for (var clock = Stopwatch.StartNew(); clock.Elapsed < ProcessCluster.MaxWait; await Task.Delay(50))
            {
                if (process.Output[known..].Split('\n').FirstOrDefault(line => line.StartsWith(
                    Callers.Report, StringComparison.Ordinal)) is not { } report)
                    continue;
                List<double> seen =
                    [.. report.Split(' ')[1..].Select(word => double.Parse(word, CultureInfo.InvariantCulture))];
                Assert.True(seen[4] == 0, $"{seen[4]} writes of {this} were not committed: {process.Error}");
                return seen;
            }

            throw new TimeoutException($"the callers of {this} did not finish: {process.Error}");
        }
    }
}
