using System.Diagnostics;
using System.Globalization;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Simulation.Linearizability;
using Raft.Testing.Linearizability;

namespace Raft.Specs.Tools.Chaos;

/// <summary>The progress of a run.</summary>
internal readonly record struct ChaosProgress(
    TimeSpan Elapsed, TimeSpan Length, int Ok, int Failed, int Unknown, int Faults);

/// <summary>
/// Runs real processes with clients and faults. Then it ends the faults and checks the history of the clients.
/// </summary>
internal sealed class ChaosRun(ChaosPlan plan, Action<string> say) : IDisposable
{
    private readonly ChaosClientState _desk = new();
    private readonly Stopwatch _clock = new();
    private FaultInjector? _faultInjector;

    public ChaosProgress Progress => new(
        _clock.Elapsed,
        plan.Length,
        _desk.History.Count(Outcome.Ok),
        _desk.History.Count(Outcome.Fail),
        _desk.History.Count(Outcome.Unknown),
        _faultInjector?.Done.Values.Sum() ?? 0);

    /// <summary>
    /// Runs to the end or until it is cancelled. Removes its processes and files when it returns or throws.
    /// </summary>
    public async Task<ChaosReport> Run(CancellationToken stop)
    {
        string? problem = "a single node has no peers";
        using var cables = plan.Nodes > 1 ? Cables.Connect(plan.Nodes, out problem) : null;
        await using var cluster = new ChaosCluster(plan.Nodes, _desk.Http, cables: cables);
        var canFill = Prepare(cluster, problem);
        await Begin(cluster, stop);
        await DataFolders.Grow(cluster, _desk.Http);
        await using var watcher = await ChaosWatcher.Start(cluster.Addresses);
        var backup = new ChaosBackup(cluster, _desk.History);
        var holders = new LockHolders(_desk, cluster.Addresses, plan.Seed);
        var silence = await RunFaults(cluster, canFill, backup, holders, stop);
        stop.ThrowIfCancellationRequested();
        say("healed: waiting for the nodes to agree");
        var settled = await ConvergenceResult.Of(cluster, say, stop);
        var (missing, folders) = (new List<string>(), (DataFolders?)null);
        if (settled.Problem is null)
        {
            missing = await Missing(cluster);
            await ReadAgain(cluster);
            missing.AddRange(await watcher.Check(
                [.. _desk.History.Acknowledged(ChaosClientState.OwnPrefix).Select(put => put.Key)]));
            if (backup.IsTaken)
                missing.AddRange(await backup.Check());
            folders = await DataFolders.Of(cluster, _desk.Http);
        }

        say("checking the history");
        var check = Checker.Check(KeyValueModel.Model, _desk.History.ToCheck());
        var report = new ChaosReport
        {
            Plan = plan,
            History = _desk.History,
            Faults = _faultInjector!.Done.OrderBy(f => f.Key, StringComparer.Ordinal).ToDictionary(),
            LongestSilence = silence,
            Convergence = settled,
            Missing = missing,
            Check = check,
            Locks = holders.Grants,
            Folders = folders,
            Surprises = [.. cluster.Ended, .. _desk.Surprises, .. holders.Check()],
        };
        report.Keep(cluster);
        return report;
    }

    public void Dispose() => _desk.Dispose();

    private bool Prepare(ChaosCluster cluster, string? noLoss)
    {
        say($"{plan.Nodes} nodes, {ChaosPlan.Clients} clients, {plan.Length.TotalSeconds:F0} s, seed {plan.Seed}");
        say("network: a relay in front of each node " + (Network.KnowsPairs
            ? "cuts, delays and breaks each direction of each pair"
            : "isolates whole nodes, because this system does not show which process connects"));
        if (cluster.Cables is null)
            say($"lost packets: left out, {noLoss}");
        if (cluster.Disks.Select(disk => disk.Mount()).FirstOrDefault(problem => problem is not null) is not { } reason)
            return true;
        say($"disk full: left out, {reason}");
        return false;
    }

    private static async Task Begin(ChaosCluster cluster, CancellationToken stop)
    {
        cluster.RestartEnded();
        for (var clock = Stopwatch.StartNew(); !await AllKnowLeader(); await Task.Delay(50, stop))
        {
            if (clock.Elapsed > ProcessCluster.MaxWait)
                throw new TimeoutException($"Not all nodes know a leader:\n{await cluster.Describe()}");
        }

        // A majority can elect a leader before the other nodes listen.
        async Task<bool> AllKnowLeader() => Array.TrueForAll(
            await Task.WhenAll(cluster.Nodes.Select(cluster.Status)), status => status?.Leader is not null);
    }

    /// <summary>Runs clients and faults together. Returns the longest time without an answer to any client.</summary>
    private async Task<TimeSpan> RunFaults(
        ChaosCluster cluster, bool canFillDisks, ChaosBackup backup, LockHolders holders, CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        void Tell(string fault) =>
            say(string.Create(CultureInfo.InvariantCulture, $"{_clock.Elapsed.TotalSeconds,6:F1} s  {fault}"));
        _faultInjector = new FaultInjector(
            cluster, plan.Seed, ProcessFaults.Of(cluster, canFillDisks, backup),
            () => _desk.History.Count(Outcome.Ok), Tell);
        var from = _desk.History.NowNs;
        _clock.Start();
        over.CancelAfter(plan.Length);
        var clients = Enumerable.Range(1, ChaosPlan.Clients)
            .Select(n => new ChaosClient($"client-{n}", _desk, cluster.Addresses, new Random(HashOf(plan.Seed, n))))
            .ToList();
        await using var writer = ChaosClient.Start(clients, over.Token);
        await Task.WhenAll(_faultInjector.Run(over.Token), holders.Work(over.Token));
        await writer.Stop();
        _clock.Stop();
        return _desk.History.LongestSilence(
            from, Math.Min(_desk.History.NowNs, from + (long)plan.Length.TotalNanoseconds));
    }

    /// <summary>The acknowledged writes of keys with one client that a node lacks in its local state.</summary>
    private async Task<List<string>> Missing(ChaosCluster cluster)
    {
        var missing = new List<string>();
        foreach (var node in cluster.Nodes)
        {
            var there = await cluster.Items(cluster.AddressOf(node), ChaosClientState.OwnPrefix);
            missing.AddRange(_desk.History.Acknowledged(ChaosClientState.OwnPrefix)
                .Where(put => there.GetValueOrDefault(put.Key) != (put.Value, put.Index))
                .Select(put => $"{ChaosCluster.NameOf(node)} lacks {put.Key}, acknowledged at {put.Index}"));
        }

        return missing;
    }

    /// <summary>Reads each shared key again from each node. The checker gets these reads too.</summary>
    private async Task ReadAgain(ChaosCluster cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            var client = new ChaosClient($"after-{node}", _desk, cluster.Addresses, new Random(node));
            for (var key = 0; key < ChaosClientState.SharedKeys; key++)
            {
                var read = new KeyValueOperation.Get(ChaosClientState.SharedKey(key), null);
                await client.Ask(cluster.AddressOf(node), read);
            }
        }
    }

    // HashCode.Combine has other results in each process.
    private static int HashOf(int seed, int client) => unchecked((seed * 486187739) + client);
}
