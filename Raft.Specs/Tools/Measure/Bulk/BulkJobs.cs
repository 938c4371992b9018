using System.Diagnostics;
using Raft.Host.Configuration;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure bulk</c>: jobs over many rows, by turns on tables, on the last release and on a replicated
/// PostgreSQL. Each round begins with new servers, and runs at a tenth of the size and at all of it.
/// </summary>
internal sealed class BulkJobs(string[] parts)
{
    private const int Lines = 10_000, RoundTripMs = 10, Pages = 2000, ScannedRows = 1_000_000;

    /// <summary>The seconds of each round, by the job, the number of rows and the side.</summary>
    private readonly OrderedDictionary<(string Job, long Rows), OrderedDictionary<string, List<double>>> _times = [];

    private List<IBulkSide> _sides = [];
    private long _rows;

    public static string[] Parts => ["reads", "copies", "writes", "migration", "index", "callers", "corrections"];

    /// <param name="parts">Some of <see cref="Parts"/>, or none for all.</param>
    /// <param name="rows">The larger size.</param>
    /// <param name="rounds">How often each job runs.</param>
    /// <param name="isAlone">Whether to leave out the other sides, for a profile.</param>
    public static async Task<int> Run(string[] parts, long rows, int rounds, bool isAlone)
    {
        if (!OperatingSystem.IsLinux() || (!isAlone && PostgresServer.Programs is null))
            throw new UsageException("measure bulk needs Linux, and PostgreSQL's initdb in PATH");
        if (rows % (50 * InvoiceService.RowsOfAWrite) != 0)
            throw new UsageException($"--rows must be a multiple of {50 * InvoiceService.RowsOfAWrite}");
        List<(string Name, ProductBuild Build)> builds = [("tables", ProductBuild.Present)];
        if (!isAlone)
            builds.Add((Release.Last.Version, await Release.Last.Build()));
        Console.WriteLine(ProcessUsage.Processor);
        var jobs = new BulkJobs(parts is [] ? Parts : parts);
        for (var round = 0; round < rounds; round++)
        {
            foreach (var size in parts is ["corrections"] ? [] : (long[])[rows / 10, rows])
            {
                IBulkSide[] rival = isAlone ? [] : [new BulkPostgres(size)];
                await jobs.With(
                    [.. builds.Select(one => new BulkTables(one.Name, one.Build, size)), .. rival], size, jobs.RunAll);
            }

            await jobs.Correct(builds);
        }

        jobs.Report(rows / 10);
        return 0;
    }

    private async Task With(List<IBulkSide> sides, long rows, Func<Task> run)
    {
        (_sides, _rows) = (sides, rows);
        try
        {
            foreach (var side in sides)
                await side.Start();
            await run();
        }
        finally
        {
            foreach (var side in sides)
                await side.DisposeAsync();
        }
    }

    private async Task RunAll()
    {
        var batches = _rows / InvoiceService.RowsOfAWrite;
        await Write("a load", InvoiceCall.Load, batches);
        if (parts.Contains("reads"))
        {
            var scans = Math.Max(2, ScannedRows / _rows);
            await Read("a scan", InvoiceCall.Scan, scans);
            await Read("a count of a fifth", InvoiceCall.Count, scans);
            await Read("a sum of a fifth", InvoiceCall.Sum, scans);
            await Read("a page", InvoiceCall.Page, Pages);
        }

        if (parts.Contains("copies"))
        {
            await Operate("a backup", side => side.BackUp());
            await Operate("an export", side => side.Export());
        }

        if (parts.Contains("writes"))
        {
            await Write("an update of a fifth", InvoiceCall.Update, batches / 5);
            await Write("a deletion of a fifth", InvoiceCall.Delete, batches / 5);
            await Write(null, InvoiceCall.Load, batches / 5);
        }

        await ChangeTheTable();
    }

    /// <summary>Each of these parts needs the one before.</summary>
    private async Task ChangeTheTable()
    {
        if (!parts.Intersect(["migration", "index", "callers"]).Any())
            return;
        await Operate("a migration", side => side.Migrate());
        await Agree(null, InvoiceCall.Scan, 0, 1);
        if (parts.Intersect(["index", "callers"]).Any())
            await Operate("an index build", side => side.BuildIndex());
        // The last release builds an index again only if its build has failed.
        if (parts.Contains("callers") && _sides[0] is BulkTables tables)
            Console.WriteLine(
                $"{_rows:N0} rows, {tables.Name}: 64 callers keep {await tables.ShareBesideABuild():F2} of their rate "
                + "during an index build");
    }

    private async Task Correct(List<(string Name, ProductBuild Build)> builds)
    {
        if (!parts.Contains("corrections"))
            return;
        using var distance = new Placement(RoundTripMs, fsyncMs: 0);
        await With([.. builds.Select(one => new BulkTables(one.Name, one.Build, Lines, distance))], Lines, async () =>
        {
            await Write(null, InvoiceCall.Load, Lines / InvoiceService.RowsOfAWrite);
            await Operate($"corrections, {RoundTripMs} ms apart", side => ((BulkTables)side).Correct());
            await Agree(null, InvoiceCall.Scan, 0, 1);
        });
    }

    private async Task Write(string? job, InvoiceCall kind, long calls)
    {
        List<long> results = [];
        await Operate(job, async side =>
        {
            var clock = Stopwatch.StartNew();
            results.Add(await side.Call(kind, 0, calls));
            return clock.Elapsed.TotalSeconds;
        });
        Assert.Single(results.Distinct());
    }

    /// <summary>The first calls are for the JIT compiler and the caches.</summary>
    private async Task Read(string job, InvoiceCall kind, long calls)
    {
        await Agree(null, kind, 0, calls);
        await Agree(job, kind, calls, 2 * calls);
    }

    /// <summary>Notes the time of one of several reads, which must give the same result on all sides.</summary>
    private async Task Agree(string? job, InvoiceCall kind, long from, long to)
    {
        List<long> results = [];
        foreach (var side in _sides)
        {
            var clock = Stopwatch.StartNew();
            results.Add(await side.Call(kind, from, to));
            Note(job, side, clock.Elapsed.TotalSeconds / (to - from));
        }

        Assert.Single(results.Distinct());
    }

    private async Task Operate(string? job, Func<IBulkSide, Task<double>> run)
    {
        foreach (var side in _sides)
        {
            Note(job, side, await run(side));
            await side.Settle();
        }
    }

    private void Note(string? job, IBulkSide side, double seconds)
    {
        if (job is null)
            return;
        _times.TryAdd((job, _rows), []);
        _times[(job, _rows)].TryAdd(side.Name, []);
        _times[(job, _rows)][side.Name].Add(seconds);
        Console.WriteLine($"{_rows:N0} rows, {side.Name}: {job} in {seconds * 1000:N2} ms");
    }

    private void Report(long smaller)
    {
        Console.WriteLine("the medians, and the time of tables divided by that of each other side:");
        foreach (var ((job, rows), sides) in _times)
        {
            var own = sides.GetAt(0).Value;
            var others = sides.Skip(1).Select(side =>
                $"; {side.Key} {Rate.Median(side.Value) * 1000:N2} ms, "
                + $"{Rate.Median(own.Zip(side.Value, (ours, theirs) => ours / theirs)):F3}");
            var growth = rows != smaller && _times.TryGetValue((job, smaller), out var small)
                ? $"; {Rate.Median(own) / Rate.Median(small.GetAt(0).Value):F1} times as long as with a tenth"
                : "";
            Console.WriteLine(
                $"  {job}, {rows:N0} rows: {Rate.Median(own) * 1000:N2} ms{string.Concat(others)}{growth}");
        }
    }
}
