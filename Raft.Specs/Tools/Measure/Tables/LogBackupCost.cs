using System.Diagnostics;
using Raft.Actors.Machines;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Tools.Measure.Reservations;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure log-backup</c>: 64 callers reserve products by turns on a cluster with a log backup, and on one
/// without. Then the first loses all its disks under load, and is restored from its backup folder.
/// </summary>
internal sealed class LogBackupCost(Action<string> say) : IAsyncDisposable
{
    private const int IntervalSeconds = 10;

    private readonly TableProcesses _with = new(3), _without = new(3);
    private long _acknowledged;

    private string Backups => Path.Combine(_with.Folder, "backups");

    private int LogFiles => Directory.GetFiles(Backups, $"*{LogFile.Extension}").Length;

    public static async Task<bool> Run(int rounds, Action<string> say)
    {
        await using var run = new LogBackupCost(say);
        var rate = await run.Compare(rounds);
        var counts = await run.KillUnderLoad();
        run.RollForward(rate);
        return await run.Restore(counts);
    }

    public async ValueTask DisposeAsync()
    {
        await _with.DisposeAsync();
        await _without.DisposeAsync();
    }

    private async Task<double> Compare(int rounds)
    {
        _with.Hocon = $"raft.backup {{ every = 24h, folder = \"{Backups.WithSlashes()}\", log = {IntervalSeconds}s }}";
        foreach (var nodes in (TableProcesses[])[_with, _without])
        {
            await nodes.Bootstrap();
            await nodes.AtLeader<bool>("stock");
            await Reserve(nodes, 2 * IntervalSeconds);      // for the JIT compiler
        }

        List<(double With, double Without)> rates = [];
        while (rates.Count < rounds)
        {
            // A turn begins with a file and ends just after the next, so that it pays for copying its own entries.
            var files = LogFiles;
            await Wait.Until("there is another log file", () => LogFiles > files);
            var own = await Reserve(_with, IntervalSeconds + 1);
            rates.Add((own.PerSecond, (await Reserve(_without, IntervalSeconds - 2)).PerSecond));
        }

        var ratios = rates.Select(one => one.With / one.Without).Order().ToList();
        var (with, without) = (rates.Average(one => one.With), rates.Average(one => one.Without));
        say($"64 callers: {with:N0} commands/s with the log backup, and {without:N0} without: {with / without:F2} "
            + $"times, {ratios[0]:F2} to {ratios[^1]:F2} in single turns");
        foreach (var node in _without.Running.Keys.ToList())
            await _without.Kill(node);
        return with;
    }

    /// <summary>Returns the number of acknowledged orders at the end of each second, the latest first.</summary>
    private async Task<Stack<long>> KillUnderLoad()
    {
        Stack<long> counts = [];
        for (var left = (2 * IntervalSeconds) + Random.Shared.Next(IntervalSeconds); left > 0; left--)
        {
            await Reserve(_with, 1);
            counts.Push(_acknowledged);
        }

        var last = Record.ExceptionAsync(() => Reserve(_with, 1));
        foreach (var node in _with.Running.Keys.ToList())
        {
            await _with.Kill(node);
            Directory.Delete(_with.DataOf(node), recursive: true);
        }

        await last;
        return counts;
    }

    private void RollForward(double commandsPerSecond)
    {
        var files = new HistoryFiles(name => File.OpenRead(Path.Combine(Backups, name)), _with.Folder, (_, _) => { });
        var names = Directory.GetFiles(Backups).Select(Path.GetFileName).OfType<string>();
        var shard = new BackupListing(names, files).HistoriesOf(ReservationService.Group).Single().Shards.Single();
        var first = shard.Spans.Single().Backups[0];

        // The first pass is for the JIT compiler.
        foreach (var (pass, share) in ((int[])[10, 10, 1]).Index())
        {
            var (entries, clock) = ((shard.LastIndex - first.Index) / share, Stopwatch.StartNew());
            using var tables = new RolledTables(shard, first, files);
            tables.RollTo(first.Index + entries);
            tables.Save(File.Create(Path.Combine(_with.Folder, "image")), null).Dispose();
            var rate = entries / clock.Elapsed.TotalSeconds;
            if (pass > 0)
                say($"rolling {entries:N0} entries forward: {rate:N0}/s, {rate / commandsPerSecond:F1} times as fast "
                    + "as they ran");
        }
    }

    private async Task<bool> Restore(Stack<long> counts)
    {
        var clock = Stopwatch.StartNew();
        await using var raft = HostProcess.Start(
            "restore", Backups, "--at", "latest", "--group", ReservationService.Group, "--config", $"{_with.DataOf(0)}.json");
        Assert.True(await raft.Exit(TimeSpan.FromHours(1)) == 0, $"raft restore: {raft.Output}{raft.Error}");
        say($"raft restore --at latest: {clock.Elapsed.TotalSeconds:F0} s");
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_with.Start));
        await _with.Responds(0, "ready");
        var totals = await _with.Get<long[]>(0, "totals");
        var seconds = counts.Count(count => count > totals[0]);
        say($"after the loss of all disks: {totals[0]:N0} of {_acknowledged:N0} orders are back. The others are from "
            + $"the last {seconds} s, and the interval is {IntervalSeconds} s");
        return totals[0] == totals[1] && seconds <= 2 * IntervalSeconds;
    }

    private async Task<TimedCalls> Reserve(TableProcesses nodes, int seconds)
    {
        var calls = await nodes.AtLeader<TimedCalls>($"reserve?callers=64&among={Products}&seconds={seconds}&least=0");
        _acknowledged += nodes == _with ? calls.Done : 0;
        return calls;
    }
}
