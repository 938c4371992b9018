using System.Runtime;
using Raft.Host.Configuration;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using static Raft.Specs.Tools.Measure.Reservations;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure tables</c>: the same work by turns on three processes with tables, and on PostgreSQL with two
/// standbys of which one must sync each commit. The CPU time includes that of the callers.
/// </summary>
internal sealed class BesidePostgres : IAsyncDisposable
{
    private const int Seconds = 3, SnapshotEntries = 50_000, MostWarmUps = 15;

    private static readonly Work[] Loads =
    [
        new("many", "64 callers", 64, Products), new("hot", "64 callers on one product", 64, 1),
        new("one", "1 caller", 1, Products), new("reads", "64 readers", 64, Products, IsRead: true),
    ];

    private readonly TableProcesses _tables = new(3), _released = new(3);
    private readonly PostgresServer _replicated = new(), _single = new();
    private readonly Dictionary<PostgresServer, string> _databases = [];
    private readonly Dictionary<object, long> _acknowledged = [];

    public static string[] Parts => [.. Loads.Select(load => load.Part)];

    /// <param name="parts">Some of <see cref="Parts"/>, or none for all.</param>
    /// <param name="rounds">How often each load runs.</param>
    /// <param name="isAlone">Whether to leave out PostgreSQL, for a profile.</param>
    /// <param name="withRelease">Whether three processes of the last release take turns too.</param>
    public static async Task<int> Run(string[] parts, int rounds, bool isAlone, bool withRelease)
    {
        if (!OperatingSystem.IsLinux() || (!isAlone && PostgresServer.Programs is null))
            throw new UsageException("measure tables needs Linux, and PostgreSQL's initdb in PATH");
        await using var run = new BesidePostgres();
        await Start(run._tables, ProductBuild.Present);
        if (withRelease)
            await Start(run._released, await Release.Last.Build());
        await run.StartPostgres(isAlone);
        Console.WriteLine(ProcessUsage.Processor);
        foreach (var load in Loads.Where(one => parts.Length == 0 || parts.Contains(one.Part)))
            await run.Compare(load, rounds);
        await run.CheckTotals();
        return 0;
    }

    public async ValueTask DisposeAsync()
    {
        await _tables.DisposeAsync();
        await _released.DisposeAsync();
        await _replicated.DisposeAsync();
        await _single.DisposeAsync();
    }

    private static async Task WarmUp(Func<Task> load, Func<Task<double>> compiledSeconds)
    {
        for (var (turn, isBusy) = (0, true); isBusy && turn < MostWarmUps; turn++)
        {
            var before = await compiledSeconds();
            await load();
            isBusy = await compiledSeconds() - before > Seconds / 10.0;
        }
    }

    private static async Task Start(TableProcesses tables, ProductBuild build)
    {
        tables.Compile(build, typeof(ReservationService));
        await tables.Bootstrap();
        await tables.AtLeader<bool>("stock");
    }

    private async Task StartPostgres(bool isAlone)
    {
        foreach (var server in isAlone ? [] : (PostgresServer[])[_replicated, _single])
        {
            await server.Start();
            await using var shop = new PostgresShop(_databases[server] = await server.NewDatabase(), 1);
            await shop.Create();
        }

        if (!isAlone)
            await _replicated.AddStandbys(2);
    }

    private async Task Compare(Work load, int rounds)
    {
        List<Entrant> all = [];
        foreach (var isOnLeader in load.Among > 1 ? (bool[])[true, false] : [true])
        {
            var own = await Tables(isOnLeader ? "tables" : "tables, on a follower", _tables, load, isOnLeader);
            all.Add(own);
            if (_released.Program is null)
                continue;
            all.Add(await Tables($"the same with {Release.Last.Version}", _released, load, isOnLeader));
            all[^1].Rival = own;
        }

        if (_databases.Count > 0)
        {
            Func<PostgresShop, Task<bool>> call = load.IsRead
                ? shop => shop.Select(Random.Shared.Next(load.Among))
                : shop => shop.CallFunction(Reserve.Among(load.Among));
            all.Add(await Postgres(load.IsRead ? "prepared SELECT" : "stored function", _replicated, load, call));
            if (!load.IsRead)
                all.Add(await Postgres("the same without standbys", _single, load, call));
            if (load == Loads[0])
                all.Add(await Postgres("EF Core", _replicated, load, one => one.UseEntities(Reserve.Among(Products))));
        }

        for (var turn = 0; turn < rounds * all.Count; turn++)
            await all[turn % all.Count].Measure();
        Console.WriteLine(load.Name);
        all.ForEach(entrant => Console.WriteLine(entrant.Describe(entrant.Rival ?? all[0])));
    }

    private async Task<Entrant> Tables(string name, TableProcesses tables, Work load, bool isOnLeader)
    {
        var path = $"{(load.IsRead ? "read" : "reserve")}?callers={load.Callers}&among={load.Among}&seconds={Seconds}";
        await WarmUp(() => Call(0), Compiled);
        return new(
            name, [.. tables.Running.Values.Select(one => one.Id)],
            async measure => await measure(() => Call(load.Callers > 1 ? SnapshotEntries : 0)));

        async Task<double> Compiled() => (await tables.Facts()).Sum(node => node.CompiledSeconds);

        async Task<TimedCalls> Call(int least) =>
            Count(tables, load, await tables.At<TimedCalls>(isOnLeader, $"{path}&least={least}"));
    }

    /// <summary>Warms the client up, and finds the size of the pool that suits it best.</summary>
    private async Task<Entrant> Postgres(
        string name, PostgresServer server, Work load, Func<PostgresShop, Task<bool>> call)
    {
        Dictionary<int, double> rates = [];
        await With(load.Callers, shop => WarmUp(
            () => Call(shop, Seconds), () => Task.FromResult(JitInfo.GetCompilationTime().TotalSeconds)));
        foreach (var size in load.Callers == 1 ? [1] : (int[])[2, 4, 8, 16, 32, 64])
            await With(size, async shop => rates[size] = (await Call(shop, 1)).PerSecond);
        var best = rates.MaxBy(one => one.Value).Key;
        return new(
            $"{name}, pool of {best}", server.ProcessIds,
            measure => With(best, shop => measure(() => Call(shop, Seconds))));

        async Task With(int connections, Func<PostgresShop, Task> use)
        {
            await using var shop = new PostgresShop(_databases[server], connections);
            await Call(shop, 0.5);              // opens the connections, and prepares their statements
            await use(shop);
        }

        async Task<TimedCalls> Call(PostgresShop shop, double seconds) =>
            Count(server, load, await TimedCalls.Run(load.Callers, seconds, 10 * load.Callers, () => call(shop)));
    }

    private TimedCalls Count(object side, Work load, TimedCalls calls)
    {
        Assert.Equal(0, calls.Failed);
        _acknowledged[side] = _acknowledged.GetValueOrDefault(side) + (load.IsRead ? 0 : calls.Done);
        return calls;
    }

    private async Task CheckTotals()
    {
        foreach (var (side, count) in _acknowledged)
        {
            await using var shop = side is PostgresServer server ? new PostgresShop(_databases[server], 1) : null;
            var totals = await (shop?.Totals() ?? ((TableProcesses)side).AtLeader<long[]>("totals"));
            Assert.Equal([count, count], totals);
        }

        Console.WriteLine("on each side, the orders and the stock agree with the acknowledged reservations");
    }

    private sealed record Work(string Part, string Name, int Callers, int Among, bool IsRead = false);

    /// <summary>One way to do a load. Its function prepares a run, and passes that on to be measured.</summary>
    private sealed class Entrant(string name, int[] processes, Func<Func<Func<Task<TimedCalls>>, Task>, Task> prepare)
    {
        private readonly List<(TimedCalls Calls, double CpuSeconds, long Bytes)> _runs = [];

        /// <summary>The one to which its ratio refers, if that is not the first.</summary>
        public Entrant? Rival { get; set; }

        public Task Measure() => prepare(async run =>
        {
            var (before, own) = (await ProcessUsage.WhenQuiet(processes), Environment.CpuUsage.TotalTime);
            var (calls, callers) = (await run(), (Environment.CpuUsage.TotalTime - own).TotalSeconds);
            var after = await ProcessUsage.WhenQuiet(processes);
            _runs.Add(
                (calls, after.CpuSeconds - before.CpuSeconds + callers, after.WrittenBytes - before.WrittenBytes));
        });

        public string Describe(Entrant ours)
        {
            var done = _runs.Sum(run => run.Calls.Done);
            var ratios = ours._runs.Zip(_runs, (our, own) => our.Calls.PerSecond / own.Calls.PerSecond).ToList();
            return $"  {name,-38} {Rate.Median(_runs.Select(run => run.Calls.PerSecond)):N0}/s, "
                + $"p99 {Rate.Median(_runs.Select(run => run.Calls.P99Ms)):F1} ms, "
                + $"{_runs.Sum(run => run.CpuSeconds) * 1e6 / done:N0} µs, "
                + $"{_runs.Sum(run => run.Bytes) / done:N0} bytes written" + (ours == this ? ""
                    : $"; tables have {Rate.Median(ratios):F2} times that ({ratios.Min():F2} to {ratios.Max():F2})");
        }
    }
}
