using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>The planned work of an operator who follows the manual.</summary>
internal sealed class OperatorSteps(
    OperatedCluster cluster, OperatorLoad load, Runbooks books, Random random, Action<string> say)
{
    private readonly List<SavedBackup> _backups = [];

    private OperatedNodes Nodes => cluster.Nodes;

    public int OneOf(IEnumerable<int> nodes) => random.GetItems(nodes.ToArray(), 1)[0];

    public async Task<int> Follower() => OneOf(cluster.Members.Except([await cluster.Leader()]));

    /// <summary>Starts the first members. With <c>founders = all</c>, two of them wait for the third.</summary>
    public async Task Found()
    {
        if (!Nodes.Has(ClusterFeatures.AllFounders))
        {
            await Nodes.Start(cluster.Members.Select(cluster.Unguarded));
            return;
        }

        var last = OneOf(cluster.Members);
        await cluster.Start(cluster.Members.Except([last]));
        await Task.WhenAll(Nodes.Started.Select(async node =>
        {
            await cluster.Unready(node, "raft.founders");
            await load.AssertRefuses(node);
        }));
        await cluster.Start(last);
    }

    /// <summary>Adds a new node, or one that was removed and still has its data.</summary>
    public async Task Add()
    {
        if (cluster.Members.Count > 3)
            await Remove();
        await Add(OneOf(cluster.Spare), Nodes.Has(ClusterFeatures.Learner));
    }

    public async Task Add(int node, bool isLearner)
    {
        say($"adds node-{node}");
        await cluster.Start(node);
        await cluster.Add(node, isLearner);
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

    public async Task<SavedBackup> Backup()
    {
        var backup = new SavedBackup(Path.Combine(Nodes.Folder, $"{_backups.Count}.raft"), load.Owed());
        await cluster.Command("backup", backup.File);
        var verified = await CliRun.Run("verify", backup.File);
        Assert.True(verified.Code == 0, verified.Error);
        _backups.Add(backup);
        // So a restore loses writes, whose positions it must not hand out again.
        await load.Continues(2);
        return backup;
    }

    /// <summary>Restores any earlier backup on one node, which serves only when a majority has joined it.</summary>
    public async Task RestoreOne()
    {
        var backup = await AnyBackup();
        var node = cluster.HasAutopilot ? OperatedCluster.Founder : OneOf(cluster.Members);
        say($"restores {Path.GetFileName(backup.File)} on node-{node}");
        await books.Follow(cluster.HasAutopilot
            ? books.Restore(backup, [node], "--members", Nodes.Named([node]))
            : WaitingAlone(books.Restore(backup, [node]), node));
    }

    /// <summary>Restores any earlier backup on each member, with or without a list of the members.</summary>
    public async Task RestoreEach()
    {
        var backup = await AnyBackup();
        var isNamed = random.Next(2) == 0 || cluster.HasAutopilot;
        string[] members = isNamed ? ["--members", Nodes.Named(cluster.Members)] : [];
        say($"restores {string.Join(' ', [Path.GetFileName(backup.File), .. members.Take(1)])} on each node");
        await books.Follow(books.Restore(backup, [.. cluster.Members], members));
    }

    public async Task Recover()
    {
        var survivor = OneOf(cluster.Members);
        await RecoverFrom(survivor, await load.AssertOwedOn(survivor));
    }

    /// <summary>Starts the cluster again from one folder, with a list of its members.</summary>
    /// <param name="survivor">The node with the last copy.</param>
    /// <param name="kept">The writes that it has had.</param>
    public Task RecoverFrom(int survivor, Dictionary<string, string> kept)
    {
        say($"recovers from node-{survivor}");
        return books.Follow(books.Recover(survivor, kept, "--members", Nodes.Named(cluster.Members)));
    }

    /// <summary>Adds a check to a runbook: before the others start, its first node accepts no write.</summary>
    public Runbook WaitingAlone(Runbook book, int node) => book with
    {
        Steps =
        [
            .. book.Steps.SkipLast(1),
            new("", [node], async _ =>
            {
                await cluster.Unready(node, "No leader is known");
                await load.AssertRefuses(node);
            }),
            book.Steps[^1],
        ],
    };

    public async Task Reset() => await Reset(await Follower());

    public Task Reset(int node)
    {
        say($"resets node-{node}");
        return cluster.Command("reset", $"node-{node}");
    }

    public async Task MoveOne()
    {
        var node = OneOf(cluster.Replaceable.Except([await cluster.Leader()]));
        say($"moves node-{node}");
        Nodes.Readdress(node);
        await cluster.Add(node, await cluster.IsLearner(node));
        await Nodes.Stop(node);
        await cluster.Start(node);
    }

    public Task MoveAll()
    {
        ReaddressAll();
        return books.Follow(books.MoveAll(cluster.Members.Min));
    }

    public void ReaddressAll()
    {
        foreach (var node in cluster.Members)
            Nodes.Readdress(node);
    }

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
        await books.Follow(books.Restart(node));
        await cluster.Settle();
    }

    private async Task<SavedBackup> AnyBackup() =>
        _backups.Count == 0 ? await Backup() : _backups[random.Next(_backups.Count)];
}
