using Raft.Host.Configuration;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure journal</c>: the same persistent actors by turns on three nodes, and on Akka.Persistence.Sql with
/// one PostgreSQL server. Both have their default settings, so both wait for the disk. The actors run on a follower.
/// With <c>--released</c>, three nodes of the last release take the place of that server.
/// </summary>
internal static class BesideSql
{
    private const int Seconds = 3, MostWarmUps = 15, Recovered = 10_000, DelaySamples = 5;

    public static async Task<int> Run(int rounds)
    {
        if (PostgresServer.Programs is null)
            throw new UsageException("measure journal needs PostgreSQL: there is no initdb in PATH");
        await using var server = new PostgresServer();
        await server.Start();
        await using var raft = new JournalProcesses();
        await using var sql = new JournalProcesses(await server.NewDatabase());
        return await Compare(raft, sql, 0, "sql", rounds);
    }

    public static async Task<int> RunBesideRelease(int rounds)
    {
        using var folder = TempFolder.Create("journals");
        await using var raft = Start(ProductBuild.Present, "present");
        await using var old = Start(await Release.Last.Build(), "released");
        return await Compare(raft, old, await old.Follower(), Release.Last.Version, rounds);

        JournalProcesses Start(ProductBuild build, string name) =>
            new(program: build.Compile(Path.Combine(folder, name), typeof(JournalProcess)));
    }

    private static async Task<int> Compare(
        JournalProcesses raft, JournalProcesses other, int writer, string name, int rounds)
    {
        var follower = await raft.Follower();
        Console.WriteLine($"events of {JournalProcess.EventBytes} bytes; medians of {rounds} rounds");
        await ByTurns($"store long {Recovered}", 1);
        await WarmUp();
        await Rate("200 actors", $"write 200 {Seconds} 1 plain");
        await Rate("200 actors with tags", $"write 200 {Seconds} 1 tags");
        await Rate("64 actors", $"write 64 {Seconds} 1 plain");
        await Rate("1 actor", $"write 1 {Seconds} 1 plain");
        await ByTurns("recover long", 20);
        var recoveries = await ByTurns("recover long", rounds * 5);
        Show($"recovery of {Recovered:N0} events", "ms", recoveries, seen => seen[1]);
        Show("from Persist to a live query", "ms", await ByTurns($"delay {DelaySamples}", rounds), seen => seen[0]);
        return recoveries.TrueForAll(one => one.Raft[0] == Recovered && one.Other[0] == Recovered) ? 0 : 1;

        // All processes compile their busy methods on the same cores, and go on during the turn of the other side.
        async Task WarmUp()
        {
            for (var (turn, before) = (0, 0.0); turn < MostWarmUps; turn++)
            {
                await ByTurns($"write 200 {Seconds} 1 {(turn % 2 == 0 ? "plain" : "tags")}", 1);
                var compiled = await raft.CompiledSeconds() + await other.CompiledSeconds();
                if (compiled - before < Seconds / 10.0)
                    return;
                before = compiled;
            }

            Console.WriteLine("the compiler is still busy after the warm-up");
        }

        async Task Rate(string what, string line)
        {
            var before = HostProcess.CpuOf(raft.All);
            var turns = await ByTurns(line, rounds);
            var cpu = (HostProcess.CpuOf(raft.All) - before).TotalMicroseconds / turns.Sum(one => one.Raft[0]);
            Show(what, "events/s", turns, seen => seen[0] / seen[1], $" | {cpu:F0} µs of CPU each, on all three nodes");
        }

        async Task<List<(double[] Raft, double[] Other)>> ByTurns(string line, int times)
        {
            List<(double[], double[])> turns = [];
            while (turns.Count < times)
                turns.Add((await raft.Ask(follower, line), await other.Ask(writer, line)));
            return turns;
        }

        void Show(
            string what, string unit, List<(double[] Raft, double[] Other)> turns, Func<double[], double> figure,
            string more = "")
        {
            var (ours, theirs) = (Median(turns.Select(one => one.Raft)), Median(turns.Select(one => one.Other)));
            Console.WriteLine(
                $"{what} | raft {ours:N0} {unit} | {name} {theirs:N0} {unit} | ratio {ours / theirs:G3}{more}");

            double Median(IEnumerable<double[]> all) => all.Select(figure).Order().ElementAt(turns.Count / 2);
        }
    }
}
