using System.Text;
using System.Text.RegularExpressions;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>
/// Requests that a browser sends for foreign web pages to a node without tokens: with a host name that a page
/// resolved to the node, or from another site. Such a page must never read or write.
/// </summary>
internal sealed partial class BrowserFuzz(FuzzCluster cluster)
{
    private const string Evil = "evil.example";

    private static readonly string[] Names =
    [
        Evil, "EVIL.example", "evil.example.", "127.0.0.1.evil.example", "localhost.evil.example",
        "node-1.evil.example", "0x7f000001.evil.example", "xn--e1afmkfd.example", "a.b", "127.0.0.1.nip.io",
    ];

    private static readonly string[] Paths =
    [
        "/v1/kv/stolen", "/v1/kv", "/v1/backup", "/v1/status", "/v1/members", "/v1/log", "/v1/watch?from=1",
        "/v1/events", "/v1/sessions", "/v1/snapshot", "/v1/leader/transfer", "/metrics", "/v1/dashboard",
        "/V1/KV", "/v1/%6bv", "/v1/./status", "/x/../v1/status", "/METRICS",
    ];

    /// <summary>Sends a request and returns the result.</summary>
    public async Task<FuzzOutcome> Send(FuzzRandom random, CancellationToken stop)
    {
        var request = Draw(random);
        var answer = await FuzzConnection.Say(
            cluster.OpenPort, Encoding.Latin1.GetBytes(request), leaveAtOnce: false, stop);
        var status = StatusLine().Match(answer ?? "") is { Success: true } line ? line.Groups[1].Value : "closed";
        return new FuzzOutcome("a foreign web page", [answer is null ? "never ended" : status],
            answer is null || status.StartsWith('2') || FuzzOutcome.IsWrong(status))
        {
            Request = request,
        };
    }

    private string Draw(FuzzRandom random)
    {
        var method = random.Pick("GET", "GET", "PUT", "POST", "DELETE", "HEAD");
        var own = $"127.0.0.1:{cluster.OpenPort}";
        var name = $"{random.Pick<string>(Names)}:{cluster.OpenPort}";
        var writes = method is not ("GET" or "HEAD");
        var (host, headers) = random.Next(3) switch
        {
            // The browser takes the node for the server of the page.
            0 => (name, (writes ? $"Origin: http://{name}\r\n" : "") + "Sec-Fetch-Site: same-origin\r\n"),
            // An image, a link, a form, or a script in no-cors mode.
            1 => (own, (writes ? $"Origin: {random.Pick("null", $"https://{Evil}")}\r\n" : "")
                + "Sec-Fetch-Site: cross-site\r\n"),
            // A browser without the Sec-Fetch-Site header. It sends the origin for writes.
            _ => (writes ? own : name, writes ? $"Origin: http://{name}\r\n" : ""),
        };
        return $"{method} {random.Pick<string>(Paths)} HTTP/1.1\r\nHost: {host}\r\n{headers}"
            + "Content-Type: text/plain\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}";
    }

    [GeneratedRegex(@"^HTTP/1\.[01] (\d{3}) ")]
    private static partial Regex StatusLine();
}
