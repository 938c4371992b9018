using System.Diagnostics;
using System.Security.Cryptography;
using Raft.Host.Bench;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure page-size</c>: nodes with different pages get the same puts by turns. Each is alone in its
/// cluster, where the journal has its largest share of the work.
/// </summary>
internal static class PageSizes
{
    private const int Rounds = 7, Keys = 200;

    private static readonly (int Clients, int Bytes, int Puts)[] Loads = [(64, 64 << 10, 1024), (1, 128, 400)];

    /// <param name="sizes">The values of <c>raft.journal.page-size</c>. The ratios compare with the first.</param>
    public static async Task<int> Run(string[] sizes)
    {
        sizes = sizes.Length > 0 ? sizes : ["4KiB", "8KiB", "16KiB"];
        var nodes = Array.ConvertAll(sizes, _ => ProcessCluster.Prepare(1));
        try
        {
            foreach (var (size, node) in sizes.Zip(nodes))
                node.Start(1, "--set", $"raft.journal.page-size={size}");
            foreach (var load in Loads)
            {
                var rates = Array.ConvertAll(nodes, _ => new List<Rate>());
                for (var turn = 0; turn < (1 + Rounds) * nodes.Length; turn++)
                    rates[turn % nodes.Length].Add(await Put(nodes[turn % nodes.Length], load));
                Array.ForEach(rates, all => all.RemoveAt(0));       // the code was not compiled yet
                foreach (var (size, all) in sizes.Zip(rates))
                {
                    var cpu = all.Zip(rates[0], (one, first) => one.CpuMicroseconds / first.CpuMicroseconds).ToList();
                    Console.WriteLine(
                        $"{load.Clients} × {load.Bytes:N0} bytes | {size} | {Rate.Median(all)} | "
                        + $"{Rate.Median(cpu):F2} times the CPU ({cpu.Min():F2} to {cpu.Max():F2})");
                }
            }

            return 0;
        }
        finally
        {
            foreach (var node in nodes)
                await node.DisposeAsync();
        }
    }

    private static async Task<Rate> Put(ProcessCluster node, (int Clients, int Bytes, int Puts) load)
    {
        await using var target = new EtcdTarget(node.AddressOf(await node.Leader()), load.Clients, Wait.Limit);
        var (value, times) = (RandomNumberGenerator.GetBytes(load.Bytes), new LatencyHistogram());
        var (cpu, clock) = (node[1].Cpu, Stopwatch.StartNew());
        await Task.WhenAll(Enumerable.Range(0, load.Clients).Select(async client =>
        {
            for (var left = load.Puts / load.Clients; left > 0; left--)
            {
                var began = Stopwatch.GetTimestamp();
                Assert.True((await target.Put(client, $"key-{Random.Shared.Next(Keys)}", value, default)).Ok);
                lock (times)
                    times.Add(Stopwatch.GetElapsedTime(began));
            }
        }));
        return Rate.Of(times, clock.Elapsed.TotalSeconds, node[1].Cpu - cpu);
    }
}
