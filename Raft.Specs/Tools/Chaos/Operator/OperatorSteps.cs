using Raft.Specs.Host;

namespace Raft.Specs.Chaos.Operator;

/// <summary>The work of an operator who follows the manual, and the faults that need it.</summary>
internal sealed class OperatorSteps(OperatedCluster cluster, OperatorLoad load, Random random, Action<string> say)
{
    // After a restore or a recovery, a position has the epoch above the index.
    private const long IndexBits = (1L << 40) - 1;

    private readonly List<(string File, Dictionary<string, string> Owed)> _backups = [];

    private OperatedNodes Nodes => cluster.Nodes;

    public int OneOf(IEnumerable<int> nodes) => random.GetItems(nodes.ToArray(), 1)[0];

    /// <summary>Adds a new node, or one that was removed and still has its data.</summary>
    public async Task Add()
    {
        if (cluster.Members.Count > 3)
            await Remove();
        var node = OneOf(cluster.Spare);
        say($"adds node-{node}");
        await cluster.Start(node);
        await cluster.Add(node, Nodes.Has(ClusterFeatures.Learner));
        cluster.Members.Add(node);
        await cluster.Settle();
    }

    public async Task Remove()
    {
        if (cluster.Members.Count < 4)
            await Add();
        var node = OneOf(cluster.Replaceable);
        say($"removes node-{node}");
        if (!cluster.HasAutopilot)
        {
            foreach (var (name, role) in await cluster.Roles())
            {
                if (role == "learner" && name != $"node-{node}")
                    await cluster.Command("promote", name);
            }

            await cluster.Command("remove", $"node-{node}");
        }

        await Nodes.Stop(node);
        cluster.Members.Remove(node);
        await cluster.Settle();
    }

    public async Task Backup()
    {
        var (file, owed) = (Path.Combine(cluster.Processes.Folder, $"{_backups.Count}.raft"), load.Owed());
        await cluster.Command("backup", file);
        AssertDone(await Cli.Run("verify", file));
        _backups.Add((file, owed));
    }

    /// <summary>Restores any earlier backup. The cluster then owes what was acknowledged before it.</summary>
    public async Task Restore()
    {
        if (_backups.Count == 0)
            await Backup();
        var (file, owed) = _backups[random.Next(_backups.Count)];
        string[] time = random.Next(2) == 0 ? [] : ["--at", $"{DateTime.UtcNow:s}"];
        int[] restored =
            cluster.HasAutopilot && random.Next(2) == 0 ? [OperatedCluster.Founder] : [.. cluster.Members];
        say($"restores {string.Join(' ', [Path.GetFileName(file), .. time])} on {string.Join(", ", restored)}");
        await Nodes.Kill(cluster.Members);
        await load.EndHistory();
        Nodes.Wipe(OperatedNodes.All);
        foreach (var node in restored)
            AssertDone(await Nodes.Offline(node, ["restore", file, "--members", Nodes.Named(restored), .. time]));
        await cluster.Start(cluster.Members);
        await load.BeginHistory(owed);
    }

    public async Task Recover()
    {
        var survivor = OneOf(cluster.Members);
        var kept = await load.AssertOwedOn(survivor);
        await Nodes.Kill(cluster.Members);
        await RecoverFrom(survivor, kept);
    }

    /// <summary>Starts the cluster again from one folder. No node runs.</summary>
    /// <param name="survivor">The node with the last copy.</param>
    /// <param name="kept">The writes that it has had.</param>
    public async Task RecoverFrom(int survivor, Dictionary<string, string> kept)
    {
        say($"recovers from node-{survivor}");
        await load.EndHistory();
        Nodes.Wipe(OperatedNodes.All.Except([survivor]));
        var done = await Nodes.Offline(survivor, "recover", "--yes", "--members", Nodes.Named(cluster.Members));
        AssertDone(done);
        Assert.Contains("CAN LOSE DATA", done.Error, StringComparison.Ordinal);
        if (cluster.HasAutopilot)
        {
            // Enough empty nodes would bootstrap a group before the founder has met the survivor.
            await cluster.Start([.. new[] { survivor }.Union([OperatedCluster.Founder])]);
            await cluster.Processes.Leader();
        }

        await cluster.Start([.. cluster.Members.Except(cluster.Processes.Running)]);
        await load.BeginHistory(kept);
    }

    public async Task Reset() => await Reset(await Follower());

    public async Task MoveOne()
    {
        var node = OneOf(cluster.Replaceable.Except([await cluster.Processes.Leader()]));
        say($"moves node-{node}");
        Nodes.Readdress(node);
        await cluster.Add(node, await cluster.IsLearner(node));
        await Nodes.Stop(node);
        await cluster.Start(node);
    }

    public async Task MoveAll()
    {
        await Nodes.Kill(cluster.Members);
        foreach (var node in cluster.Members)
            Nodes.Readdress(node);
        string[] members = cluster.HasAutopilot ? ["--members", Nodes.Named(cluster.Members)] : [];
        foreach (var node in cluster.Members)
        {
            Nodes.Configure(node, cluster.Settings(node));
            AssertDone(await Nodes.Offline(node, ["move", .. members]));
        }

        await cluster.Start(cluster.Members);
    }

    /// <summary>Changes bytes in one kind of the files that a node repairs by itself.</summary>
    public async Task Damage()
    {
        var node = OneOf(cluster.Members);
        await cluster.Request(node, HttpMethod.Post, "/v1/snapshot");
        await Nodes.Kill(node);
        var folder = Nodes.FolderOf(node);
        var kinds = Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .GroupBy(file => Path.GetRelativePath(folder, file).Split(Path.DirectorySeparatorChar)[0])
            .Where(kind => kind.Key is "snapshots.db" or "snapshots.db-images" or "snapshots.db-state"
                or "snapshots.db-log")
            .ToList();
        var (files, place) = (kinds[(int)(random.NextDouble() * kinds.Count)], random.NextDouble());
        say($"damages {files.Key} of node-{node}");
        foreach (var file in files)
        {
            var bytes = await File.ReadAllBytesAsync(file);
            for (var at = (int)(place * bytes.Length); at < bytes.Length; at += 4099)
                bytes[at] ^= 0x10;
            await File.WriteAllBytesAsync(file, bytes);
        }

        await cluster.Start(node);
    }

    /// <summary>One node skips an entry. Then the operator resets it.</summary>
    public Task Diverge() => cluster.Until("a node differs before a snapshot replaces the entry", async () =>
    {
        var node = await Follower();
        var (key, position) = await load.Write(node, "skipped on one node");
        await load.AssertOwedOn(node);
        await Nodes.Kill(node);
        var skipped = await Nodes.Offline(node, "recover", "--skip", $"{position & IndexBits}");
        if (!skipped.Error.Contains("it is in a snapshot", StringComparison.Ordinal))
            AssertDone(skipped);
        await cluster.Start(node);
        await cluster.Until($"node-{node} has passed the entry", async () =>
            (await cluster.Processes.Status(node))?.AppliedIndex >= (position & IndexBits));
        // Only a stale read shows the node's own state: a node that is behind forwards the other reads.
        var (status, path) = (0, $"/v1/kv/{key}?consistency=stale");
        await cluster.Until($"node-{node} has {key}, or is known to differ", async () =>
            (status = (await cluster.Processes.Send(node, HttpMethod.Get, path)).Status) == 200
            || (Nodes.Has(ClusterFeatures.Comparison)
                ? await cluster.Processes.Status(node) is { Diverged: true }
                : status == 404));
        if (status != 200)
            await Reset(node);
        return status != 200;
    });

    /// <summary>Upgrades the node of the last release.</summary>
    public async Task Upgrade()
    {
        (var old, Nodes.OnRelease) = (Nodes.OnRelease, null);
        if (old is not { } node || !cluster.Members.Contains(node))
            return;
        say($"upgrades node-{node}");
        await Restart(node);
    }

    /// <summary>Rolls a member back to the last release, if the cluster should have such a node and has none.</summary>
    public async Task KeepOneOnRelease()
    {
        if (!Nodes.Has(ClusterFeatures.LastRelease) || cluster.Members.Any(node => node == Nodes.OnRelease))
            return;
        Nodes.OnRelease = OneOf(cluster.Members);
        say($"rolls node-{Nodes.OnRelease} back");
        await Restart(Nodes.OnRelease.Value);
    }

    public async Task Restart(int node)
    {
        await Nodes.Kill(node);
        await cluster.Start(node);
        await cluster.Settle();
    }

    private static void AssertDone(Cli command) => Assert.True(command.Code == 0, command.Error);

    private async Task<int> Follower() => OneOf(cluster.Members.Except([await cluster.Processes.Leader()]));

    private Task Reset(int node)
    {
        say($"resets node-{node}");
        return cluster.Command("reset", $"node-{node}");
    }
}
