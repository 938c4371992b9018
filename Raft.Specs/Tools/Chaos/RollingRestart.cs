using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// Restarts the nodes of a cluster one by one while clients read and write, as runbook.md describes. No request may
/// fail.
/// </summary>
/// <param name="rounds">How often each node is restarted.</param>
/// <param name="say">Gets a line for each restart.</param>
internal sealed class RollingRestart(int rounds, Action<string> say)
{
    private const int Nodes = 3;

    // New processes compile their code first.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(8);

    /// <summary>More settings of the nodes.</summary>
    public string Settings { get; init; } = "";

    /// <summary>Runs all restarts.</summary>
    public async Task<RestartResult> Run(CancellationToken stop)
    {
        await using var cluster = ProcessCluster.Prepare(Nodes);
        for (var node = 1; node <= Nodes; node++)
        {
            File.AppendAllText(cluster.ConfigOf(node), ProcessCluster.UsualElections + Settings);
            cluster.Start(node);
        }

        await cluster.Leader();
        await using var clients = new RestartClients([.. Enumerable.Range(1, Nodes).Select(cluster.AddressOf)]);
        await Task.Delay(WarmUp, stop);
        clients.Seen.Reset();
        for (var round = 1; round <= rounds; round++)
        {
            for (var node = 1; node <= Nodes; node++)
            {
                stop.ThrowIfCancellationRequested();
                await Restart(cluster, clients, round, node);
            }
        }

        await clients.Stop();
        return clients.Seen.Result(rounds * Nodes);
    }

    private async Task Restart(ProcessCluster cluster, RestartClients clients, int round, int node)
    {
        var led = (await cluster.Status(node))?.Role == "leader";
        clients.Seen.Phase = $"round {round}, node-{node}{(led ? ", the leader" : "")}";
        var clock = Stopwatch.StartNew();
        cluster[node].Signal("TERM");
        await cluster[node].Exit(TimeSpan.FromSeconds(30));
        var (ended, output) = (clock.Elapsed, cluster[node].Output);
        cluster.Start(node);
        await cluster.Until($"node-{node} is ready", () => clients.IsReady(cluster.AddressOf(node)));
        say($"{clients.Seen.Phase}: it ended in {ended.TotalSeconds:F1} s and was ready after "
            + $"{clock.Elapsed.TotalSeconds:F1} s, the longest request took "
            + $"{clients.Seen.TakeLongest().TotalMilliseconds:F0} ms"
            + (led && !output.Contains("transferred leadership") ? $"\n{output}" : ""));
    }
}
