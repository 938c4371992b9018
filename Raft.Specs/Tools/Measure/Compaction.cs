using System.Diagnostics;
using Raft.Host.Bench;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Tools.Measure.MeasureVerb;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// Measures one node whose keys are written again and again, while a client compacts the history every minute.
/// </summary>
/// <param name="Writes">The number of writes.</param>
/// <param name="ValueBytes">The size of each value.</param>
internal sealed record Compaction(int Writes, int ValueBytes)
{
    private const int Keys = 100_000;
    private const int Clients = 128;
    private const int MostTimes = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MostWait = TimeSpan.FromMilliseconds(100);

    private int _begun;
    private volatile int _compactions;          // odd while one is in progress
    private (TimeSpan Compacting, TimeSpan Any) _longest;

    /// <summary>Returns whether the files follow the data, and no write waits long for a compaction.</summary>
    public async Task<bool> Run(Action<string> say)
    {
        await using var cluster = await ProcessCluster.Start(1);
        await using var target = new HttpTarget([cluster.AddressOf(1)], ProcessCluster.MaxWait);
        using var pages = new Pages(cluster.AddressOf(1));
        await Load.Write(target, 0, Keys, ValueBytes, () => { });
        // The history begins with the first write of a client of etcd.
        await pages.Touch();
        var load = Task.WhenAll(Enumerable.Range(0, Clients).Select(client => Write(target, client)));
        var most = (Files: 0L, Live: 0L);
        while (!load.IsCompleted)
        {
            var (files, live) = (0L, 0L);
            for (var clock = Stopwatch.StartNew(); clock.Elapsed < Interval && !load.IsCompleted; await Task.Delay(200))
                (files, live) = (Math.Max(files, cluster.DataBytesOf(1)), Math.Max(live, LargestImage(cluster)));
            _compactions++;
            await pages.Compact();
            _compactions++;
            most = (Math.Max(most.Files, files), Math.Max(most.Live, live));
            say($"{Math.Min(_begun, Writes):N0} writes: at most {MiB(files)} of files, and {MiB(live)} of keys and "
                + $"history; memory {MiB(cluster[1].Memory.Now)}");
        }

        await load;
        var ratio = (double)most.Files / most.Live;
        say($"the largest files had {ratio:F1} times the keys with their history; at most {MostTimes} is well");
        say($"the longest write during a compaction took {_longest.Compacting.TotalMilliseconds:F0} ms, at most "
            + $"{MostWait.TotalMilliseconds} is well; the longest of all took {_longest.Any.TotalMilliseconds:F0} ms");
        return ratio <= MostTimes && _longest.Compacting <= MostWait;
    }

    /// <summary>The size of all that a read or a watch can return: the largest image on the disk.</summary>
    private static long LargestImage(ProcessCluster cluster) => new DirectoryInfo(cluster.Data)
        .EnumerateFiles("image-*", SearchOption.AllDirectories).Max(file => file.Exists ? file.Length : 0);

    private async Task Write(HttpTarget target, int client)
    {
        var value = new byte[ValueBytes];
        while (Interlocked.Increment(ref _begun) is var number && number <= Writes)
        {
            var (start, before) = (Stopwatch.GetTimestamp(), _compactions);
            var answer = await target.Put(client, $"key-{number % Keys}", value, CancellationToken.None);
            Assert.True(answer.Ok, answer.Error);
            var (took, met) = (Stopwatch.GetElapsedTime(start), before % 2 == 1 || before != _compactions);
            lock (target)
                _longest = (met && took > _longest.Compacting ? took : _longest.Compacting,
                    took > _longest.Any ? took : _longest.Any);
        }
    }
}
