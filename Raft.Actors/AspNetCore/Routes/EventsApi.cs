using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Raft.AspNetCore;

/// <summary>
/// <c>GET /v1/events</c>: the node's state and messages as server-sent events, each with one <see cref="FeedFrame"/>.
/// </summary>
internal sealed class EventsApi(AdminSite site)
{
    // 25 events a second are enough for a smooth page. One event has all changes of its interval.
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(40);

    // After a longer time without an event the page shows the node as paused.
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(1);

    private readonly NodeFeed _feed = site.Feed;

    public async Task Serve(HttpContext context)
    {
        if (_feed.Listen() is not { } client)
        {
            await Problems.NotReady(context, "Too many clients read this node's events.");
            return;
        }
        try
        {
            var stream = await site.BeginEvents(context);
            using var ending = CancellationTokenSource.CreateLinkedTokenSource(stream.Ended, _feed.Closed);
            Headers.OfStream(context, "text/event-stream");
            if (!RequestReader.Target(context).IsHead)
                await Send(context, stream, client, ending);
        }
        catch (OperationCanceledException) when (_feed.Closed.IsCancellationRequested)
        {
            // The node stops.
        }
        finally
        {
            _feed.Leave(client);
        }
    }

    private async Task Send(HttpContext context, EventStream stream, FeedClient client, CancellationTokenSource ending)
    {
        using var writing = new SemaphoreSlim(1);
        var cancel = ending.Token;
        await Write(context, "retry: 1000\n\n"u8.ToArray(), cancel);
        var others = stream.Others?.Invoke(WriteFrame, cancel) ?? Task.CompletedTask;
        try
        {
            for (var next = await First(stream, cancel); ; next = Next(stream, client))
            {
                await WriteFrame(stream.IsDown() ? next with { Down = true } : next);
                await Task.Delay(MinInterval, cancel);
                await client.Wait(MaxInterval, cancel);
            }
        }
        finally
        {
            await ending.CancelAsync();
            await others.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task WriteFrame(FeedFrame frame)
        {
            stream.Check();                     // with rights that are at least as new as the event
            var json = JsonSerializer.SerializeToUtf8Bytes(frame, AdminJson.Bodies.FeedFrame);
            await writing.WaitAsync(cancel);
            try
            {
                await Write(context, [.. "data: "u8, .. json, .. "\n\n"u8], cancel);
            }
            finally
            {
                writing.Release();
            }
        }
    }

    private async Task<FeedFrame> First(EventStream stream, CancellationToken cancel)
    {
        var state = await site.Picture(cancel) is { } now ? _feed.StateOf(now, stream.CommandOf) : null;
        return new FeedFrame(_feed.Node, NodeFeed.Now(), _feed.Settings, state, null, null);
    }

    private FeedFrame Next(EventStream stream, FeedClient client)
    {
        var (now, news, dropped) = client.Take();
        return new FeedFrame(
            _feed.Node,
            NodeFeed.Now(),
            null,
            now is null ? null : _feed.StateOf(now, stream.CommandOf),
            news.Count > 0 ? news : null,
            dropped > 0 ? dropped : null);
    }

    private static async Task Write(HttpContext context, byte[] bytes, CancellationToken cancel)
    {
        await context.Response.Body.WriteAsync(bytes, cancel);
        await context.Response.Body.FlushAsync(cancel);
    }
}
