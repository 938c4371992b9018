using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>Sends the requests to the nodes and checks the nodes.</summary>
internal sealed class FuzzRun(FuzzPlan plan) : IDisposable
{
    // A slow request takes seconds and almost no processor time, so many run in parallel.
    private const int Workers = 32;
    private const int MostSlow = 64;
    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(250);

    private readonly FuzzCluster _cluster = new();
    private readonly ConcurrentDictionary<(string Kind, string Answer), int> _answers = new();
    private readonly ConcurrentQueue<string> _wrong = new();
    private readonly SemaphoreSlim _slow = new(MostSlow);
    private int _next;
    private int _done;

    /// <summary>The number of completed requests.</summary>
    public int Done => Volatile.Read(ref _done);

    public void Dispose() => _slow.Dispose();

    public async Task<FuzzReport> Run(CancellationToken stop)
    {
        await using var cluster = _cluster;
        await cluster.Start();
        using var keeper = new ValidClient(cluster);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await using var writer = keeper.Start();
        var before = cluster.Memory();
        var watching = Watch(over.Token);
        var clock = Stopwatch.StartNew();
        await Throw(stop);
        var took = clock.Elapsed;
        await over.CancelAsync();
        await writer.Stop();
        var peak = await watching;
        return await Report(keeper, writer, before, peak, took);
    }

    private async Task<FuzzReport> Report(
        ValidClient keeper, Writer writer, IReadOnlyList<long> before, IReadOnlyList<long> peak, TimeSpan took)
    {
        var report = new FuzzReport(plan, took, _answers.ToDictionary(), [.. _wrong])
        {
            MemoryBefore = before,
            MemoryPeak = peak,
            Acknowledged = writer.Acknowledged.Length,
            NotAcknowledged = writer.Failed.Length,
            Alive = _cluster.Processes.Running.Count(),
            Lines = _cluster.Lines(),
            Open = await _cluster.OpenProblem(),
        };
        if (report.Alive < FuzzCluster.Size)
        {
            var output = Enumerable.Range(1, FuzzCluster.Size)
                .Select(n => _cluster.Processes[n].Output + _cluster.Processes[n].Error);
            return report with { Output = string.Join('\n', output) };
        }

        var another = await keeper.ServesNewClient();
        var leader = await _cluster.Processes.Leader();
        return report with
        {
            NewClientWait = another,
            Leader = $"node-{leader}",
            Missing = await keeper.Missing(writer),
            MemoryAfter = _cluster.Memory(),
        };
    }

    private async Task Throw(CancellationToken stop)
    {
        using var http = new HttpFuzz(_cluster);
        using var udp = new UdpFuzz(_cluster);
        var raw = new RawHttpFuzz(_cluster);
        var text = new TextFuzz(_cluster);
        await using var remoting = await RemotingFuzz.Start(_cluster);
        var browser = new BrowserFuzz(_cluster);
        var slow = new ConcurrentBag<Task>();

        async Task Work()
        {
            while (Interlocked.Increment(ref _next) is var number && number <= plan.Requests)
            {
                stop.ThrowIfCancellationRequested();
                var random = new FuzzRandom(plan.Seed, number);
                var kind = random.Next(1000);
                if (kind < 5 && await _slow.WaitAsync(0, stop))
                    slow.Add(Slowly(() => kind switch
                    {
                        0 => raw.Stall(random, stop),
                        1 or 2 => raw.SendSlowly(random, stop),
                        _ => remoting.SendSlowly(random, stop),
                    }));
                else
                    await Note(() => kind switch
                    {
                        < 450 => http.Send(random, stop),
                        < 730 => raw.Send(random, stop),
                        < 760 => text.Send(random, stop),
                        < 850 => udp.Send(random, stop),
                        < 900 => browser.Send(random, stop),
                        _ => remoting.Send(random, stop),
                    });
            }
        }

        await Task.WhenAll(Enumerable.Range(0, Workers).Select(_ => Task.Run(Work, stop)));
        await Task.WhenAll(slow);
    }

    private async Task Slowly(Func<Task<FuzzOutcome>> send)
    {
        try
        {
            await Note(send);
        }
        finally
        {
            _slow.Release();
        }
    }

    private async Task Note(Func<Task<FuzzOutcome>> send)
    {
        FuzzOutcome outcome;
        try
        {
            outcome = await send();
        }
        catch (Exception broken) when (broken is SocketException or IOException)
        {
            outcome = new FuzzOutcome("a connection", ["was refused"], false);
        }
        foreach (var answer in outcome.Answers)
            _answers.AddOrUpdate((outcome.Kind, answer), 1, (_, count) => count + 1);
        if (outcome.Wrong && _wrong.Count < 20)
            _wrong.Enqueue($"{outcome.Kind}: {string.Join(' ', outcome.Answers)} to {Shown(outcome.Request)}");
        Interlocked.Increment(ref _done);
    }

    private static string Shown(string request) =>
        string.Concat(request.Take(300).Select(c => c is >= ' ' and <= '~' ? $"{c}" : $"\\x{(int)c:x2}"));

    private async Task<IReadOnlyList<long>> Watch(CancellationToken over)
    {
        var peak = new long[FuzzCluster.Size];
        while (!over.IsCancellationRequested)
        {
            var now = _cluster.Memory();
            for (var i = 0; i < peak.Length; i++)
                peak[i] = Math.Max(peak[i], now[i]);
            await Task.WhenAny(Task.Delay(Glance, over));
        }
        return peak;
    }
}
