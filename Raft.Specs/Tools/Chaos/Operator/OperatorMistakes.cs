namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>Ordinary mistakes. The operator sees the result of each one, and corrects it as the manual says.</summary>
internal sealed class OperatorMistakes(
    OperatedCluster cluster, OperatorLoad load, OperatorSteps steps, Action<string> say)
{
    private const string ListWarning = "raft.members differs";

    private readonly Dictionary<int, NodeSettings> _firstFiles =
        OperatedNodes.All.ToDictionary(node => node, cluster.Unguarded);

    private OperatedNodes Nodes => cluster.Nodes;

    /// <summary>One member returns with an empty disk, and without a setting that keeps it from founding.</summary>
    public async Task WipeMinority()
    {
        var node = steps.OneOf(cluster.Members);
        var isLearner = await cluster.IsLearner(node);
        say($"wipes node-{node}");
        await Nodes.Kill(node);
        Nodes.Wipe(node);
        await Nodes.Start(cluster.Unguarded(node));
        await load.Continues(2);

        await Nodes.Kill(node);
        await cluster.Command("remove", $"node-{node}");
        Nodes.Wipe(node);
        await cluster.Start(node);
        await cluster.Add(node, isLearner);
    }

    /// <summary>While one member is down, all others return empty and take writes. It has the last copy.</summary>
    public async Task WipeMajority()
    {
        await Protect();
        var survivor = steps.OneOf(cluster.Replaceable);
        say($"wipes all but node-{survivor}");
        await load.Use(survivor);
        var kept = await load.AssertOwedOn(survivor);
        await Nodes.Kill(cluster.Members);
        Nodes.Wipe(OperatedNodes.All.Except([survivor]));
        // Autopilot waits for three nodes.
        int[] empty = [.. cluster.Members.Except([survivor]).Concat(cluster.HasAutopilot ? cluster.Spare : []).Take(3)];
        await StartSecondCluster(empty, cluster.Unguarded);

        await cluster.Start(survivor);

        await (cluster.HasAutopilot ? AutopilotReports(survivor, empty) : BothReport(survivor, empty));
        await steps.RecoverFrom(survivor, kept);
    }

    /// <summary>One member and two new nodes get a list of these three, in place of <c>raft add</c>.</summary>
    public async Task EditMembers()
    {
        await Protect();
        var (node, added) = (steps.OneOf(cluster.Members), cluster.Spare.Take(2).ToArray());
        say($"lists {string.Join(" and ", added)} in the file of node-{node}");
        await Nodes.Kill(node);
        if (cluster.HasAutopilot)
        {
            await Nodes.Start(Edited(node));
            await cluster.Settle();
            Assert.DoesNotContain(ListWarning, Nodes[node].Output, StringComparison.Ordinal);
            return;
        }

        Nodes.Wipe(added);
        await StartSecondCluster(added, Edited);
        await Nodes.Start(Edited(node));

        await Nodes[node].WaitForOutput(ListWarning);
        await BothReport(node, added);
        await load.AssertOwedOn(node);
        await Nodes.Kill(added);
        Nodes.Wipe(added);
        await steps.Restart(node);

        NodeSettings Edited(int one) => Nodes.Settings(one, [node, .. added]);
    }

    /// <summary>A member starts with the members and the addresses of the first day.</summary>
    public async Task StartOldFile()
    {
        var node = steps.OneOf(cluster.Replaceable);
        say($"starts node-{node} with its first file");
        await Nodes.Stop(node);
        await Nodes.Start(_firstFiles[node]);
        await load.Continues(2);
        await Nodes.Stop(node);
        await cluster.Start(node);
    }

    // The last release does not tell two histories apart.
    private async Task Protect()
    {
        await steps.Upgrade();
        await cluster.Until("each member knows its history", async () =>
            (await Task.WhenAll(cluster.Members.Select(cluster.Status)))
                .All(one => one?.History is not null));
    }

    /// <summary>It compacts its log, so its leader offers a snapshot to a node that is behind.</summary>
    private async Task StartSecondCluster(int[] nodes, Func<int, NodeSettings> settings)
    {
        await Nodes.Start(nodes.Select(settings));
        for (var number = 0; number < 50; number++)
            await cluster.Request(nodes[0], HttpMethod.Put, $"/v1/kv/{ChaosClientState.SharedKey(0)}", $"x{number}");
        foreach (var node in nodes)
            await cluster.Snapshot(node);
    }

    private Task BothReport(int node, int[] others) =>
        cluster.Until($"node-{node} and the second cluster report each other", async () =>
            await cluster.Status(node) is { OtherHistories.Count: > 0 }
            && (await Task.WhenAll(others.Select(cluster.Status)))
                .Any(one => one?.OtherHistories?.Contains($"node-{node}") == true));

    // The node is no member of the second group, so only autopilot is sure to meet it.
    private Task AutopilotReports(int node, int[] others) =>
        cluster.Until($"autopilot reports the group of node-{node}", async () =>
            (await Task.WhenAll(others.Select(cluster.Status))).Any(one => one?.Autopilot?.StartsWith(
                $"node-{node} at {Nodes.PeerAddressOf(node)} is in another group", StringComparison.Ordinal) == true));
}
