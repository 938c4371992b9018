using System.Globalization;
using System.Net;
using System.Net.ServerSentEvents;
using Raft.Actors.Configuration;
using Raft.Host.Api;

namespace Raft.Host.Client;

/// <summary>
/// Watches a cluster in which any node may fail. If the present node fails, or has lost its leader while others have
/// one, it continues at another node, after the last position that it received.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="notify">Tells the user about changes of the connection.</param>
internal sealed class WatchClient(ClusterClient cluster, Action<string> notify)
{
    // A node sends an event every second. After this time without one it has stopped, or is paused or cut off.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(4);

    // The events without a leader that an election may take, before another node is tried.
    private const int MostLeaderless = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    // The keys that were yielded of the revision at _from. After a broken connection a node sends all of it again.
    private readonly HashSet<string> _partial = new(StringComparer.Ordinal);
    private Uri? _failed;
    private long? _from;
    private HttpAnswer? _foreign;

    /// <summary>The final refusal of a node, if there is one. The events end then.</summary>
    public HttpAnswer? Refusal { get; private set; }

    /// <summary>Yields the events until it is cancelled.</summary>
    /// <param name="query">What to watch, as the API takes it; empty for everything.</param>
    /// <param name="from">The position to begin at, or null for now.</param>
    /// <param name="timeout">How long to try until the first node answers.</param>
    /// <param name="cancel">Ends it.</param>
    public async IAsyncEnumerable<WatchBody> Watch(
        string query,
        long? from,
        TimeSpan timeout,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancel)
    {
        _from = from;
        var clock = System.Diagnostics.Stopwatch.StartNew();
        var (isFirst, isReported) = (true, false);
        while (Refusal is null)
        {
            var node = await Best(cancel);
            var answer = node is null ? null : await Open(node, query, cancel);
            if (answer is null)
            {
                if (isFirst && clock.Elapsed > timeout)
                    Refusal = _foreign ?? HttpAnswer.Unavailable($"no node responded within {Durations.Text(timeout)}");
                else if (!isFirst && !isReported && clock.Elapsed > Silence)
                    notify("no node responds; still trying");
                isReported |= !isFirst && clock.Elapsed > Silence;
                _failed = node;
                await Task.Delay(Pause, cancel);
                continue;
            }
            using (answer)
            {
                if (!isFirst)
                    notify($"watching {node!.Authority} from {_from} on");
                await foreach (var body in Listen(answer, node!, cancel))
                    yield return body;
                if (Refusal is null)
                    notify($"{node!.Authority} closed the watch");
            }
            (isFirst, isReported, _failed) = (false, false, node);
            clock.Restart();
        }
    }

    private async Task<HttpResponseMessage?> Open(Uri node, string query, CancellationToken cancel)
    {
        var path = $"/v1/watch?{query}{(_from is null ? "" : $"&from={_from}")}";
        var (answer, refusal) = await cluster.Open(node, path, "text/event-stream", cancel);
        if (refusal is { Status: not HttpStatusCode.ServiceUnavailable })
            Refusal = refusal;
        _foreign = refusal is { IsForeign: true } ? refusal : null;
        return answer;
    }

    /// <summary>Yields the events of one node until the connection ends.</summary>
    private async IAsyncEnumerable<WatchBody> Listen(
        HttpResponseMessage answer, Uri node,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancel)
    {
        await using var stream = await answer.Content.ReadAsStreamAsync(cancel);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        await using var events = SseParser.Create(stream, (_, data) => data.ToArray()).EnumerateAsync(timeout.Token)
            .GetAsyncEnumerator(timeout.Token);
        for (var leaderless = 0; await Next(events, timeout, cancel);)
        {
            if (NodeRoutes.Read(events.Current.Data, WatchJson.Bodies.WatchBody) is not { } body)
            {
                Refusal = HttpAnswer.Foreign(answer, events.Current.Data);
                yield break;
            }

            if (Advance(body, events.Current.EventId))
                yield return body;
            leaderless = body is { Event: "progress", Leader: null } ? leaderless + 1 : 0;
            if (leaderless >= MostLeaderless && await HasLeaderElsewhere(node, cancel))
                yield break;
        }
    }

    /// <summary>Records the position after an event. Returns false for a change that was yielded before.</summary>
    /// <param name="body">The event.</param>
    /// <param name="id">The position up to which all changes have arrived; null within a list.</param>
    private bool Advance(WatchBody body, string? id)
    {
        var isChange = body.Event == "change";
        var isNew = !isChange || body.Index != _from || !_partial.Contains(body.Key!);
        if (!long.TryParse(id, CultureInfo.InvariantCulture, out var upTo))
            return isNew;
        if (upTo + 1 != _from)
            _partial.Clear();
        _from = upTo + 1;
        if (isChange && body.Index == _from)
            _partial.Add(body.Key!);
        return isNew;
    }

    private static async Task<bool> Next(
        IAsyncEnumerator<SseItem<byte[]>> events, CancellationTokenSource timeout, CancellationToken cancel)
    {
        timeout.CancelAfter(Silence);
        try
        {
            return await events.MoveNextAsync();
        }
        catch (Exception broken) when (broken is IOException or HttpRequestException)
        {
            return false;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>A node with a leader, and if possible not the one that has just failed.</summary>
    private async Task<Uri?> Best(CancellationToken cancel)
    {
        var views = await cluster.GetStatus(cancel);
        _foreign = views.Select(view => view.Foreign).FirstOrDefault(answer => answer is not null);
        return views.Where(view => view.Status is not null)
            .OrderBy(view => view.Address == _failed)
            .ThenBy(view => view.Status!.Leader is null)
            .FirstOrDefault()?.Address;
    }

    private async Task<bool> HasLeaderElsewhere(Uri here, CancellationToken cancel) =>
        (await cluster.GetStatus(cancel)).Any(
            view => view.Address != here && view.Status?.Leader is not null);
}
