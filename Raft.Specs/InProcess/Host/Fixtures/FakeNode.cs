using Raft.Actors.Consensus;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Host.Audit;
using Raft.Host.Http;
using Raft.Host.Live;
using Raft.Host.Security;
using Raft.Host.Store;
using Raft.Host.Store.Watches;
using Raft.Specs.InProcess.Host.Security;

namespace Raft.Specs.InProcess.Host.Fixtures;

/// <summary>A server with all parts: the dashboard, watches, users and etcd's API.</summary>
internal sealed class FakeNode : LocalServer
{
    private readonly NodeMonitor _window;

    private FakeNode(NodeMonitor monitor)
        : base(monitor) => _window = monitor;

    public LocalUsers Users { get; } = new();

    public WatchHub Watches => _window.Watches;

    public static async Task<FakeNode> Start(
        string name = "node-1", WatchSettings? watch = null, int port = 0, AccessTokens? tokens = null,
        HttpLimits? limits = null, AuditLog? audit = null, MemoryBudget? responses = null,
        Func<HttpSettings, HttpSettings>? change = null)
    {
        var monitor = new NodeMonitor(
            name, new ConsensusSettings(), new KnownNodes(new Dictionary<string, string>()),
            watch ?? WatchSettings.Default, null);
        var node = new FakeNode(monitor) { Status = FakeStatus.Of(name) };
        var settings = Settings with
        {
            Port = port,
            Tokens = tokens ?? AccessTokens.None,
            Limits = limits ?? new HttpLimits(),
            Responses = responses,
        };
        await node.Listen(change?.Invoke(settings) ?? settings, node.Users.Administration, audit);
        return node;
    }

    /// <summary>Reports a leader, or that there is none.</summary>
    public void Follow(string? leader) => _window.RecordLeader(new LeadershipChanged(
        "kv", new NodeId("node-1"), NodeRole.Follower, 7, leader is null ? null : new NodeId(leader)));

    public Task Set(string key, string value) => Store.Client.Put(
        key, System.Text.Encoding.UTF8.GetBytes(value), null, null, TimeSpan.FromSeconds(1));

    public Task Delete(string key) => Store.Client.Delete(key, null, TimeSpan.FromSeconds(1));

    public override async ValueTask DisposeAsync()
    {
        _window.Close();
        await base.DisposeAsync();
        _window.Dispose();
    }
}
