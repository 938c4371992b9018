using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Driver;
using Raft.Host.Api;
using Raft.Host.Live;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>
/// <c>GET /v1/events</c>: the node's state and messages as server-sent events, each with one <see cref="FeedFrame"/>.
/// </summary>
/// <param name="feed">The node's events.</param>
/// <param name="picture">Returns the node's state for a new client; null if the node does not answer in time.</param>
internal sealed class EventsApi(NodeFeed feed, Func<CancellationToken, Task<NodePicture?>> picture)
{
    // 25 events a second are enough for a smooth page. One event has all changes of its interval.
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(40);

    // After a longer time without an event the page shows the node as paused.
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(1);

    public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/v1/events", Events);

    private async Task Events(HttpContext context)
    {
        if (feed.Listen() is not { } client)
        {
            await Problems.NotReady(context, "Too many clients read this node's events.");
            return;
        }
        try
        {
            var caller = Callers.Of(context);
            await caller.Open(Demand.ReadAll);
            using var ending = CancellationTokenSource.CreateLinkedTokenSource(caller.Cancel, feed.Closed);
            context.Response.ContentType = "text/event-stream";
            if (RequestReader.Target(context).IsHead)
                return;
            await Write(context, "retry: 1000\n\n"u8.ToArray(), ending.Token);
            for (var next = await First(ending.Token); ; next = Next(client))
            {
                caller.Check(Demand.ReadAll);   // with rights that are at least as new as the event
                await Write(context, next, ending.Token);
                await Task.Delay(MinInterval, ending.Token);
                await client.Wait(MaxInterval, ending.Token);
            }
        }
        catch (OperationCanceledException) when (feed.Closed.IsCancellationRequested)
        {
            // The node stops.
        }
        finally
        {
            feed.Leave(client);
        }
    }

    private async Task<FeedFrame> First(CancellationToken cancel)
    {
        var state = await picture(cancel) is { } now ? feed.StateOf(now) : null;
        return new FeedFrame(feed.Node, NodeFeed.Now(), feed.Settings, state, null, null);
    }

    private FeedFrame Next(FeedClient client)
    {
        var (now, news, dropped) = client.Take();
        return new FeedFrame(
            feed.Node,
            NodeFeed.Now(),
            null,
            now is null ? null : feed.StateOf(now),
            news.Count > 0 ? news : null,
            dropped > 0 ? dropped : null);
    }

    private static Task Write(HttpContext context, FeedFrame frame, CancellationToken cancel) =>
        Write(
            context,
            [.. "data: "u8, .. JsonSerializer.SerializeToUtf8Bytes(frame, FeedJson.Bodies.FeedFrame), .. "\n\n"u8],
            cancel);

    private static async Task Write(HttpContext context, byte[] bytes, CancellationToken cancel)
    {
        await context.Response.Body.WriteAsync(bytes, cancel);
        await context.Response.Body.FlushAsync(cancel);
    }
}
