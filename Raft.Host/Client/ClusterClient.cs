using System.Diagnostics;
using System.Net;
using Raft.Actors.Configuration;
using Raft.Actors.Remoting;
using Raft.AspNetCore;
using Raft.Host.Api;

namespace Raft.Host.Client;

/// <summary>
/// A client of a cluster in which any node may be down. It has no state: before each request it asks all nodes for
/// their status, at the same time, and sends the request to the leader if there is one. It repeats a write only if the
/// first one was certainly not accepted.
/// </summary>
internal sealed class ClusterClient : IDisposable
{
    // A node shortens the text of a problem to a fraction of this.
    private const int MaxProblemBytes = 64 * 1024;

    // A node answers a status request in a millisecond. A node that is stopped or cut off must not use up the request's
    // time. While no node answers, the link or this machine may be slow, so each try waits twice as long.
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromMilliseconds(700);

    // TCP and TLS take three round trips. A connection outlives the request that began it, and serves the next try.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    // A process that has just started compiles the code for its first answer.
    private static readonly TimeSpan FirstAnswerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    // The time for a node's answer after its own time limit.
    private static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(200);

    // The default of raft.host.http.max-request-timeout: a node refuses a request that asks for more.
    private static readonly TimeSpan UsualMaxTimeout = TimeSpan.FromSeconds(60);

    private readonly HttpClient _http;
    private readonly IReadOnlyList<Uri> _nodes;
    private readonly TimeSpan _timeout;

    // With less time left than this a write is not sent again: its outcome is "not committed" now, and a timeout would
    // make it unknown.
    private readonly TimeSpan _minRetryTime;

    /// <param name="nodes">The nodes' HTTP addresses.</param>
    /// <param name="timeout">The time limit for all attempts of a request.</param>
    /// <param name="access">The client's identity, and the authority that it trusts.</param>
    public ClusterClient(IReadOnlyList<Uri> nodes, TimeSpan timeout, ClientAccess? access = null)
    {
        (_nodes, _timeout, _minRetryTime) = (nodes, timeout, timeout / 4 > Margin * 2 ? timeout / 4 : Margin * 2);
        _http = (access ?? ClientAccess.Open).Http(new SocketsHttpHandler
        {
            ConnectTimeout = ConnectTimeout,
            ConnectCallback = new HttpConnections(new HostLookup(HostLookup.OfSystem), StatusTimeout).Open,
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
        });
        _http.Timeout = Timeout.InfiniteTimeSpan;
    }

    /// <summary>Whether the addresses are paths of an application: see <see cref="EmbeddedGroup"/>.</summary>
    internal bool IsEmbedded { get; init; }

    /// <summary>The longest time limit that this client's routes accept, or null for the usual one.</summary>
    internal TimeSpan? MaxRequestTimeout { get; init; }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    /// <summary>Asks all nodes for their status, at the same time.</summary>
    public Task<IReadOnlyList<NodeView>> GetStatus(CancellationToken cancel) => GetStatus(StatusTimeout, cancel);

    private async Task<IReadOnlyList<NodeView>> GetStatus(TimeSpan most, CancellationToken cancel)
    {
        var clock = Stopwatch.StartNew();
        for (; ; most = Longer(most))
        {
            var left = _timeout - clock.Elapsed;
            var limit = left < most ? left : most;
            var views = await Task.WhenAll(_nodes.Select(node => GetStatus(node, limit, cancel)));
            // After a short pause of this machine no node seems to answer: ask again while there is time.
            if (views.Any(view => view.Status is not null) || !views.Any(view => view.IsSilent)
                || cancel.IsCancellationRequested || _timeout - clock.Elapsed <= RetryDelay)
                return views;
        }
    }

    /// <summary>Asks all nodes for their status, and then the other members.</summary>
    public async Task<ClusterView> GetMemberStatus(CancellationToken cancel) =>
        await Complete(await GetStatus(FirstAnswerTimeout, cancel), _timeout, cancel);

    /// <summary>As <see cref="GetMemberStatus"/>, and then lets one node collect the problems of all members.</summary>
    internal async Task<ClusterView> GetProblems(CancellationToken cancel)
    {
        var view = await GetMemberStatus(cancel);
        // The process of an application can say why its own node has stopped. The members do not ask a node that they
        // have removed, so that one must ask them.
        var asked = view.Nodes.Where(
                node => (IsEmbedded && node is { Status: null, Denied: null }) || view.IsLeftOut(node.Status))
            .Prepend(view.Collector).OfType<NodeView>();
        var answers = await Task.WhenAll(asked.Select(node => StatusProbe.Ask(
            _http, node.Address, new Uri(RootOf(node.Address) + "/v1/status?problems=group"), IsEmbedded,
            FirstAnswerTimeout + StatusTimeout, cancel)));
        return view with { Collected = [.. answers.Select(answer => answer.Status).OfType<StatusBody>()] };
    }

    /// <summary>The names of the members that are not among these nodes.</summary>
    /// <param name="asked">The answers of the nodes of this client.</param>
    /// <param name="cancel">Cancels the requests.</param>
    public async Task<IReadOnlyList<string>> FindOthers(IReadOnlyList<NodeView> asked, CancellationToken cancel)
    {
        var view = await Complete(asked, StatusTimeout, cancel);
        return [.. view.Nodes.Skip(asked.Count).Select(node => node.Name!)
            .Concat(view.OtherMembers.Select(peer => peer.Node)).Order(StringComparer.Ordinal)];
    }

    /// <summary>Sends a read. Tries one node after the other until the time is over.</summary>
    public Task<HttpAnswer> Get(string pathAndQuery, CancellationToken cancel) =>
        Send(HttpMethod.Get, pathAndQuery, null, null, cancel);

    /// <summary>Sends a request to one node, once.</summary>
    /// <param name="node">The node's address.</param>
    /// <param name="method">GET, or POST for a request about that node only.</param>
    /// <param name="pathAndQuery">What to ask.</param>
    /// <param name="cancel">Cancels the request.</param>
    public Task<HttpAnswer> Ask(Uri node, HttpMethod method, string pathAndQuery, CancellationToken cancel) =>
        Ask(node, method, pathAndQuery, null, cancel);

    /// <summary>Sends a request with a body, or with null none, to one node, once.</summary>
    internal async Task<HttpAnswer> Ask(
        Uri node, HttpMethod method, string pathAndQuery, HttpContent? body, CancellationToken cancel)
    {
        using var request = Request(method, Target(node, pathAndQuery, _timeout), null, null);
        request.Content = body ?? request.Content;
        return await Attempt(request, pathAndQuery, _timeout, cancel)
            ?? (await GetStatus(node, FirstAnswerTimeout, cancel)).Denied       // such as an untrusted certificate
            ?? HttpAnswer.Unavailable($"no node is running at {RootOf(node)}");
    }

    /// <summary>Opens an answer of any length at one node.</summary>
    /// <param name="node">The node's address.</param>
    /// <param name="pathAndQuery">What to ask.</param>
    /// <param name="mediaType">The content type with which a node answers.</param>
    /// <param name="cancel">Cancels the request.</param>
    /// <param name="isSlow">Whether the node may need longer than the time limit until its answer begins. Then the
    /// limit is for the node's status.</param>
    /// <param name="header">One more header, or null.</param>
    /// <returns>The answer, whose content is read as it arrives, or the node's refusal. Both are null if the node does
    /// not answer.</returns>
    public async Task<(HttpResponseMessage? Stream, HttpAnswer? Refusal)> Open(
        Uri node, string pathAndQuery, string mediaType, CancellationToken cancel, bool isSlow = false,
        (string Name, string Value)? header = null)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(_timeout);
        try
        {
            using var request = Request(HttpMethod.Get, Target(node, pathAndQuery, _timeout), null, header);
            var sent = _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token);
            var most = StatusTimeout;
            while (isSlow && await Task.WhenAny(sent, Task.Delay(StatusTimeout, limit.Token)) != sent)
            {
                if ((await GetStatus(node, most, limit.Token)).Status is not null)
                    limit.CancelAfter(_timeout);
                else
                    most = Longer(most);
            }
            var answer = await sent;
            if (answer.IsSuccessStatusCode && answer.Content.Headers.ContentType?.MediaType == mediaType)
                return (answer, null);
            using (answer)
            {
                var (start, stream) = (new byte[MaxProblemBytes], await answer.Content.ReadAsStreamAsync(limit.Token));
                var length = await stream.ReadAtLeastAsync(start, start.Length, false, limit.Token);
                return (null, HttpAnswer.Of(answer, start[..length], _ => false));
            }
        }
        catch (Exception broken) when (broken is HttpRequestException or IOException)
        {
            return (null, null);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return (null, null);
        }
    }

    /// <summary>Writes at most once.</summary>
    /// <param name="method">PUT, DELETE or POST.</param>
    /// <param name="path">The path, and perhaps a query.</param>
    /// <param name="body">The value, if the method has one.</param>
    /// <param name="condition">A header that makes the write conditional, and its value.</param>
    /// <param name="cancel">Cancels the request.</param>
    public Task<HttpAnswer> Write(
        HttpMethod method, string path, byte[]? body, (string Name, string Value)? condition,
        CancellationToken cancel) =>
        Send(method, path, body, condition, cancel);

    private async Task<HttpAnswer> Send(
        HttpMethod method, string path, byte[]? body, (string Name, string Value)? condition, CancellationToken cancel)
    {
        var (clock, most) = (Stopwatch.StartNew(), StatusTimeout);
        var last = HttpAnswer.Unavailable(
            $"no node responded within {Durations.Text(_timeout)} at {Addresses()}");
        for (; _timeout - clock.Elapsed > RetryDelay; await Task.Delay(RetryDelay, cancel))
        {
            var (node, nothingListens, denied, foreign) = await Choose(most, _timeout - clock.Elapsed, cancel);
            if (node is null && denied is not null)
                return denied;
            if (node is null && nothingListens)
                return HttpAnswer.Unavailable($"no node is running at {Addresses()}");
            if (node is null)
            {
                (last, most) = (foreign ?? last, foreign is null ? Longer(most) : most);
                continue;
            }

            // On a busy machine the search for a node can take all the time.
            var left = _timeout - clock.Elapsed;
            if (left <= TimeSpan.Zero)
                break;
            using var request = Request(method, Target(node.Address, path, left), body, condition);
            var answer = await Attempt(request, path, left, cancel);
            if (answer is null)
                continue;
            var mayRetry = answer.Status == HttpStatusCode.ServiceUnavailable
                && answer.Problem.Outcome == "notCommitted";
            if (!mayRetry)
                return answer with { From = node };
            last = answer;
            if (_timeout - clock.Elapsed < _minRetryTime)
                break;
        }
        return last.Problem.Reason == ProblemBody.NoReplica ? last : await Explain(last, cancel);
    }

    /// <summary>
    /// Adds why there is no leader, if that is the reason for a refusal. The time limit has passed, so this is short.
    /// </summary>
    private async Task<HttpAnswer> Explain(HttpAnswer refusal, CancellationToken cancel)
    {
        var views = await Task.WhenAll(_nodes.Select(node => GetStatus(node, StatusTimeout, cancel)));
        var view = await Complete(views, StatusTimeout, cancel);
        var explained = view.WhyNoLeader() is { } why
            ? refusal with { Problem = refusal.Problem with { Detail = why } }
            : refusal;
        return explained with { From = view.Nodes.FirstOrDefault(node => node.Status?.Alarm is not null) };
    }

    /// <summary>Adds the members that the user did not name, from the nodes' own lists.</summary>
    private async Task<ClusterView> Complete(
        IReadOnlyList<NodeView> seen, TimeSpan left, CancellationToken cancel)
    {
        if (IsEmbedded)
            return new ClusterView(seen);
        var limit = left < StatusTimeout ? left : StatusTimeout;
        var addresses = await MemberSearch.Addresses(seen, node => Describe(node, limit, cancel));
        var named = seen.Select(view => view with
        {
            Name = addresses.FirstOrDefault(known => RootOf(known.Value) == RootOf(view.Address)).Key,
        }).ToList();
        var others = addresses.Where(known => named.TrueForAll(view => view.Name != known.Key));
        var more = await Task.WhenAll(others.Select(async known =>
            await GetStatus(known.Value, limit, cancel) with { Name = known.Key }));
        var view = new ClusterView([.. named, .. more]);
        var guessed = await Task.WhenAll(
            view.OtherMembers.Select(member => Guess(member, seen[0].Address, limit, cancel)));
        return new ClusterView([.. view.Nodes, .. guessed.OfType<NodeView>()]);
    }

    private async Task<NodeView?> Guess(PeerBody member, Uri other, TimeSpan limit, CancellationToken cancel)
    {
        // Another program may listen there, and must not get the token. With HTTPS its certificate would be wrong.
        // Behind a proxy with paths, it could be a node with the same name in another store.
        if ((_http.DefaultRequestHeaders.Authorization is not null && other.Scheme == Uri.UriSchemeHttp)
            || NodeRoutes.IsBelowPath(other) || MemberSearch.Guess(member, other) is not { } address)
            return null;
        var answer = await GetStatus(address, limit, cancel);
        return answer.Status?.Node == member.Node ? answer : null;
    }

    private async Task<DashboardBody?> Describe(Uri node, TimeSpan timeout, CancellationToken cancel)
    {
        using var request = Request(HttpMethod.Get, new Uri(RootOf(node) + "/v1/dashboard"), null, null);
        return await Attempt(request, "/v1/dashboard", timeout, cancel) is { Ok: true } answer
            ? answer.Read(FeedJson.Bodies.DashboardBody)
            : null;
    }

    /// <summary>One attempt; null if the request had no effect, so that it can be sent again.</summary>
    private async Task<HttpAnswer?> Attempt(
        HttpRequestMessage request, string path, TimeSpan left, CancellationToken cancel)
    {
        var (write, isResult) = (request.Method != HttpMethod.Get, NodeRoutes.BodyOf(request.Method, path));
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(left);
        try
        {
            using var response = await _http.SendAsync(request, limit.Token);
            return HttpAnswer.Of(response, await response.Content.ReadAsByteArrayAsync(limit.Token), isResult);
        }
        catch (HttpRequestException broken) when (!write || broken.HttpRequestError == HttpRequestError.ConnectionError)
        {
            return null;
        }
        catch (HttpRequestException)
        {
            return HttpAnswer.Unknown($"{request.RequestUri!.Authority} closed the connection before it responded");
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            var silent = $"{request.RequestUri!.Authority} did not respond in time";
            return write ? HttpAnswer.Unknown(silent) : HttpAnswer.Unavailable(silent);
        }
    }

    /// <summary>The leader, or else a sound node that follows one, or else any node that answers.</summary>
    private async Task<(NodeView? Node, bool NothingListens, HttpAnswer? Denied, HttpAnswer? Foreign)> Choose(
        TimeSpan most, TimeSpan left, CancellationToken cancel)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var requests = _nodes.Select(node => GetStatus(node, left < most ? left : most, enough.Token)).ToList();
        var seen = new List<NodeView>();
        await foreach (var request in Task.WhenEach(requests))
        {
            var view = await request;
            seen.Add(view);
            if (view.Status is { Role: "leader" })
                break;
        }
        await enough.CancelAsync();
        var best = seen.Where(view => view.Status is not null)
            .OrderByDescending(view => view.Status!.Role == "leader")
            .ThenBy(view => view.Status!.Diverged == true)
            .ThenByDescending(view => view.Status!.Leader is not null)
            .ThenByDescending(view => view.Status!.Term)
            .FirstOrDefault();
        var denied = seen.Find(view => view.Denied is not null)?.Denied;
        var foreign = seen.Find(view => view.Foreign is not null)?.Foreign;
        return (best, seen.TrueForAll(view => view.Refused), denied, foreign);
    }

    private async Task<NodeView> GetStatus(Uri node, TimeSpan timeout, CancellationToken cancel)
    {
        var status = new Uri(RootOf(node) + "/v1/status");
        var view = await StatusProbe.Ask(_http, node, status, IsEmbedded, timeout, cancel);
        return IsEmbedded ? view with { Name = node.Segments[^1] } : view;
    }

    private TimeSpan Longer(TimeSpan wait) => wait < _timeout / 4 ? wait * 2 : wait;

    private string RootOf(Uri node) => IsEmbedded ? NodeRoutes.Whole(node) : NodeRoutes.RootOfStore(node);

    private string Addresses() => string.Join(
        ", ", _nodes.Select(node => IsEmbedded ? node.GetLeftPart(UriPartial.Authority) : RootOf(node)));

    // The node's time limit is a little shorter, so that its answer about the outcome still arrives.
    private Uri Target(Uri node, string path, TimeSpan left)
    {
        var limit = left > Margin * 2 ? left - Margin : left / 2;
        if ((MaxRequestTimeout ?? UsualMaxTimeout) is var longest && limit > longest)
            limit = longest;
        var query = $"{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}timeout={Durations.Text(limit)}";
        // Unchanged: a key such as ".." must not be resolved like a folder.
        var unchanged = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        return new Uri(RootOf(node) + path + query, unchanged);
    }

    private static HttpRequestMessage Request(
        HttpMethod method, Uri target, byte[]? body, (string Name, string Value)? condition)
    {
        var request = new HttpRequestMessage(method, target);
        // A write always has a body, even an empty one. If a kept connection breaks, the library repeats a request
        // without a body, and a write must be sent at most once.
        if (method != HttpMethod.Get)
            request.Content = new ByteArrayContent(body ?? []);
        if (condition is var (name, value))
            request.Headers.TryAddWithoutValidation(name, value);
        return request;
    }
}
