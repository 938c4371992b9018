using System.Diagnostics;
using System.Globalization;
using Raft.AspNetCore;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Tools.Measure.MeasureVerb;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure placement</c>: three hosts of a placed set grow to six under load. With faults, a zone is then cut
/// off, one host is drained, one is killed and one loses its disk, and at last a backup is restored in parts.
/// </summary>
internal sealed class PlacedSetLife(int stateMiB, bool hasFaults)
{
    private const int Share = 3 * PlacedProcess.Shards / PlacedProcesses.Size;

    private static readonly int[] All = [.. Enumerable.Range(1, PlacedProcesses.Size)];

    private PlacedProcesses _hosts = null!;
    private CheckingWriters _writers = null!;
    private Action<string> _say = null!;
    private bool _isWell = true;

    public async Task<bool> Run(Action<string> say)
    {
        await using var hosts = new PlacedProcesses();
        await using var writers = new CheckingWriters(hosts, (int)(((long)stateMiB << 20) / Parcels.Bytes));
        (_hosts, _writers, _say) = (hosts, writers, say);
        await Task.WhenAll(All[..3].Select(host => hosts.Start(host)));
        await hosts.Until("the set is founded", async () => (await hosts.Raft(1, "bootstrap")).Code == 0);
        await hosts.Settled();
        var empty = await Needs();
        await writers.Fill();
        writers.Start();
        await Phase($"three hosts with {stateMiB} MiB, warming up", mayFail: false, () => Task.Delay(20_000));
        await Phase("three hosts at rest", mayFail: false, () => Task.Delay(10_000));
        var full = await Needs();
        writers.Lap();

        var backup = await Grow();
        await Task.Delay(PlacedProcesses.DeadServer);      // a host keeps a replica for a while after its move
        var spread = await Needs();
        Report("heap", empty.Heap, full.Heap, spread.Heap);
        Report("disk", empty.Disk, full.Disk, spread.Disk);
        writers.Lap();
        if (hasFaults)
            await Faults();
        await writers.Stop();
        var lost = await writers.Lost(DateTime.MaxValue);
        Check(lost == 0, $"{lost} keys have lost a write");
        if (hasFaults)
            await Restore(backup);
        return _isWell;
    }

    private static string Replicas(PlacementBody placement) =>
        string.Join(", ", placement.Hosts.Select(host => $"{host.Node} {host.Replicas}"));

    private static DateTime TimeOf(string backup) => DateTime.ParseExact(
        Path.GetFileName(backup).Split('-')[1], "yyyyMMdd'T'HHmmssfff'Z'", CultureInfo.InvariantCulture);

    /// <summary>Returns a scheduled backup that began during a move.</summary>
    private async Task<string?> Grow()
    {
        await Phase("a fourth host starts and fills", mayFail: false, async () =>
        {
            await _hosts.Start(4);
            await _hosts.Settled();
        });
        List<DateTime> moving = [];
        await Phase("two more hosts start and fill", mayFail: false, async () =>
        {
            await Task.WhenAll(_hosts.Start(5), _hosts.Start(6, takesBackups: hasFaults));
            for (var settled = _hosts.Settled(); !settled.IsCompleted;)
            {
                if (await _hosts.Placement(1) is { Moves.Count: > 0 })
                    moving.Add(DateTime.UtcNow);
            }
        });
        var placement = await _hosts.Settled();
        Check(placement.Hosts.All(host => host.Replicas == Share), $"replicas: {Replicas(placement)}");
        _writers.Through = All;
        if (!hasFaults)
            return null;
        // A file has the time at which its writing began, and was last written when that ended.
        return await Wait.For(
            "a backup from during the moves is complete",
            () => Task.FromResult(Directory.GetFiles(_hosts.Backups, "*.raft").Order().LastOrDefault(file =>
                moving.Exists(time => time > TimeOf(file) && time < File.GetLastWriteTimeUtc(file)))),
            file => file is not null);
    }

    private async Task Faults()
    {
        _writers.Through = [1, 2, 4, 5];
        await Phase("a zone is cut off, and returns", mayFail: true, async () =>
        {
            _hosts.CutOff([3, 6]);
            var hasMoved = false;
            for (var clock = Stopwatch.StartNew(); clock.Elapsed < 3 * PlacedProcesses.DeadServer;)
                hasMoved |= (await _hosts.Placement(1))?.Hosts.Any(host => host.Replicas != Share) == true;
            var status = await _hosts.Raft(1, "status", "--json");
            var isReported = status.Output.Contains("zone-silent", StringComparison.Ordinal);
            Check(isReported && !hasMoved, "the silent zone is a problem, and moves nothing");
            _hosts.Heal();
            await Task.WhenAll(_hosts.Start(3), _hosts.Start(6));      // the split-brain resolver has downed them
            await _hosts.Settled();
        });
        _writers.Through = All;
        await Phase("h6 is drained", mayFail: false, async () =>
            Check(await _hosts.Raft(1, "remove", "h6") is var drain && drain.Code == 0, drain.Output.Trim()));
        _writers.Through = [1, 2, 3];
        await _hosts.Stop(6);
        await Phase("h5 is killed for good", mayFail: true, async () =>
        {
            await _hosts.Kill(5);
            _say($"replicas: {Replicas(await _hosts.Settled())}");
        });
        await Phase("h4 loses its disk", mayFail: true, async () =>
        {
            await _hosts.Kill(4);
            Directory.Delete(_hosts.FolderOf(4), recursive: true);
            await _hosts.Start(4);
            _say($"replicas: {Replicas(await _hosts.Settled())}");
        });
    }

    private async Task Restore(string? backup)
    {
        var clock = Stopwatch.StartNew();
        foreach (var host in All)
            await _hosts.Kill(host);
        foreach (var host in All)
        {
            Directory.Delete(_hosts.FolderOf(host), recursive: true);
            var part = Enumerable.Range(1, PlacedProcess.Shards).Where(shard => shard % All.Length == host - 1);
            var done = await CliRun.Run(
                "restore", backup!, "--config", _hosts.Configure(host), "--group", PlacedProcess.Set,
                "--shards", string.Join(',', part));
            if (done.Code != 0)
                throw new InvalidOperationException($"raft restore has failed on h{host}: {done.Error}");
        }

        await Task.WhenAll(All.Select(host => _hosts.Start(host)));
        _say($"six new hosts with a part of the backup each have settled after {clock.Elapsed.TotalSeconds:F0} s: "
            + Replicas(await _hosts.Settled()));
        _writers.Through = All;
        var lost = await _writers.Lost(TimeOf(backup!));
        Check(lost == 0, $"{lost} keys lack a write from before that backup");
    }

    private async Task Phase(string name, bool mayFail, Func<Task> run)
    {
        var clock = Stopwatch.StartNew();
        await run();
        var (writes, failures, p99) = _writers.Lap();
        Check(
            mayFail || failures == 0,
            $"{name}: {clock.Elapsed.TotalSeconds:F0} s, {writes:N0} writes, {failures} failed, p99 {p99:F0} ms");
    }

    /// <summary>The average of the first three hosts.</summary>
    private async Task<(long Heap, long Disk)> Needs()
    {
        var all = await Task.WhenAll(All[..3].Select(_hosts.Needs));
        return (all.Sum(one => one.Heap) / all.Length, all.Sum(one => one.Disk) / all.Length);
    }

    private void Report(string what, long empty, long full, long spread) => _say(
        $"{what} of a host: {MiB(empty)} empty, {MiB(full)} among three, {MiB(spread)} among six; "
        + $"that is {(spread - empty) / (double)(full - empty):P0} of what it had above an empty host's");

    private void Check(bool isWell, string line)
    {
        _isWell &= isWell;
        _say(isWell ? line : $"WRONG: {line}");
    }
}
