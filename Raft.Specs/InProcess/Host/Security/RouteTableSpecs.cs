using System.Net;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Actors.Tls;
using Raft.AspNetCore;
using Raft.Host.Live;
using Raft.Host.Security;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>
/// Each route of the server, with each right and each transport. A new route fails here until this table has the
/// right that it needs.
/// </summary>
public sealed class RouteTableSpecs : IDisposable
{
    private const string DemoWord = "the-word";

    private static readonly (Right Right, string? Token)[] Clients =
    [
        (Right.None, null), (Right.None, "a-wrong-0123456789"), (Right.Read, "reader-0123456789"),
        (Right.Write, "writer-0123456789"), (Right.Admin, "admin-0123456789"),
    ];

    /// <summary>The right that each route needs.</summary>
    internal static readonly Dictionary<string, Right> Table = new()
    {
        ["GET /"] = Right.None,
        ["GET /dashboard/{file}"] = Right.None,
        ["OPTIONS /health"] = Right.None,
        ["OPTIONS /health/live"] = Right.None,
        ["OPTIONS /health/ready"] = Right.None,
        ["OPTIONS /livez"] = Right.None,
        ["OPTIONS /readyz"] = Right.None,
        ["GET /health"] = Right.None,
        ["GET /health/live"] = Right.None,
        ["GET /health/ready"] = Right.None,
        ["GET /livez"] = Right.None,
        ["GET /readyz"] = Right.None,
        ["GET /version"] = Right.None,
        ["GET /metrics"] = Right.Read,
        ["GET /v1/dashboard"] = Right.Read,
        ["GET /v1/events"] = Right.Read,
        ["GET /v1/hash"] = Right.Read,
        ["GET /v1/kv"] = Right.Read,
        ["GET /v1/kv/{key}"] = Right.Read,
        ["GET /v1/log"] = Right.Read,
        ["GET /v1/members"] = Right.Read,
        ["GET /v1/status"] = Right.Read,
        ["GET /v1/watch"] = Right.Read,
        ["PUT /v1/kv/{key}"] = Right.Write,
        ["DELETE /v1/kv/{key}"] = Right.Write,
        ["DELETE /v1/kv"] = Right.Write,
        ["POST /v1/sessions"] = Right.Write,
        ["POST /v1/txn"] = Right.Read,
        ["GET /v1/backup"] = Right.Admin,
        ["PUT /v1/demo/network"] = Right.Admin,
        ["POST /v1/demo/timeout"] = Right.Admin,
        ["POST /v1/leader/transfer"] = Right.Admin,
        ["POST /v1/members"] = Right.Admin,
        ["PUT /v1/members"] = Right.Admin,
        ["DELETE /v1/members/{node}"] = Right.Admin,
        ["POST /v1/bootstrap"] = Right.Admin,
        ["POST /v1/reset"] = Right.Admin,
        ["PUT /v1/hold"] = Right.Admin,
        ["DELETE /v1/hold"] = Right.Admin,
        ["POST /v1/snapshot"] = Right.Admin,
        ["GET /v1/quotas"] = Right.Read,
        ["PUT /v1/quotas"] = Right.Admin,
        ["DELETE /v1/quotas"] = Right.Admin,
        ["GET /v1/users"] = Right.Admin,
        ["POST /v1/users"] = Right.Admin,
        ["DELETE /v1/users/{name}"] = Right.Admin,
        ["POST /v1/users/{name}/token"] = Right.Admin,
        ["DELETE /v1/users/{name}/token"] = Right.Admin,
        ["POST /v1/users/{name}/rights"] = Right.Admin,
        ["DELETE /v1/users/{name}/rights"] = Right.Admin,
    };

    // The status for a user who may write some keys. The key in the paths of this spec is "xkeyx".
    private const string Owner = "owner-0123456789", Neighbour = "neighbour-0123456789";

    private static readonly string[] ForKeys = ["GET /v1/kv/{key}", "PUT /v1/kv/{key}", "DELETE /v1/kv/{key}"];

    private static readonly string[] ForEveryUser =
        ["GET /v1/kv", "DELETE /v1/kv", "GET /v1/watch", "GET /v1/status", "POST /v1/sessions", "POST /v1/txn"];

    private readonly TempFolder _folder = TempFolder.Create("routes");
    private readonly NodeMonitor _window = new(
        "node-1", new ConsensusSettings(), new KnownNodes(new Dictionary<string, string>()), WatchSettings.Default,
        new DemoAccess("http://127.0.0.1:7000", DemoWord));

    public void Dispose()
    {
        _window.Dispose();
        _folder.Dispose();
    }

    [CertificateTheory]
    [InlineData("http", "1.1")]
    [InlineData("https", "1.1")]
    [InlineData("https", "2.0")]
    public async Task A_route_needs_its_right_or_a_higher_one_on_every_transport(string scheme, string version)
    {
        var tls = scheme == "https" ? Tls() : null;
        await using var server = await Serve(tls);
        using var http = new HttpClient(new SocketsHttpHandler
        {
            SslOptions =
            {
                RemoteCertificateValidationCallback = (_, shown, _, _) => tls!.Identity.Certificate.Equals(shown),
            },
        })
        {
            BaseAddress = server.Address,
            DefaultRequestVersion = Version.Parse(version),
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        Assert.Equal(scheme, server.Address.Scheme);
        Assert.Equal(Table.Keys.Order(StringComparer.Ordinal), server.Routes.Order(StringComparer.Ordinal));
        foreach (var (route, needed) in Table)
        {
            foreach (var (right, token) in Clients)
            {
                var refusal = right >= needed ? (HttpStatusCode?)null
                    : right == Right.None ? HttpStatusCode.Unauthorized : HttpStatusCode.Forbidden;
                var status = await Ask(http, route, token);
                // The fake node cannot answer some requests. Then it answers 503.
                Assert.True(
                    refusal is null
                        ? status is < HttpStatusCode.InternalServerError or HttpStatusCode.ServiceUnavailable
                            && status is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
                        : status == refusal,
                    $"{route} with {token ?? "no token"}: {status}");
            }
            foreach (var (token, extra) in new[] { (Owner, ForKeys), (Neighbour, []) })
            {
                var isOpen = needed == Right.None || ForEveryUser.Contains(route) || extra.Contains(route);
                Assert.True(
                    isOpen == (await Ask(http, route, token) != HttpStatusCode.Forbidden), $"{route} with {token}");
            }
        }
        _window.Close();
    }

    private static async Task<HttpStatusCode> Ask(HttpClient http, string route, string? token)
    {
        var (method, path) = route.Split(' ') is [var verb, var pattern] ? (verb, pattern) : ("", "");
        path = path.Replace("{file}", "dashboard.js", StringComparison.Ordinal).Replace('{', 'x').Replace('}', 'x');
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        if (token is not null)
            request.Headers.Add("Authorization", $"Bearer {token}");
        request.Headers.Add("X-Demo-Token", DemoWord);
        // Some answers have no end.
        using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return answer.StatusCode;
    }

    private Task<LocalServer> Serve(HttpTls? tls)
    {
        var tokens = AccessTokens.None;
        foreach (var (right, token) in Clients.Where(client => client.Right > Right.None))
            tokens = tokens.With(right, token!);
        var settings = LocalServer.Settings with
        {
            Tokens = tokens,
            Tls = tls is null ? null : () => tls,
        };
        var operations = new FakeOperations(() => FakeStatus.Of("node-1") with { Role = NodeRole.Leader });
        var users = new LocalUsers();
        users.Add("owner", Owner, "write xkey");
        users.Add("neighbour", Neighbour, "write ykey");
        return new LocalServer(_window) { Operations = operations }.Listen(settings, users.Administration);
    }

    private HttpTls Tls()
    {
        using var authority = new Authority(_folder);
        var (certificate, key) = authority.Sign("server");
        static Exception Wrong(string problem) => new InvalidOperationException(problem);
        return new HttpTls(PemFiles.Identity(certificate, key, Wrong, Wrong), null);
    }
}
