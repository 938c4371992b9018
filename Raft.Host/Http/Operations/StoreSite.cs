using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Live;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>The routes for operators, with the commands, rights and budgets of the store.</summary>
/// <param name="node">The node.</param>
/// <param name="service">The store.</param>
/// <param name="requests">Reads the requests.</param>
/// <param name="monitor">Has the feed, the numbers of the store and the demo's network; or null.</param>
internal sealed class StoreSite(
    INodeOperations node, StoreService service, RequestReader requests, NodeMonitor? monitor)
    : AdminSite(node, requests)
{
    // A byte of a command becomes a character, and then up to six bytes of JSON in a buffer that doubles.
    private const int TextsOfAnEntry = 14;

    public override NodeFeed Feed => monitor!.Feed;

    public void Map(IEndpointRouteBuilder routes)
    {
        foreach (var route in AdminRoute.OfAnyNode.Append(AdminRoute.Backup))
            Add(route);
        Add(new("POST", BootstrapApi.Route, (site, context) => BootstrapApi.Serve(site.Node.Group, context)));
        if (monitor is not null)
            Add(AdminRoute.Events);

        void Add(AdminRoute one) => routes.MapMethods(one.Path, [one.Method], context => one.Serve(this, context));
    }

    /// <summary>The status, with or without the numbers of keys, leases and watches.</summary>
    public StatusBody StatusOf(NodeStatus status, bool withCounts)
    {
        var body = StatusBody.Of(status, Node.Autopilot);
        return withCounts && monitor?.Watches.Counts is var (keys, leases, watchers)
            ? body with { Keys = keys, Leases = leases, Watchers = watchers }
            : body;
    }

    public override Task<NodeStatus?> Status(CancellationToken cancel) => service.Status(cancel);

    public override bool SeesState(HttpContext context) => Callers.Of(context).Allows(AccessRequest.Admin);

    public override StatusBody StatusOf(HttpContext context, NodeStatus status) =>
        WithSpeed(StatusOf(status, Callers.Of(context).Allows(AccessRequest.ReadAll)));

    public override Task<TurnRecord?> Picture(CancellationToken cancel) => monitor!.Picture(cancel);

    public override async Task SendLog(HttpContext context, Func<Task<LogPage>> read, TimeSpan timeout)
    {
        var page = await Callers.Of(context).ReadWithMemory(
            read, found => found.Entries.Sum(entry => (long)entry.Payload.Length) * TextsOfAnEntry, timeout);
        Callers.Of(context).CheckAgain();       // the node may have applied a change of users meanwhile
        await JsonAnswer.Send(context, LogBody.Of(page), AdminJson.Bodies.LogBody);
    }

    public override CancellationToken BeginBackup(HttpContext context)
    {
        var caller = Callers.Of(context);
        caller.KeepOpen().Hold(AccessRequest.Admin);
        return caller.Cancel;
    }

    public override async Task<EventStream> BeginEvents(HttpContext context)
    {
        var caller = Callers.Of(context);
        await caller.Open(AccessRequest.ReadAll);
        return new EventStream(StoreBodies.Summary, () => caller.Check(AccessRequest.ReadAll), caller.Cancel);
    }

    // Without this sentence, a user whose request fails would look for a fault.
    private StatusBody WithSpeed(StatusBody now) => monitor?.Network is { Slow: > 1 and var slow } && now.Alarm is null
        ? now with
        {
            Alarm = string.Create(
                CultureInfo.InvariantCulture, $"The demo runs {slow:0.#} times slower: its page can select 1× again."),
        }
        : now;
}
