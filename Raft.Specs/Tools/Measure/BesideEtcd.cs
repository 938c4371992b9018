using System.ComponentModel;
using System.Diagnostics;
using Raft.Host.Bench;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure etcd</c>: three nodes and three members of etcd get the same loads by turns. It needs the programs
/// <c>etcd</c>, <c>etcdctl</c>, <c>h2load</c> and <c>cc</c>, and a machine that does nothing else.
/// </summary>
internal static class BesideEtcd
{
    private const int Rounds = 5, TailRounds = 3;
    private const int Keys = GrpcLoad.Keys;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    private static readonly Dictionary<string, Func<Task>> Parts = new()
    {
        ["start"] = ShowStart,
        ["rates"] = () => ShowRates(
            ("puts", GrpcLoad.Put, GrpcLoad.Put, [1, 64, 256]),
            ("linearizable reads", GrpcLoad.Range, GrpcLoad.Range, [64])),
        ["tail"] = ShowTail,
        ["http"] = () => ShowRates(
            ("writes by HTTP/2", GrpcLoad.Put, H2Load.Http2, [64]),
            ("writes by HTTP/1.1", GrpcLoad.Put, H2Load.Http1, [64])),
        ["get"] = ShowGet,
        ["pages"] = () => ForEach(ShowPages),
        ["watchers"] = () => ForEach(ShowWatchers),
        ["memory"] = ShowMemory,
        ["zones"] = () => ShowApart(roundTripMs: 4, fsyncMs: 4),
        ["regions"] = () => ShowApart(roundTripMs: 60, fsyncMs: 2),
    };

    public static string[] Names => [.. Parts.Keys];

    /// <summary>Measures some parts, or all. Returns the exit code.</summary>
    public static async Task<int> Run(string[] parts)
    {
        try
        {
            // Its versions differ much in speed, and Debian 12 and conda-forge have 3.4.
            Console.WriteLine((await Tool.Run(".", "etcd", "--version")).Split('\n')[0]);
            foreach (var part in parts.Length > 0 ? parts : [.. Parts.Keys])
                await Parts[part]();
            return 0;
        }
        catch (Win32Exception missing)
        {
            Console.Error.WriteLine($"raft: measure etcd needs etcd, etcdctl, h2load and cc: {missing.Message}");
            return 3;
        }
    }

    private static async Task ForEach(Func<Contender, Task> measure)
    {
        foreach (var start in new[] { Contender.StartEtcd, Contender.StartRaft })
        {
            await using var target = await start(null);
            await measure(target);
        }
    }

    private static async Task ShowStart()
    {
        var rates = new List<Rate>();
        for (var round = 0; round < Rounds; round++)
            await ForEach(async target => rates.Add(await GrpcLoad.Put.Run(target, 64, seconds: 6)));
        Show("64 clients, puts, the first 6 s", [.. rates.Chunk(2).Select(pair => (pair[0], pair[1]))]);
    }

    private static async Task ShowRates(params (string Name, ILoad Theirs, ILoad Ours, int[] Sizes)[] loads)
    {
        await using var etcd = await Contender.StartEtcd();
        await using var raft = await Contender.StartRaft();
        GrpcLoad.Fill(etcd);
        GrpcLoad.Fill(raft);
        foreach (var (name, theirs, ours, sizes) in loads)
        {
            await ours.Run(raft, 64, seconds: 2);
            foreach (var clients in sizes)
            {
                var pairs = new List<(Rate, Rate)>();
                for (var round = 0; round < Rounds; round++)
                    pairs.Add((await theirs.Run(etcd, clients, 2), await ours.Run(raft, clients, 2)));
                Show($"{clients} {(clients == 1 ? "client" : "clients")}, {name}", pairs);
            }
        }
    }

    /// <summary>Each run has two snapshots of each node.</summary>
    private static async Task ShowTail()
    {
        await using var etcd = await Contender.StartEtcd();
        await using var raft = await Contender.StartRaft();
        GrpcLoad.Fill(etcd);
        GrpcLoad.Fill(raft);
        foreach (var clients in (int[])[64, 256])
        {
            var pairs = new List<(Rate Etcd, Rate Raft)>();
            for (var round = 0; round < TailRounds; round++)
                pairs.Add((GrpcLoad.Put.Repeat(etcd, clients, Keys), GrpcLoad.Put.Repeat(raft, clients, Keys)));
            Show($"{clients} clients, {Keys:N0} puts", pairs);
            var ratios = pairs.ConvertAll(pair => pair.Raft.P999Ms / pair.Etcd.P999Ms);
            Console.WriteLine(
                $"  p99.9: {Rate.Median(ratios):F2} times as long ({ratios.Min():F2} to {ratios.Max():F2})");
        }
    }

    private static async Task ShowApart(int roundTripMs, int fsyncMs)
    {
        using var place = new Placement(roundTripMs, fsyncMs);
        await using var etcd = await Contender.StartEtcd(place);
        await using var raft = await Contender.StartRaft(place);
        var small = await ByTurns(DistantLoads.AtRandom);
        Show($"{place}, puts at random times", small.ConvertAll(two => (two.Etcd.Puts, two.Raft.Puts)), true);
        Show($"{place}, reads at random times", small.ConvertAll(two => (two.Etcd.Reads, two.Raft.Reads)), true);
        Show($"{place}, 64 clients, 64 KiB by gRPC", await ByTurns(DistantLoads.LargeByGrpc));
        Show($"{place}, 64 clients, 64 KiB by JSON", await ByTurns(DistantLoads.LargeByJson));

        async Task<List<(T Etcd, T Raft)>> ByTurns<T>(Func<Contender, Task<T>> load)
        {
            var pairs = new List<(T, T)>();
            for (var round = 0; round < Rounds; round++)
                pairs.Add((await load(etcd), await load(raft)));
            return pairs;
        }
    }

    /// <summary>Each ratio is of two loads in a row, because the speed of the machine changes.</summary>
    private static void Show(string load, List<(Rate Etcd, Rate Raft)> pairs, bool isLatency = false)
    {
        var ratios = pairs.ConvertAll(
            pair => isLatency ? pair.Raft.P50Ms / pair.Etcd.P50Ms : pair.Raft.PerSecond / pair.Etcd.PerSecond);
        Console.WriteLine($"{load} | etcd {Rate.Median(pairs.ConvertAll(pair => pair.Etcd))} | raft "
            + $"{Rate.Median(pairs.ConvertAll(pair => pair.Raft))} | {Rate.Median(ratios):F2} times "
            + (isLatency ? "as long " : "") + $"({ratios.Min():F2} to {ratios.Max():F2})");
    }

    private static async Task ShowGet()
    {
        await using var etcd = await Contender.StartEtcd();
        await using var raft = await Contender.StartRaft();
        var (theirs, ours) = ($"{etcd.Leader}", $"{raft.Leader}");
        await Time(() => HostProcess.StartFile("etcdctl", "--endpoints", theirs, "put", "ana", "4"));
        await Time(() => HostProcess.Start("set", "ana", "4", "--nodes", ours));
        var pairs = new List<(double Etcd, double Raft)>();
        for (var round = 0; round < 3 * Rounds; round++)
        {
            pairs.Add((
                await Time(() => HostProcess.StartFile("etcdctl", "--endpoints", theirs, "get", "ana")),
                await Time(() => HostProcess.Start("get", "ana", "--nodes", ours))));
        }

        Console.WriteLine($"a get by the command line | etcdctl {Rate.Median(pairs.Select(p => p.Etcd)):F0} ms | raft "
            + $"{Rate.Median(pairs.Select(p => p.Raft)):F0} ms | {Rate.Median(pairs.Select(p => p.Raft / p.Etcd)):F2} "
            + "times as long");

        static async Task<double> Time(Func<HostProcess> start)
        {
            var clock = Stopwatch.StartNew();
            await using var command = start();
            Assert.Equal(0, await command.Exit(ProcessCluster.MaxWait));
            return clock.Elapsed.TotalMilliseconds;
        }
    }

    private static async Task ShowPages(Contender target)
    {
        await using var writer = new EtcdTarget(target.Leader, Load.Writers, ProcessCluster.MaxWait);
        await Load.Write(writer, 0, Keys, 128, () => { });
        using var stop = new CancellationTokenSource();
        var writes = Task.WhenAll(Enumerable.Range(0, 16).Select(async client =>
        {
            while (!stop.IsCancellationRequested)
                await writer.Put(client, $"key-{Random.Shared.Next(Keys)}", new byte[128], CancellationToken.None);
        }));
        using var pages = new Pages(target.Leader);
        var seconds = new List<double>();
        for (var round = 0; round < 3; round++)
        {
            var clock = Stopwatch.StartNew();
            Assert.Equal(Keys, await pages.Count("key-", limit: 500));
            seconds.Add(clock.Elapsed.TotalSeconds);
        }

        await stop.CancelAsync();
        await writes;
        Console.WriteLine(
            $"{target.Name}: {Keys:N0} keys in pages of 500 while 16 clients write: {Rate.Median(seconds):F1} s");
    }

    private static async Task ShowWatchers(Contender target)
    {
        await GrpcLoad.Put.Run(target, 64, seconds: 6);
        var nodes = await new Watchers().Run(target);
        Console.WriteLine($"{target.Name}: {Watchers.Count:N0} watchers, {Watchers.PutsPerSecond:N0} puts/s: p99 "
            + string.Join(", ", nodes.Select(times => $"{times.Percentile(99).TotalMilliseconds:N0}")) + " ms");
    }

    private static async Task ShowMemory()
    {
        await using var etcd = await Contender.StartEtcd();
        await using var raft = await Contender.StartRaft();
        await ShowIdle("empty", etcd, raft);
        foreach (var target in (Contender[])[etcd, raft])
        {
            GrpcLoad.Fill(target);
            GrpcLoad.Put.Repeat(target, 64, Keys / 2);
        }

        await ShowIdle($"after {Keys * 3 / 2:N0} puts", etcd, raft);
    }

    /// <summary>The resident memory and the CPU time of an average node, after a rest.</summary>
    private static async Task ShowIdle(string state, Contender etcd, Contender raft)
    {
        await Task.Delay(IdleTime / 2);
        var before = (Etcd: etcd.Cpu, Raft: raft.Cpu);
        await Task.Delay(IdleTime);
        var (theirs, ours) = (Of(etcd, before.Etcd), Of(raft, before.Raft));
        Console.WriteLine($"an idle node, {state} | etcd {theirs.MiB:F0} MiB, {theirs.Core:P1} of a core | raft "
            + $"{ours.MiB:F0} MiB, {ours.Core:P1} | {ours.MiB / theirs.MiB:F2} times the memory, "
            + $"{ours.Core / theirs.Core:F2} times the CPU");

        static (double MiB, double Core) Of(Contender target, TimeSpan cpu) => (
            target.Processes.Average(process => process.Memory.Now) / (1 << 20),
            (target.Cpu - cpu) / IdleTime / target.Processes.Count);
    }
}
