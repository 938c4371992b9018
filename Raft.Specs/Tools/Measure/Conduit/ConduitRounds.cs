using Npgsql;
using Raft.Host.Configuration;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure conduit</c>: the lists and the jobs of that sample, by turns on three processes with tables and on
/// PostgreSQL with two standbys. Each round begins with new servers.
/// </summary>
internal static class ConduitRounds
{
    private const string Sample = "../../../../Raft.Actors/samples/Conduit";

    private static readonly string[] Sources =
    [
        "../Conduit/ConduitService.cs", "../Conduit/ConduitCalls.cs", "../Conduit/ConduitData.cs",
        $"{Sample}/Blog.cs", $"{Sample}/Messages.cs", $"{Sample}/Rows.cs", $"{Sample}/Rules.cs",
    ];

    public static async Task<int> Run(int articles, int rounds)
    {
        if (!OperatingSystem.IsLinux() || PostgresServer.Programs is null)
            throw new UsageException("measure conduit needs Linux, and PostgreSQL's initdb in PATH");
        if (articles % 1000 != 0)
            throw new UsageException("--articles must be a multiple of 1000");
        Console.WriteLine(ProcessUsage.Processor);
        List<Turn> turns = [];
        for (var round = 0; round < rounds; round++)
            turns.AddRange(await RunRound(articles));

        Console.WriteLine($"{articles:N0} articles; the medians, and the time of tables divided by PostgreSQL's:");
        foreach (var task in turns.GroupBy(turn => turn.Task))
            Report([.. task]);
        return 0;
    }

    private static async Task<List<Turn>> RunRound(int size)
    {
        await using var server = new PostgresServer { Options = ["-c", "shared_buffers=512MB"] };
        await server.Start();
        await using var source = NpgsqlDataSource.Create(
            $"{await server.NewDatabase()};Max Auto Prepare=20;No Reset On Close=true;Command Timeout=0;Timeout=120");
        var postgres = new ConduitPostgres(source, new(size));
        await postgres.Load();
        await server.AddStandbys(2);

        await using var nodes = new TableProcesses(founders: 3);
        nodes.Compile(ProductBuild.Present, typeof(ConduitService), Sources);
        await nodes.Bootstrap();
        await nodes.AtLeader<bool>($"load?size={size}");

        List<Turn> turns = [];
        foreach (var task in Enum.GetValues<ConduitTask>())
        {
            await Settle();
            var own = await nodes.AtLeader<ConduitTime>($"time?task={task}&size={size}");
            await Settle();
            turns.Add(new(task, own, await postgres.Time(task)));
            Assert.Equal(turns[^1].Postgres.Result, own.Result);
            Report([turns[^1]]);
        }

        return turns;

        // Neither side should pay for work that the other one has left.
        async Task Settle()
        {
            await postgres.Settle();
            foreach (var node in nodes.Running.Keys)
                await nodes.Post(node, $"raft/groups/{ReservationService.Group}/v1/snapshot");
            await ProcessUsage.WhenQuiet([.. server.ProcessIds, .. nodes.Running.Values.Select(one => one.Id)]);
        }
    }

    private static void Report(List<Turn> turns)
    {
        Console.WriteLine(
            $"  {NameOf(turns[0].Task)}: tables {Describe(turn => turn.Tables)}; "
            + $"PostgreSQL {Describe(turn => turn.Postgres)}; {Median(turn => turn.Tables.Ms / turn.Postgres.Ms):F2}");

        double Median(Func<Turn, double> figure) => Rate.Median(turns.Select(figure));

        string Describe(Func<Turn, ConduitTime> side) => $"{Median(turn => side(turn).Ms):N2} ms"
            + (Median(turn => side(turn).UsualRate) is > 0 and var rate
                ? $", and they keep {Median(turn => side(turn).Share):F2} of {rate:N0} writes/s"
                : "");
    }

    private static string NameOf(ConduitTask task) => task switch
    {
        ConduitTask.TagPage => "a page of a tag that a quarter of the articles have, with its count",
        ConduitTask.Offset => "the page in the middle of all articles, with their count",
        ConduitTask.Feed => "a feed of a twentieth of the users, with its count",
        ConduitTask.Rename => "renaming that tag",
        ConduitTask.RenameBesideWriters => "renaming it beside 64 writers",
        ConduitTask.Delete => "deleting a popular user",
        _ => "deleting one beside 64 writers",
    };

    private sealed record Turn(ConduitTask Task, ConduitTime Tables, ConduitTime Postgres);
}
