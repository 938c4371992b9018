using System.Text;
using System.Text.RegularExpressions;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>HTTP that no client library would send.</summary>
internal sealed partial class RawHttpFuzz(FuzzCluster cluster)
{
    private static readonly string[] Paths =
    [
        "/", "/v1/kv", "/v1/kv/fuzz-a", "/v1/status", "/v1/members", "/v1/log", "/v1/hash", "/health/ready", "/metrics",
        "/v1/sessions", "/dashboard/index.html", "/v1/leader/transfer", "/v1/backup",
    ];

    /// <summary>Sends a request and returns the result.</summary>
    public async Task<FuzzOutcome> Send(FuzzRandom random, CancellationToken stop)
    {
        var request = Draw(random);
        var answer = await FuzzConnection.Say(
            cluster.HttpPort(random), request, leaveAtOnce: random.Chance(0.05), stop);
        return ResultOf("HTTP, malformed", answer) with { Request = Encoding.Latin1.GetString(request) };
    }

    /// <summary>Sends a request so slowly that the node must end it.</summary>
    public async Task<FuzzOutcome> SendSlowly(FuzzRandom random, CancellationToken stop)
    {
        var request = random.Chance(0.5)
            ? Encoding.Latin1.GetBytes($"GET /v1/kv HTTP/1.1\r\nHost: a\r\nX-Slow: {new string('x', 500)}")
            : Encoding.Latin1.GetBytes("PUT /v1/kv/fuzz-slow HTTP/1.1\r\nHost: a\r\nAuthorization: "
                + $"Bearer {FuzzCluster.Token}\r\nContent-Length: 100000\r\n\r\n{new string('x', 200)}");
        var pause = TimeSpan.FromMilliseconds(100);
        return ResultOf("HTTP, slow", await FuzzConnection.SendSlowly(cluster.HttpPort(random), request, pause, stop));
    }

    /// <summary>
    /// Starts many uploads that never end. Each has up to a mebibyte without its last byte. A few of them are as
    /// large as the heap of a node.
    /// </summary>
    public async Task<FuzzOutcome> Stall(FuzzRandom random, CancellationToken stop)
    {
        const int together = 60;
        var port = cluster.HttpPort(random);
        var answers = await Task.WhenAll(Enumerable.Range(0, together).Select(_ =>
        {
            var length = random.Pick(1 << 20, 1 << 20, 1 << 16);
            var head = $"PUT /v1/kv/fuzz-stalled HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {FuzzCluster.Token}\r\n"
                + $"Content-Length: {length}\r\n\r\n";
            return FuzzConnection.Hold(port, [.. Encoding.Latin1.GetBytes(head), .. new byte[length - 1]], stop);
        }));
        var outcomes = answers.Select(answer => ResultOf("HTTP, stalled", answer)).ToList();
        return new FuzzOutcome(
            "HTTP, stalled", [.. outcomes.SelectMany(outcome => outcome.Answers)], outcomes.Exists(o => o.Wrong));
    }

    private static FuzzOutcome ResultOf(string kind, string? answer)
    {
        if (answer is null)
            return new FuzzOutcome(kind, ["never ended"], true);
        var statuses = StatusLine().Matches(answer).Select(match => match.Groups[1].Value).ToList();
        return new FuzzOutcome(kind, statuses.Count > 0 ? statuses : ["closed"], statuses.Exists(FuzzOutcome.IsWrong));
    }

    private static byte[] Draw(FuzzRandom random) => random.Next(10) switch
    {
        0 => random.Bytes(random.Next(1, 3000)),
        1 => Encoding.Latin1.GetBytes(OddLine(random)),
        2 => Encoding.Latin1.GetBytes(OddHeaders(random)),
        3 => Encoding.Latin1.GetBytes(OddChunks(random)),
        4 => Many(random),
        5 => Large(random),
        _ => random.Mutate(Encoding.Latin1.GetBytes(ValidRequest(random))),
    };

    private static string ValidRequest(FuzzRandom random)
    {
        var body = random.Chance(0.5) ? "{\"members\":[{\"node\":\"x\"}]}" : "value";
        var method = random.Pick("GET", "PUT", "DELETE", "POST", "HEAD", "OPTIONS");
        return $"{method} {random.Pick<string>(Paths)}?timeout=500ms HTTP/1.1\r\nHost: 127.0.0.1\r\n{Identity(random)}"
            + $"Content-Length: {body.Length}\r\nConnection: close\r\n\r\n{body}";
    }

    private static string Identity(FuzzRandom random) =>
        random.Chance(0.7)
            ? $"Authorization: Bearer {FuzzCluster.Token}\r\n"
            : random.Chance(0.5) ? "Authorization: Basic YTpi\r\n" : "";

    private static string OddLine(FuzzRandom random)
    {
        var method = random.Pick("GET", "get", "TRACE", "CONNECT", "PRI", "", "G\0T", "PROPFIND", new string('A', 500));
        var target = random.Next(8) switch
        {
            0 => "*",
            1 => "http://evil.example/v1/kv/a",
            2 => "127.0.0.1:80",
            3 => "//v1//kv//" + random.Text(),
            4 => "/v1/kv/" + string.Concat(Enumerable.Repeat("../", random.Next(1, 200))),
            5 => "/v1/kv/" + string.Concat(Enumerable.Repeat("%c0%af", random.Next(1, 50))),
            6 => "/v1/kv?" + string.Concat(Enumerable.Repeat("a=1&", random.Next(1, 3000))),
            _ => "/v1/kv/fuzz-" + random.Text(),
        };
        var version = random.Pick("HTTP/1.1", "HTTP/1.0", "HTTP/0.9", "HTTP/2.0", "HTTP/9.9", "", "XTTP/1.1");
        return $"{method} {target} {version}\r\nHost: a\r\n{Identity(random)}Connection: close\r\n\r\n";
    }

    private static string OddHeaders(FuzzRandom random)
    {
        var header = random.Next(12) switch
        {
            0 => "Content-Length: 5\r\nContent-Length: 6\r\n",
            1 => $"Content-Length: {random.Number()}\r\n",
            2 => "Content-Length: 3\r\nTransfer-Encoding: chunked\r\n",
            3 => "Transfer-Encoding: gzip, chunked\r\n",
            4 => string.Concat(Enumerable.Range(0, random.Next(50, 300)).Select(i => $"X-{i}: a\r\n")),
            5 => $"X-Long: {new string('x', random.Next(1000, 120_000))}\r\n",
            6 => "No colon here\r\n",
            7 => " folded: a\r\n",
            8 => "Host: b\r\n",
            9 => $"Authorization: Bearer {random.Text()}\r\n",
            10 => "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAAQAAP__\r\n",
            _ => $"Expect: {random.Pick("100-continue", "200-ok")}\r\n{random.Text()}: {random.Text()}\r\n",
        };
        return $"PUT {random.Pick<string>(Paths)} HTTP/1.1\r\nHost: a\r\n{Identity(random)}{header}"
            + "Connection: close\r\n\r\nhello";
    }

    private static string OddChunks(FuzzRandom random)
    {
        var size = random.Pick(
            "5", "-5", "ffffffffffffffff", "7fffffff", "0x5", "", "5;ext=" + new string('x', 5000), "zz");
        return $"PUT /v1/kv/fuzz-chunks HTTP/1.1\r\nHost: a\r\n{Identity(random)}Transfer-Encoding: chunked\r\n"
            + $"Connection: close\r\n\r\n{size}\r\nhello\r\n0\r\n{random.Pick("\r\n", "X-Trailer: 1\r\n\r\n", "")}";
    }

    private static byte[] Many(FuzzRandom random)
    {
        var one = $"GET {random.Pick<string>(Paths)} HTTP/1.1\r\nHost: a\r\n{Identity(random)}\r\n";
        return Encoding.Latin1.GetBytes(string.Concat(Enumerable.Repeat(one, random.Next(2, 20)))
            + "GET /health/live HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
    }

    private static byte[] Large(FuzzRandom random)
    {
        // Rarely, because a hundred thousand megabytes would test this machine and not the node.
        var length = random.Chance(0.05) ? (1 << 20) + random.Next(200_000) : random.Next(100_000);
        var head = $"PUT /v1/kv/fuzz-large HTTP/1.1\r\nHost: a\r\n{Identity(random)}Content-Length: {length}\r\n"
            + "Connection: close\r\n\r\n";
        return [.. Encoding.Latin1.GetBytes(head), .. random.Bytes(random.Chance(0.8) ? length : length / 2)];
    }

    [GeneratedRegex(@"(?:^|\n)HTTP/1\.[01] (\d{3}) ")]
    private static partial Regex StatusLine();
}
