using Akka.Actor;
using Raft.Actors.Replicated;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Released;

/// <summary>Nodes of Raft.Host in an upgrade. Their clients use HTTP and Akka.Remote.</summary>
internal sealed class HostUpgrade : IUpgradeCluster
{
    private static readonly TimeSpan LockTime = TimeSpan.FromMinutes(1);

    private readonly MixedCluster _cluster;
    private readonly UpgradePace _pace;
    private readonly RemoteClients _remote;
    private readonly RestartClients _clients;
    private readonly string _session;
    private readonly string _firstAnswer;
    private RemoteBench? _releasedClient;

    private HostUpgrade(Release release, UpgradePace pace, MixedCluster cluster, string session, string firstAnswer)
    {
        (Release, _pace, _cluster, _session, _firstAnswer) = (release, pace, cluster, session, firstAnswer);
        _remote = new RemoteClients("kv", MixedCluster.Members.Select(Nodes.RemoteAddressOf).Select(Address.Parse));
        _clients = cluster.StartClients(RollingUpgrade.Patience);
    }

    public Release Release { get; }

    public RequestTally Seen => _clients.Seen;

    private ProcessCluster Nodes => _cluster.Nodes;

    /// <summary>Starts three nodes of the released version, and their clients.</summary>
    public static async Task<IUpgradeCluster> Start(Release release, UpgradePace pace)
    {
        var cluster = await MixedCluster.Start(release, pace);
        var (_, opened) = await cluster.Nodes.Send(1, HttpMethod.Post, "/v1/sessions");
        var session = opened.GetProperty("session").ToString();
        var firstAnswer = await WriteOnce(cluster.Nodes, 1, session);
        // This client cannot rest, so it needs the machine.
        var releasedClient = pace == UpgradePace.Alone ? await RemoteBench.Begin(release, cluster.Nodes) : null;
        return new HostUpgrade(release, pace, cluster, session, firstAnswer) { _releasedClient = releasedClient };
    }

    public Task<int> Leader() => Nodes.Leader();

    public async Task Stop(int node)
    {
        _clients.Rest = default;
        var enough = Seen.Requests + 100;
        await Nodes.Until("the clients send at full load", () => Task.FromResult(Seen.Requests >= enough));
        await _cluster.Stop(node);
        _clients.Rest = _pace.Rest;
    }

    public async Task Return(int node, bool isReleased)
    {
        await _cluster.Return(node, isReleased);
        await Nodes.Until($"node-{node} is ready", () => _clients.IsReady(Nodes.AddressOf(node)));
        Assert.Equal(_firstAnswer, await Seen.Time(() => WriteOnce(Nodes, node, _session)));
    }

    public async Task UseFeatures(int asked)
    {
        foreach (var feature in HttpFeature.All)
            Assert.Null(await Seen.Time(() => feature.Use(Nodes, asked, Seen.Requests)));
        var door = await Lock(asked);
        var held = Assert.IsType<LockAnswer.Held>((await Seen.Time(() => door.TryAcquire(LockTime))).Value);
        Assert.True((await Seen.Time(() => door.Release(held.Grant))).Value);
    }

    public Task AssertSameState() => _cluster.AssertSameState();

    public async Task AssertNothingIsLost()
    {
        await _clients.Stop();
        if (_releasedClient is not null)
        {
            Seen.Phase = $"a client of {Release.Version} over Akka.Remote";
            Seen.Add(await _releasedClient.End());
        }

        await _cluster.AssertHas(_clients.Acknowledged, MixedCluster.Members);
    }

    public async ValueTask DisposeAsync()
    {
        await _clients.DisposeAsync();
        if (_releasedClient is not null)
            await _releasedClient.DisposeAsync();
        await _remote.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    /// <summary>A write with the same number in its session has its first answer on every version.</summary>
    private static async Task<string> WriteOnce(ProcessCluster nodes, int node, string session)
    {
        var (status, body) = await nodes.Send(
            node, HttpMethod.Put, "/v1/kv/once", "1", ("X-Raft-Session", session), ("X-Raft-Sequence", "1"));
        Assert.Equal(200, status);
        return body.ToString();
    }

    private async Task<ReplicatedLock> Lock(int asked)
    {
        await _remote.Of(asked).Status(RollingUpgrade.Patience);        // the node may have started just now
        return new ReplicatedContainers(_remote.Of(asked), RollingUpgrade.Patience).Lock("door", "me");
    }
}
