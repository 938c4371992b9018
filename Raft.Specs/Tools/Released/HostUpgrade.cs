using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Actors.Store;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Released;

/// <summary>Nodes of Raft.Host in an upgrade. Their clients use HTTP and Akka.Remote.</summary>
internal sealed class HostUpgrade : IUpgradeCluster
{
    private const int LevelOfLocks = 1;
    private const int LevelOfTransactions = 2;

    private static readonly TimeSpan LockTime = TimeSpan.FromMinutes(1);

    private readonly MixedCluster _cluster;
    private readonly UpgradePace _pace;
    private readonly RemoteClients _remote;
    private readonly RestartClients _clients;
    private readonly string _session;
    private readonly string _firstAnswer;
    private readonly HashSet<int> _upgraded = [];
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

    private IEnumerable<HttpFeature> Later => HttpFeature.All.Where(feature => feature.Level > Release.Level);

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
        _ = isReleased ? _upgraded.Remove(node) : _upgraded.Add(node);
        await Nodes.Until($"node-{node} is ready", () => _clients.IsReady(Nodes.AddressOf(node)));
        Assert.Equal(_firstAnswer, await Seen.Time(() => WriteOnce(Nodes, node, _session)));
        // A client can send a later feature to an old node too.
        foreach (var feature in Later.Where(_ => isReleased))
            Assert.Matches(": 40[045] ", await Use(feature, node) ?? $"{feature} has worked");
    }

    public async Task UseFeatures(int asked)
    {
        // When all nodes are upgraded, a transaction raises the level of the log. A release below it has no way back.
        var level = Release.Level < StoreLimits.KnownLevel && MixedCluster.Members.All(_upgraded.Contains)
            ? Math.Min(Release.Level, LevelOfTransactions - 1)
            : Release.Level;
        foreach (var feature in HttpFeature.All.Where(feature => feature.Level <= level))
            Assert.Null(await Use(feature, asked));
        if (Release.Level >= LevelOfLocks)
        {
            var door = await Lock(asked);
            var held = Assert.IsType<LockAnswer.Held>((await Seen.Time(() => door.TryAcquire(LockTime))).Value);
            Assert.True((await Seen.Time(() => door.Release(held.Grant))).Value);
        }
    }

    public async Task TryLaterFeatures(int asked)
    {
        foreach (var feature in Later)
        {
            var refusal = await Use(feature, asked);
            Assert.Contains("cannot apply this command: upgrade all nodes", refusal, StringComparison.Ordinal);
        }

        if (Release.Level < LevelOfLocks)
        {
            var door = await Lock(asked);
            Assert.IsType<CommandAnswer.NeedsUpgrade>((await Seen.Time(() => door.TryAcquire(LockTime))).Outcome);
        }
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

    private Task<string?> Use(HttpFeature feature, int asked) =>
        Seen.Time(() => feature.Use(Nodes, asked, Seen.Requests));

    private async Task<ReplicatedLock> Lock(int asked)
    {
        await _remote.Of(asked).Status(RollingUpgrade.Patience);        // the node may have started just now
        return new ReplicatedContainers(_remote.Of(asked), RollingUpgrade.Patience).Lock("door", "me");
    }
}
