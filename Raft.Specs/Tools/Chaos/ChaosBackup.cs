using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Simulation.Linearizability;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// Takes backups during a run. At the end a new node is started from the last one. It must have each write that was
/// acknowledged before that backup.
/// </summary>
internal sealed class ChaosBackup(ChaosCluster cluster, HistoryLog history)
{
    private const string Node = "restored";

    private List<KeyValueOperation.Put> _before = [];

    private string FileName => Path.Combine(cluster.Folder, "backup.raft");

    /// <summary>Whether there is a backup.</summary>
    public bool IsTaken => File.Exists(FileName);

    /// <summary>Takes a backup of the whole store. It replaces the last one.</summary>
    public async Task Take(TimeSpan timeout)
    {
        var (before, file) = (history.Acknowledged(ChaosClientState.OwnPrefix).ToList(), FileName + ".new");
        await using var backup = HostProcess.Start(
            "backup", file, "--timeout", $"{timeout.TotalSeconds:F0}s",
            "--nodes", string.Join(',', cluster.Addresses));
        if (await backup.Exit(ProcessCluster.MaxWait) != 0)
            return;                             // there was no leader
        File.Move(file, FileName, overwrite: true);
        _before = before;
    }

    /// <summary>Restores the last backup on a new node. Returns what is missing there.</summary>
    public async Task<IEnumerable<string>> Check()
    {
        var (config, data) = (Path.Combine(cluster.Folder, "restored.conf"), Path.Combine(cluster.Folder, "restored"));
        var (http, peers) = (FreePort.Next(), FreePort.Next());
        File.WriteAllText(config, $"""
            raft.node = {Node}
            raft.members.{Node} = "127.0.0.1:{peers}"
            raft.host.http.port = {http}
            """);
        await using var restore = HostProcess.Start("restore", FileName, "--config", config, "--data", data);
        if (await restore.Exit(ProcessCluster.MaxWait) != 0)
            return [$"the backup cannot be restored: {restore.Error}"];
        await using var node = HostProcess.Start("node", "--config", config, "--data", data);
        var address = new Uri($"http://127.0.0.1:{http}");
        await node.WaitForOutput("listens:");
        var there = await cluster.Items(address, ChaosClientState.OwnPrefix);
        return _before.Where(put => !there.ContainsKey(put.Key))
            .Select(put => $"the restored backup lacks {put.Key}, acknowledged at {put.Index} before it");
    }
}
