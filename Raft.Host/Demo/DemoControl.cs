using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Http;
using Raft.Host.Live;
using Raft.Host.Server;

namespace Raft.Host.Demo;

/// <summary>
/// The demo's remote control: its page kills, pauses, restarts and cuts off nodes, and slows all of them down. It
/// listens on loopback only, accepts pages of its own nodes only, and requires the token that the nodes give to their
/// page.
/// </summary>
internal sealed class DemoControl : IAsyncDisposable
{
    /// <summary>In place of a node's name: the leader.</summary>
    public const string Leader = "leader";

    /// <summary>In place of a node's name, to heal the whole network or to time out every node.</summary>
    public const string All = "all";

    private const int LongestOrder = 1024;
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(2);

    // A node on a busy machine may need seconds for its first order.
    private static readonly TimeSpan OrderTimeout = TimeSpan.FromSeconds(10);

    // An open page asks for the state every two seconds.
    private static readonly TimeSpan SlowWithoutPage = TimeSpan.FromSeconds(60);

    private readonly IReadOnlyList<DemoNode> _nodes;
    private readonly HashSet<string> _origins;
    private readonly HttpClient _http = new(new EarlyResets(new())) { Timeout = OrderTimeout };
    private readonly SemaphoreSlim _orders = new(1);
    private readonly CancellationTokenSource _ending = new();
    private readonly string _token = RandomNumberGenerator.GetHexString(32, lowercase: true);
    private readonly WebApplication _app;
    private readonly Timer _noPage;
    private DemoConditions _conditions = new([], 1);

    private DemoControl(IReadOnlyList<DemoNode> nodes)
    {
        _nodes = nodes;
        _noPage = new Timer(_ => _ = RunAtFullSpeed());
        _origins = DashboardApi.Origins(nodes.Select(node => node.Address.ToString().TrimEnd('/')));
        var anyPort = new IPEndPoint(IPAddress.Loopback, 0);
        _app = Listener.Prepare(anyPort, new(), tls: null, LongestOrder, new ConnectionGate(most: 64)).Build();
        _app.Use(CheckAccess);
        _app.UseRouting();
        _app.MapGet("/state", Answer);
        _app.MapPost("/nodes/{node}/{action}", Order);
        _app.MapPost($"/nodes/{All}/heal", HealAll);
        _app.MapPost($"/nodes/{All}/timeout", TimeOutAll);
        _app.MapPost("/slow/{factor}", SlowDown);
        _app.MapPost("/split/{nodes?}", Split);
    }

    /// <summary>The address and the token, which the nodes give to their pages.</summary>
    public DemoAccess Access => new(Listener.AddressOf(_app).AbsoluteUri.TrimEnd('/'), _token);

    public static async Task<DemoControl> Start(IReadOnlyList<DemoNode> nodes)
    {
        var control = new DemoControl(nodes);
        await control._app.StartAsync();
        return control;
    }

    public async ValueTask DisposeAsync()
    {
        await _noPage.DisposeAsync();
        await _ending.CancelAsync();
        await _app.DisposeAsync();
        _http.Dispose();
    }

    private Task CheckAccess(HttpContext context, RequestDelegate next)
    {
        if (context.Request.Headers.Origin is not [{ } origin] || !_origins.Contains(origin))
            return Refuse(context);
        _noPage.Change(SlowWithoutPage, Timeout.InfiniteTimeSpan);
        var headers = context.Response.Headers;
        headers.AccessControlAllowOrigin = origin;
        headers.Vary = "Origin";
        headers.CacheControl = "no-store";
        if (context.Request.Method != HttpMethods.Options)
            return DemoApi.HasToken(context, _token) ? next(context) : Refuse(context);
        headers.AccessControlAllowMethods = "GET, POST";
        headers.AccessControlAllowHeaders = DemoNetwork.TokenHeader;
        headers.AccessControlMaxAge = "600";
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    private static Task Refuse(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        return Task.CompletedTask;
    }

    private async Task Order(HttpContext context)
    {
        var name = (string)context.Request.RouteValues["node"]!;
        if (name == Leader)
            name = await LeaderNow(context.RequestAborted);
        if (_nodes.FirstOrDefault(one => one.Name == name) is not { } node)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }
        var action = (string)context.Request.RouteValues["action"]!;
        bool isNeedless;
        await _orders.WaitAsync(context.RequestAborted);
        try
        {
            isNeedless = (action, node) is ("start", { IsRunning: true }) or ("resume", { IsPaused: false });
            if (!node.IsRunning && action is "kill" or "pause" or "resume" or "timeout")
            {
                context.Response.StatusCode = StatusCodes.Status409Conflict;
                return;
            }
            if (!await Execute(action, node))
            {
                context.Response.StatusCode = StatusCodes.Status404NotFound;
                return;
            }
        }
        finally
        {
            _orders.Release();
        }
        await Answer(context, isNeedless ? null : node.Name);
    }

    private async Task HealAll(HttpContext context)
    {
        await Change(_conditions with { Isolated = [], Side = [] });
        await Answer(context);
    }

    /// <summary>
    /// Causes a split vote. The messages wait meanwhile, so that each node votes for itself before another one asks it.
    /// </summary>
    private async Task TimeOutAll(HttpContext context)
    {
        await Change(_conditions with { IsHeld = true });
        await Task.WhenAll(_nodes.Where(TakesOrders).Select(TimeOut));
        await Change(_conditions with { IsHeld = false });
        await Answer(context);
    }

    private static bool TakesOrders(DemoNode node) => node is { IsRunning: true, IsPaused: false };

    private async Task<string?> LeaderNow(CancellationToken cancel)
    {
        using var client = new ClusterClient([.. _nodes.Select(node => node.Address)], StatusTimeout);
        return (await client.GetStatus(cancel)).Select(view => view.Status)
            .Where(status => status?.Role == "leader").MaxBy(status => status!.Term)?.Node;
    }

    private async Task<bool> Execute(string action, DemoNode node)
    {
        switch (action)
        {
            case "kill":
                await node.Kill();
                break;
            case "pause" when DemoNode.CanPause:
                node.Pause();
                break;
            case "resume" when DemoNode.CanPause:
                node.Resume();
                _ = SendConditions(node);
                break;
            case "start" when node.IsRunning:
                break;
            case "start":
            case "restart":
                await node.Stop(StopGrace);
                node.Start(Access);
                _ = SendConditions(node);
                break;
            case "timeout":
                await TimeOut(node);
                break;
            case "isolate":
                await Change(_conditions with { Isolated = [.. _conditions.Isolated.Append(node.Name).Distinct()] });
                break;
            case "heal":
                await Change(_conditions with
                {
                    Isolated = [.. _conditions.Isolated.Where(other => other != node.Name)],
                });
                break;
            default:
                return false;
        }
        return true;
    }

    private async Task SlowDown(HttpContext context)
    {
        var text = (string)context.Request.RouteValues["factor"]!;
        if (!double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var factor)
            || factor is not (>= 1 and <= DemoNetwork.Slowest))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }
        await Change(_conditions with { Slow = factor });
        await Answer(context);
    }

    // A user who has closed the page does not expect that the other terminal is slow.
    private Task RunAtFullSpeed() => _conditions.Slow > 1 ? Change(_conditions with { Slow = 1 }) : Task.CompletedTask;

    /// <summary>Drops the messages between the named nodes and all others.</summary>
    private async Task Split(HttpContext context)
    {
        var named = ((string?)context.Request.RouteValues["nodes"] ?? "").Split(',');
        await Change(_conditions with
        {
            Side = [.. _nodes.Select(node => node.Name).Where(name => named.Contains(name))],
        });
        await Answer(context);
    }

    private async Task Change(DemoConditions conditions)
    {
        _conditions = conditions;
        await Task.WhenAll(_nodes.Where(TakesOrders).Select(async node =>
        {
            if (!await TrySendConditions(node))
                _ = SendConditions(node);
        }));
    }

    /// <summary>Makes the node's election timer expire now.</summary>
    private async Task TimeOut(DemoNode node)
    {
        using var order = new HttpRequestMessage(HttpMethod.Post, new Uri(node.Address, "/v1/demo/timeout"))
        {
            Headers = { { DemoNetwork.TokenHeader, _token } },
        };
        try
        {
            using var answer = await _http.SendAsync(order, _ending.Token);
        }
        catch (Exception broken) when (broken is HttpRequestException or OperationCanceledException)
        {
            // The node has just stopped, and the page shows that.
        }
    }

    /// <summary>Sends the conditions until the node has them: a process that starts does not listen yet.</summary>
    private async Task SendConditions(DemoNode node)
    {
        while (!_ending.IsCancellationRequested && TakesOrders(node) && !await TrySendConditions(node))
            await Task.Delay(100);
    }

    /// <summary>Returns whether the node has the latest conditions now.</summary>
    private async Task<bool> TrySendConditions(DemoNode node)
    {
        var sent = _conditions;
        using var order = new HttpRequestMessage(HttpMethod.Put, new Uri(node.Address, "/v1/demo/network"))
        {
            Content = JsonContent.Create(sent, FeedJson.Bodies.DemoConditions),
            Headers = { { DemoNetwork.TokenHeader, _token } },
        };
        try
        {
            using var answer = await _http.SendAsync(order, _ending.Token);
            return answer.IsSuccessStatusCode && sent == _conditions;
        }
        catch (Exception broken) when (broken is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }

    private Task Answer(HttpContext context) => Answer(context, null);

    private Task Answer(HttpContext context, string? changed)
    {
        var nodes = _nodes.Select(node => new DemoProcessBody(
            node.Name, node.IsRunning, node.IsPaused, _conditions.Isolated.Contains(node.Name),
            node.IsRunning ? node.Process!.Id : null));
        var state = new DemoStateBody([.. nodes], _conditions.Slow, DemoNode.CanPause, _conditions.Side ?? [], changed);
        return context.Response.WriteAsJsonAsync(
            state, FeedJson.Bodies.DemoStateBody, cancellationToken: context.RequestAborted);
    }
}
