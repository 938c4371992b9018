using System.Net;
using Raft.Actors.Protocol;
using Raft.Host.Audit;
using Raft.Host.Etcd;
using Raft.Host.Http;
using Raft.Host.Live;
using Raft.Host.Store;
using Raft.Host.Users;

namespace Raft.Specs.InProcess.Host.Fixtures;

/// <summary>
/// The API of a node on a real socket, over a <see cref="LocalStore"/>. All specs of the APIs get their server here.
/// </summary>
internal class LocalServer : IAsyncDisposable
{
    /// <summary>A free port, and no tokens.</summary>
    public static readonly HttpSettings Settings =
        new(IPAddress.Loopback, 0, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(60), 100);

    private readonly NodeMonitor? _monitor;
    private HttpServer? _server;

    /// <param name="monitor">Adds the dashboard and watches.</param>
    public LocalServer(NodeMonitor? monitor = null)
    {
        _monitor = monitor;
        Store = new LocalStore(monitor?.Watches);
        Operations = new FakeOperations(() => Status);
    }

    public LocalStore Store { get; }

    public FakeOperations Operations { get; init; }

    public NodeStatus? Status { get; set; }

    public StoreService Service => _server!.Service;

    public Uri Address => _server!.Address;

    public IEnumerable<string> Routes => _server!.Routes;

    /// <summary>Starts to listen. With a monitor and users, it also serves etcd's API.</summary>
    public async Task<LocalServer> Listen(
        HttpSettings? settings = null, UserAdministration? users = null, AuditLog? audit = null)
    {
        settings ??= Settings;
        _server = await HttpServer.Start(
            settings, Store.Client, Operations, _monitor, users, audit,
            _monitor is null || users is null ? null : service => new EtcdApi(
                service, users, _monitor, "raft", settings.RequestTimeout, settings.MaxRequestTimeout));
        return this;
    }

    public Task Stop(TimeSpan grace) => _server!.Stop(grace);

    public virtual async ValueTask DisposeAsync()
    {
        if (_server is null)
            return;
        await Stop(TimeSpan.FromSeconds(1));
        await _server.DisposeAsync();
    }
}
