using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>A store that version 0.4.0 has restored goes through an upgrade and another restore.</summary>
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class RestoredUpgradeSpecs : IAsyncLifetime
{
    private MixedCluster _cluster = null!;
    private long _highest;

    private ProcessCluster Nodes => _cluster.Nodes;

    [Fact]
    public async Task No_revision_goes_back_when_a_restored_store_is_upgraded_under_load_and_restored_again()
    {
        var (first, second) = (Path.Combine(Nodes.Folder, "first.raft"), Path.Combine(Nodes.Folder, "second.raft"));
        await Write("kept");
        await _cluster.Backup(first);
        await Write("lost-first");
        await _cluster.Restore(first, isReleased: true);
        await Write("restored");
        await _cluster.Backup(second);

        await UpgradeUnderLoad();
        await Write("lost-second");
        await _cluster.Restore(second, isReleased: false);
        await Write("restored-again");

        await _cluster.AssertSameState();
        await _cluster.AssertHas(
            new Dictionary<string, string> { ["kept"] = "1", ["restored"] = "1" }, MixedCluster.Members);
        Assert.Equal((null, null), (await Nodes.Get(1, "lost-first"), await Nodes.Get(1, "lost-second")));
    }

    // Only this version gave a restored store large revisions.
    public async Task InitializeAsync() => _cluster = await MixedCluster.Start(Release.Of("0.4.0"), UpgradePace.Shared);

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    private async Task UpgradeUnderLoad()
    {
        await using var clients = _cluster.StartClients(ProcessCluster.MaxWait);
        clients.Rest = UpgradePace.Shared.Rest / 4;
        // The leader goes first, so nodes of both versions lead the restored history.
        var leader = await Nodes.Leader();
        foreach (var node in MixedCluster.Members.OrderBy(node => node != leader))
        {
            await Serve(clients);
            await _cluster.Stop(node);
            await _cluster.Return(node, isReleased: false);
            await Nodes.Until($"node-{node} is ready", () => clients.IsReady(Nodes.AddressOf(node)));
            await Write($"upgraded-{node}");
        }

        await Serve(clients);
        await clients.Stop();
        Assert.Empty(clients.Seen.Result(0).Failures);
        await _cluster.AssertSameState();
        await _cluster.AssertHas(clients.Acknowledged, MixedCluster.Members);
    }

    private Task Serve(RestartClients clients)
    {
        var enough = clients.Seen.Requests + 50;
        return Nodes.Until("the clients are served", () => Task.FromResult(clients.Seen.Requests >= enough));
    }

    /// <summary>Writes a key through each node. Each write must get a revision above all earlier ones.</summary>
    private async Task Write(string key)
    {
        foreach (var node in MixedCluster.Members)
        {
            var revision = await Nodes.Until($"node-{node} writes {key}", async () =>
                await Nodes.Send(node, HttpMethod.Put, $"/v1/kv/{key}", "1") is (200, var body)
                    ? body.GetProperty("index").GetInt64()
                    : (long?)null);
            Assert.True(revision > _highest, $"{key} has the revision {revision} on node-{node}, after {_highest}");
            _highest = revision;
        }
    }
}
