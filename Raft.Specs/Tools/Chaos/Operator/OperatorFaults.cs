using System.Text.Json;
using Raft.Host.Api;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>What breaks over the years, and what the manual tells the operator to do about it.</summary>
internal sealed class OperatorFaults(
    OperatedCluster cluster, OperatorLoad load, Runbooks books, OperatorSteps steps, Random random, Action<string> say)
{
    private OperatedNodes Nodes => cluster.Nodes;

    /// <summary>A member returns empty and says so. The cluster serves, and one <c>raft add</c> mends it.</summary>
    public async Task LoseADisk()
    {
        var node = steps.OneOf(cluster.Members);
        say($"replaces the disk of node-{node}");
        var book = books.ReplaceDisk(node, await cluster.IsLearner(node));
        await books.Follow(new([.. book.Steps.SkipLast(1)]));
        await cluster.Unready(node, "lost its disk");
        await load.Continues(2);
        await books.Follow(new([book.Steps[^1]]));
    }

    /// <summary>A machine is gone. The operator removes it, and adds one with another name.</summary>
    public async Task ReplaceAMachine()
    {
        var (old, next) = (steps.OneOf(cluster.Members), steps.OneOf(cluster.Spare));
        var isLearner = await cluster.IsLearner(old);
        say($"replaces node-{old}");
        await Nodes.Kill(old);
        Nodes.Wipe(old, next);
        await load.Continues(2);
        await cluster.Command("remove", $"node-{old}");
        cluster.Members.Remove(old);
        await steps.Add(next, isLearner);
    }

    /// <summary>With one of three voters down, the leader refuses to remove another, and says why.</summary>
    public async Task RemoveWhileAnotherIsDown()
    {
        if (cluster.Members.Count > 3)
            await steps.Remove();
        var down = steps.OneOf(cluster.Members);
        var removed = steps.OneOf(cluster.Members.Except([down]));
        say($"tries to remove node-{removed} while node-{down} is down");
        await Nodes.Kill(down);
        // A leader takes a voter for silent after an election timeout, which these writes outlast.
        await load.Continues(16);

        var removal = await cluster.Command(["remove", $"node-{removed}"], $"Start or remove node-{down} first");

        Assert.True(removal.Code != ExitCode.Done, $"node-{removed} was removed");
        await load.Continues(2);
        await cluster.Start(down);
    }

    /// <summary>All disks but one are lost. An empty node points to the recovery, which needs no options.</summary>
    public async Task LoseAMajority()
    {
        var survivor = steps.OneOf(cluster.Members);
        var (kept, lost) = (await load.AssertOwedOn(survivor), cluster.Members.Except([survivor]).ToList());
        say($"loses all but node-{survivor}");
        await Nodes.Kill(lost);
        Nodes.Wipe(lost);
        await cluster.Start(lost[0]);
        await cluster.Unready(lost[0], "see raft recover");
        await books.Follow(steps.WaitingAlone(books.Recover(survivor, kept), survivor));
    }

    /// <summary>Changes bytes in one kind of the files that a node repairs by itself.</summary>
    public async Task Damage()
    {
        var node = steps.OneOf(cluster.Members);
        await cluster.Snapshot(node);
        await Nodes.Kill(node);
        var folder = Nodes.DataOf(node);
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

    /// <summary>One node of the store skips an entry. Then the operator resets it.</summary>
    public Task Diverge() => cluster.Until("a node differs before a snapshot replaces the entry", async () =>
    {
        var node = await steps.Follower();
        var key = await load.Write(node, "skipped on one node");
        if (await IndexOf(key) is not { } index)
            return false;
        await load.AssertOwedOn(node);
        await Nodes.Kill(node);
        var skipped = await CliRun.Run(Nodes.Offline(cluster.Settings(node), "recover", "--skip", $"{index}"));
        if (!skipped.Error.Contains("it is in a snapshot", StringComparison.Ordinal))
            Assert.True(skipped.Code == ExitCode.Done, skipped.Error);
        await cluster.Start(node);
        await cluster.Until(
            $"node-{node} has passed the entry", async () => (await cluster.Status(node))?.AppliedIndex >= index);
        // Only a stale read shows the node's own state: a node that is behind forwards the other reads.
        var (status, path) = (0, $"/v1/kv/{key}?consistency=stale");
        await cluster.Until($"node-{node} has {key}, or is known to differ", async () =>
            (status = (await cluster.Send(node, HttpMethod.Get, path)).Status) == 200
            || (Nodes.Has(ClusterFeatures.Comparison)
                ? await cluster.Status(node) is { Diverged: true }
                : status == 404));
        if (status != 200)
            await steps.Reset(node);
        return status != 200;
    });

    /// <summary>The index of a recent write, unless a snapshot has replaced it. A position is another number.</summary>
    private async Task<long?> IndexOf(string key) => JsonSerializer
        .Deserialize((await cluster.Command("log", "--count", "200", "--json")).Output, ApiJson.Bodies.LogBody)!
        .Entries.LastOrDefault(entry => entry.Command is { } command
            && (command.Key == key || command.Change?.Contains($"{key} ", StringComparison.Ordinal) == true))?.Index;
}
