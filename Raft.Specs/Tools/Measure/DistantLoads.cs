using System.Diagnostics;
using System.Text;
using Raft.Host.Bench;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>The loads of a cluster whose nodes are apart: independent clients, and large values.</summary>
internal static class DistantLoads
{
    private const int Keys = 200, Writers = 64, LargeBytes = 64 << 10;

    private static readonly TimeSpan Length = TimeSpan.FromSeconds(2);

    /// <summary>Sends 200 puts and 100 linearizable reads a second at random times, whatever the answers do.</summary>
    public static async Task<(Rate Puts, Rate Reads)> AtRandom(Contender target)
    {
        await using var client = new EtcdTarget(target.Leader, 1, ProcessCluster.MaxWait);
        Assert.True((await client.Get(0, Key(), default)).Ok);
        var (puts, reads, calls) = (new LatencyHistogram(), new LatencyHistogram(), new List<Task>());
        var (cpu, clock) = (target.Cpu, Stopwatch.StartNew());
        for (var due = 0.0; due < Length.TotalMilliseconds; due -= Math.Log(1 - Random.Shared.NextDouble()) / 0.3)
        {
            Thread.Sleep((int)Math.Max(0, due - clock.Elapsed.TotalMilliseconds));
            calls.Add(Random.Shared.Next(3) == 0
                ? Time(target, reads, async () => (await client.Get(0, Key(), default)).Ok)
                : Time(target, puts, async () => (await client.Put(0, Key(), new byte[128], default)).Ok));
        }

        await Task.WhenAll(calls);
        var each = (target.Cpu - cpu) / calls.Count;
        return (
            Rate.Of(puts, Length.TotalSeconds, each * puts.Count),
            Rate.Of(reads, Length.TotalSeconds, each * reads.Count));
    }

    public static async Task<Rate> LargeByGrpc(Contender target)
    {
        await using var client = new EtcdTarget(target.Leader, Writers, ProcessCluster.MaxWait);
        var value = LargeValue();
        return await Write(target, async writer => (await client.Put(writer, Key(), value, default)).Ok);
    }

    public static async Task<Rate> LargeByJson(Contender target)
    {
        using var http = new HttpClient { BaseAddress = target.Leader };
        var value = Convert.ToBase64String(LargeValue());
        var bodies = Enumerable.Range(0, Keys)
            .Select(key => Encoding.UTF8.GetBytes($$"""{"key":"k{{key:D3}}","value":"{{value}}"}""")).ToList();
        return await Write(target, async _ =>
        {
            using var body = new ByteArrayContent(bodies[Random.Shared.Next(Keys)]);
            using var response = await http.PostAsync("/v3/kv/put", body);
            return response.IsSuccessStatusCode;
        });
    }

    private static async Task<Rate> Write(Contender target, Func<int, Task<bool>> put)
    {
        var (times, cpu, clock) = (new LatencyHistogram(), target.Cpu, Stopwatch.StartNew());
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            while (clock.Elapsed < Length)
                await Time(target, times, () => put(writer));
        }));
        return Rate.Of(times, clock.Elapsed.TotalSeconds, target.Cpu - cpu);
    }

    private static async Task Time(Contender target, LatencyHistogram times, Func<Task<bool>> call)
    {
        var began = Stopwatch.GetTimestamp();
        Assert.True(await call(), $"a request to {target.Name} has failed. Is the machine idle?");
        lock (times)
            times.Add(Stopwatch.GetElapsedTime(began));
    }

    private static string Key() => $"key-{Random.Shared.Next(Keys)}";

    private static byte[] LargeValue() => System.Security.Cryptography.RandomNumberGenerator.GetBytes(LargeBytes);
}
