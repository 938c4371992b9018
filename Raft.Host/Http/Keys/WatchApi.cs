using System.Diagnostics;
using System.Text.Json;
using System.Text.Unicode;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Server;
using Raft.Host.Store;
using Raft.Host.Store.Watches;

namespace Raft.Host.Http;

/// <summary>
/// <c>GET /v1/watch</c>: the changes of the store as this node applies them, as server-sent events, each with one
/// <see cref="WatchBody"/>. The id of an event is the position up to which its client has received all changes.
/// </summary>
/// <param name="node">This node's name.</param>
/// <param name="service">The store.</param>
/// <param name="requests">Reads the request.</param>
internal sealed class WatchApi(string node, StoreService service, RequestReader requests)
{
    // A client that receives no event for a few of these intervals uses another node.
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(1);

    public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/v1/watch", Watch);

    private async Task Watch(HttpContext context)
    {
        var target = RequestReader.Target(context);
        if (await requests.Timeout(context, "key", "prefix", "from", "previous") is not { } timeout)
            return;
        if (target["key"] is not null && target["prefix"] is not null)
        {
            await Problems.BadRequest(context, "Watch a key or a prefix, not both.");
            return;
        }
        if (await After(context, timeout) is not { } after)
            return;
        var keys = target["key"] is { } key ? KeyRange.Of(key) : KeyRange.Prefix(target["prefix"] ?? "");
        var filter = new WatchFilter(keys) { WithPrevious = target["previous"] is not null };
        var (session, watch) = await service.WatchReadable(Callers.Of(context), filter, after, timeout);
        using (session)
        {
            Headers.OfStream(context, "text/event-stream");
            if (!target.IsHead)
                await new EventStream(context, service, session, watch, after).Run(node);
        }
    }

    /// <summary>
    /// The first position. Without one the watch begins now: the node first applies everything that was committed
    /// before.
    /// </summary>
    private async Task<long?> After(HttpContext context, TimeSpan timeout)
    {
        if (context.Request.Headers["Last-Event-ID"] is [{ } id] && long.TryParse(id, out var last) && last >= 0)
            return last;
        if (RequestReader.Target(context)["from"] is not null)
            return await RequestReader.Number(context, "from", 1, 1, long.MaxValue) - 1;
        if (await service.CatchUp(timeout, context.RequestAborted) is not { } behind)
            return service.Revision;
        await Problems.NoAnswer(context, behind);
        return null;
    }

    /// <summary>The events of one watch.</summary>
    private sealed class EventStream(
        HttpContext context, StoreService service, WatchSession session, Watcher watch, long after)
    {
        private readonly Caller _caller = session.Caller;
        private Watcher _watch = watch;

        // The client has all changes up to this position.
        private long _after = after;

        public async Task Run(string node)
        {
            await Write(new WatchBody("start", _after, Node: node), _after);
            var mayBeOfOtherLog = _after > service.Revision;
            for (var sinceProgress = Stopwatch.StartNew(); ;)
            {
                if (mayBeOfOtherLog && await LastIndex() is { } last)
                {
                    mayBeOfOtherLog = false;
                    if (_after > last)
                        await SendAll();
                }

                if (session.TryNext() is { } news)
                    await (news.Compacted > 0 ? PassGap(news) : Send(news));
                else if (ProgressInterval - sinceProgress.Elapsed is { Ticks: > 0 } left)
                    await session.Wait(left + TimeSpan.FromMilliseconds(1));
                if (sinceProgress.Elapsed < ProgressInterval)
                    continue;
                await SendProgress();
                sinceProgress.Restart();
            }
        }

        /// <summary>
        /// The last position of the cluster, or null while it cannot be determined. A client that is after it watched
        /// the cluster before it began anew, or before a backup was restored. A client that is only after the last
        /// position of this node waits for it.
        /// </summary>
        private async Task<long?> LastIndex() => await service.CatchUp(ProgressInterval, _caller.Cancel) is null
            && await service.Status(_caller.Cancel) is { } status
                ? Math.Max(status.AppliedIndex, service.Revision)
                : null;

        private async Task SendProgress()
        {
            // The status comes first. So a watch that is current afterwards has everything up to its applied index.
            if (await service.Status(_caller.Cancel) is not { } status)
                return;
            if (session.Progress(_watch) is { } revision)
                _after = Math.Max(_after, Math.Max(revision, status.AppliedIndex));
            await Write(new WatchBody("progress", _after, Leader: status.Leader?.Value), _after);
        }

        private async Task Send(WatchUpdate news)
        {
            var texts = news.Changes.Where(change => Utf8.IsValid(change.Either.Key)).ToList();
            for (var i = 0; i < texts.Count; i++)
            {
                // A client whose connection breaks within a revision must get all of it again.
                var index = texts[i].At.Index;
                var isLast = i + 1 == texts.Count || texts[i + 1].At.Index != index;
                await Write("change", new KeyValueChange(texts[i]), isLast ? index : index - 1);
            }

            _after = Math.Max(_after, news.UpTo);
        }

        private async Task PassGap(WatchUpdate ended)
        {
            var news = await service.PassGap(session, ended);
            await (news.Compacted > 0 ? SendAll() : Send(news));
        }

        /// <summary>Sends all items in the place of changes that are gone.</summary>
        private async Task SendAll()
        {
            var all = await service.ReadWatched(_caller, _watch.Filter.Keys, ListTimeout);
            _watch = session.Restart(_watch, all.Revision);
            // Only the end of the list has an id: a reader whose connection breaks in the middle of the list must get
            // all of it again.
            await Write(new WatchBody("lost", all.Revision, After: _after, Keys: all.Items.Count()), null);
            foreach (var item in all.Items.Select(KeyValueItem.Of))
                await Write("item", new KeyValueChange(item.Key, item.Value, item.Index, item.Term), null);
            _caller.Spool = null;

            await Write(new WatchBody("listed", _after = all.Revision), _after);
        }

        private async Task Write(WatchBody body, long? id)
        {
            using var to = Begin(body.Event, id);
            JsonSerializer.Serialize(to.Json, body, WatchJson.Bodies.WatchBody);
            await End(to);
        }

        private async Task Write(string name, KeyValueChange change, long? id)
        {
            using var to = Begin(name, id);
            await ItemAnswers.Event(to, name, change, _watch.Filter.WithPrevious);
            await End(to);
        }

        private JsonParts Begin(string name, long? id)
        {
            _caller.Cancel.ThrowIfCancellationRequested();
            var to = new JsonParts(context);
            to.Add(id is null ? $"event: {name}\ndata: " : $"id: {id}\nevent: {name}\ndata: ");
            return to;
        }

        // Sends each event alone: for a slow client the node then buffers one event and not hundreds.
        private static ValueTask End(JsonParts to)
        {
            to.Add("\n\n");
            return to.Send();
        }
    }
}
