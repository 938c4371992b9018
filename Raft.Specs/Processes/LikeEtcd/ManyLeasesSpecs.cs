using System.Collections.Concurrent;
using System.Diagnostics;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.Tools.Fixtures;
using Xunit.Abstractions;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>
/// One client renews all its leases on one stream, as Go's client does. With RAFT_LEASES it has that many leases of 10
/// s, which needs a machine that is not overloaded.
/// </summary>
public sealed class ManyLeasesSpecs(ITestOutputHelper output)
{
    private static readonly (int Leases, int Seconds, int Renewals) Size =
        SeededRun.Number("RAFT_LEASES") is { } leases ? (leases, 10, 5) : (300, 120, 1);

    private static readonly TimeSpan RenewAfter = TimeSpan.FromSeconds(10) / 3, SendEvery = TimeSpan.FromSeconds(0.5);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentDictionary<long, (TimeSpan Due, int Renewals)> _leases = new();
    private volatile bool _hasNewLeader;
    private int _expired, _streams;

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task No_lease_that_is_kept_alive_expires_when_the_leader_is_killed()
    {
        await using var cluster = await ProcessCluster.Start(3);
        var leader = await cluster.Leader();
        using var node = new Endpoint(cluster.AddressOf((leader % 3) + 1));
        using var stop = new CancellationTokenSource();
        var keeping = KeepAlive(node, stop.Token);
        await Parallel.ForAsync(0, Size.Leases, new ParallelOptions { MaxDegreeOfParallelism = 50 }, async (_, _) =>
        {
            var grant = new LeaseGrantRequest { TTL = Size.Seconds };
            var lease = await Endpoint.Surely(() => node.Leases.LeaseGrantAsync(grant, Endpoint.Patient));
            _leases[lease.ID] = (_clock.Elapsed, 0);
        });

        await cluster[leader].Kill();
        await cluster.Leader();
        _hasNewLeader = true;
        await cluster.Until("all leases are renewed", () => Task.FromResult(
            Volatile.Read(ref _expired) > 0 || _leases.All(lease => lease.Value.Renewals >= Size.Renewals)));

        var left = await Endpoint.Surely(() => node.Leases.LeaseLeasesAsync(new(), Endpoint.Patient));
        await stop.CancelAsync();
        await keeping;
        output.WriteLine($"{_leases.Count} leases of {Size.Seconds} s on {_streams} streams, one after the other");
        Assert.Equal((0, 0), (_expired, _leases.Keys.Except(left.Leases.Select(lease => lease.ID)).Count()));
    }

    private async Task KeepAlive(Endpoint node, CancellationToken stop)
    {
        for (; !stop.IsCancellationRequested; await Task.Delay(SendEvery, CancellationToken.None))
        {
            _streams++;
            using var stream = node.Leases.LeaseKeepAlive(cancellationToken: stop);
            var receiving = Receive(stream.ResponseStream);
            await Task.WhenAll(receiving, Send(stream.RequestStream, receiving))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Sends each lease that is due, again and again until it has its response.</summary>
    private async Task Send(IClientStreamWriter<LeaseKeepAliveRequest> requests, Task receiving)
    {
        for (; !receiving.IsCompleted; await Task.Delay(SendEvery))
        {
            foreach (var (id, _) in _leases.Where(lease => lease.Value.Due <= _clock.Elapsed))
                await requests.WriteAsync(new LeaseKeepAliveRequest { ID = id });
        }
    }

    private async Task Receive(IAsyncStreamReader<LeaseKeepAliveResponse> responses)
    {
        await foreach (var response in responses.ReadAllAsync())
        {
            var (due, renewals) = _leases[response.ID];
            if (response.TTL <= 0)
                Interlocked.Increment(ref _expired);
            else if (due <= _clock.Elapsed)
                _leases[response.ID] = (_clock.Elapsed + RenewAfter, renewals + (_hasNewLeader ? 1 : 0));
        }
    }
}
