using System.Diagnostics;
using static Raft.Specs.Tools.Measure.MeasureVerb;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure migration</c>: three nodes with 1 GiB of memory each migrate a table with two indexes, while 64
/// callers write random keys. It runs at a tenth of its size, and at all of it.
/// </summary>
internal sealed class TableMigration(Action<string> say) : IAsyncDisposable
{
    private const long Memory = 1L << 30, Step = 20_000;
    private const int Writers = 64;

    private readonly TableProcesses _nodes = new(3, Memory);
    private long _items;

    public static async Task<bool> Run(long bytes, Action<string> say)
    {
        var isWell = true;
        foreach (var size in (long[])[bytes / 10, bytes])
        {
            await using var run = new TableMigration(say);
            await run.Load(size);
            isWell &= await run.Measure();
        }

        return isWell;
    }

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    private async Task Load(long bytes)
    {
        await _nodes.Bootstrap();
        for (; (await _nodes.Facts())[0].StateBytes < bytes; _items += Step)
            await _nodes.AtLeader<bool>($"load?from={_items}&to={_items + Step}");
        say($"{MiB((await _nodes.Facts())[0].StateBytes)}, {_items:N0} rows");
    }

    private async Task<bool> Measure()
    {
        var usual = await WarmRate();
        say($"  the old release: {usual:N0} writes/s");
        _nodes.Migrates = true;
        foreach (var node in (int[])[0, 1, 2])
        {
            await _nodes.Kill(node);
            await _nodes.Start(node);
            await _nodes.Responds(node, "has");
        }

        say($"  the new release before its activation: {await WarmRate() / usual:F2} times that");
        var (term, clock, runs) = ((await _nodes.Facts())[0].Term, Stopwatch.StartNew(), new List<TimedCalls>());
        say($"  at the activation, with the rows of those writes: {MiB((await _nodes.Facts())[0].StateBytes)}");
        await _nodes.Operate("activate", "2");
        while (await _nodes.Get<int>(0, "version") < 2)
            runs.Add(await Put(seconds: 2));

        var (failed, elections) = (runs.Sum(run => run.Failed), (await _nodes.Facts())[0].Term - term);
        var (rate, memory) = (runs.Sum(run => run.Done) / runs.Sum(run => run.Seconds),
            _nodes.Running.Values.Max(node => node.Memory.Peak));
        say($"  during the copy: {rate / usual:F2} times that, {failed} failed, {elections} elections");
        say($"  the copy took {clock.Elapsed.TotalSeconds:F0} s; most resident memory of a node: {MiB(memory)}");
        return failed + elections == 0 && memory < Memory;
    }

    private async Task<double> WarmRate()
    {
        await Put(seconds: 10);                 // for the JIT compiler
        return (await Put(seconds: 10)).PerSecond;
    }

    private Task<TimedCalls> Put(int seconds) =>
        _nodes.AtLeader<TimedCalls>($"put?callers={Writers}&seconds={seconds}&least=0&among={_items}");
}
