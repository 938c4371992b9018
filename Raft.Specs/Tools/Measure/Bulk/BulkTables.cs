using System.Diagnostics;
using System.Text.Json;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Tools.Measure;

/// <summary>The <see cref="Invoices"/> on three processes of one build.</summary>
/// <param name="name">What the results call it.</param>
/// <param name="build">The library and the <c>raft</c> command.</param>
/// <param name="rows">The size of the table.</param>
/// <param name="distance">Delays the network between the nodes, or is null.</param>
internal sealed class BulkTables(string name, ProductBuild build, long rows, Placement? distance = null) : IBulkSide
{
    private const string Routes = $"raft/groups/{ReservationService.Group}/v1";

    private static readonly int[] All = [0, 1, 2];

    private readonly TableProcesses _nodes = new(All.Length) { Operator = build.Program, Distance = distance };

    public string Name => name;

    private string Output => Path.Combine(_nodes.Folder, "output");

    public async Task Start()
    {
        _nodes.Compile(build, typeof(InvoiceService), "../Bulk/InvoiceService.cs", "../Bulk/Invoices.cs");
        await _nodes.Bootstrap();
    }

    public Task<long> Call(InvoiceCall kind, long from, long to) =>
        _nodes.AtLeader<long>($"call?kind={kind}&from={from}&to={to}&rows={rows}");

    public async Task Settle()
    {
        await Task.WhenAll(All.Select(node => _nodes.Post(node, $"{Routes}/snapshot?timeout=60s")));
        await Quiet();
    }

    public Task<double> BackUp() => ToFile("backup", Output);

    public Task<double> Export() => ToFile("export", "--output", Output);

    public async Task<double> Migrate()
    {
        await Deploy(release: 2);
        await Task.WhenAll(All.Select(node => _nodes.Responds(node, "ready")));
        await Settle();
        var clock = Stopwatch.StartNew();
        await _nodes.Operate("activate", "2");

        // Nothing lists the erasure of a table that is gone, but the state shrinks until it ends.
        var idle = TimeSpan.Zero;
        for (var (before, after) = (-1L, await StateBytes()); after != before; idle += ProcessUsage.Look)
        {
            await Quiet();
            (before, after) = (after, await StateBytes());
        }

        await Settle();
        return (clock.Elapsed - idle - ProcessUsage.Look).TotalSeconds;

        async Task<long> StateBytes() => (await _nodes.Facts()).Sum(node => node.StateBytes);
    }

    /// <summary>It includes the JIT compiler of three new processes, as after a rollout.</summary>
    public async Task<double> BuildIndex()
    {
        await Deploy(release: 3);
        await Wait.Until("the build has begun", async () => await StateOfNewIndex() is not null);
        var clock = Stopwatch.StartNew();
        while (await StateOfNewIndex() != "ready")
            await Task.Delay(50);
        return clock.Elapsed.TotalSeconds;
    }

    /// <summary>Builds that index again, and returns the share of their rate that 64 callers keep meanwhile.</summary>
    public async Task<double> ShareBesideABuild()
    {
        await _nodes.AtLeader<bool>("stock");
        await Reserve(seconds: 10);             // for the JIT compiler
        var (before, during) = (await Reserve(seconds: 4), new List<TimedCalls>());
        await _nodes.Post(0, $"{Routes}/indexes/invoices:Code/rebuild");
        do
            during.Add(await Reserve(seconds: 1));
        while (await StateOfNewIndex() != "ready");
        await Settle();
        var usual = (before.PerSecond + (await Reserve(seconds: 4)).PerSecond) / 2;
        return during.Sum(calls => calls.Done) / during.Sum(calls => calls.Seconds) / usual;

        Task<TimedCalls> Reserve(int seconds) =>
            _nodes.AtLeader<TimedCalls>($"reserve?callers=64&seconds={seconds}&least=0&among={Reservations.Products}");
    }

    /// <summary>Changes each row with a line of its own.</summary>
    public async Task<double> Correct()
    {
        await File.WriteAllLinesAsync(Output, Enumerable.Range(0, (int)rows).Select(key =>
        {
            var before = Invoices.RowOf(key, rows);
            var row = new { table = "invoices", key, before, after = before with { Cents = before.Cents + 1 } };
            return JsonSerializer.Serialize(new { rows = new[] { row } });
        }));
        return await ToFile("correct", Output, "--reason", "a measurement");
    }

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    private Task<ProcessUsage> Quiet() => ProcessUsage.WhenQuiet([.. _nodes.Running.Values.Select(one => one.Id)]);

    private async Task Deploy(int release)
    {
        foreach (var node in All)
            await _nodes.Kill(node);
        _nodes.Release = release;
        await Task.WhenAll(All.Select(_nodes.Start));
    }

    private async Task<double> ToFile(params string[] command)
    {
        var clock = Stopwatch.StartNew();
        await _nodes.Operate(command);
        var seconds = clock.Elapsed.TotalSeconds;
        File.Delete(Output);
        return seconds;
    }

    private async Task<string?> StateOfNewIndex() => (
        from table in (await _nodes.Get<JsonElement>(0, $"{Routes}/tables")).GetProperty("items").EnumerateArray()
        from index in table.GetProperty("indexes").EnumerateArray()
        where index.GetProperty("name").GetString() == "invoices:Code"
        select index.GetProperty("state").GetString()).SingleOrDefault();
}
