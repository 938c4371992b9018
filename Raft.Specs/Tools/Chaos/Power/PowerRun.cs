using System.Diagnostics;
using System.Globalization;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>
/// Simulated power failures. <c>kill -9</c> keeps the page cache, so it cannot show a missing fsync. Here a scenario is
/// recorded once, and the product then starts on many of the states that its disks could have had. The nodes run in
/// a child process with the recorder, so that a state costs no start of .NET.
/// </summary>
/// <param name="States">How many states, shared equally by the scenarios.</param>
/// <param name="Seed">Selects the writes, the faults and the states. Timing is real, so runs still differ.</param>
/// <param name="Only">The names of some scenarios, joined by commas, or an empty text for all.</param>
/// <param name="IgnoresSyncs">The control: after the first acknowledgement no fsync has an effect.</param>
internal sealed record PowerRun(int States, int Seed, string Only = "", bool IgnoresSyncs = false)
{
    public const string Verb = "power-process";

    // Most of the time of a state is spent waiting for timers.
    private const int ScenariosAtOnce = 7;
    private const int MostFailuresOfScenario = 3;

    // Beyond this, another recording finds more than another state of the same one.
    private const int MostStatesOfRecording = 180;

    private static readonly TextWriter Output =
        TextWriter.Synchronized(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });

    private static readonly Outage[] Outages = [.. Enum.GetValues<Outage>(), Outage.Lost, Outage.TornBlocks];

    public static IReadOnlyList<PowerScenario> Scenarios { get; } =
        [.. NodeScenarios.All, .. CommandScenarios.All];

    private List<PowerScenario> Chosen =>
        [.. Scenarios.Where(one => Only.Length == 0 || Only.Split(',').Contains(one.Name))];

    /// <summary>Returns 0 if all states were sound, 1 if not, and 3 without a verdict.</summary>
    public async Task<int> Run(Action<string> print, CancellationToken stop)
    {
        if (!OperatingSystem.IsLinux())
            throw new InvalidOperationException("power failures need Linux, and the C compiler cc");
        using var tools = TempFolder.Create("recorder");
        var recorder = Path.Combine(tools, "recorder.so");
        await Tool.Run(
            Repository.Root, "cc", "-O", "-shared", "-fPIC", "-U_FORTIFY_SOURCE", "-o", recorder,
            "Raft.Specs/Tools/Chaos/Power/recorder.c");
        var (each, worst) = ((States + Chosen.Count - 1) / Chosen.Count, 0);
        var rounds = Enumerable.Range(0, each).Chunk(MostStatesOfRecording).Select(states => states.Length);
        foreach (var (round, count) in rounds.Index())
        {
            // The memory of a process grows with the nodes that it has run. Whole batches leave no scenario alone.
            var ofProcess = ScenariosAtOnce * (MostStatesOfRecording / count);
            foreach (var names in Chosen.Select(one => one.Name).Chunk(ofProcess))
            {
                var part = new PowerRun(count * names.Length, Seed + round, string.Join(',', names), IgnoresSyncs);
                worst = Math.Max(worst, await part.RunChild(recorder, print, stop));
            }
        }

        print($"{each * Chosen.Count:N0} states, seed {Seed}: {(worst == 0 ? "no error" : "see the errors above")}");
        return worst;
    }

    private async Task<int> RunChild(string recorder, Action<string> print, CancellationToken stop)
    {
        using var disks = TempFolder.InMemory();
        var start = new ProcessStartInfo(
            "dotnet",
            [typeof(PowerRun).Assembly.Location, Verb, disks, $"{States}", $"{Seed}", Only, $"{IgnoresSyncs}"])
        {
            RedirectStandardOutput = true,
            Environment =
            {
                ["LD_PRELOAD"] = recorder,
                // Each state starts and stops whole nodes. These save CPU.
                ["DOTNET_TieredPGO"] = "0",
                ["DOTNET_EnableWriteXorExecute"] = "0",
                ["DOTNET_GCgen0size"] = "0x4000000",
                ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
            },
        };
        using var child = Process.Start(start)!;
        try
        {
            while (await child.StandardOutput.ReadLineAsync(stop) is { } line)
                print(line);
            await child.WaitForExitAsync(stop);
            return child.ExitCode is 0 or 1 ? child.ExitCode : 3;
        }
        finally
        {
            child.Kill();
            await child.WaitForExitAsync(CancellationToken.None);
        }
    }

    /// <summary>The child process.</summary>
    public static Task<int> Work(string[] words) => new PowerRun(
        int.Parse(words[1], CultureInfo.InvariantCulture), int.Parse(words[2], CultureInfo.InvariantCulture), words[3],
        bool.Parse(words[4])).Work(words[0]);

    private async Task<int> Work(string folder)
    {
        Recorder.Attach();
        Console.SetOut(TextWriter.Null);        // Akka.NET prints there while a system stops
        var (random, failures, breakdowns) = (new Random(Seed), 0, 0);
        var jobs = Chosen.ConvertAll(scenario => (Scenario: scenario, Seed: random.Next()));
        var options = new ParallelOptions { MaxDegreeOfParallelism = ScenariosAtOnce };
        await Parallel.ForEachAsync(jobs, options, async (job, _) =>
        {
            try
            {
                await using var bench = new Bench(Path.Combine(folder, job.Scenario.Name), job.Seed);
                Interlocked.Add(ref failures, await Examine(job.Scenario, bench, States / jobs.Count));
            }
            catch (Exception broken)
            {
                Output.WriteLine($"{job.Scenario.Name}: NO VERDICT: {broken}");
                Interlocked.Increment(ref breakdowns);
            }
        });
        return failures > 0 ? 1 : breakdowns > 0 ? 3 : 0;
    }

    /// <summary>Returns the number of failures.</summary>
    private async Task<int> Examine(PowerScenario scenario, Bench bench, int count)
    {
        var (clock, check) = (Stopwatch.StartNew(), default(StateCheck));
        if (await ProblemOf(async () => check = await scenario.Record(bench)) is { } early)
        {
            Output.WriteLine($"{scenario.Name}: FAILED without a power failure: {early}");
            return 1;
        }

        var (recording, random, firstPromise) = (await bench.End(), bench.NewRandom(), bench.Promises.Min());
        var (moments, disk) = (new Moments(recording, bench.Promises), new ModelDisk(recording.Start));
        var (states, failures) = (0, 0);
        foreach (var position in moments.Choose(count, random).TakeWhile(_ => failures < MostFailuresOfScenario))
        {
            for (; disk.Position < position; disk.Apply(recording.Changes[disk.Position]))
                disk.IgnoresSyncs = IgnoresSyncs && disk.Position >= firstPromise;
            var outage = Outages[random.Next(Outages.Length)];
            var files = disk.After(outage, random);
            files.WriteTo(bench.Root);
            states++;
            if (await ProblemOf(() => check!(position)) is not { } problem)
                continue;
            failures++;
            Output.WriteLine($"{scenario.Name}: FAILED {moments.Describe(position)}, {outage}: {problem}{Keep(files)}");
        }

        Output.WriteLine(
            $"{scenario.Name}: {states} states at {Math.Min(states, moments.Points)} of {moments.Points} points in "
            + $"{recording.Changes.Count} changes, {clock.Elapsed.TotalSeconds:F0} s");
        return failures;
    }

    private string Keep(FileTree files)
    {
        if (IgnoresSyncs)
            return "";
        var folder = TempFolder.Create("power-failure");
        files.WriteTo(folder);
        return $"\n  its disks are in {folder}";
    }

    private static async Task<string?> ProblemOf(Func<Task> step)
    {
        try
        {
            await step();
            return null;
        }
        catch (BrokenPromiseException broken)
        {
            return broken.Message;
        }
    }
}
