using System.Net.Sockets;
using System.Text;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>Valid HTTP requests with invalid parameters, headers, tokens and bodies.</summary>
internal sealed class HttpFuzz : IDisposable
{
    private const string Unauthorised = "HTTP, unauthorised", ForeignKeys = "HTTP, a user without the right";
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private static readonly (string Method, string Path)[] Endpoints =
    [
        ("GET", "/v1/kv/fuzz-{t}"), ("PUT", "/v1/kv/fuzz-{t}"), ("DELETE", "/v1/kv/fuzz-{t}"), ("GET", "/v1/kv"),
        ("POST", "/v1/sessions"), ("GET", "/v1/members"), ("POST", "/v1/members"), ("PUT", "/v1/members"),
        ("DELETE", "/v1/members/{t}"),
        ("POST", "/v1/leader/transfer"), ("POST", "/v1/snapshot"), ("GET", "/v1/log"), ("GET", "/v1/hash"),
        ("GET", "/v1/backup"), ("GET", "/v1/events"), ("GET", "/v1/watch"), ("GET", "/v1/status"),
        ("GET", "/v1/users"), ("POST", "/v1/users"), ("DELETE", "/v1/users/{t}"), ("POST", "/v1/users/{t}/rights"),
        ("POST", "/v1/users/{t}/token"), ("GET", "/v1/quotas"), ("PUT", "/v1/quotas"), ("DELETE", "/v1/quotas"),
        ("GET", "/v1/dashboard"), ("PUT", "/v1/demo/network"), ("GET", "/metrics"),
        ("GET", "/health/ready"), ("GET", "/{t}"), ("PATCH", "/v1/kv/fuzz-{t}"), ("OPTIONS", "/v1/kv"),
    ];

    private static readonly string[] Parameters =
    [
        "timeout", "consistency", "maxStaleness", "limit", "after", "prefix", "from", "count", "index", "ifIndex",
        "forward", "raw", "node", "right",
    ];

    private static readonly string[] Bodies =
    [
        "", "{", "null", "[]", "{}", "{\"members\":[]}", "{\"members\":null}", "{\"node\":\"\"}",
        "{\"node\":\"x\",\"address\":\"\"}", "{\"node\":\"x\",\"address\":\"h:99999\"}",
        "{\"node\":\"x\",\"address\":\"h:1\",\"role\":\"king\"}", "{\"to\":\"nobody\"}", "{\"to\":7}",
        "\"\\ud800\"", "{\"node\":\"x\",\"priority\":1e400}",
        "{\"name\":\"\\u0000\"}", "{\"name\":\"x\",\"lifetimeSeconds\":9e99}", "{\"right\":\"king\"}",
        "{\"prefix\":null}",
    ];

    private readonly FuzzCluster _cluster;
    private readonly HttpClient _http =
        new(new SocketsHttpHandler { UseProxy = false, UseCookies = false, AllowAutoRedirect = false })
        {
            Timeout = MaxWait,
        };

    public HttpFuzz(FuzzCluster cluster) => _cluster = cluster;

    public void Dispose() => _http.Dispose();

    /// <summary>Sends a request and returns the result.</summary>
    public async Task<FuzzOutcome> Send(FuzzRandom random, CancellationToken stop)
    {
        var kind = "HTTP, invalid content";
        try
        {
            using var request = Draw(random, ref kind);
            // Some answers have no end, and some clients do not read the rest.
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
            if (random.Chance(0.9) && response.Content.Headers.ContentType?.MediaType is not "text/event-stream")
                await response.Content.LoadIntoBufferAsync(16 << 20, stop);
            var status = $"{(int)response.StatusCode}";
            var stolen = response.IsSuccessStatusCode && !IsFree(request.RequestUri!)
                && (kind == Unauthorised || (kind == ForeignKeys && !IsForUsers(request.RequestUri!)));
            var isWrong = FuzzOutcome.IsWrong(status);
            return new FuzzOutcome(kind, [status], stolen || isWrong)
            {
                Request = $"{request.Method} {request.RequestUri}"
                    + (isWrong ? $" => {await response.Content.ReadAsStringAsync(stop)}" : ""),
            };
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new FuzzOutcome(kind, ["never ended"], true);
        }
        catch (Exception broken) when (broken is HttpRequestException or SocketException or IOException)
        {
            return new FuzzOutcome(kind, ["closed"], false);
        }
    }

    private HttpRequestMessage Draw(FuzzRandom random, ref string kind)
    {
        var (method, path) = random.Pick<(string, string)>(Endpoints);
        var query = new StringBuilder("?timeout=").Append(
            random.Chance(0.8) ? "500ms" : Uri.EscapeDataString(random.Text()));
        for (var more = random.Next(4); more > 0; more--)
            query.Append('&').Append(random.Pick<string>(Parameters)).Append('=').Append(
                Uri.EscapeDataString(Value(random)));
        var target = path.Replace("{t}", Uri.EscapeDataString(random.Text()), StringComparison.Ordinal) + query;
        var request = new HttpRequestMessage(
            new HttpMethod(method),
            new Uri($"http://127.0.0.1:{_cluster.HttpPort(random)}{target}",
                new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }));
        if (method is not "GET" || random.Chance(0.1))
            request.Content = new ByteArrayContent(Body(random));
        Identify(request, random, ref kind);
        foreach (var name in new[]
        {
            "X-Raft-Session", "X-Raft-Sequence", "If-Match", "If-None-Match", "Origin", "Accept", "Last-Event-ID",
            "Host",
        })
        {
            if (random.Chance(0.08))
                request.Headers.TryAddWithoutValidation(name, Printable(random.Text()));
        }
        return request;
    }

    private static void Identify(HttpRequestMessage request, FuzzRandom random, ref string kind)
    {
        // An administrator could remove the cluster. So requests with that right are always invalid.
        (var token, kind) = random.Next(10) switch
        {
            0 => (null, Unauthorised),
            1 => (Printable(random.Text()), Unauthorised),
            2 => ("reader-0123456780", Unauthorised),
            3 or 4 => (FuzzCluster.AdminToken, kind),
            5 => (FuzzCluster.UserToken, ForeignKeys),
            _ => (FuzzCluster.Token, kind),
        };
        if (token is not null)
            request.Headers.TryAddWithoutValidation(
                "Authorization", $"{random.Pick("Bearer", "Bearer", "bearer", "Bearer", "Digest")} {token}");
    }

    // The page and the liveness check need no token. All paths below /v1 do.
    private static bool IsFree(Uri target) =>
        !target.OriginalString.Contains("/v1/", StringComparison.OrdinalIgnoreCase)
        && !target.OriginalString.Contains("/metrics", StringComparison.OrdinalIgnoreCase);

    // The paths for a user with rights for other keys.
    private static bool IsForUsers(Uri target) => target.AbsolutePath.TrimEnd('/').ToLowerInvariant()
        is "/v1/kv" or "/v1/watch" or "/v1/status" or "/v1/sessions";

    private static string Value(FuzzRandom random) =>
        random.Chance(0.3)
            ? random.Pick("linearizable", "lease", "stale", "2s", "10ms", "true", "false", "17")
            : random.Text();

    private static byte[] Body(FuzzRandom random) => random.Next(4) switch
    {
        0 => random.Bytes(random.Next(5000)),
        1 => Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("{\"members\":[", random.Next(1, 2000)))),
        _ => Encoding.UTF8.GetBytes(random.Pick<string>(Bodies)),
    };

    private static string Printable(string text) => string.Concat(text.Where(c => c is >= ' ' and <= '~'));
}
