using Raft.Actors.Machines;
using Raft.Host.Security;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>
/// Clients that send too much, too fast or too slowly. They need sockets and the clock of the server, so a little
/// real time.
/// </summary>
public sealed class HttpLimitSpecs
{
    [Fact]
    public async Task A_head_that_is_too_large_is_431_with_the_reason()
    {
        await using var server = await With(new HttpLimits { MaxHeaderBytes = 2048 });

        var (status, body) = await server.Send("GET", "/v1/kv", null, ("X-Long", new string('x', 3000)));

        Assert.Equal(431, status);
        Assert.Contains("may have 2048 bytes together", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_with_a_far_too_large_head_is_closed()
    {
        await using var server = await With(new HttpLimits { MaxHeaderBytes = 2048 });
        using var connection = await server.Connect();

        await connection.Say($"GET /v1/kv HTTP/1.1\r\nHost: a\r\nX-Long: {new string('x', 5000)}\r\n\r\n");

        Assert.StartsWith("HTTP/1.1 431", await connection.Rest(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_body_that_is_too_large_is_413_with_the_reason()
    {
        await using var server = await With(new HttpLimits());
        using var connection = await server.Connect();

        await connection.Say(
            $"PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nContent-Length: {KeyValueLimits.MaxValueBytes + 1}\r\n\r\nx");

        var answer = await connection.Rest();
        Assert.StartsWith("HTTP/1.1 413", answer, StringComparison.Ordinal);
        Assert.Contains("application/problem+json", answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_that_sends_the_whole_of_a_body_that_is_too_large_still_gets_the_answer()
    {
        await using var server = await With(new HttpLimits());
        using var connection = await server.Connect();
        var body = new string('x', 4 * KeyValueLimits.MaxValueBytes);

        await connection.Say(
            $"PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nContent-Length: {body.Length}\r\nConnection: close\r\n\r\n");
        await connection.Say(body);

        Assert.StartsWith("HTTP/1.1 413", await connection.Rest(), StringComparison.Ordinal);
        Assert.Empty(server.Store.Timeouts);
    }

    [Theory]
    [InlineData("ffffffffffffffff")]
    [InlineData("7fffffffffffffff")]
    [InlineData("-1")]
    [InlineData("zz")]
    [InlineData("")]
    public async Task A_body_with_invalid_chunks_is_400_or_413(string size)
    {
        await using var server = await With(new HttpLimits());
        using var connection = await server.Connect();

        await connection.Say("PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n"
            + $"Connection: close\r\n\r\n{size}\r\nhello\r\n0\r\n\r\n");

        Assert.Matches("^HTTP/1.1 4(00|13) ", await connection.Rest());
        Assert.Empty(server.Store.Timeouts);
    }

    [Fact]
    public async Task A_connection_with_an_endless_head_is_closed_after_the_time_limit()
    {
        await using var server = await With(new HttpLimits { HeaderTimeout = TimeSpan.FromSeconds(1) });
        using var connection = await server.Connect();

        await connection.Say("GET /v1/kv HTTP/1.1\r\nHost: a\r\nX-Slow:");

        Assert.StartsWith("HTTP/1.1 408", await connection.Rest(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_body_that_arrives_too_slowly_is_408_with_the_reason_and_nothing_is_written()
    {
        await using var server = await With(new HttpLimits());
        using var connection = await server.Connect();

        await connection.Say("PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nContent-Length: 1000\r\n\r\nx");

        Assert.StartsWith("HTTP/1.1 408", await connection.Rest(), StringComparison.Ordinal);
        Assert.Empty(server.Store.Timeouts);
    }

    [Fact]
    public async Task Too_many_requests_of_one_address_are_429_with_the_reason()
    {
        await using var server = await With(new HttpLimits { MaxRequestsPerSecond = 5 });

        var answers = await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => server.Send("GET", "/health/live")));

        Assert.Contains(answers, answer => answer.Status == 200);
        Assert.Contains(answers, answer =>
            answer.Status == 429 && answer.Body.Contains("At most 5 requests a second", StringComparison.Ordinal));
        Assert.DoesNotContain(answers, answer => answer.Status is not (200 or 429));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(15)]
    [InlineData(200)]
    [InlineData(10_000_000)]
    public void An_address_gets_as_many_requests_per_second_as_the_setting_says(int perSecond)
    {
        var bucket = RequestRate.Bucket(perSecond);

        Assert.Equal(perSecond, bucket.TokensPerPeriod / bucket.ReplenishmentPeriod.TotalSeconds, perSecond * 0.001);
    }

    [Fact]
    public async Task An_address_is_served_again_a_moment_after_too_many_requests()
    {
        await using var server = await With(new HttpLimits { MaxRequestsPerSecond = 10 });
        await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => server.Send("GET", "/health/live")));

        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!limit.IsCancellationRequested && (await server.Send("GET", "/health/live")).Status != 200)
        {
        }

        Assert.False(limit.IsCancellationRequested, "the address is still refused");
    }

    [Theory]
    [InlineData("127.0.0.1", 200)]
    [InlineData("localhost:8001", 200)]
    [InlineData("[::1]:8001", 200)]
    [InlineData("raft", 200)]
    [InlineData("evil.example", 421)]
    [InlineData("evil.example:8001", 421)]
    public async Task A_foreign_host_name_is_not_served_on_loopback(string host, int status)
    {
        await using var server = await With(new HttpLimits());
        using var connection = await server.Connect();

        await connection.Say($"GET /v1/kv HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");

        Assert.StartsWith($"HTTP/1.1 {status}", await connection.Rest(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("PUT", "/v1/kv/a")]
    [InlineData("POST", "/v1/snapshot")]
    public async Task A_page_of_another_origin_changes_nothing(string method, string path)
    {
        await using var server = await With(new HttpLimits());
        var own = server.Address.GetLeftPart(UriPartial.Authority);

        Assert.Equal(403, (await server.Send(method, path, null, ("Origin", "https://evil.example"))).Status);
        Assert.Equal(403, (await server.Send(method, path, null, ("Origin", "null"))).Status);
        Assert.NotEqual(403, (await server.Send(method, path, null, ("Origin", own))).Status);
    }

    [Fact]
    public async Task Every_answer_has_the_security_headers_for_browsers()
    {
        await using var server = await With(new HttpLimits());
        using var http = new HttpClient { BaseAddress = server.Address };

        foreach (var path in new[] { "/v1/kv", "/v1/nowhere", "/health/live", "/metrics" })
        {
            using var answer = await http.GetAsync(path);
            Assert.Equal(["nosniff"], answer.Headers.GetValues("X-Content-Type-Options"));
            Assert.Equal(["no-referrer"], answer.Headers.GetValues("Referrer-Policy"));
            Assert.Equal(
                ["default-src 'none'; frame-ancestors 'none'"], answer.Headers.GetValues("Content-Security-Policy"));
        }
    }

    private static Task<SecuredServer> With(HttpLimits limits) =>
        SecuredServer.Start(settings => settings with { Limits = limits });
}
