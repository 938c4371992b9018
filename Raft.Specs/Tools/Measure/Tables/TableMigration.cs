using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Tools.Measure.MeasureVerb;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure migration</c>: three nodes with 1 GiB of memory each migrate a table with two indexes, while 64
/// callers replace random rows, so that the table does not grow. It runs at a tenth of its size, and at all of it.
/// </summary>
internal sealed class TableMigration(Action<string> say) : IAsyncDisposable
{
    private const long Memory = 1L << 30, Step = 20_000;
    private const int Writers = 64;

    /// <summary>A rate counts only if it includes a snapshot of each node.</summary>
    private const long OneSnapshot = 50_000;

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
        var usual = await Warm();
        say($"  the old release: {usual}");
        _nodes.Release = 2;
        foreach (var node in (int[])[0, 1, 2])
        {
            await _nodes.Kill(node);
            await _nodes.Start(node);
            await _nodes.Responds(node, "ready");
        }

        var converting = await Warm();
        say($"  the new release before its activation: {converting.Beside(usual)}");
        var term = (await _nodes.Facts())[0].Term;
        var activation = _nodes.Operate("activate", "2");
        var (clock, copying) = (Stopwatch.StartNew(), default(Phase));
        do
            copying += await Replace(seconds: 1);
        while (!activation.IsCompleted);
        await activation;

        var (seconds, elections) = (clock.Elapsed.TotalSeconds, (await _nodes.Facts())[0].Term - term);
        var memory = _nodes.Running.Values.Max(node => node.Memory.Peak);
        say($"  during the copy: {copying.Beside(usual)}");
        say($"  the copy took {seconds:F0} s, {_items / seconds:N0} rows/s, with {copying.Failed} failed writes and "
            + $"{elections} elections; most resident memory of a node: {MiB(memory)}");
        return copying.Failed + elections == 0 && memory < Memory;
    }

    private async Task<Phase> Warm()
    {
        await Replace(seconds: 10);             // for the JIT compiler
        return await Replace(seconds: 0, least: OneSnapshot);
    }

    private async Task<Phase> Replace(int seconds, long least = 0)
    {
        var before = HostProcess.CpuOf(_nodes.Running.Values);
        var calls = await _nodes.AtLeader<TimedCalls>(
            $"replace?callers={Writers}&seconds={seconds}&least={least}&among={_items}");
        return new(calls.Done, calls.Failed, calls.Seconds, HostProcess.CpuOf(_nodes.Running.Values) - before);
    }

    private readonly record struct Phase(long Done, long Failed, double Seconds, TimeSpan Cpu)
    {
        private double Rate => Done / Seconds;

        private double CpuPerWrite => Cpu.TotalMicroseconds / Done;

        public static Phase operator +(Phase one, Phase other) =>
            new(one.Done + other.Done, one.Failed + other.Failed, one.Seconds + other.Seconds, one.Cpu + other.Cpu);

        /// <summary>The second ratio holds even if other programs have taken a changing part of the machine.</summary>
        public string Beside(Phase usual) =>
            $"{Rate / usual.Rate:F2} times that, or {usual.CpuPerWrite / CpuPerWrite:F2} by CPU time; {this}";

        public override string ToString() =>
            $"{Rate:N0} writes/s on {Cpu.TotalSeconds / Seconds:F1} cores, {CpuPerWrite:N0} µs each";
    }
}
