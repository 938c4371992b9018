using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>A cluster of 0.2.0 gets the identity of its history in a rolling upgrade, without any other step.</summary>
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class HistoryUpgradeSpecs : IAsyncLifetime
{
    private MixedCluster _cluster = null!;
    private RestartClients _clients = null!;

    private ProcessCluster Nodes => _cluster.Nodes;

    public async Task InitializeAsync()
    {
        _cluster = await MixedCluster.Start(Release.Of("0.2.0"), UpgradePace.Shared);
        _clients = _cluster.StartClients(ProcessCluster.MaxWait);
        _clients.Rest = UpgradePace.Shared.Rest / 4;
        await ClientsContinue();
    }

    public async Task DisposeAsync()
    {
        await _clients.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task An_upgraded_cluster_survives_the_crash_of_its_leader_and_keeps_its_last_copy()
    {
        await Roll(isReleased: false);
        var leader = await Nodes.Leader();

        await Nodes[leader].Kill();
        await ClientsContinue();
        await Return(leader, isReleased: false);

        await AssertTheLastCopyIsKept();
    }

    [Fact]
    public async Task A_cluster_with_an_identity_is_rolled_back_and_upgraded_again()
    {
        await Roll(isReleased: false);
        await SharedHistory();
        await Snapshot(1);

        await Roll(isReleased: true);
        // Each version has then written the snapshot of one node, and the third node has none.
        await Snapshot(2);
        await Roll(isReleased: false);

        await AssertTheLastCopyIsKept();
    }

    /// <summary>Two nodes lose their disks while the third is down. They take writes, and then it returns.</summary>
    private async Task AssertTheLastCopyIsKept()
    {
        var history = await SharedHistory();
        await _clients.Stop();
        Assert.Empty(_clients.Seen.Result(0).Failures);
        await _cluster.AssertHas(_clients.Acknowledged, MixedCluster.Members);
        await Task.WhenAll(MixedCluster.Members.Select(node => Nodes[node].Kill()));
        foreach (var node in (int[])[1, 2])
        {
            Directory.Delete(Path.Combine(Nodes.Data, $"node-{node}"), recursive: true);
            // On machines of their own they would not see the folder of the third node.
            Nodes.Start(node, "--set", "raft.snapshot.retain-entries=0", "--set", "raft.ignore-other-data=on");
        }

        Assert.NotEqual(history, await SharedHistory());
        await Serves(1, HttpMethod.Put, "/v1/kv/foreign");
        await Task.WhenAll(Snapshot(1), Snapshot(2));

        Nodes.Start(3);

        await Nodes.Until("both sides report the conflict", async () =>
            await Task.WhenAll(MixedCluster.Members.Select(Nodes.Status)) is var all
            && all[2] is { OtherHistories.Count: > 0 } && all[..2].Any(one => one?.OtherHistories is ["node-3"]));
        Assert.Equal(history, (await Nodes.Status(3))!.History);
        await Task.WhenAll(MixedCluster.Members.Select(node => Nodes[node].Kill()));
        var recovered = await CliRun.Run(
            "recover", "--yes", "--members", $"node-3={Nodes.PeerAddressOf(3)}", "--config", Nodes.ConfigOf(3),
            "--data", Nodes.Data);
        Assert.True(recovered.Code == 0, recovered.Error);
        await _cluster.Return(3, isReleased: false);
        await _cluster.AssertHas(_clients.Acknowledged, 3);
        Assert.Null(await Nodes.Get(3, "foreign"));
    }

    /// <summary>Changes the version of each node, that of the leader last.</summary>
    private async Task Roll(bool isReleased)
    {
        var leader = await Nodes.Leader();
        foreach (var node in MixedCluster.Members.OrderBy(node => node == leader))
        {
            await _cluster.Stop(node);
            await Return(node, isReleased);
        }
    }

    private async Task Return(int node, bool isReleased)
    {
        await _cluster.Return(node, isReleased);
        await Nodes.Until($"node-{node} is ready", () => _clients.IsReady(Nodes.AddressOf(node)));
        await ClientsContinue();
        await _cluster.AssertSameState();
    }

    private async Task<string> SharedHistory()
    {
        List<string?> histories = [];
        await Nodes.Until("the running nodes have one history", async () =>
        {
            var all = await Task.WhenAll(Nodes.Running.Select(Nodes.Status));
            Assert.DoesNotContain(all, one => one is { OtherHistories.Count: > 0 });
            return (histories = [.. all.Select(one => one?.History).Distinct()]) is [not null];
        });
        return histories[0]!;
    }

    private Task ClientsContinue()
    {
        var enough = _clients.Seen.Requests + 50;
        return Nodes.Until("the clients are served", () => Task.FromResult(_clients.Seen.Requests >= enough));
    }

    private Task Snapshot(int node) => Serves(node, HttpMethod.Post, "/v1/snapshot");

    private Task Serves(int node, HttpMethod method, string path) =>
        Nodes.Until($"node-{node} serves {path}", async () => (await Nodes.Send(node, method, path)).Status == 200);
}
