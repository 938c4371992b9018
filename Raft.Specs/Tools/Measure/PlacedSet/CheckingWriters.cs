using System.Diagnostics;
using System.Globalization;

namespace Raft.Specs.Tools.Measure;

/// <summary>Clients that raise the version of one key after another, and remember what was acknowledged when.</summary>
internal sealed class CheckingWriters(PlacedProcesses hosts, int keys) : IAsyncDisposable
{
    private const int Writers = 4;

    // The load stays the same, so that the latencies of two phases can be compared.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly List<(DateTime At, int Key, long Version)> _acknowledged = [];
    private readonly List<double> _latencies = [];
    private readonly CancellationTokenSource _stop = new();
    private Task _writing = Task.CompletedTask;
    private int _failures;

    /// <summary>The hosts behind the load balancer.</summary>
    public int[] Through { get; set; } = [1, 2, 3];

    /// <summary>Stores the content of every key.</summary>
    public Task Fill() => ForEachKey(async key =>
    {
        using var response = await hosts.Http.PutAsync(UrlOf(key), null);
        response.EnsureSuccessStatusCode();
    });

    public void Start() => _writing = Task.WhenAll(Enumerable.Range(0, Writers).Select(Write));

    public async Task Stop()
    {
        await _stop.CancelAsync();
        await _writing;
    }

    /// <summary>Returns the figures since the last call.</summary>
    public (int Writes, int Failures, double P99Ms) Lap()
    {
        lock (_acknowledged)
        {
            var lap = (_latencies.Count, _failures, _latencies.Order().ElementAtOrDefault(_latencies.Count * 99 / 100));
            _latencies.Clear();
            _failures = 0;
            return lap;
        }
    }

    /// <summary>
    /// Reads every key. Returns how many lack their content, or a write that was acknowledged by a time.
    /// </summary>
    public async Task<int> Lost(DateTime by)
    {
        var (least, lost) = (new long[keys], 0);
        lock (_acknowledged)
        {
            foreach (var (_, key, version) in _acknowledged.Where(write => write.At < by))
                least[key] = version;
        }

        await ForEachKey(async key =>
        {
            if (long.Parse(await hosts.Http.GetStringAsync(UrlOf(key)), CultureInfo.InvariantCulture) < least[key])
                Interlocked.Increment(ref lost);
        });
        return lost;
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        _stop.Dispose();
    }

    private Task ForEachKey(Func<int, Task> request) => Parallel.ForAsync(
        0, keys, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (key, _) => await request(key));

    private string UrlOf(int key) => Through is var all ? $"{hosts.UrlOf(all[key % all.Length])}/keys/{key}" : "";

    private async Task Write(int writer)
    {
        for (long version = writer + 1; !_stop.IsCancellationRequested; version += Writers)
        {
            await Task.Delay(Pause);
            var (key, clock) = ((int)(version % keys), Stopwatch.StartNew());
            var isDone = await Stamp(key, version);
            lock (_acknowledged)
            {
                _latencies.Add(clock.Elapsed.TotalMilliseconds);
                if (isDone)
                    _acknowledged.Add((DateTime.UtcNow, key, version));
                else
                    _failures++;
            }
        }
    }

    private async Task<bool> Stamp(int key, long version)
    {
        try
        {
            using var response = await hosts.Http.PostAsync($"{UrlOf(key)}?version={version}", null);
            return response.IsSuccessStatusCode;
        }
        catch (Exception lost) when (lost is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }
}
