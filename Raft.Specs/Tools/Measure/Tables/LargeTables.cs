using System.Diagnostics;
using static Raft.Specs.Tools.Measure.MeasureVerb;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure large-tables</c>: one table with two indexes grows on a node that has 1 GiB of memory. At a tenth
/// of its size and at all of it, the node is killed, backed up and exported. At 0.3 times those sizes, two more members
/// join and take random writes.
/// </summary>
internal sealed class LargeTables(Action<string> say) : IAsyncDisposable
{
    private const long Memory = 1L << 30, Step = 20_000, SnapshotEntries = 50_000;

    private readonly TableProcesses _nodes = new(1, Memory);
    private long _items, _stateBytes, _mostDiskBytes;
    private bool _isWell = true;

    public static async Task<bool> Run(long bytes, Action<string> say)
    {
        await using var run = new LargeTables(say);
        await run._nodes.Bootstrap();
        foreach (var size in (long[])[bytes / 10, bytes])
        {
            await run.At(size * 3 / 10, "three nodes", run.MeasureThree);
            await run.At(size, "one node", run.MeasureOne);
        }

        return run._isWell;
    }

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    private async Task At(long bytes, string what, Func<Task> measure)
    {
        var clock = Stopwatch.StartNew();
        for (; (_stateBytes = (await _nodes.Facts())[0].StateBytes) < bytes; _items += Step)
            await _nodes.Get<bool>(0, $"load?from={_items}&to={_items + Step}");
        say($"{what} with {MiB(_stateBytes)}, {_items:N0} rows, loaded in {clock.Elapsed.TotalSeconds:F0} s");

        _mostDiskBytes = 0;
        var work = measure();
        while (!await Wait.Ends(work, TimeSpan.FromSeconds(1)))
            _mostDiskBytes = Math.Max(_mostDiskBytes, Enumerable.Range(0, 3).Max(DiskBytesOf));
        await work;
        say($"  most disk space of a node: {MiB(_mostDiskBytes)}, {1.0 * _mostDiskBytes / _stateBytes:F1} times that");
    }

    private async Task MeasureThree()
    {
        foreach (var node in (int[])[1, 2])
        {
            await _nodes.Start(node);
            await UnderLoad($"member {node + 1}", "add", $"n{node}", _nodes.AddressOf(node));
        }

        var term = (await _nodes.Facts())[0].Term;
        await Put(64, 0, SnapshotEntries / 2);  // for the JIT compiler
        var calls = await Put(64, 0, 2 * SnapshotEntries);
        var elections = (await _nodes.Facts())[0].Term - term;
        _isWell &= elections == 0;
        say($"  random keys: {calls.PerSecond:N0}/s, p99 {calls.P99Ms:F0} ms, {calls.Failed} failed, "
            + $"{elections} elections");
        ShowMemory();
        foreach (var node in (int[])[2, 1])
        {
            await _nodes.Operate("remove", $"n{node}");
            await _nodes.Kill(node);
            Directory.Delete(_nodes.DataOf(node), recursive: true);
        }
    }

    private async Task MeasureOne()
    {
        // Each start then replays as many entries: half of those between two snapshots.
        await _nodes.Operate("snapshot");
        await Put(64, 0, SnapshotEntries / 2);
        ShowMemory();
        var clock = Stopwatch.StartNew();
        await _nodes.Kill(0);
        await _nodes.Start(0);
        await _nodes.Responds(0, "ready");
        say($"  from kill -9 until it serves: {clock.Elapsed.TotalSeconds:F1} s");

        var file = Path.Combine(_nodes.Folder, "output");
        await UnderLoad("backup", "backup", file);
        File.Delete(file);
        await UnderLoad("export", "export", "--output", file);
        File.Delete(file);
        ShowMemory();
    }

    /// <summary>Runs a command while one caller writes random keys without a pause.</summary>
    private async Task UnderLoad(string what, params string[] command)
    {
        var (work, clock, runs) = (_nodes.Operate(command), Stopwatch.StartNew(), new List<TimedCalls>());
        while (!work.IsCompleted)
            runs.Add(await Put(1, 1, 0));
        await work;
        say($"  {what}: {clock.Elapsed.TotalSeconds:F0} s, beside {runs.Sum(run => run.Done):N0} writes, of which "
            + $"{runs.Sum(run => run.Failed)} failed");
    }

    private async Task<TimedCalls> Put(int callers, int seconds, long least)
    {
        var path = $"put?callers={callers}&seconds={seconds}&least={least}&among={_items}";
        var calls = await _nodes.Get<TimedCalls>(0, path);
        _isWell &= calls.Failed == 0;
        return calls;
    }

    private void ShowMemory()
    {
        var most = _nodes.Running.Values.Max(node => node.Memory.Peak);
        _isWell &= most < Memory;
        say($"  most resident memory of a node: {MiB(most)}");
    }

    private long DiskBytesOf(int node)
    {
        try
        {
            return new DirectoryInfo(_nodes.DataOf(node)).EnumerateFiles("*", SearchOption.AllDirectories)
                .Sum(file => file.Length);
        }
        catch (IOException)
        {
            return 0;                           // the node does not exist, or has just deleted a file
        }
    }
}
