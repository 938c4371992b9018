using System.Collections.Concurrent;
using System.Diagnostics;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// Injects faults: one process fault and one network fault at a time. The seed selects the kind, the node and the
/// length. The state of the nodes at that time differs between runs.
/// </summary>
internal sealed class FaultInjector
{
    // On a busy machine a restart may take seconds. More faults for stopped nodes would have no effect.
    private static readonly TimeSpan RecoveryLimit = TimeSpan.FromSeconds(8);

    private readonly ChaosCluster _cluster;
    private readonly int _seed;
    private readonly Func<int> _answered;
    private readonly Action<string> _say;
    private readonly List<Fault> _processFaults;
    private readonly List<Fault> _networkFaults;

    /// <param name="cluster">The cluster.</param>
    /// <param name="seed">The seed of the faults.</param>
    /// <param name="processFaults">The faults of processes and disks.</param>
    /// <param name="answered">Returns the number of answered operations.</param>
    /// <param name="say">Gets a line at the start of each fault.</param>
    public FaultInjector(
        ChaosCluster cluster, int seed, List<Fault> processFaults, Func<int> answered, Action<string> say)
    {
        _cluster = cluster;
        _seed = seed;
        _answered = answered;
        _say = say;
        _processFaults = processFaults;
        _networkFaults = cluster.Size > 1 ? NetworkFaults.Of(cluster) : [];
    }

    /// <summary>The number of faults of each kind.</summary>
    public ConcurrentDictionary<string, int> Done { get; } = new();

    /// <summary>Runs until it is cancelled. First ends the current faults.</summary>
    public Task Run(CancellationToken stop) => Task.WhenAll(
        // Only the process faults restart nodes that ended by themselves.
        Lane(_processFaults, () => Recover(stop), new Random(_seed), stop),
        Lane(_networkFaults, () => Task.CompletedTask, new Random(_seed + 1), stop));

    private async Task Lane(List<Fault> faults, Func<Task> prepare, Random random, CancellationToken stop)
    {
        var total = faults.Sum(fault => fault.Weight);
        while (faults.Count > 0 && !stop.IsCancellationRequested)
        {
            var lull = TimeSpan.FromMilliseconds(random.Next(500, 2500));
            var drawn = random.Next(total);
            var fault = faults.First(f => (drawn -= f.Weight) < 0);
            var length = TimeSpan.FromMilliseconds(random.Next(500, (int)fault.Longest.TotalMilliseconds));
            var parameters = new FaultParameters(random.Next(), random.Next(), length);
            await Wait(lull, stop);
            await prepare();
            if (!stop.IsCancellationRequested)
                await Do(fault, parameters, stop);
        }
    }

    /// <summary>Restarts nodes that ended by themselves, and waits for an answered operation, up to a limit.</summary>
    private async Task Recover(CancellationToken stop)
    {
        _cluster.RestartEnded();
        var before = _answered();
        for (var clock = Stopwatch.StartNew(); _answered() == before && clock.Elapsed < RecoveryLimit;)
        {
            if (stop.IsCancellationRequested)
                return;
            await Wait(TimeSpan.FromMilliseconds(20), stop);
        }
    }

    private async Task Do(Fault fault, FaultParameters parameters, CancellationToken stop)
    {
        Done.AddOrUpdate(fault.Kind, 1, (_, count) => count + 1);
        await fault.Do(new FaultContext(
            parameters,
            what => _say($"{fault.Kind}: {what}, {parameters.Length.TotalSeconds:F1} s"),
            () => Wait(parameters.Length, stop),
            async () => await _cluster.Leader() ?? parameters.Any(_cluster.Size)));
    }

    private static async Task Wait(TimeSpan time, CancellationToken stop)
    {
        try
        {
            await Task.Delay(time, stop);
        }
        catch (OperationCanceledException)
        {
        }
    }
}

/// <summary>The random parameters of a fault.</summary>
/// <param name="First">Selects the node.</param>
/// <param name="Second">For another selection.</param>
/// <param name="Length">The length of the fault.</param>
internal sealed record FaultParameters(int First, int Second, TimeSpan Length)
{
    /// <summary>A node.</summary>
    public int Any(int nodes) => (First % nodes) + 1;

    /// <summary>Another node.</summary>
    public int AnyOther(int nodes) => ((Any(nodes) + (Second % (nodes - 1))) % nodes) + 1;

    /// <summary>Whether the fault is for the leader, in half of the cases.</summary>
    public bool IsForLeader => Second % 2 == 0;
}

/// <summary>The context of a running fault.</summary>
/// <param name="Parameters">The random parameters.</param>
/// <param name="Say">Logs the details.</param>
/// <param name="Last">Waits for the length of the fault.</param>
/// <param name="Leader">The leader, or any node if there is none.</param>
internal sealed record FaultContext(
    FaultParameters Parameters, Action<string> Say, Func<Task> Last, Func<Task<int>> Leader)
{
    /// <summary>The node with the fault.</summary>
    public async Task<int> Victim(int nodes)
    {
        var leader = await Leader();
        return Parameters.IsForLeader ? leader : Parameters.Any(nodes);
    }
}

/// <summary>One kind of fault.</summary>
/// <param name="Kind">Its name.</param>
/// <param name="Weight">Its relative frequency.</param>
/// <param name="Longest">Its maximum length.</param>
/// <param name="Do">Begins the fault, waits, and ends it.</param>
internal sealed record Fault(string Kind, int Weight, TimeSpan Longest, Func<FaultContext, Task> Do);
