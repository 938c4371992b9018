using Raft.Host.Configuration;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure journal</c>: the same persistent actors by turns on three nodes, and on Akka.Persistence.Sql with
/// one PostgreSQL server. Both have their default settings, so both wait for the disk. The actors run on a follower.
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
        var follower = await raft.Follower();
        Console.WriteLine($"events of {JournalProcess.EventBytes} bytes; medians of {rounds} rounds");
        await ByTurns($"store long {Recovered}", 1);
        await WarmUp();
        await Rate("200 actors", $"write 200 {Seconds} 1 plain");
        await Rate("200 actors with tags", $"write 200 {Seconds} 1 tags");
        await Rate("1 actor", $"write 1 {Seconds} 1 plain");
        await ByTurns("recover long", 20);
        var recoveries = await ByTurns("recover long", rounds * 5);
        Show($"recovery of {Recovered:N0} events", "ms", recoveries, seen => seen[1]);
        Show("from Persist to a live query", "ms", await ByTurns($"delay {DelaySamples}", rounds), seen => seen[0]);
        return recoveries.TrueForAll(one => one.Raft[0] == Recovered && one.Sql[0] == Recovered) ? 0 : 1;

        // Four processes compile their busy methods on the same cores, and go on during the turn of the other side.
        async Task WarmUp()
        {
            for (var (turn, before) = (0, 0.0); turn < MostWarmUps; turn++)
            {
                await ByTurns($"write 200 {Seconds} 1 {(turn % 2 == 0 ? "plain" : "tags")}", 1);
                var compiled = await raft.CompiledSeconds() + await sql.CompiledSeconds();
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

        async Task<List<(double[] Raft, double[] Sql)>> ByTurns(string line, int times)
        {
            List<(double[], double[])> turns = [];
            while (turns.Count < times)
                turns.Add((await raft.Ask(follower, line), await sql.Ask(0, line)));
            return turns;
        }
    }

    private static void Show(
        string what, string unit, List<(double[] Raft, double[] Sql)> turns, Func<double[], double> figure,
        string more = "")
    {
        var (raft, sql) = (Median(turns.Select(one => one.Raft)), Median(turns.Select(one => one.Sql)));
        Console.WriteLine($"{what} | raft {raft:N0} {unit} | sql {sql:N0} {unit} | ratio {raft / sql:G3}{more}");

        double Median(IEnumerable<double[]> all) => all.Select(figure).Order().ElementAt(turns.Count / 2);
    }
}
