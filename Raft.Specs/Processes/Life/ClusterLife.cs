using System.Globalization;
using Raft.Specs.Chaos;

namespace Raft.Specs.Processes.Life;

/// <summary>What happens to a cluster over the years, and what the manual tells its operator to do.</summary>
internal sealed class ClusterLife(LivingCluster cluster, Writer writer)
{
    private int[] _members = [1, 2, 3];

    public static async Task Run(LivingCluster cluster, int[] order)
    {
        await using var machines = cluster;
        await using var writer = new Writer(
            (_, number) => Write(cluster, number), pause: TimeSpan.FromMilliseconds(300));
        var life = new ClusterLife(cluster, writer);
        await life.Found(order);
        await life.LoseADisk(order[0]);
        await life.ReplaceAMachine();
        await life.RemoveAMemberWhileAnotherIsDown();
        await life.RestoreTwice();
        await life.LoseAMajority();
    }

    /// <summary>Writes a new text, through each running node in turn.</summary>
    private static async Task<Attempt> Write(LivingCluster cluster, int number) =>
        cluster.Running is [_, ..] nodes && $"text-{number}" is var text
        && await cluster.Write(nodes[number % nodes.Length], text) is { IsDone: true } done
            ? Attempt.Wrote(text, position: long.Parse(done.Text, CultureInfo.InvariantCulture))
            : Attempt.Failed("it is not acknowledged");

    private Task WritesContinue() => writer.Continues(cluster.Logs, 4);

    private async Task Found(int[] order)
    {
        Array.ForEach(_members, node => cluster.Configure(node, _members));
        cluster.Start(order[..2]);
        await IsUnready(order[0], "raft.founders");
        await IsUnready(order[1], "raft.founders");
        Assert.Empty(writer.Acknowledged);

        cluster.Start(order[2]);
        await IsWhole();
    }

    private async Task LoseADisk(int node)
    {
        await cluster.Kill(node);
        cluster.Wipe(node);
        cluster.Start(node);
        await IsUnready(node, "lost its disk");
        await WritesContinue();

        await Succeeds("the disk is replaced", () => cluster.Add(_members.First(other => other != node), node));
        await IsWhole();
    }

    private async Task ReplaceAMachine()
    {
        await cluster.Kill(3);
        await WritesContinue();
        await Succeeds("node-3 is removed", () => cluster.Remove(1, 3));
        _members = [1, 2, 4];
        cluster.Configure(4, _members, joins: true);
        cluster.Start(4);

        await Succeeds("node-4 is added", () => cluster.Add(2, 4));
        await IsWhole();
    }

    private async Task RemoveAMemberWhileAnotherIsDown()
    {
        await cluster.Kill(4);
        // A leader takes a voter for silent after an election timeout, which these writes outlast.
        for (var round = 0; round < 4; round++)
            await WritesContinue();

        await cluster.Until(
            "the removal is refused",
            () => cluster.Remove(1, 2),
            removal => removal.IsDone
                ? throw new InvalidOperationException("node-2 was removed")
                : removal.Text.Contains("Start or remove node-4 first", StringComparison.Ordinal));

        await WritesContinue();
        cluster.Start(4);
        await IsWhole();
    }

    private async Task RestoreTwice()
    {
        var (file, saved) = (Path.Combine(cluster.Folder, "backup"), writer.Owed);
        await Succeeds("the backup is taken", () => cluster.Backup(1, file));
        Array.ForEach(_members, node => cluster.Configure(node, _members));
        await LoseAll();
        await cluster.Restore(2, file);
        await ContinueFrom(2);

        // This time the operator slips, and restores each node.
        await LoseAll();
        foreach (var node in _members)
            await cluster.Restore(node, file);
        cluster.Start(_members);
        await IsWhole();

        async Task LoseAll()
        {
            await WritesContinue();
            await cluster.Kill(_members);
            cluster.Wipe(_members);
            writer.ReturnTo(saved);
        }
    }

    private async Task LoseAMajority()
    {
        var kept = writer.Owed;
        await IsWhole();
        await cluster.Kill(1, 2);
        cluster.Wipe(1, 2);
        cluster.Start(1);
        await IsUnready(1, "see raft recover");
        await cluster.Kill(1, 4);
        cluster.Wipe(1);
        writer.ReturnTo(kept);

        await cluster.Recover(4);
        await ContinueFrom(4);
    }

    private async Task ContinueFrom(int node)
    {
        var owed = writer.Owed;
        cluster.Start(node);
        await IsUnready(node, "No leader is known");
        Assert.False((await cluster.Write(node, "alone")).IsDone);
        Assert.Equal(owed, writer.Owed);

        cluster.Start([.. _members.Except([node])]);
        await IsWhole();
    }

    /// <summary>Each member is ready and has every acknowledged write once, and no position has repeated.</summary>
    private async Task IsWhole()
    {
        await WritesContinue();
        foreach (var node in _members)
        {
            await Succeeds($"node-{node} is ready", () => cluster.Ready(node));
            var owed = writer.Owed;
            var content = (await Succeeds($"node-{node} is read", () => cluster.Content(node))).Text.Split(',');
            Assert.Empty(owed.ExceptBy(content, write => write.Key));
            Assert.Distinct(content);
        }

        var positions = writer.Acknowledged.Select(write => write.Position).ToList();
        Assert.Equal(positions.Distinct().Order(), positions);
    }

    private Task<Response> IsUnready(int node, string reason) => cluster.Until(
        $"node-{node} is not ready, and says '{reason}'",
        () => cluster.Ready(node),
        ready => !ready.IsDone && ready.Text.Contains(reason, StringComparison.Ordinal));

    // An election can delay any request.
    private Task<Response> Succeeds(string what, Func<Task<Response>> ask) =>
        cluster.Until(what, ask, response => response.IsDone);
}
