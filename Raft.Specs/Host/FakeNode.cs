using System.Net;
using Raft.Actors.Consensus;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Host.Audit;
using Raft.Host.Etcd;
using Raft.Host.Http;
using Raft.Host.Live;
using Raft.Host.Security;
using Raft.Host.Store;
using Raft.Host.Store.Watches;
using Raft.Specs.Host.Security;

namespace Raft.Specs.Host;

/// <summary>The whole HTTP API of a node on a real socket, with the dashboard and a fake store.</summary>
internal sealed class FakeNode : IAsyncDisposable
{
    private readonly NodeMonitor _window;
    private HttpServer _server = null!;

    private FakeNode(string name, WatchSettings watch)
    {
        _window = new NodeMonitor(
            name, new ConsensusSettings(), new KnownNodes(new Dictionary<string, string>()), watch, null);
        Store = new FakeStore(_window.Watches);
        Operations = new FakeOperations(() => Status);
        Status = FakeStatus.Of(name);
    }

    public FakeStore Store { get; }

    public LocalUsers Users { get; } = new();

    public WatchHub Watches => _window.Watches;

    public FakeOperations Operations { get; }

    public NodeStatus? Status { get; set; }

    public StoreService Service => _server.Service;

    public Uri Address => _server.Address;

    public static async Task<FakeNode> Start(
        string name = "node-1", WatchSettings? watch = null, int port = 0, AccessTokens? tokens = null,
        HttpLimits? limits = null, AuditLog? audit = null, MemoryBudget? responses = null,
        Func<HttpSettings, HttpSettings>? change = null)
    {
        var node = new FakeNode(name, watch ?? WatchSettings.Default);
        var settings = new HttpSettings(
            IPAddress.Loopback, port, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(60), 100)
        {
            Tokens = tokens ?? AccessTokens.None,
            Limits = limits ?? new HttpLimits(),
            Responses = responses,
        };
        settings = change?.Invoke(settings) ?? settings;
        node._server = await HttpServer.Start(
            settings, node.Store, node.Operations, node._window, node.Users.Administration, audit,
            service => new EtcdApi(
                service, node.Users.Administration, node._window, "raft", settings.RequestTimeout,
                settings.MaxRequestTimeout));
        return node;
    }

    /// <summary>Reports a leader, or that there is none.</summary>
    public void Follow(string? leader) => _window.RecordLeader(new LeadershipChanged(
        "kv", new NodeId("node-1"), NodeRole.Follower, 7, leader is null ? null : new NodeId(leader)));

    public Task Set(string key, string value) => Store.Put(
        key, System.Text.Encoding.UTF8.GetBytes(value), null, null, TimeSpan.FromSeconds(1));

    public Task Delete(string key) => Store.Delete(key, null, TimeSpan.FromSeconds(1));

    public async ValueTask DisposeAsync()
    {
        _window.Close();
        await _server.Stop(TimeSpan.FromSeconds(1));
        await _server.DisposeAsync();
        _window.Dispose();
    }
}
